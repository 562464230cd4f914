import DemoData
import Harness
import Testing

@testable import Demo
@testable import kho

/// A file whose folder was not synced after it was made may be gone after a power cut, with everything in it.
extension ProcessTests {
    /// The folders that the command synced.
    private func syncedFolders(_ arguments: [String], _ environment: [String: String], in folder: String) throws -> Set<
        String
    > {
        let calls = folder + "/synced"
        let strace = ["-f", "-qq", "-y", "-s", "0", "-e", "trace=fsync", "-o", calls]
        let traced = try ChildProcess(
            "/usr/bin/strace", strace + arguments, environment: environment, errors: calls + ".errors")
        #expect(traced.wait() == 0, "\((try? Files.text(calls + ".errors")) ?? "")")
        return Set(
            try Files.text(calls).split(separator: "\n").filter { $0.contains("fsync(") }.compactMap { line in
                line.split(separator: "<").dropFirst().first?.split(separator: ">").first.map { String($0) }
            })
    }

    @Test func theFoldersAboveANewDataDirectoryAreSynced() async throws {
        let small = try SmallCluster()
        defer { small.end() }
        let node = try small.storage
        let text = try Files.text(node.configuration).replacing(node.dataFolder, with: "a/b/data")
        try Files.write(text, to: node.configuration)
        let synced = try syncedFolders(
            [small.cluster.kho, "node", "new", node.configuration], small.cluster.environment(as: "admin"),
            in: small.folder)
        for folder in ["", "/a", "/a/b", "/a/b/data"] { #expect(synced.contains(node.folder + folder), "\(synced)") }
    }

    /// One of a few records is written at once, without a file of its progress, whose making would sync the folder.
    @Test func theNameOfAShortExportIsSynced() async throws {
        let world = try await World.ready()
        try await Units.imported(world)
        let folder = world.folder + "/short-export"
        try Files.makeFolder(folder)
        let synced = try syncedFolders(
            [
                world.cluster.kho, "export", DemoCatalogue.units, "--where", "name LIKE 'Tỉnh%'", "-f",
                folder + "/provinces.csv",
            ],
            world.cluster.environment(as: DemoCatalogue.publisher.identity), in: world.folder)
        #expect(synced.contains(folder), "\(synced)")
    }
}
