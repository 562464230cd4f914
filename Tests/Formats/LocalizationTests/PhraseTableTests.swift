import TestTraits
import Testing

@testable import Localization

@Suite struct PhraseTableTests {
    private let table = PhraseTable(
        [
            ("no answer", "không trả lời"),
            ("there is no record %1", "không có bản ghi %1"),
            ("there is no record %1 in @2", "trong @2 không có bản ghi %1"),
            ("#1 records", "#1 bản ghi"),
            ("dataset @1", "tập dữ liệu @1"),
            ("delete $1 of @2", "xóa $1 của @2"),
            ("$1: $2", "$1: $2"),
            ("@1: $2", "@1: $2"),
            ("$1, $2", "$1, $2"),
            ("%1 is full", "%1 đã đầy"),
        ].map { POFile.Entry(id: $0, translation: $1) })

    @Test(arguments: [
        ("no answer", "không trả lời"),
        // Values are carried over as they are, also where they look like words of the table.
        ("there is no record no answer", "không có bản ghi no answer"),
        ("there is no record e\u{301}\r\n", "không có bản ghi e\u{301}\r\n"),
        ("there is no record 5 in units", "trong units không có bản ghi 5"),
        ("delete 12,480 records of units", "xóa 12.480 bản ghi của units"),
        ("dataset units: no answer, there is no record 5", "tập dữ liệu units: không trả lời, không có bản ghi 5"),
        ("n1: dataset units: /data is full", "n1: tập dữ liệu units: /data đã đầy"),
        ("kho member remove n3 --yes", "kho member remove n3 --yes"),
    ])
    func aSentenceIsTranslatedWithItsValues(_ english: String, _ vietnamese: String) {
        #expect(table.translation(of: english)?.utf8.elementsEqual(vietnamese.utf8) == true)
    }

    /// Half a translation would be worse than none.
    @Test(arguments: [
        "", "no answers", "No answer", "there is no record ", "many records", "delete everything of units",
        "dataset units: something new", "no answer, something new", "dataset two words: no answer",
        "kho cluster status shows more",
    ])
    func whatIsNotWhollyKnownHasNoTranslation(_ english: String) { #expect(table.translation(of: english) == nil) }

    /// Findings of `kho cluster health`: some begin or end with a value, and some have a separator themselves.
    private static let findings = [
        "n1, n2 do not trust the new authority yet: copy ca.crt there", "query nodes: q1, q2", "no node leads",
        "n3 does not use its new files: /etc/kho/n3.crt: the TLS library refuses it: BAD_KEY",
        "2 of 3 voters answer, 2 are needed", "3 nodes compared at log index 1,200", "n1 (Connection refused)",
        "the authority expires: " + (1...12).map { "n\($0) in \($0) days" }.joined(separator: ", ")
            + "; kho cert renew",
    ]

    @Test(.slow, arguments: findings) func joinedFindingsAreTranslatedEachByItself(_ first: String) throws {
        func alone(_ text: String) throws -> String { try #require(Vietnamese.cell(text)) }
        for parts in Self.findings.map({ [first, $0] }) + [[first] + Self.findings] {
            #expect(try alone(parts.joined(separator: "; ")) == parts.map(alone).joined(separator: "; "))
        }
    }

    @Test func aUsersTextInARelayedSentenceIsNoFinding() {
        let text = Vietnamese.sentences.translation(of: "there is no agency a; no answer")
        #expect(text == "không có cơ quan a; no answer")
    }

    @Test func anUnknownFindingLeavesTheOthersOfACellTranslated() {
        #expect(Localization(.vietnamese).word("no node leads; something new") == "không có nút chủ; something new")
    }

    /// No text that a node or a file brings may keep the tool busy. Trying every way to split these would never end.
    @Test func aLookUpEnds() {
        for text in [": ", ", ", "a: ", "no answer, ", "no answer: "] {
            let given = String(repeating: text, count: 200) + "x"
            #expect((Vietnamese.cell(given) ?? given).hasSuffix("x"))
        }
    }
}

@Suite struct LanguageTests {
    @Test(arguments: [
        ([:], Language.english), (["LANG": "vi_VN.UTF-8"], .vietnamese), (["LANG": "vi"], .vietnamese),
        (["LANG": "vi_VN", "LC_MESSAGES": "en_US.UTF-8"], .english),
        (["LANG": "C", "LC_ALL": "vi_VN.utf8"], .vietnamese),
        (["LANG": "vi_VN", "LC_ALL": ""], .vietnamese), (["LANG": "vi_VN", "KHO_LANG": "en"], .english),
        (["LANG": "en_US", "KHO_LANG": "vi"], .vietnamese), (["LANG": "vi_VN", "KHO_LANG": ""], .vietnamese),
        (["LANG": "vi_VN.TCVN5712-1"], .english), (["LANG": "vim"], .english), (["KHO_LANG": "fr"], .english),
    ])
    func itIsChosenByTheEnvironment(_ variables: [String: String], _ language: Language) {
        #expect(Language { variables[$0] } == language)
    }
}
