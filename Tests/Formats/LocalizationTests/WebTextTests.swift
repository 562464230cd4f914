import Foundation
import Testing

@testable import Localization

/// The texts of `kho-http`, which are found by their template alone.
@Suite struct WebTextTests {
    /// The templates of all calls of `Words.say`, `Problem.saying` and `webText`, with `%` for each value.
    private func templates() throws -> Set<String> {
        var templates: Set<String> = []
        for path in try Sources.paths() where path.hasPrefix("HTTP/") && path.hasSuffix(".swift") {
            let text: String = try Sources.text(path)
            let hasWords: Bool = path.hasPrefix("HTTP/StewardPages/") || text.contains(/(struct|extension) Words/)
            let calls: [String] = hasWords ? ["say(", "saying("] : ["words.say(", ").say(", "saying("]
            for call in calls.flatMap({ text.components(separatedBy: $0) }) {
                guard let literal = call.prefixMatch(of: /\s*"+([^"]+)"/)?.1 else { continue }
                let joined: Substring = literal.replacing(/\\?\n */, with: "")
                templates.insert(String(joined.replacing(/\\\([\w.]+\)/, with: "%")))
            }
            guard text.contains(".webText(") else { continue }
            templates.formUnion(text.matches(of: /: Message = "([^"]+)"\n.*\.webText\(/).map { String($0.1) })
        }
        return templates
    }

    @Test func everyTextHasAnEntryAndEveryEntryIsUsed() throws {
        let ids: [String] = Vietnamese.entries.filter { $0.context == "web" }.map(\.id)
        let unmatched: Set<String> = try templates().symmetricDifference(ids.map { $0.replacing(/%[1-9]/, with: "%") })
        #expect(ids.count > 100)
        #expect(unmatched == [])
    }

    @Test(arguments: ["Home", "%2", "12,480", "1024", "2026-12-26T06:30:07Z", "<b>", ""])
    func aValueIsCopiedUnchanged(_ value: String) {
        let message: Message = "Records \(value) of \(9)"
        #expect(message.webText(in: .vietnamese) == "Bản ghi \(value) trong 9")
        #expect(message.webText(in: .english) == "Records \(value) of 9")
        #expect(Message.verbatim(value).webText(in: .vietnamese) == value)
    }
}
