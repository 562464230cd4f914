import Core
import Testing

@testable import Console

/// What a context remembers of its cluster, in the file beside the contexts.
@Suite struct KnownClusterTests {
    private let a = String(repeating: "a", count: 32)
    private let b = String(repeating: "b", count: 32)
    private let folder = "/tmp/kho-known-\(SystemRandom.uint64())"

    private func memory(_ name: String = "main", _ addresses: [String] = ["n1:7402", "n2:7402"]) -> ClusterMemory {
        ClusterMemory(
            of: .init(name: name, reach: Reach(adminEndpoints: addresses)), in: ContextFile(path: folder + "/c.toml"))
    }

    @Test func eachContextKeepsItsClusterAndTheFormerOnes() throws {
        try FileAccess.makeFolders(folder)
        defer { FileAccess.removeTree(folder) }
        try memory().follow(a)
        try memory("other").follow(a)
        try memory().follow(b)
        #expect(memory().known?.id == b && memory().known?.former == [a])
        #expect(memory("main", ["n2:7402", "n4:7402"]).known?.id == b)
        #expect(memory("main", ["elsewhere:7402"]).known == nil)
        try memory().follow(a)
        #expect(memory().known?.id == a && memory().known?.former == [b])
        try memory().forget()
        #expect(memory().known == nil && memory("other").known?.former == [])
        #expect(!FileAccess.exists(folder + "/c.toml"), "earlier releases must be able to read the contexts")
    }

    @Test func aFileThatIsMissingOrGarbledKnowsNothing() throws {
        #expect(memory().known == nil)
        #expect(throws: FileError.self) { try memory().follow(a) }
        try FileAccess.makeFolders(folder)
        defer { FileAccess.removeTree(folder) }
        try FileAccess.create(folder + "/c.toml.clusters", Array("main\n\nmain zz n1:7402".utf8), mode: 0o600)
        #expect(memory().known == nil)
        try memory().follow(a)
        #expect(memory().known?.id == a)
    }

    @Test func addressesFromElsewhereAreNotTheContexts() throws {
        let text = "current = \"main\"\n[contexts.main]\nadmin_endpoints = [\"n1\"]\nendpoints = [\"q1\"]\n"
        for isOwn in [true, false] {
            let settings = try Settings.resolve(
                flags: Reach(adminEndpoints: isOwn ? nil : ["drill"]),
                contexts: try ContextFile(parsing: text, path: "c.toml"), system: ContextFile(path: "kho.toml")
            ) { _ in nil }
            let addresses = try #require(settings.adminEndpoints)
            #expect((settings.memory(for: addresses) != nil) == isOwn)
            #expect(settings.endpointsBesideAdminEndpoints.count == (isOwn ? 1 : 0))
        }
    }
}
