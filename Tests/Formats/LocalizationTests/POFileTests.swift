import Testing

@testable import Localization

@Suite struct POFileTests {
    private func entries(_ text: String) -> [POFile.Entry] { Array(text.utf8).withUnsafeBytes { POFile($0).entries } }

    @Test func stringsAreJoinedAndUnescaped() {
        let text = #"""
            msgid ""
            msgstr "Language: vi\n"

            # a comment with "quotation marks"
            msgctxt "word"
            msgid "yes"
            msgstr "có"
            msgid ""
            "no \"%1\" "
            "in \\n\t\\"
            msgstr ""
            "không\n"
            """#
        let expected = [
            POFile.Entry(context: "word", id: "yes", translation: "có"),
            POFile.Entry(id: "no \"%1\" in \\n\t\\", translation: "không\n"),
        ]
        #expect(entries(text) == expected)
        #expect(entries(text.replacing("\n", with: "\r\n") + "\r\n") == expected)
    }

    /// As a translator's editor leaves them.
    @Test func unfinishedEntriesAreLeftOut() {
        let text = """
            #, fuzzy
            msgid "a"
            msgstr "guessed"

            msgid "b"
            msgstr ""

            #~ msgid "c"
            #~ msgstr "obsolete"

            msgid "d"
            msgstr "done"
            """
        #expect(entries(text) == [POFile.Entry(id: "d", translation: "done")])
    }
}
