import ArgumentParser
import Foundation
import Localization
import Testing

@testable import Console
@testable import kho

/// Help in Vietnamese.
@Suite struct HelpTests {
    private func pages(_ localization: Localization, columns: Int = HelpPage.unwrapped) -> [String] {
        func pages(of command: any ParsableCommand.Type) -> [String] {
            let page = Kho.helpMessage(for: command, includeHidden: true, columns: HelpPage.unwrapped)
            return [HelpPage(localization, columns: columns).translated(page)]
                + command.configuration.subcommands.flatMap(pages)
        }
        let connection = HelpLayout.connectionPage(for: ["help", "connection"], in: localization, columns: columns)
        return pages(of: Kho.self) + [connection ?? ""]
    }

    @Test func allHelpHasItsTranslation() throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "kho-untranslated-\(UUID())")
        defer { try? FileManager.default.removeItem(at: file) }
        let pages = pages(Localization(.vietnamese, untranslated: file.path))
        #expect(pages.count > 60 && pages.allSatisfy { $0.hasPrefix("GIỚI THIỆU: ") })
        let missing = Set(((try? String(contentsOf: file, encoding: .utf8)) ?? "").split(separator: "\n")).sorted()
        #expect(
            missing.isEmpty,
            """
            These sentences have no Vietnamese. Add them to Sources/Base/Resources/vi.po:
            \(missing.map { "msgid \($0.debugDescription)\nmsgstr \"\"" }.joined(separator: "\n"))
            """)
    }

    /// Translated into English, a page is what the parser makes of it.
    @Test func aPageKeepsItsForm() throws {
        for command in Kho.all.map(\.command) {
            let page = Kho.helpMessage(for: command, columns: HelpPage.unwrapped)
            #expect(HelpPage(Localization(.english), columns: HelpPage.unwrapped).translated(page) == page)
            let narrow = HelpPage(Localization(.vietnamese), columns: 80).translated(page)
            for line in narrow.split(separator: "\n") where line.contains(" ") {
                let isLong = HumanText.width(String(line)) > 80
                #expect(!isLong || line.split(separator: " ").count < 4, "\(line)")
            }
        }
    }

    @Test func onlyPagesOfHelpAreTranslated() throws {
        #expect(HelpPage.isPage(Kho.helpMessage()))
        #expect(!HelpPage.isPage(Kho.completionScript(for: .bash)))
    }
}
