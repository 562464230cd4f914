import Console
import Localization

/// The examples in the pages of help. `HelpExampleTests` runs every one of them.
///
/// Wherever the command allows it, an example works as typed in the directory in which `kho start` was run.
enum HelpExamples {
    /// Lines for a shell, by the words of their command after `kho`. A line that begins with `#` is a sentence with an
    /// entry in `vi.po`. The other lines are neither translated nor wrapped.
    typealias Table = KeyValuePairs<String, String>

    /// All examples, in the order of `kho help examples`.
    static let all: [(command: String, lines: String)] = [basic, records, sharing, catalogue, operation, logs]
        .joined().map { (command: $0.key, lines: $0.value) }

    /// The page with the examples of its command: before the usage in `kho --help`, and else at the end.
    ///
    /// - Parameter page: in English, with `HelpPage.unwrapped` lines.
    static func added(to page: String) -> String {
        guard let usage = page.firstRange(of: "USAGE: kho") else { return page }
        let command = page[usage.upperBound...].prefix { $0 != "\n" }.split(separator: " ")
            .prefix { $0.first?.isLetter == true }.joined(separator: " ")
        guard let examples = all.first(where: { $0.command == command }) else { return page }
        let section = "EXAMPLES:\n\(indented(examples.lines))\n"
        return command.isEmpty
            ? "\(page[..<usage.lowerBound])\(section)\n\(page[usage.lowerBound...])" : "\(page)\n\(section)"
    }

    /// The page of `kho help examples`, from which the man page and the manual take them; nil if the words ask for
    /// something else.
    static func page(
        for words: [String], in localization: Localization = .current, columns: Int = Terminal.current().columns
    ) -> String? {
        guard words == ["help", "examples"] else { return nil }
        let page = HelpPage(localization, columns: columns)
        return all.map { command, lines in
            "\(command.isEmpty ? "kho" : "kho \(command)"):\n\(page.translated(indented(lines)))\n"
        }.joined(separator: "\n")
    }

    private static func indented(_ lines: String) -> String {
        lines.split(separator: "\n").map { "    \($0)" }.joined(separator: "\n")
    }
}
