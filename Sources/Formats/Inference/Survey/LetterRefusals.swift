import Tabular

/// Refusals of files whose letters have to be read in another way.
extension FileRefusal {
    private static let retyping: String = "the file mixes encodings: convert or retype such texts"

    /// - Parameter isMixed: other texts are sound UTF-8.
    static func notUTF8(column: String? = nil, line: Int, isMixed: Bool) -> FileRefusal {
        let remedy: OptionText = "save the file as UTF-8, or name its encoding with \(option: "encoding")"
        return FileRefusal(
            "the text is not UTF-8", column: column, line: line, remedy: isMixed ? "\(retyping)" : remedy)
    }

    /// - Parameters:
    ///   - encoding: the file's; nil for a workbook, which no option decodes.
    ///   - isMixed: other texts are sound Vietnamese.
    static func damaged(
        _ damage: LetterDamage, column: String? = nil, line: Int, in encoding: TextEncoding?, isMixed: Bool = false
    ) -> FileRefusal {
        let own: TextEncoding = encoding ?? .utf8
        let repair: TextEncoding = damage == .tcvn3 ? .tcvn3 : damage == .vni ? .vni : .utf8Twice
        var remedy: OptionText =
            if damage == .questionMarks {
                "save the original anew as \"CSV UTF-8\" or .xlsx: the letters are lost in this file"
            } else if own.isUnicode ? isMixed : damage == .utf8Twice || own == .tcvn3 || own == .vni {
                "\(retyping)"
            } else if encoding == nil {
                "save the sheet as \"CSV UTF-8\" and read that with \(option: "encoding", repair.rawValue)"
            } else {
                "\(option: "encoding", repair.rawValue)"
            }
        if own.isUnicode { remedy = "\(options: [remedy]), or \(option: "encoding", own.rawValue) if it is right" }
        return FileRefusal(damage.sentence, column: column, line: line, remedy: remedy)
    }
}
