import Core
import Foundation
import Harness
import Testing

/// What `kho` has printed for people and has no Vietnamese for. Each command of these tests notes it in a file
/// (`KHO_UNTRANSLATED`), and the test that provoked it fails with the lines to add.
struct UntranslatedSentences {
    private let path: String

    init(in folder: String) { path = folder + "/untranslated" }

    var environment: [String: String] { ["KHO_UNTRANSLATED": path] }

    /// Fails the test under way if anything was noted since the last look.
    func check() {
        guard Files.exists(path), let text = try? Files.text(path) else { return }
        FileAccess.removeTree(path)
        let sentences = Set(text.split(separator: "\n").map { Self.withoutFrame($0) })
        let lines = Set(sentences.map { "msgid \((Self.pattern(of: $0) ?? $0).debugDescription)\nmsgstr \"\"" })
        Issue.record(
            """
            These sentences have no Vietnamese. Add them to Sources/Base/Resources/vi.po:
            \(lines.sorted().joined(separator: "\n"))
            """)
    }

    /// The sentence without what stands before every error, warning and remedy.
    private static func withoutFrame(_ line: Substring) -> String {
        let frame = /(kho: )?((error KHO-[0-9]+|warning|try|then): )?/
        return String(line.trimmingPrefix(frame))
    }

    /// The text of the sources of which the sentence was made, with `%1` for each value; nil if there is none.
    private static func pattern(of sentence: String) -> String? {
        literals.filter { literal in
            var rest = sentence[...]
            for (place, part) in literal.enumerated() where !part.isEmpty {
                guard let range = rest.range(of: part), place > 0 || range.lowerBound == rest.startIndex else {
                    return false
                }
                rest = rest[range.upperBound...]
            }
            // A text that is nearly all values fits everything.
            return (rest.isEmpty || literal.last == "") && literal.joined().count * 3 >= sentence.count
        }.max { $0.joined().count < $1.joined().count }.map { literal in
            literal.enumerated().map { $0 == 0 ? $1 : "%\($0)\($1)" }.joined()
        }
    }

    /// The texts of the sources, cut at their values. Those of several lines are missing.
    private static let literals: [[String]] = {
        let sources = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent().appending(path: "Sources")
        let paths = (try? FileManager.default.subpathsOfDirectory(atPath: sources.path)) ?? []
        return paths.filter { $0.hasSuffix(".swift") }.flatMap { path in
            let text = (try? String(contentsOf: sources.appending(path: path), encoding: .utf8)) ?? ""
            return text.split(separator: "\n").flatMap { literals(in: Array($0.utf8)) }
        }
    }()

    private static func literals(in line: [UInt8]) -> [[String]] {
        var found: [[String]] = []
        // The parts of each text that is open, and the brackets that are open in the value within it.
        var open: [(parts: [[UInt8]], brackets: Int)] = []
        var place = 0
        while place < line.count {
            defer { place += 1 }
            let byte = line[place]
            let isText = open.last.map { $0.brackets == 0 } ?? false
            switch (byte, isText) {
            case (UInt8(ascii: "\\"), true):
                place += 1
                guard place < line.count else { break }
                if line[place] == UInt8(ascii: "(") {
                    open[open.count - 1].brackets = 1
                    open[open.count - 1].parts.append([])
                } else {
                    open[open.count - 1].parts[open[open.count - 1].parts.count - 1].append(line[place])
                }
            case (UInt8(ascii: "\""), true):
                let parts = open.removeLast().parts.map { String(decoding: $0, as: UTF8.self) }
                // A single word says too little.
                if parts.joined().contains(" ") { found.append(parts) }
            case (UInt8(ascii: "\""), false): open.append(([[]], 0))
            case (_, true): open[open.count - 1].parts[open[open.count - 1].parts.count - 1].append(byte)
            case (UInt8(ascii: "("), false) where !open.isEmpty: open[open.count - 1].brackets += 1
            case (UInt8(ascii: ")"), false) where !open.isEmpty: open[open.count - 1].brackets -= 1
            default: break
            }
        }
        return found
    }
}
