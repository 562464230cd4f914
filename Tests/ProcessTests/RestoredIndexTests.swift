import Core
import Glibc
import Harness
import JSON
import Testing

/// An index through a backup and a damaged disk, by the commands that an administrator uses.
extension ProcessTests {
    private static let shelves = """
        {kind: agency, code: a1}
        ---
        {kind: principal, agency: a1, code: s1}
        ---
        {kind: dataset, code: shelves, owner: a1, class: sharedOnRequest,
         fields: [{name: name, kind: string, sensitivity: internal}]}
        """

    @Test func aBuildGoesOnInARestoredClusterAndVerifyNamesItsIndexWhenAnEntryRots() async throws {
        let old = try SmallCluster(configuration: "\n[backup]\nkey = \"../backup.key\"\n"), new = try SmallCluster()
        defer { for small in [old, new] { small.end() } }
        let (key, backup) = (old.folder + "/backup.key", old.folder + "/mid-build.kho")
        try old.cluster.command(["node", "backup-key", key])
        try await stopInMidBuild(old)
        try old.cluster.command(["node", "backup", "n1", backup])
        #expect(try await index(of: old)?["state"] == "building")
        old.cluster.killAll()

        try new.cluster.command([
            "node", "restore", backup, "--backup-key", key, "--config", try new.storage.configuration,
        ])
        try new.cluster.start("n1")
        try await wait(for: "the build", seconds: 40) { try await self.index(of: new)?["state"] == "ready" }
        let built = try await index(of: new), number = try #require(built?["number"]?.int)
        #expect(built?["entries"] == 2_000)
        try await new.succeed(["cluster", "verify"])

        // An entry has each byte of a text plus 1.
        #expect(try spoil("shelf-1234".utf8.map { $0 + 1 }, at: try new.storage) > 0)
        let verify = try new.cluster.run(["cluster", "verify"])
        #expect(verify.status == 2 && verify.errors.contains("an entry of index \(number) "), "\(verify.errors)")
        #expect(!(verify.output + verify.errors).contains("shelf-"))
    }

    /// Forms the cluster with 2,000 records. Their index is declared, and waits for space.
    private func stopInMidBuild(_ small: SmallCluster) async throws {
        let (catalogue, file) = (small.folder + "/shelves.yaml", small.folder + "/shelves.csv")
        try small.cluster.makeConsumer(agency: "a1", system: "s1", name: "s1")
        try await small.form()
        try Files.write(Self.shelves, to: catalogue)
        try await small.succeed(["apply", "-f", catalogue])
        try Files.write("key,name\n" + (0..<2_000).map { "\($0),shelf-\($0)\n" }.joined(), to: file)
        try await small.succeed(["import", "shelves", "-f", file], as: "s1")
        let configuration = try small.storage.configuration
        small.cluster.kill("n1")
        try Files.write(try Files.text(configuration) + "\n[storage]\nlow_space = \"900000GiB\"\n", to: configuration)
        try small.cluster.start("n1")
        let index = "indexes: [{fields: [name], unique: [name]}]"
        try Files.write("{kind: dataset, code: shelves, \(index)}", to: catalogue)
        var applied = ""
        try await wait(for: "the leader", seconds: 30, saying: { applied }) {
            let result = try small.cluster.run(["apply", "-f", catalogue])
            applied = result.errors
            return result.status == 0
        }
        #expect(applied.contains("accepts duplicates until it is built"), "\(applied)")
        #expect(try small.cluster.run(["index", "list"]).errors.contains("building waits: the leader n1 is low"))
        try Files.write("{kind: dataset, code: shelfes, \(index)}", to: catalogue)
        #expect(try small.cluster.run(["apply", "-f", catalogue]).errors.contains("did you mean \"shelves\""))
    }

    private func index(of small: SmallCluster) async throws -> Document? {
        let list = try await small.succeed(["index", "list", "-o", "json"])
        return try JSONReader.document(Array(list.utf8), file: "list")["indexes"]?.array?.first
    }

    /// Changes the last byte of each copy of these bytes in the node's state, and returns their number.
    private func spoil(_ wanted: [UInt8], at node: LocalCluster.Node) throws -> Int {
        let generation = try Files.text(node.dataFolder + "/state/current").prefix { $0.isNumber }
        let path = "\(node.dataFolder)/state/g-\(generation)/data.mdb"
        let places = try Files.bytes(path).ranges(of: wanted), file = try SystemDisk.shared.open(path, .readWrite)
        for place in places { try file.write([0x7F], at: place.upperBound - 1) }
        return places.count
    }
}
