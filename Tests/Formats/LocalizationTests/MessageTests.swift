import Core
import Glibc
import Testing

@testable import Localization

@Suite struct MessageTests {
    private let vietnamese = Localization(.vietnamese)

    @Test func aTemplateIsTranslatedAndItsValuesAreNot() {
        let (name, path) = ("no answer", "dataset 2026; 3 records")
        let message: Message = "there is no context \"\(name)\" in \(path)"
        #expect(message.description == "there is no context \"no answer\" in dataset 2026; 3 records")
        #expect(vietnamese.text(message) == "không có ngữ cảnh \"no answer\" trong dataset 2026; 3 records")
    }

    @Test func messagesAndErrorsWithinAMessageAreTranslated() {
        let error = FileError(operation: "open", path: "no answer", code: ENOENT)
        #expect(Message(error).description == error.description)
        let text = vietnamese.text("\("dataset a"): \(Message("dataset \("b c")")): \(error)")
        #expect(text.hasPrefix("dataset a: tập dữ liệu b c: không mở được no answer: không "))
        #expect(vietnamese.text("\(words: "agency") \("no answer")") == "cơ quan no answer")
    }

    @Test(arguments: [
        ("/var/dữ-liệu.csv", "/var/dữ-liệu.csv"), ("no answer.kho", "'no answer.kho'"), ("a;b", "'a;b'"), ("", "''"),
        ("$(x)", "'$(x)'"), ("it's\u{301}", "'it'\\''s\u{301}'"),
    ])
    func aWordOfACommandIsQuotedForTheShell(_ word: String, _ quoted: String) {
        #expect(vietnamese.text("ls -l \(shell: word)") == "ls -l " + quoted)
    }

    /// No entry has these templates.
    @Test func valuesOfCommandsAndComposedTemplatesAreKept() {
        let value = "a, no answer"
        #expect(vietnamese.text("kho config check \(value)") == "kho config check a, no answer")
        #expect(vietnamese.text("no answer; dataset \(value)") == "không trả lời; tập dữ liệu a, no answer")
        #expect(vietnamese.text("no answer; dataset \("a\00\0")") == "không trả lời; tập dữ liệu a\00\0")
    }

    @Test func aMessageThatIsPartlyUnknownStaysEnglish() {
        let message: Message = "dataset \("a"): \(Message.relayed("something new"))"
        #expect(vietnamese.text(message) == "dataset a: something new")
    }

    @Test func aReasonIsTranslatedIfItCanBe() {
        for (reason, text) in [("no answer", "không trả lời"), ("MDB_PANIC; see there", "MDB_PANIC; see there")] {
            #expect(vietnamese.text("the state is damaged: \(reason)") == "dữ liệu bị hỏng: " + text)
            #expect(vietnamese.sentence("the state is damaged: \(reason)") == "dữ liệu bị hỏng: " + text)
        }
    }

    @Test func theStandardInputHasAVietnameseName() {
        let name = "standard input"
        #expect(vietnamese.text("\(name + ":3"): \(Message("no answer"))") == "đầu vào chuẩn:3: không trả lời")
        #expect(vietnamese.sentence("\(name) is compressed by gzip") == "đầu vào chuẩn được nén bằng gzip")
        #expect(vietnamese.text("\(name + ".csv") is empty") == "standard input.csv trống")
    }

    @Test func aWordIsTranslatedAsInATable() {
        #expect(vietnamese.text("\(Message.word("leader")): \(Message("no answer"))") == "nút chủ: không trả lời")
    }

    @Test func yesIsUnderstoodInBothLanguages() {
        let english = Localization(.english)
        for answer in ["y", "Y", "yes", " YES ", "có", "CÓ", "Có\r", "co\u{301}", "CO\u{301}"] {
            #expect(vietnamese.isYes(answer) && english.isYes(answer), "\(answer)")
        }
        for answer in ["c", "C", "co"] { #expect(vietnamese.isYes(answer) && !english.isYes(answer), "\(answer)") }
        for answer in ["", " ", "n", "k", "không", "không có", "có không", "chưa", "cô", "cò", "có?", "yess"] {
            #expect(!vietnamese.isYes(answer) && !english.isYes(answer), "\(answer)")
        }
    }

    /// Every template of `vi.po`, with values that are sentences of `vi.po` themselves.
    @Test(arguments: [1, 2, 3] as [UInt64]) func noValueIsEverTranslated(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        let entries = Vietnamese.entries.filter(\.context.isEmpty)
        for entry in entries where entry.id.hasLetters {
            let (beginning, marks) = PhraseTable.cut(entry.id)
            var text = Message.StringInterpolation(literalCapacity: 0, interpolationCount: 0)
            text.appendLiteral(beginning)
            var values = [Int: String]()
            for mark in marks {
                let value = entries[Int.random(in: entries.indices, using: &random)].id
                let isPhrase = mark.kind == .phrase || mark.kind == .reason
                values[mark.number] = isPhrase ? "không trả lời" : value
                isPhrase ? text.appendInterpolation(Message("no answer")) : text.appendInterpolation(value)
                text.appendLiteral(mark.following)
            }
            let translation = PhraseTable.cut(entry.translation)
            let expected = translation.marks.reduce(translation.beginning) {
                $0 + (values[$1.number] ?? "") + $1.following
            }
            #expect(vietnamese.text(Message(stringInterpolation: text)) == expected, "seed \(seed): \(entry.id)")
        }
    }
}
