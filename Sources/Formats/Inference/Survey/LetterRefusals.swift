import Tabular

/// Refusals of files whose letters have to be read in another way.
extension FileRefusal {
    /// - Parameter encoding: what the letters look like.
    static func notUTF8(_ encoding: TextEncoding?, column: String? = nil, line: Int) -> FileRefusal {
        FileRefusal(
            "the text is not UTF-8" + (encoding.map { "; it looks like \($0.rawValue)" } ?? ""), column: column,
            line: line,
            remedy: "\(option: "encoding", (encoding ?? .windows1258).rawValue), or save the file as UTF-8")
    }

    static func damaged(_ damage: LetterDamage, column: String? = nil, line: Int) -> FileRefusal {
        let remedy: OptionText =
            switch damage {
            case .tcvn3: "\(option: "encoding", "tcvn3"), or \(option: "encoding", "utf-8") if it is right"
            case .vni: "\(option: "encoding", "vni"), or \(option: "encoding", "utf-8") if it is right"
            case .utf8Twice:
                "\(option: "encoding", "utf-8-twice"), or \(option: "encoding", "utf-8") if it is right"
            case .questionMarks:
                "save the file anew as \"CSV UTF-8\" or .xlsx: the letters are lost in this one; \(option: "encoding", "utf-8") if it is right"
            }
        return FileRefusal(damage.sentence, column: column, line: line, remedy: remedy)
    }
}
