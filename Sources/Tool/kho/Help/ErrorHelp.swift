import Console
import Localization

/// `kho help KHO-2003` and `kho help errors`.
enum ErrorHelp {
    /// The page that these words ask for; nil if they do not ask for errors.
    static func page(
        for words: [String], in localization: Localization = .current, columns: Int = Terminal.current().columns
    ) throws(CommandError) -> String? {
        guard words.count == 2, words[0] == "help" else { return nil }
        if words[1] == "errors" { return list(localization) }
        guard let number = ErrorGuide.number(in: words[1]) else { return nil }
        guard let entry = ErrorGuide.entry(number) else {
            throw .usage("there is no error \(ErrorGuide.name(of: number))", remedy: "kho help errors")
        }
        return page(of: entry, localization, columns)
    }

    private static func list(_ localization: Localization) -> String {
        ErrorGuide.groups.map { group in
            localization.sentence(group.title) + "\n"
                + group.entries.map { "  \($0.name)  \(localization.sentence($0.meaning))\n" }.joined()
        }.joined(separator: "\n")
    }

    private static func page(of entry: ErrorGuide.Entry, _ localization: Localization, _ columns: Int) -> String {
        func list(_ title: String, _ texts: [String]) -> String {
            let lines = texts.map { text in
                // The marks are for the page of the manual, which is made of the same texts.
                let plain = localization.sentence(text).split(separator: "`", omittingEmptySubsequences: false).joined()
                return "  - " + HumanText.wrapped(plain, to: columns, indent: 4, behind: 4) + "\n"
            }
            return "\n\(localization.sentence(title)):\n" + lines.joined()
        }
        return "\(entry.name): \(localization.sentence(entry.meaning))\n" + list("Usual causes", entry.causes)
            + list("What to do", entry.remedies)
    }
}
