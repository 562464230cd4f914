import Console
import Core
import Glibc
import NodeFiles
import Recovery
import SimulatedDisk
import TestSeed
import Testing

/// Three nodes' directories are replaced on a simulated disk, with a fault at each of its calls.
@Suite struct DataDirectoriesTests {
    private static let paths: [String] = ["/n1/data", "/n2/data", "/q1/data"]
    private static let time: Int64 = 1_799_582_400_000
    private static let aside: String = ".20270110T120000Z"

    private func oldCluster(seed: UInt64) throws -> SimulatedDisk {
        let disk = SimulatedDisk(seed: seed)
        for path in Self.paths {
            for folder in [DataDirectory.folder(above: path), path] { _ = try disk.makeFolder(folder) }
            for name in ["identity", "audit.jsonl", "audit.jsonl.1"] {
                disk.absorb(path + "/" + name, Array("old".utf8))
            }
        }
        disk.syncAll()
        return disk
    }

    /// What `kho-restore` does.
    private func restore(on disk: SimulatedDisk) throws {
        let directories = try DataDirectories(Self.paths, on: disk)
        guard try directories.resume() != "the moment" else { return }
        _ = try disk.makeFolder(directories.prepared)
        let file = try disk.open(directories.prepared + "/identity", .replace)
        try file.write(Array("new".utf8), at: 0)
        try file.syncData()
        try directories.replace(for: "the moment", at: Self.time)
    }

    /// For each node: `held`, or what it would start on.
    private func states(on disk: SimulatedDisk) throws -> [String] {
        try Self.paths.map { path in
            guard try !disk.exists(DataDirectory.hold(on: path)) else { return "held" }
            return disk.contents(path + "/identity").map { String(decoding: $0, as: UTF8.self) } ?? "new"
        }
    }

    private func expectOldDataIsKept(on disk: SimulatedDisk, _ comment: Comment) {
        for path in Self.paths {
            let found = [path, path + Self.aside].compactMap { disk.contents($0 + "/identity") }
            #expect(found.count { $0 == Array("old".utf8) } == 1, comment)
        }
    }

    @Test(arguments: ["error", "kill", "power cut"])
    func aFaultLeavesOneClusterAndTheSameCommandFinishes(fault: String) throws {
        let whole = try oldCluster(seed: 1)
        let start = whole.calls
        try restore(on: whole)
        var outcomes: Set<[String]> = []
        for (call, round) in (start + 1...whole.calls).flatMap({ call in (0..<4).map { (call, $0) } }) {
            let disk = try oldCluster(seed: TestSeed.value(round: round) &+ UInt64(call))
            disk.plan(fault == "error" ? .fail(EIO) : .kill, atCall: call)
            #expect(throws: (any Error).self) { try restore(on: disk) }
            if fault == "power cut" { disk.cutPower() } else { disk.restart() }

            let left = try states(on: disk)
            let comment: Comment = "call \(call): \(left)"
            outcomes.insert(left)
            #expect(!(left.contains("old") && left.contains("new")), comment)
            if fault == "error", left.contains("old") { #expect(left == ["old", "old", "old"], comment) }
            if left[0] == "new" { #expect(disk.contents("/n1/data/identity") == Array("new".utf8), comment) }
            expectOldDataIsKept(on: disk, comment)

            try restore(on: disk)
            disk.cutPower()
            #expect(try states(on: disk) == ["new", "new", "new"], comment)
            #expect(disk.contents("/n1/data/identity") == Array("new".utf8), comment)
            expectOldDataIsKept(on: disk, comment)
            for path in Self.paths {
                #expect(disk.list(path).count { $0.hasPrefix("audit.jsonl-2027") } == 2, comment)
                #expect(
                    disk.list(DataDirectory.folder(above: path)).allSatisfy { $0.contains(/^data(.2027.*)?$/) }, comment
                )
            }
        }
        #expect(outcomes.isSuperset(of: [["old", "old", "old"], ["held", "held", "held"], ["held", "new", "new"]]))
    }

    @Test func twoRestorationsExcludeEachOther() throws {
        let disk = try oldCluster(seed: 1)
        let first = try DataDirectories(Self.paths, on: disk)
        #expect(throws: CommandError.self) { try DataDirectories(["/q1/data"], on: disk) }
        withExtendedLifetime(first) {}
    }

    @Test func onlyOldDataThatWasSetAsideExpires() throws {
        let disk = try oldCluster(seed: 1)
        try restore(on: disk)
        for name in ["data.old", "data.2020", "data.new"] { _ = try disk.makeFolder("/n1/" + name) }
        let directories = try DataDirectories(["/n1/data"], on: disk)
        #expect(try directories.deleteExpired(at: Self.time + 6 * 86_400_000) == ["/n1/data.new"])
        #expect(try directories.deleteExpired(at: Self.time + 6 * 86_400_000 + 1_000) == ["/n1/data" + Self.aside])
        #expect(disk.list("/n1") == ["data", "data.2020", "data.old"])
    }

    @Test func aKeeperLeavesWhatADecidedRestorationNeeds() throws {
        let disk = try oldCluster(seed: 1)
        _ = try disk.makeFolder("/n2/data.new")
        disk.absorb(DataDirectory.hold(on: "/n2/data"), [])
        let directories = try DataDirectories(["/n2/data"], on: disk)
        #expect(try directories.deleteExpired(at: Self.time) == [])
        #expect(throws: CommandError.self) { try directories.resume() }
        #expect(disk.list("/n2") == ["data", "data.new", "data.replacing"])
    }
}
