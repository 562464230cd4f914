import Foundation
import Testing

/// The checkout that the tests were compiled in, and the targets of its manifest.
struct Checkout {
    /// A target as `Package.swift` declares it.
    struct Target {
        let name: String
        let path: String
        /// The targets of this package that it may import.
        let uses: Set<String>
        /// The whole declaration.
        let text: String

        var isSwift: Bool { !text.hasPrefix("cModule") && !text.hasPrefix("systemLibrary") }
    }

    static let shared = Checkout()

    let root: URL = URL(filePath: #filePath).appending(path: "../../..").standardized
    /// All targets, in the order of the manifest.
    let targets: [Target]
    /// The Swift files below `Sources`, read once for all tests.
    private let sources: Result<[SourceFile], any Error>

    /// The targets of the product, from the top down.
    var modules: [Target] { targets.filter { $0.path.hasPrefix("Sources/") } }

    private init() {
        let manifest = (try? String(contentsOf: root.appending(path: "Package.swift"), encoding: .utf8)) ?? ""
        let declaration = #/(?sm)^    ((?:module|program|tests|cModule|systemLibrary)\(\s*"([^"]+)".*?\)),$/#
        targets = manifest.matches(of: declaration).map { match in
            let name = match.1.firstMatch(of: /named: "([^"]+)"/)?.1 ?? match.2.split(separator: "/").last ?? ""
            let uses = (match.1.firstMatch(of: /uses: \[([^\]]*)\]/)?.1 ?? "").matches(of: /"([^"]+)"/)
            return Target(
                name: String(name), path: String(match.2), uses: Set(uses.map { String($0.1) }), text: String(match.1))
        }
        sources = Result { [root] in try Self.read("Sources", of: root) }
    }

    func target(_ name: String) throws -> Target {
        try #require(targets.first { $0.name == name }, "Package.swift has no target \(name)")
    }

    func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: root.appending(path: path).path) }

    func text(_ path: String) throws -> String { try String(contentsOf: root.appending(path: path), encoding: .utf8) }

    func swiftFiles(of target: String) throws -> [SourceFile] { try swiftFiles(below: self.target(target).path) }

    /// The files in the order of their paths. Fails if there is none, so that no rule passes on a moved folder.
    func swiftFiles(below folder: String) throws -> [SourceFile] {
        let files =
            folder.hasPrefix("Sources")
            ? try sources.get().filter { $0.path.hasPrefix(folder + "/") } : try Self.read(folder, of: root)
        try #require(files.count > 0, "\(folder) has no Swift file")
        return files
    }

    private static func read(_ folder: String, of root: URL) throws -> [SourceFile] {
        try FileManager.default.subpathsOfDirectory(atPath: root.appending(path: folder).path)
            .filter { $0.hasSuffix(".swift") }.sorted().map { "\(folder)/\($0)" }
            .map { SourceFile(path: $0, bytes: [UInt8](try Data(contentsOf: root.appending(path: $0)))) }
    }
}
