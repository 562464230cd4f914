import Localization

/// A page of `--help` in the reader's language. The argument parser writes it in English; its form is kept.
package struct HelpPage {
    /// What the argument parser is to take as the terminal's width, so that each sentence is on one line.
    package static let unwrapped = 1_000_000

    /// Columns before the texts beside arguments and commands, as the parser has them.
    private static let labelColumns = 26

    private let localization: Localization
    private let columns: Int

    /// - Parameter columns: the width to which lines are wrapped.
    package init(_ localization: Localization, columns: Int) {
        self.localization = localization
        self.columns = max(columns, 2 * Self.labelColumns)
    }

    /// Whether the parser's output is a page of help, and no version or completion script.
    package static func isPage(_ text: String) -> Bool { text.hasPrefix("OVERVIEW: ") || text.hasPrefix("USAGE: ") }

    /// - Parameter page: with `unwrapped` lines.
    package func translated(_ page: String) -> String {
        var out: [String] = []
        var isUsage = false
        for line in page.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map({
            String(Substring($0))
        }) {
            if line.isEmpty { isUsage = false }
            if let (title, text) = Self.begun(line) {
                isUsage = title == "USAGE"
                out.append(
                    wrapped(
                        "\(localization.sentence(title)): \(isUsage ? text : localization.sentence(text))",
                        indent: isUsage ? 7 : 0))
            } else if isUsage || line.isEmpty {
                out.append(line)
            } else if line.utf8.first != UInt8(ascii: " ") {
                out.append(wrapped(localization.sentence(line), indent: 0))
            } else {
                out.append(beside(line))
            }
        }
        return out.joined(separator: "\n")
    }

    private static func begun(_ line: String) -> (String, String)? {
        for title in ["OVERVIEW", "USAGE"] where line.hasPrefix(title + ": ") {
            return (title, String(line.dropFirst(title.count + 2)))
        }
        return nil
    }

    /// A line with a label, its text, or both. A line that is indented otherwise is a command, and stays as it is.
    private func beside(_ line: String) -> String {
        let bytes = Array(line.utf8)
        let start = bytes.firstIndex { $0 != UInt8(ascii: " ") } ?? 0
        func text(from offset: Int) -> String {
            localization.sentence(String(decoding: bytes[offset...], as: UTF8.self))
        }
        // The last line of a page speaks in a sentence.
        if bytes[start...].starts(with: "See '".utf8) {
            return String(repeating: " ", count: start) + text(from: start)
        }
        if bytes[start...].starts(with: "# ".utf8) { return comment(text(from: start + 2), indent: start) }
        let margin = String(repeating: " ", count: Self.labelColumns)
        if start == Self.labelColumns {
            return margin + wrapped(text(from: start), indent: Self.labelColumns, behind: Self.labelColumns)
        }
        // A label that is longer has the next line for its text.
        if bytes.count > Self.labelColumns, bytes[Self.labelColumns - 1] == UInt8(ascii: " "), start == 2,
            bytes[Self.labelColumns] != UInt8(ascii: " ")
        {
            let label = String(decoding: bytes[..<Self.labelColumns], as: UTF8.self)
            return label + wrapped(text(from: Self.labelColumns), indent: Self.labelColumns, behind: Self.labelColumns)
        }
        return line
    }

    /// The comment of an example. Each of its lines begins with `#`, so that all can be pasted into a shell.
    private func comment(_ text: String, indent: Int) -> String {
        let margin = String(repeating: " ", count: indent) + "# "
        let lines = HumanText.wrapped(text, to: columns - margin.count).split(separator: "\n")
        return lines.map { margin + $0 }.joined(separator: "\n")
    }

    private func wrapped(_ text: String, indent: Int, behind: Int = 0) -> String {
        HumanText.wrapped(text, to: columns, indent: indent, behind: behind)
    }
}
