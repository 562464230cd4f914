import Backup
import Core
import Replay
import TestArchive
import Testing

@Suite struct InventoryTests {
    private func bounds(_ periods: [ArchivePeriod]) -> [[UInt64]] {
        periods.map { [$0.start.index.rawValue, $0.end.index.rawValue] }
    }

    @Test func aMomentOutsideThePeriodsNamesTheNearest() throws {
        let archive: TestArchive = try .forty(backups: [10, 12, 25])
        for indexes: ClosedRange<UInt64> in [8...15, 21...30, 36...40] { try archive.piece(indexes) }
        #expect(bounds(try archive.archived().periods) == [[10, 15], [25, 30]])
        #expect(bounds(try archive.archived().gaps) == [[15, 25], [30, 40]])
        for (index, nearest) in [(9, [0, 10]), (16, [15, 25]), (24, [15, 25]), (31, [30, 0]), (40, [30, 0])] {
            #expect(archive.failure(at: .index(LogIndex(UInt64(index)))) == "between \(nearest)")
            #expect(archive.failure(at: archive.time(of: index)) == "between \(nearest)")
        }
        #expect(archive.failure(at: .end) == "between [30, 0]")

        try archive.piece(14...35, of: "n2")
        #expect(try archive.archived().gaps == [])
        #expect(archive.failure(at: archive.time(of: 40, plus: 1)) == "between [40, 0]")
        try archive.replay()
    }

    @Test func anotherFolderLendsTheBackupsThatThePiecesFollow() throws {
        let archive = try TestArchive.forty(backups: [5, 12, 30])
        try archive.piece(11...35)
        let store = archive.folder + "-store"
        try FileAccess.makeFolders(store)
        for name in ["/5.kho", "/12.kho"] {
            try FileAccess.replace(store + name, FileAccess.bytes(archive.folder + name))
            FileAccess.removeTree(archive.folder + name)
        }
        let own = try ArchiveInventory(folder: archive.folder, key: archive.key)
        #expect(own.lacksBackup(from: .index(LogIndex(30))))
        #expect(!own.lacksBackup(from: .index(LogIndex(31))) && !own.lacksBackup(from: .end))

        let extended = try own.addingEarlierBackups(from: store).cluster()
        #expect(bounds(extended.periods) == [[12, 35]])
        try archive.piece(36...40)
        #expect(try bounds(extended.grown()?.periods ?? []) == [[12, 40]])
    }

    @Test func anotherFolderLendsTheBackupAfterAGap() throws {
        let archive = try TestArchive.forty(backups: [10, 22, 35])
        for indexes: ClosedRange<UInt64> in [11...15, 21...40] { try archive.piece(indexes) }
        let store = archive.folder + "-store"
        try FileAccess.makeFolders(store)
        let bytes = try FileAccess.bytes(archive.folder + "/22.kho")
        FileAccess.removeTree(archive.folder + "/22.kho")
        let own = try ArchiveInventory(folder: archive.folder, key: archive.key)
        #expect(own.lacksBackup(from: .index(LogIndex(25))) && !own.lacksBackup(from: .index(LogIndex(36))))

        try FileAccess.replace(store + "/22.kho", [])
        #expect(throws: ReplayError.self) { try own.addingEarlierBackups(from: store) }
        try FileAccess.replace(store + "/22.kho", bytes)
        #expect(try bounds(own.addingEarlierBackups(from: store).cluster().periods) == [[10, 15], [22, 40]])
    }

    @Test func aTimeMeansTheLastEntryThatIsNotLater() throws {
        let archive: TestArchive = try .forty(backups: [17])
        for _ in 41...44 {
            archive.now -= 1_000
            try archive.put("same", "time")
        }
        try archive.fill(through: 48)
        for first: UInt64 in stride(from: 1, to: 48, by: 3) { try archive.piece(first...first + 2) }
        try archive.piece(5...41, of: "n2")
        let cluster: ArchivedCluster = try archive.archived()
        for index in 1...47 {
            let expected: LogIndex = .init((40...44).contains(index) ? 44 : UInt64(index))
            #expect(try cluster.index(at: archive.time(of: index)) == expected)
            #expect(try cluster.index(at: archive.time(of: index, plus: 999)) == expected)
        }
    }

    @Test func piecesInsideARunAreNotOpened() throws {
        let archive: TestArchive = try .forty()
        let paths: [String] = try [11...20, 21...30, 31...40].map { try archive.piece($0) }
        try FileAccess.replace(paths[1], [])
        #expect(try archive.archived().faults == [])
        #expect(bounds(try archive.archived().periods) == [[10, 40]])
    }

    @Test func ofSeveralClustersOneMustBeChosen() throws {
        let first: TestArchive = try .forty()
        try first.piece(11...40)
        let second: TestArchive = try TestArchive(name: "other", beside: first)
        try second.fill(through: 20)
        try second.piece(1...20)
        let inventory: ArchiveInventory = try ArchiveInventory(folder: first.folder, key: first.key)
        for moment in [.end, first.time(of: 15)] {
            #expect(throws: ReplayError.self) { try inventory.cluster(covering: moment) }
        }
        #expect(throws: ReplayError.self) { try inventory.cluster(named: "third") }
        #expect(try inventory.cluster(covering: first.time(of: 30)).id == first.cluster)
        #expect(try inventory.cluster(named: "other").id == second.cluster)
        #expect(try inventory.cluster(id: second.cluster).name == "other")
    }

    @Test func aWrongKeyIsToldFromAnEmptyFolder() throws {
        let archive: TestArchive = try .forty()
        try archive.piece(11...40)
        for (folder, expected) in [(archive.folder, "wrongKey"), (archive.scratch, "empty"), (archive.keyFile, "file")]
        {
            let error = #expect(throws: ReplayError.self) { try ArchiveInventory(folder: folder, key: BackupKey()) }
            #expect(error.map { "\($0)".hasPrefix(expected) } == true)
        }
    }
}
