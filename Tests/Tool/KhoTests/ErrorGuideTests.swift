import Foundation
import KhoClient
import Testing

@testable import Console
@testable import Localization
@testable import kho

/// `kho help KHO-2003`, and docs/reference/errors.md, which is made of the same table.
@Suite struct ErrorGuideTests {
    private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent()
    private static let entries = ErrorGuide.groups.flatMap(\.entries)

    @Test func nodesErrorsHaveTheirWords() throws {
        #expect(Set(Self.entries.map(\.number)).count == Self.entries.count)
        #expect(Self.entries.allSatisfy { !$0.causes.isEmpty && !$0.remedies.isEmpty })
        for code in ErrorCode.allCases {
            let entry = try #require(ErrorGuide.entry(code.rawValue), "KHO-\(code.rawValue) is missing in ErrorGuide")
            #expect(entry.meaning == code.english)
            #expect(Localization(.vietnamese).sentence(code.english) == code.vietnamese)
        }
    }

    /// Programs have numbers from 8001 on of their own. Each stands as a number in the code that prints it.
    @Test func everyNumberThatAProgramPrintsIsExplained() throws {
        // Ports of kho-http.
        let others: Set<UInt16> = [8080, 8081]
        var found: Set<UInt16> = []
        for layer in ["Tool", "HTTP", "Server"] {
            let folder = Self.root.appending(path: "Sources/\(layer)")
            let paths = try FileManager.default.subpathsOfDirectory(atPath: folder.path)
            for path in paths
            where path.hasSuffix(".swift") && !path.hasPrefix("Errors/") && !path.hasPrefix("Language/") {
                let text = try String(contentsOf: folder.appending(path: path), encoding: .utf8)
                for line in text.split(separator: "\n") where !line.drop(while: { $0 == " " }).hasPrefix("//") {
                    for word in line.split(whereSeparator: { !$0.isNumber && $0 != "_" }) {
                        if let number = UInt16(word), (8001...8199).contains(number) { found.insert(number) }
                    }
                }
            }
        }
        found.subtract(others)
        #expect(found.count > 20)
        for number in found.sorted() {
            #expect(ErrorGuide.entry(number) != nil, "KHO-\(number) is missing in Sources/Formats/Localization/Errors")
        }
    }

    @Test func helpTakesANumberAsItIsCopied() throws {
        for word in ["KHO-2003", "kho-2003", "2003", "KHO-2003:"] {
            let page = try #require(try ErrorHelp.page(for: ["help", word], in: Localization(.english), columns: 80))
            #expect(page.hasPrefix("KHO-2003: the caller has no right to do this\n\nUsual causes:\n  - "))
            #expect(page.contains("\nWhat to do:\n  - ") && !page.contains("`"))
            #expect(page.split(separator: "\n").allSatisfy { $0.count <= 80 })
        }
        let list = try #require(try ErrorHelp.page(for: ["help", "errors"], in: Localization(.english)))
        #expect(Self.entries.allSatisfy { list.contains("  \($0.name)  \($0.meaning)\n") })
        #expect(throws: CommandError.usage("there is no error KHO-4711", remedy: "kho help errors")) {
            try ErrorHelp.page(for: ["help", "KHO-4711"])
        }
        for words in [["help"], ["help", "get"], ["help", "cert", "node"], ["get", "2003"], ["version"]] {
            #expect(try ErrorHelp.page(for: words) == nil)
        }
    }

    @Test func everyPageHasItsTranslation() throws {
        let vietnamese = Localization(.vietnamese)
        for group in ErrorGuide.groups {
            for text in [group.title] + group.entries.flatMap({ [$0.meaning, $0.overHTTP] + $0.causes + $0.remedies }) {
                #expect(vietnamese.sentence(text) != text, "no Vietnamese in vi.po: \(text)")
            }
        }
    }

    @Test func theManualsPageIsMadeOfTheTable() throws {
        let path = Self.root.appending(path: "docs/reference/errors.md")
        if ProcessInfo.processInfo.environment["KHO_REWRITE"] == "1" {
            try Self.page.write(to: path, atomically: true, encoding: .utf8)
        }
        #expect(
            try String(contentsOf: path, encoding: .utf8) == Self.page,
            "docs/reference/errors.md differs from Sources/Formats/Localization/Errors: KHO_REWRITE=1 Tests/run --filter ErrorGuideTests"
        )
    }

    private static var page: String {
        var out = """
            # Errors

            What each error number of Kho means, what usually causes it and what to do. `kho help KHO-2003` prints the same,
            also [in Vietnamese](command-line.md#messages-in-vietnamese). Numbers never change their meaning. How programs treat
            errors of nodes: [the protocol](../internals/protocol.md#14-errors).

            """
        for group in ErrorGuide.groups {
            out += "\n## \(group.title)\n"
            for entry in group.entries {
                out += "\n### \(entry.name)\n\n" + HumanText.wrapped(sentence(entry.meaning), to: 120) + "\n\n"
                out += list("Usual causes", entry.causes) + "\n" + list("What to do", entry.remedies)
            }
        }
        return out
    }

    private static func sentence(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() + "." }

    private static func list(_ title: String, _ texts: [String]) -> String {
        "\(title):\n\n"
            + texts.map { "- " + HumanText.wrapped($0, to: 120, indent: 2, behind: 2) + "\n" }.joined()
    }
}
