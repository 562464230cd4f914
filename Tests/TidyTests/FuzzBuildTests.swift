import Foundation
import Testing

/// `Tests/Fuzz/run` compiles rooms and single files by a list of its own, and no test run builds that.
@Suite struct FuzzBuildTests {
    private let package = Checkout.shared

    @Test func eachFileImportsOnlyWhatWasCompiledBeforeIt() throws {
        var known: Set<String> = ["Swift", "Glibc", "Dispatch", "Synchronization"]
        known.formUnion(["CKhoPlatform", "CLMDB", "COpenSSL", "CZlib", "CExpat"])
        let modules = try modules()
        #expect(Set(modules.map(\.name)).isSuperset(of: ["Core", "Peers", "Web", "Fuzz"]))
        for (name, files) in modules {
            for file in files {
                for (line, module) in file.imports {
                    #expect(known.contains(module), "\(file.path):\(line): Tests/Fuzz/run has no \(module) for it")
                }
            }
            known.insert(name)
        }
    }

    /// The modules of the script in its order, each with its files.
    private func modules() throws -> [(name: String, files: [SourceFile])] {
        var modules: [(name: String, files: [SourceFile])] = []
        for line in try package.text("Tests/Fuzz/run").split(separator: "\n") {
            if let rooms = line.firstMatch(of: /for name in ([\w ]+); do room/)?.1 {
                for room in rooms.split(separator: " ") {
                    modules.append((String(room), try package.swiftFiles(below: "Sources/\(room)")))
                }
            } else if let match = line.firstMatch(of: /^ +folders (\w+) (.*)/) {
                let files = try match.2.split(separator: " ").flatMap { try swiftFiles(in: String($0)) }
                modules.append((String(match.1), files))
            } else if let match = line.firstMatch(of: /module (\w+) (Sources\/.*)/) {
                let names = Set(match.2.matches(of: /\w+/).map { "\($0.0).swift" })
                let files = try package.swiftFiles(below: "Sources/\(match.1)")
                    .filter { names.contains(URL(fileURLWithPath: $0.path).lastPathComponent) }
                #expect(!files.isEmpty, "\(line)")
                modules.append((String(match.1), files))
            }
        }
        return modules
    }

    private func swiftFiles(in folder: String) throws -> [SourceFile] {
        try FileManager.default.subpathsOfDirectory(atPath: package.root.appendingPathComponent(folder).path)
            .filter { $0.hasSuffix(".swift") }
            .map { SourceFile(path: "\(folder)/\($0)", bytes: Array(try package.text("\(folder)/\($0)").utf8)) }
    }
}
