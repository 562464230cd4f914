import ArgumentParser
import Foundation
import Localization
import Testing

@testable import Console
@testable import kho

/// What holds for the help of every command.
@Suite struct HelpTests {
    /// A command's page as the parser writes it, with the hidden options.
    private struct Page: Sendable {
        /// The command's words after `kho`.
        let command: String
        let hasAbstract: Bool
        let text: String

        /// Whether the command has a positional argument or a required option.
        var takesArgument: Bool {
            let usage = text.split(separator: "\n").first { $0.hasPrefix("USAGE: ") } ?? ""
            return text.contains("\nARGUMENTS:\n") || usage.split(separator: " ").contains { $0.hasPrefix("--") }
        }
    }

    /// Made once, since a debug build of the parser validates all options of a command for each page. That also stops
    /// the process if two flags collide.
    private static let pages: [Page] = pages(of: Kho.self, path: [])

    private static func pages(of command: any ParsableCommand.Type, path: [String]) -> [Page] {
        let page = Page(
            command: path.joined(separator: " "), hasAbstract: !command.configuration.abstract.isEmpty,
            text: Kho.helpMessage(for: command, includeHidden: true, columns: HelpPage.unwrapped))
        // Those that only Kho's scripts run have no help.
        let below = command.configuration.subcommands.filter {
            $0.configuration.shouldDisplay || !$0.configuration.abstract.isEmpty
        }
        return [page] + below.flatMap { pages(of: $0, path: path + [$0._commandName]) }
    }

    @Test func everyCommandExplainsItself() {
        #expect(Self.pages.count > 100)
        for page in Self.pages {
            #expect(page.hasAbstract, "kho \(page.command) says nothing of itself")
            #expect(HelpPage.isPage(page.text), "\(page.command)")
            #expect(HelpLayout.arranged(page.text).contains("USAGE: kho"), "\(page.command)")
        }
    }

    @Test func everyCommandThatTakesAnArgumentHasAnExample() {
        let pages = Self.pages.filter(\.takesArgument)
        #expect(pages.count > 75)
        let lacking = pages.filter { !HelpExamples.added(to: $0.text).contains("\nEXAMPLES:\n") }.map(\.command)
        #expect(lacking.isEmpty, "add examples of these commands to HelpExamples")
    }

    @Test func theExamplesOfACommandUseIt() {
        let commands = Set(Self.pages.map(\.command))
        #expect(Set(HelpExamples.all.map(\.command)).count == HelpExamples.all.count)
        for (command, lines) in HelpExamples.all {
            #expect(commands.contains(command), "kho has no command \(command)")
            #expect(lines.contains("kho \(command)"), "\(command)")
        }
    }

    @Test func allHelpHasItsTranslation() throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "kho-untranslated-\(UUID())")
        defer { try? FileManager.default.removeItem(at: file) }
        let vietnamese = Localization(.vietnamese, untranslated: file.path)
        let page = HelpPage(vietnamese, columns: HelpPage.unwrapped)
        let connection = try #require(HelpLayout.connectionPage(for: ["help", "connection"], in: vietnamese))
        let pages = Self.pages.map { page.translated(HelpExamples.added(to: $0.text)) } + [connection]
        #expect(pages.allSatisfy { $0.hasPrefix("GIỚI THIỆU: ") })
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
        for page in Self.pages.map(\.text) {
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
        #expect(!HelpPage.isPage(VersionCommand.completionScript(for: .bash)))
    }
}
