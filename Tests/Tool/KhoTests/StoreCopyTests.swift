import Console
import Core
import Recovery
import SimulatedDisk
import TestSeed
import Testing

/// Copies of an `UnreliableStore`.
@Suite struct StoreCopyTests {
    private static let days: [String] = [
        "logs/c/q1/2026-01-01", "pieces/c/n1/2026-12-30", "logs/c/q1/2026-12-31", "pieces/c/n1/2026-12-31",
    ]
    private static let names: [String] =
        days.map { $0 + "/1.piece" } + ["n1-old.kho", "n1-kept.kho", "ends/pieces/c/n1"]

    private func store(seed: UInt64) throws -> UnreliableStore {
        let store = UnreliableStore(seed: seed, isFolder: false, disk: SimulatedDisk(seed: seed))
        store.isSound = true
        for name in Self.names { try store.write(Array(name.utf8), to: name) }
        return store
    }

    private func copied(_ store: UnreliableStore) -> [Bool] {
        Self.names.map { store.disk.contents("/copy/" + $0) == Array($0.utf8) }
    }

    @Test func aCopyThatHasItsNameHasEveryFileThatHasNotExpired() throws {
        var (failures, expiries) = (0, 0)
        for round in 0..<300 {
            let store = try store(seed: TestSeed.value(round: round))
            store.isSound = false
            store.expiring = Self.days[1]
            for _ in 0..<1_000 {
                guard (try? StoreCopy(of: store, on: store.disk).fetch(.all, to: "/copy")) == nil else { break }
                #expect(try !store.disk.exists("/copy"))
                failures += 1
            }
            #expect(zip(copied(store), Self.names).allSatisfy { $0 || store.expired[$1] != nil }, "round \(round)")
            expiries += store.expired.count
        }
        #expect(failures > 30 && expiries > 30, "too few faults to show anything")
    }

    @Test func eachPartHasItsFilesAndLosesThoseOfAnEarlierCopy() throws {
        let store = try store(seed: 1)
        let copier = StoreCopy(of: store, on: store.disk)
        try copier.fetch(.history, to: "/copy")
        #expect(copied(store) == [false, true, false, true, true, true, true])
        try copier.fetch(.logs(node: "q1"), to: "/copy")
        #expect(copied(store) == [true, false, true, false, false, false, false])
        #expect(try copier.fetch(.logs(node: "q2"), to: "/copy") == [])
    }

    @Test(arguments: [StoreCopy.Part.all, .history]) func anEmptyStoreIsNoArchive(part: StoreCopy.Part) {
        let store = UnreliableStore(seed: 1, isFolder: false, disk: SimulatedDisk(seed: 1))
        store.isSound = true
        #expect(throws: CommandError.self) { try StoreCopy(of: store, on: store.disk).fetch(part, to: "/copy") }
    }

    @Test func filesThatAllVanishHaveNotExpired() throws {
        let store = try store(seed: 1)
        // After two listings of the clusters, and two of the node's files.
        store.emptyFrom = store.calls + 5
        #expect(throws: CommandError.self) {
            try StoreCopy(of: store, on: store.disk).fetch(.logs(node: "q1"), to: "/copy")
        }
    }

    @Test func aDrillCopiesNoSkippedDayAndNoOldBackup() throws {
        let store = try store(seed: 1)
        _ = try store.disk.makeFolder("/archive")
        store.disk.absorb("/archive/n1-kept.kho", [1])
        let copier = StoreCopy(of: store, on: store.disk)
        try copier.outline(in: "/copy")
        #expect(store.disk.list("/copy/logs/c/q1") == ["2026-01-01", "2026-12-31"])
        try copier.fill("/copy", skipping: Set(Self.days.prefix(2)), keptIn: "/archive")
        #expect(copied(store) == [false, false, true, true, false, true, true])
        try copier.fill("/copy", skipping: [], keptIn: "/archive")
        #expect(copied(store) == [true, true, true, true, false, true, true])
    }
}
