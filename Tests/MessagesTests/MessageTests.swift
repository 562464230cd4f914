import Core
import Glibc
import Testing

@testable import Messages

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
                values[mark.number] = mark.kind == .phrase ? "không trả lời" : value
                mark.kind == .phrase ? text.appendInterpolation(Message("no answer")) : text.appendInterpolation(value)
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
