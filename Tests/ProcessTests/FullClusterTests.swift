import Core
import Glibc
import Harness
import Testing

/// Imports into a dataset with eight indexes and changes until they are refused. `KHO_FULL_MIB` sets the size of the
/// map and of the disk.
extension ProcessTests {
    @Test func importsFillTheMapOfAQueryNodeAndEndNoNode() async throws {
        let full = try FillingCluster()
        defer { full.small.end() }
        try full.configure(try full.small.query) { $0 + "map_size = \"\(FillingCluster.mebibytes)MiB\"\n" }
        try await full.fill()
        let health: String = try await full.expectService()
        #expect(health.contains("writes are refused: n2 is low on space"), "\(health)")
        #expect(health.contains("n2 has filled"), "\(health)")
        #expect(!health.contains("n1 is low"), "\(health)")

        // The way back, after a kill.
        full.small.cluster.killAll()
        try full.small.cluster.startAll()
        try await full.apply("{kind: dataset, code: people, indexes: []}")
        // The leader orders the steps that free the space, once it has applied its own backlog of the imports.
        try await wait(for: "the leader's backlog", seconds: 600) {
            let shown = try full.small.cluster.run(["status", "-o", "yaml"]).output
            let applied = shown.matches(of: /appliedIndex: (\d+)/).compactMap { Int($0.1) }
            return applied.count == 2 && applied[0] >= applied[1]
        }
        try await full.small.succeed(["put", "people", "last", "a=x"], as: "owner")
    }

    @Test(.enabled(if: Mounting.isPossible)) func importsFillADiskOfBothNodesAndEndNoNode() async throws {
        let full = try FillingCluster(), disk: String = full.small.folder + "/disk"
        defer {
            umount2(disk, Int32(MNT_DETACH))
            full.small.end()
        }
        try Files.makeFolder(disk)
        // The two logs and the disclosure log's share come on top.
        let mebibytes: Int = FillingCluster.mebibytes + 160
        try #require(mount("tmpfs", disk, "tmpfs", 0, "size=\(mebibytes)m") == 0, "errno \(errno)")
        for node in full.small.cluster.nodes {
            try full.configure(node) { $0.replacing(/\ndata = .*/, with: "\ndata = \"\(disk)/\(node.name)\"") }
        }
        try await full.fill()
        let health: String = try await full.expectService()
        // Either node may lack the room for the refused batch, by the free pages in its file.
        #expect(health.contains(/writes are refused: (the leader n1|n2) is low on space/), "\(health)")

        try #require(mount("tmpfs", disk, "tmpfs", UInt(MS_REMOUNT), "size=\(2 * mebibytes)m") == 0, "errno \(errno)")
        try await full.small.succeed(["import", "people", "-f", try full.file(999, rows: 500), "--exact"], as: "owner")
    }
}

@Processes private struct FillingCluster {
    static let mebibytes: Int = getenv("KHO_FULL_MIB").flatMap { Int(String(cString: $0)) } ?? 128
    let small: SmallCluster

    private static let catalogue: String = """
        - {kind: agency, code: a1}
        - {kind: agency, code: a2}
        - {kind: principal, agency: a1, code: owner}
        - {kind: principal, agency: a2, code: reader}
        - {kind: dataset, code: people, owner: a1, class: sharedOnRequest, changes: true,
           fields: [{name: a, kind: string, sensitivity: personal}, {name: b, kind: string, sensitivity: internal},
                    {name: c, kind: string, sensitivity: internal}, {name: d, kind: string, sensitivity: internal}],
           indexes: [{fields: [a, b, c]}, {fields: [b, c, d]}, {fields: [c, d, a]}, {fields: [d, a, b]},
                     {fields: [a, c, d]}, {fields: [b, d, a]}, {fields: [c, a, b]}, {fields: [d, b, c]}]}
        - {kind: dataset, code: few, owner: a1, class: open, fields: [{name: name, kind: string, sensitivity: public}]}
        - {kind: agreement, code: g, dataset: people, consumer: a2/reader, actions: [get], fields: [a, b], purpose: t}
        """

    init() throws {
        small = try SmallCluster(configuration: "[storage]\nsegment_size = \"16MiB\"\nlow_space = \"16MiB\"\n")
        try small.cluster.makeConsumer(agency: "a1", system: "owner", name: "owner")
        try small.cluster.makeConsumer(agency: "a2", system: "reader", name: "reader")
    }

    func configure(_ node: LocalCluster.Node, _ edit: (String) -> String) throws {
        try Files.write(edit(try Files.text(node.configuration)), to: node.configuration)
    }

    func apply(_ text: String) async throws {
        try Files.write(text, to: small.folder + "/catalogue.yaml")
        try await small.succeed(["apply", "--yes", "-f", small.folder + "/catalogue.yaml"])
    }

    /// Writes records whose values are in no order. Each takes some 4 KB with its entries.
    func file(_ number: Int, rows: Int) throws -> String {
        let (path, padding): (String, String) = (small.folder + "/\(number).csv", String(repeating: "x", count: 76))
        var (text, value): (String, UInt64) = ("key,a,b,c,d", UInt64(number))
        for row in 0..<rows {
            text += "\n\(number)-\(row)"
            for _ in 0..<4 {
                value = value &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                text += ",\(String(value, radix: 16))\(padding)"
            }
        }
        try Files.write(text + "\n", to: path)
        return path
    }

    /// Forms the cluster, and imports until KHO-5006.
    func fill() async throws {
        try await small.form()
        try await apply(Self.catalogue)
        try await small.succeed(["put", "people", "first", "a=private", "b=shared"], as: "owner")
        for key in ["1", "2"] { try await small.succeed(["put", "few", key, "name=An"], as: "owner") }
        var errors: String = ""
        for number in 0..<40 where !errors.contains("KHO-5006") {
            let path: String = try file(number, rows: (number == 0 ? 80 : 20) * Self.mebibytes)
            errors = try small.cluster.run(["import", "people", "-f", path, "--exact", "--timeout", "5s"], as: "owner")
                .errors
            try expectAllRun()
        }
        try #require(errors.contains("KHO-5006"), "\(errors)")
        #expect(errors.ranges(of: "waiting, since the cluster is low on space").count == 1, "\(errors)")
    }

    /// Expects what a full cluster still does, and returns what health says.
    func expectService() async throws -> String {
        let health: String = try small.cluster.run(["cluster", "health"]).output
        let get: [String] = ["get", "people", "first"]
        #expect(try await small.succeed(get, as: "reader").contains("private"))
        try await apply("{kind: agreement, code: g, fields: [b]}")
        #expect(try await !small.succeed(get, as: "reader").contains("private"))
        try await small.succeed(["agreement", "revoke", "g"])
        #expect(try small.cluster.run(get, as: "reader").status != 0)
        try await small.succeed(["delete", "people", "first", "--yes"], as: "owner")
        try Files.write("key,name\n1,An\n", to: small.folder + "/few.csv")
        try await small.succeed(
            ["import", "few", "-f", small.folder + "/few.csv", "--mirror", "--remove-at-most", "1"], as: "owner")
        try expectAllRun()
        return health
    }

    private func expectAllRun() throws {
        for node in small.cluster.nodes {
            let log: String = try Files.text(node.logFile)
            try #require(small.cluster.isRunning(node.name), "\(log)")
            #expect(!log.contains("OUT_OF_SPACE"), "\(log)")
        }
    }
}
