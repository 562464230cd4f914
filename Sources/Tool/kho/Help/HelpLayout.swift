import ArgumentParser
import Console
import Localization

/// Rearranges the argument parser's pages of help, so that each begins with what is particular to its command.
///
/// The connection options are taken out of the finished page. Hiding them from the parser would also remove them from
/// the shells' completion and from the man page.
enum HelpLayout {
    /// The line that replaces the connection options.
    static let connectionHint: String = "For --context and the other connection options: kho help connection"

    /// The page with its examples, and without the connection options or with the closing notes of `kho --help` last.
    ///
    /// - Parameter page: in English, with `HelpPage.unwrapped` lines.
    static func arranged(_ page: String) -> String {
        let page = HelpExamples.added(to: page)
        if page.contains(Kho.closingNotes) {
            let rest: String = ExpertHelp.removed(from: page).replacing(Kho.closingNotes + "\n\n", with: "")
            return rest + "\n\n" + Kho.closingNotes
        }
        // An option with a text of its own stays, such as the --timeout of an export.
        let shared: [String] = connectionRows.filter { page.contains($0) }
        // `kho context add` takes no --context: the options are its subject.
        guard shared.contains(where: { $0.contains("--context") }) else { return page }
        let rest: String = shared.reduce(page) { page, row in
            let label: Substring = row.drop { $0 != "-" }.prefix { $0 != ">" }
            return page.replacing(row, with: "").replacing(" [\(label)>]", with: "")
        }
        return rest + "\n" + connectionHint
    }

    /// The page of `kho help connection`; nil if the words ask for something else.
    static func connectionPage(
        for words: [String], in localization: Localization = .current, columns: Int = Terminal.current().columns
    ) -> String? {
        guard words == ["help", "connection"] else { return nil }
        let page: String = """
            OVERVIEW: Options of the commands that connect to a cluster.

            A context saves addresses and certificate, so that they need not be typed: kho context add --help

            OPTIONS:\(connectionRows.joined())

            """
        return HelpPage(localization, columns: columns).translated(page)
    }

    /// Each connection option as a page lists it, from the line feed before its name to the end of its text.
    private static let connectionRows: [String] = {
        let rows: [Substring] = ClusterOptions.helpMessage(columns: HelpPage.unwrapped).split(separator: "\n  -")
        // The usage comes before them, and --help after them.
        return rows.dropFirst().dropLast().map { "\n  -" + $0 }
    }()
}
