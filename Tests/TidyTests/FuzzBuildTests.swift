import Foundation
import Testing

/// `Tests/Fuzz/run` compiles modules and single files by a list of its own, and no test run builds that.
@Suite struct FuzzBuildTests {
    private let package = Checkout.shared

    @Test func eachFileImportsOnlyWhatWasCompiledBeforeIt() throws {
        var known: Set<String> = ["Swift", "Glibc", "Dispatch", "Synchronization"]
        known.formUnion(["CKhoPlatform", "Resources", "CLMDB", "COpenSSL", "CZlib", "CExpat", "CStatx"])
        let modules = try modules()
        #expect(Set(modules.map(\.name)).isSuperset(of: ["Core", "Peers", "HTTPGateway", "Fuzz"]))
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
        for line in try package.text("Tests/Fuzz/run").replacing("\\\n", with: "").split(separator: "\n") {
            if let names = line.firstMatch(of: /for name in ([\w ]+); do whole/)?.1 {
                for name in names.split(separator: " ") {
                    modules.append((String(name), try package.swiftFiles(of: String(name))))
                }
            } else if let match = line.firstMatch(of: /^ +folders (\w+) (.*)/) {
                let files = try match.2.split(separator: " ").flatMap { try package.swiftFiles(below: String($0)) }
                modules.append((String(match.1), files))
            } else if let match = line.firstMatch(of: /^ +part (\w+) (.*)/) {
                let names = Set(match.2.split(separator: " ").map { "\($0).swift" })
                let all = try package.swiftFiles(of: String(match.1)) + package.swiftFiles(below: "Tests/Fuzz/StandIns")
                let files = all.filter { names.contains(URL(fileURLWithPath: $0.path).lastPathComponent) }
                #expect(files.count == names.count, "\(line)")
                modules.append((String(match.1), files))
            }
        }
        return modules
    }
}
