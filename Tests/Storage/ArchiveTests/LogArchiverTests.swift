import Archive
import Backup
import Core
import Testing

@Suite struct LogArchiverTests {
    private let node = ArchivingNode()

    @Test(arguments: [(EntryKind.command, Int64(5_000)), (.time, 60_000)])
    func aPieceClosesByTime(_ kind: EntryKind, _ milliseconds: Int64) throws {
        node.commit(kind)
        try node.run()
        try node.run(after: milliseconds - 1)
        #expect(try node.ranges() == [])
        node.commit()
        try node.run(after: 1)
        #expect(try node.ranges() == [1...2])
    }

    @Test func onePieceClosesAtOnceForARewrite() throws {
        node.urgentThrough = LogIndex(2)
        for expected in [[], [UInt64(1)...2], [1...2]] {
            node.commit(.time)
            try node.run()
            #expect(try node.ranges() == expected)
        }
    }

    @Test func aPieceClosesBySize() throws {
        for expected in [[], [UInt64(1)...2]] {
            node.commit(bytes: 8 << 20)
            try node.run()
            #expect(try node.ranges() == expected)
        }
    }

    @Test func aStartContinuesAfterTheLastPieceWhateverCameBefore() throws {
        var calls: [Int] = []
        for days in [1, 20] {
            for _ in 0..<days { try node.addPiece(after: ArchivingNode.day) }
            node.restart()
            let before = node.disk.calls
            _ = try node.archive.report()
            calls.append(node.disk.calls - before)
        }
        #expect(calls[0] == calls[1])
        #expect(try node.ranges() == (1...21).map { $0...$0 })
        #expect(try node.run().gaps == 0)
    }

    @Test func aPieceBeginsWithTheStampOfTheEntryBeforeItAlsoAfterAStart() throws {
        for number in 0..<4 {
            if number == 2 { node.restart() }
            node.commit()
            try node.addPiece()
        }
        let stamps = try node.pieces().map { piece in
            var reader = try PieceReader(piece, in: node.folder, key: node.key)
            return try reader.nextItems()?.first.flatMap { EntryStamp($0) }
        }
        #expect(stamps == [nil] + [1, 3, 5].map { EntryStamp(node.entries[$0]) })
    }

    @Test func lowSpaceLosesNothingThatTheLogKeeps() throws {
        try node.addPiece()
        node.disk.capacityBytes = 1 << 20
        #expect(throws: DiskError.self) { try node.run() }
        for _ in 0..<2 { #expect(throws: ArchiveError.self) { try node.addPiece() } }
        #expect(try node.archive.log.request().written == LogIndex(1))
        node.disk.capacityBytes = .max
        try node.addPiece()
        #expect(try node.ranges() == [1...1, 2...2, 3...4])
    }

    @Test func aGapCountsOnceAndTheBeginningIsNone() throws {
        func lose() throws {
            node.commit()
            node.base = node.entries.count
            try node.run()
            node.restart()
        }
        try lose()
        #expect(try node.addPiece().gaps == 0)
        try lose()
        try lose()
        #expect(try node.addPiece().gaps == 1)
        #expect(try node.ranges() == [2...2, 5...5])
        node.restart()
        try node.addPiece()
        let spans = try node.pieces().map { try PieceReader($0, in: node.folder, key: node.key).description.span }
        #expect(spans.map { $0?.previousLast.rawValue } == [0, 2, 5])
    }

    @Test(arguments: [1, 3]) func anotherHistoryIsNotAppended(_ newEntries: Int) throws {
        for _ in 0..<3 { try node.addPiece() }
        node.restart()
        node.entries.removeLast(2)
        try node.archive.log.compare(LogIndex(1), time: node.entries[0].time)
        try node.run(after: 1_000)
        for _ in 0..<newEntries { node.commit() }
        try node.archive.log.compare(node.entries[newEntries].index, time: LogTime(milliseconds: node.time))
        #expect(throws: ArchiveError.diverged(LogIndex(3))) { try node.run(isLast: true) }
        #expect(try node.ranges().count == 3)
    }

    /// The folder was emptied, or put back with the log. The log may have lost the entry, which a piece then has.
    @Test(arguments: [true, false], [0, 3]) func aFetchedPieceIsComparedWithTheLog(isLost: Bool, base: Int) throws {
        let node = ArchivingNode()
        for _ in 0..<3 { try node.addPiece() }
        var stored = node.entries[1]
        if isLost { stored.payload = [9] }
        let piece = PieceWriter(
            [.entry(stored)], after: LogPosition(index: LogIndex(1), term: Term(1)), origin: node.origin)
        let settings = ArchiveSettings(folder: node.folder.path + "/fetched")
        let fetched = PieceStore(settings, origin: node.origin, key: node.key, disk: node.disk)
        try PieceStore(settings, origin: node.origin, key: BackupKey(), disk: node.disk).write(piece)
        let path = fetched.folder.path(of: piece.path)
        #expect(try lostEnd(applied: 3) == .unknownKey(path: path))
        for name in [path, fetched.folder.outbox.path(of: piece.path)] { try node.disk.remove(name) }
        try fetched.write(piece)
        func lostEnd(applied: Int) throws -> ArchiveError? {
            let state = (index: node.entries[applied - 1].index, time: node.entries[applied - 1].time)
            return try FetchedPieces(node.archive.store).finding(applied: state) { after in
                let first = max(base, Int(after.rawValue))
                return CommittedItems(
                    before: LogPosition(index: LogIndex(UInt64(first)), term: Term(1)),
                    items: node.entries.dropFirst(first).map(PieceItem.entry))
            }
        }
        #expect(try lostEnd(applied: 1) == nil && fetched.series(in: .pieces).last() != nil)
        #expect(try lostEnd(applied: 3) == (isLost ? .rewound(LogIndex(2)) : nil))
        #expect(try (fetched.series(in: .pieces).last() != nil) == isLost)
        #expect(try lostEnd(applied: 1) == (isLost ? .rewound(LogIndex(2)) : nil))
    }

    @Test func aLostEndIsNotedUntilItsHistoryIsBack() throws {
        for _ in 0..<3 { try node.addPiece() }
        let (lost, series): ([LogEntry], PieceSeries) = (node.entries, try node.archive.store.series(in: .pieces))
        node.entries.removeLast()
        // The second time, the log no longer has the entry that differs.
        for base in [0, 3] {
            node.restart()
            node.base = base
            #expect(throws: ArchiveError.diverged(LogIndex(3))) { try node.addPiece() }
            #expect(try LostEnd(of: series)?.index == LogIndex(3))
        }
        node.restart()
        (node.entries, node.base) = (lost, 0)
        try node.addPiece()
        #expect(try node.ranges().count == 4)
        #expect(try LostEnd(of: series) == nil)
    }

    @Test func aSecondWriterOfTheSameNameIsRefused() throws {
        let store = try node.archive.store
        #expect(throws: DiskError.self) { try NodeArchive(store, settings: node.settings, logKeepDays: 1, wall: 0) }
    }
}
