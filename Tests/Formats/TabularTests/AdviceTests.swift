import Foundation
import Testing

@testable import Localization
@testable import Tabular

/// Follows every option that a message about a file recommends, and compares the values. The messages are found in the
/// sources, so a new one fails here until `Advice.all` has a case for it.
@Suite struct AdviceTests {
    private static let root: URL = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..")
    /// Parts of the paths of all sources that tell people about the files that they bring.
    private static let places: [String] = [
        "Formats/Tabular/", "Formats/Inference/", "Formats/Imports/", "Tool/Transfer/", "HTTPGateway/Uploads/",
        "kho/Records/Import", "kho/Catalogue/DatasetInfer", "/DatasetProposal+",
    ]
    /// Options that need a cluster, each with a file of ProcessTests that follows it.
    private static let withCluster: [String: String] = [
        "resume": "TransferTests", "rejects": "TransferTests", "readmit": "InterruptedImportTests",
        "whole": "PartialImportTests", "mirror": "PartialImportTests", "remove-at-most": "PartialImportTests",
        "diff": "../HTTP/StewardPagesTests/EditingTests", "overwrite": "../HTTP/StewardPagesTests/EditingTests",
    ]
    /// Beginnings of texts whose options say nothing of how a file is read. DatabasesTests follow the last ones.
    private static let unrelated: [String] = [
        "kho delete ", "--format csv, jsonl or xlsx", "The agency that kho start", "add --context", "--context",
        "the interrupted export had", "to write every row", "name a column so", "pad them to",
        "These numbers may have lost",
        "--source", "--fill cannot be combined",
    ]

    /// The options of a way, each with the text that the message must have for it.
    private static func options(_ line: String) -> [(name: String, value: String, printed: String)] {
        (" " + line).components(separatedBy: " --").dropFirst().map { option in
            let name = String(option.prefix { $0 != " " })
            let value = String(option.dropFirst(name.count + 1))
            let bare: String = value.trimmingCharacters(in: ["<", ">", "'"])
            return (name, value == "<>" ? value : bare, "--" + (value.hasPrefix("<") ? name : option))
        }
    }

    private static func message(of advice: Advice) throws -> String {
        guard !advice.isQuoted else { return advice.says }
        let run = try FileRun(
            InputFile(advice.file, name: "f"), advice.target, options(advice.given).map { ($0.0, $0.1) })
        return try #require(run.messages.first { $0.contains(advice.says) }, "\(run.messages)")
    }

    @Test(arguments: try Advice.all())
    func followingGivesTheRightValues(_ advice: Advice) throws {
        let message: String = try Self.message(of: advice)
        var rest: String = message
        for (index, (way, values)) in advice.ways.enumerated() {
            let followed = Self.options(way)
            for option in followed {
                #expect(message.contains(option.printed))
                rest = rest.replacing(option.printed, with: "", maxReplacements: 1)
            }
            let kept = Self.options(advice.given).filter { given in !followed.contains { $0.name == given.name } }
            let bytes: [UInt8] = index == 0 ? advice.other.map { Array($0.utf8) } ?? advice.file : advice.file
            let options = (kept + followed).filter { $0.value != "<>" }.map { ($0.name, $0.value) }
            let run = try FileRun(InputFile(bytes, name: "f"), advice.target, options)
            #expect(run.values == values, "\(way): \(run.messages)")
        }
        #expect(!rest.contains("--"), "an option is not followed")
        if !rest.isEmpty { #expect(Vietnamese.sentences.translation(of: message) != nil, "\(message)") }
    }

    @Test func everyAdviceOfTheSourcesIsFollowed() throws {
        let messages: [String] = try Advice.all().map(Self.message)
        let all: [OptionLiteral] = try Self.literals()
        let texts: [OptionLiteral] = all.filter { literal in
            !literal.options.allSatisfy { Self.withCluster[$0] != nil }
                && !Self.unrelated.contains(where: literal.pieces[0].hasPrefix)
        }
        #expect(texts.count > 60)
        #expect(all.count - texts.count == 28, "follow the new advice in a test with a cluster, then count it here")
        // A text that the sources have twice needs two cases.
        for text in texts {
            let needed: Int = texts.count { $0.pieces == text.pieces }
            #expect(
                messages.count(where: text.matches) >= needed, "Advice.all lacks: \(text.pieces.joined(separator: "…"))"
            )
        }
        // A text without words matches other messages too.
        #expect(texts.count { !$0.hasWords } == 10, "add a case for the new option to Advice.all, then count it here")
    }

    @Test func optionsThatNeedAClusterHaveTheirTests() throws {
        for (option, name) in Self.withCluster {
            let text = try String(
                contentsOf: Self.root.appending(path: "Tests/ProcessTests/\(name).swift"), encoding: .utf8)
            #expect(strstr(text, "\"--\(option)\"") != nil, "\(name) does not use --\(option)")
        }
    }

    private static func literals() throws -> [OptionLiteral] {
        let sources: URL = root.appending(path: "Sources")
        let paths = try FileManager.default.subpathsOfDirectory(atPath: sources.path).filter { $0.hasSuffix(".swift") }
        for place in places { #expect(paths.contains { strstr($0, place) != nil }, "Sources has no \(place)") }
        return try paths.flatMap { path -> [OptionLiteral] in
            let text = try String(contentsOf: sources.appending(path: path), encoding: .utf8)
            let isChosen: Bool = places.contains { strstr(path, $0) != nil } || strstr(text, #"\(option:"#) != nil
            return isChosen ? OptionLiteral.all(in: text) : []
        }
    }
}
