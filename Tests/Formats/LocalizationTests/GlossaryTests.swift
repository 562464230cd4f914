import Foundation
import Testing

@testable import Localization

/// One word for one thing, by the glossary of the manual.
@Suite struct GlossaryTests {
    /// The words in the glossary's columns "not".
    private func ruledOut() throws -> [String] {
        var isListed = false
        return try Sources.text("../docs/concepts/glossary.md").components(separatedBy: "\n").flatMap {
            line -> [String] in
            let last = line.split(separator: "|").last?.trimmingCharacters(in: .whitespaces) ?? ""
            defer { isListed = line.hasPrefix("|") && (isListed || last == "not") }
            guard isListed, line.hasPrefix("| "), !last.isEmpty else { return [] }
            return last.components(separatedBy: CharacterSet(charactersIn: ";,"))
        }
    }

    /// Lower-case syllables between single spaces.
    private static func syllables(_ text: String) -> String {
        " " + text.lowercased().split { !$0.isLetter }.joined(separator: " ") + " "
    }

    @Test func noTextHasAWordThatIsRuledOut() throws {
        let words = try ruledOut().map(Self.syllables)
        #expect(words.contains(" nút dẫn đầu ") && words.contains(" bộ dữ liệu "))
        let pages = try Sources.literals { $0.hasPrefix("HTTP/HTTPGateway/OpenData/") }.flatMap(\.pieces)
        for text in Vietnamese.entries.map(\.translation) + pages {
            // "All of the data" has the syllables of another term.
            let syllables = Self.syllables(text).replacingOccurrences(of: " toàn bộ ", with: " ")
            #expect(words.filter { strstr(syllables, $0) != nil } == [], "\(text)")
        }
    }

    /// `kho node restore`, `recover` and `rebuild` do different things, and none can be undone.
    @Test(arguments: [
        ("restor", "khôi phục", ["backup"]), ("recover", "cứu hộ", ["node that is left", "cluster that is lost"]),
        ("rebuil", "dựng lại", ["another node's", "those of another node"]),
    ])
    func eachWayBackHasItsOwnName(_ stem: String, _ name: String, _ paraphrases: [String]) {
        for entry in Vietnamese.entries {
            let english = entry.id.lowercased(), isNamed = strstr(entry.translation.lowercased(), name) != nil
            if isNamed {
                #expect(([stem] + paraphrases).contains { english.contains($0) }, "\(name) for: \(entry.id)")
            } else if strstr(english, stem) != nil {
                // As a command it is typed.
                let prose = english.replacingOccurrences(of: "node " + stem, with: "")
                #expect(!prose.contains(stem), "no \(name) for: \(entry.id)")
            }
        }
    }
}
