import ArgumentParser
import Console
import Localization

/// `kho help expert`: the commands that `kho deploy` and `kho restore` call.
///
/// They are taken out of the finished page of `kho --help`, so completion and the man page keep them.
enum ExpertHelp {
    /// The title of their group.
    static let title: String = "Experts'"

    /// The page without their section.
    static func removed(from page: String) -> String {
        section(of: page).map { page.replacing($0 + "\n\n", with: "") } ?? page
    }

    /// Nil if the words ask for something else.
    static func page(
        for words: [String], in localization: Localization = .current, columns: Int = Terminal.current().columns
    ) -> String? {
        guard words == ["help", "expert"], let section = section(of: Kho.helpMessage(columns: HelpPage.unwrapped))
        else { return nil }
        let page = """
            OVERVIEW: The single steps of kho deploy and kho restore, and the repair of nodes.

            \(section)

            """
        return HelpPage(localization, columns: columns).translated(page)
    }

    private static func section(of page: String) -> String? {
        page.split(separator: "\n\n").first { $0.hasPrefix(title.uppercased()) }.map(String.init)
    }
}
