/// Recognises command lines, which are the same in each language.
enum CommandText {
    private static let programs = [
        "kho ", "khod --", "kho-http --", "kho-bench --", "systemctl ", "journalctl ", "openssl ", "ls ", "export ",
    ].map { Array($0.utf8) }
    /// Words that tell a sentence which begins with a command from the command alone.
    private static let prose = [
        "a", "and", "are", "as", "at", "for", "has", "if", "in", "is", "of", "or", "on", "shows", "stands", "the",
        "then",
        "to", "which", "with",
    ].map { Array($0.utf8) }

    /// Whether the text is a command line, such as `kho member remove n3 --yes`.
    static func isCommand(_ text: ArraySlice<UInt8>) -> Bool {
        programs.contains { text.starts(with: $0) } && !isProse(text)
    }

    /// Whether the text is only options, such as `--issuer sso`.
    static func isOptions(_ text: ArraySlice<UInt8>) -> Bool { text.starts(with: "--".utf8) && !isProse(text) }

    private static func isProse(_ text: ArraySlice<UInt8>) -> Bool {
        let words = text.split(separator: UInt8(ascii: " "))
        return words.dropLast().contains {
            $0.last == UInt8(ascii: ",") || $0.last == UInt8(ascii: ";") || $0.last == UInt8(ascii: ":")
        }
            || words.contains { word in prose.contains { $0.elementsEqual(word) } }
    }
}
