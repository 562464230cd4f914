import Testing

@testable import Messages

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
        ("delete 12,480 records of units", "xóa 12,480 bản ghi của units"),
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

    /// No text that a node or a file brings may keep the tool busy.
    @Test(.timeLimit(.minutes(1))) func aLookUpEnds() {
        for text in [": ", ", ", "a: ", "no answer, ", "no answer: "] {
            _ = Vietnamese.sentences.translation(of: String(repeating: text, count: 200) + "x")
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
