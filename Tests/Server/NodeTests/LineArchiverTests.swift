import Archive
import Backup
import Core
import Disclosures
import Foundation
import Testing

@testable import NodeFiles

/// Files of a node become pieces, and the pieces become the same lines again.
@Suite final class LineArchiverTests {
    private let root: TemporaryFolder
    private let store: PieceStore
    private let flush: LineFlush = LineFlush()
    private var end: LogEnd?
    private var archiver: LineArchiver?
    private var now: Int64 = 1_790_000_000_000

    private static func file(_ number: UInt32) -> LogFile { LogFile(log: 7, number: number) }
    private static func act(_ second: Int) -> String { "{\"time\":\"2026-12-28T03:01:0\(second).000Z\"}\n" }

    init() throws {
        root = try TemporaryFolder(prefix: "kho-lines")
        let origin: PieceOrigin = .init(cluster: ClusterID(high: 1, low: 2), clusterName: "test", node: "q1")
        store = PieceStore(ArchiveSettings(folder: root.path + "/archive"), origin: origin, key: BackupKey())
    }

    private func path(_ name: String) -> String { root.path + "/" + name }
    private func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: path(name)))
    }

    private func log(_ text: String, in number: UInt32, unsynced: String = "") throws {
        try write(text + unsynced, to: Self.file(number).name)
        end = LogEnd(Self.file(number), bytes: UInt64(text.utf8.count))
    }

    private func compress(_ name: String) throws {
        try Process.run(URL(filePath: "/bin/gzip"), arguments: [path(name)]).waitUntilExit()
    }

    /// One call of the archiving thread; returns the text of each archived file.
    @discardableResult
    private func turn(after milliseconds: Int64 = 0, isLast: Bool = true) throws -> [String] {
        now += milliseconds
        archiver =
            archiver
            ?? .init(disclosures: root.path, audit: path("audit"), keepDays: 400, flush: flush) { [unowned self] in end
            }
        try archiver?.archive(to: store, now: now, isLast: isLast)
        return try ArchivedFile.all(in: [store.series(in: .logs)]).map { file in
            var bytes: [UInt8] = []
            let faults: [ArchivedFile.Fault] = file.read(from: store.folder, key: store.key) { bytes += $0 }
            #expect(faults == [])
            return String(decoding: bytes, as: UTF8.self)
        }
    }

    private func pieceCount() throws -> Int {
        try ArchivedFile.all(in: [store.series(in: .logs)]).flatMap(\.pieces).count
    }

    @Test func syncedLinesAreDueAfterAMinuteOrBeforeAMark() throws {
        #expect(try turn(isLast: false) == [])
        try log("a\n", in: 1, unsynced: "taken back\n")
        #expect(try turn(isLast: false) == [])
        #expect(archiver?.oldestUnwritten == now)
        #expect(try turn(after: 59_999, isLast: false) == [])
        #expect(try turn(after: 1, isLast: false) == ["a\n"])
        #expect(archiver?.oldestUnwritten == nil)
        try log("a\nb\n", in: 1)
        flush.request(try #require(end))
        #expect(try turn(isLast: false) == ["a\nb\n"])
        #expect(!flush.isWanted)
    }

    @Test func aStartContinuesInAFileThatWasCompressedMeanwhile() throws {
        try log("a\n", in: 1)
        try turn()
        try log("a\nb\0\n", in: 1, unsynced: "torn")
        try compress(Self.file(1).name)
        try log("c\n", in: 2)
        archiver = nil
        #expect(try turn(after: 3 * 86_400_000, isLast: false) == ["a\nb\0\n", "c\n"])
        archiver = nil
        try turn()
        #expect(try pieceCount() == 3)
        // A reader finds the file's beginning.
        let recent: [ArchivedFile] = try ArchivedFile.all(in: [store.series(in: .logs)])
        #expect(recent.map(\.pieces.count) == [2, 1])
    }

    @Test(arguments: [false, true])
    func aRotatedAuditFileKeepsItsName(isCompressed: Bool) throws {
        try write(Self.act(1) + "{\"ti", to: "audit")
        #expect(try turn() == [Self.act(1)])
        try write(Self.act(1) + Self.act(2), to: "audit.1")
        if isCompressed { try compress("audit.1") }
        try write(Self.act(3), to: "audit")
        #expect(try turn() == [Self.act(1) + Self.act(2), Self.act(3)])
        #expect(try ArchivedFile.all(in: [store.series(in: .logs)])[0].name == "audit-2026-12-28T03-01-01.000Z.jsonl")
    }

    @Test func aFileThatWasPutBackLosesNoLineOfEitherHistory() throws {
        try write(Self.act(1) + Self.act(2), to: "audit")
        try turn()
        try write(Self.act(1) + Self.act(3) + Self.act(4), to: "audit")
        for _ in 0..<2 {
            archiver = nil
            #expect(try turn() == [(1...4).map(Self.act).joined()])
        }
        #expect(try pieceCount() == 2)
    }

    /// The archive's disk is not mounted for a while, and then it is back.
    @Test func anotherFolderUsesNoNameAgain() throws {
        var names: [PiecePath] = []
        func archive(into folder: String) throws {
            rename(path(folder), path("archive"))
            archiver = nil
            try turn(after: 5_000)
            let files: [ArchivedFile] = try ArchivedFile.all(in: [store.series(in: .logs)])
            names += files.flatMap { $0.pieces }
            rename(path("archive"), path(folder))
        }
        try log("a\n", in: 1)
        try archive(into: "disk")
        try log("a\nb\n", in: 1)
        try log("c\n", in: 2)
        try archive(into: "bare")
        names.removeFirst()
        try archive(into: "disk")
        #expect(names.count == 5)
        #expect(Set(names).count == 5)
        rename(path("disk"), path("archive"))
        #expect(try turn() == ["a\nb\n", "c\n"])
    }

    /// The first fails before a piece has its name, the second after.
    @Test(arguments: ["nodes", "outbox"])
    func aFailedWriteIsMadeUpOnce(obstacle: String) throws {
        try FileAccess.makeFolders(path("archive"))
        try write("", to: "archive/" + obstacle)
        try log("a\n", in: 1)
        #expect(throws: DiskError.self) { try self.turn() }
        #expect(archiver?.oldestUnwritten == now)
        unlink(path("archive/" + obstacle))
        try log("a\nb\n", in: 1)
        #expect(try turn(isLast: false) == ["a\nb\n"])
    }

    @Test func aBacklogIsWrittenInBoundedSteps() throws {
        let long: String = .init(repeating: String(repeating: "x", count: 100_000) + "\n", count: 50)
        for number in UInt32(1)...5 { try log(number == 4 ? long : "a\n", in: number) }
        #expect(try turn(isLast: false).count == 4)
        #expect(archiver?.oldestUnwritten != nil)
        #expect(try turn(isLast: false).map(\.utf8.count) == [2, 2, 2, long.utf8.count, 2])
        #expect(try pieceCount() == 6)
    }

    @Test func anAuditFileThatIsRotatedElsewhereKeepsItsLastLines() throws {
        try write(Self.act(1), to: "audit")
        try turn()
        rename(path("audit"), path("elsewhere"))
        try write("", to: "audit")
        try turn()
        // The node is not reloaded yet.
        let old: FileHandle = try FileHandle(forWritingTo: URL(filePath: path("elsewhere")))
        try old.write(contentsOf: Data((Self.act(1) + Self.act(2)).utf8))
        unlink(path("elsewhere"))
        try write(Self.act(3), to: "audit")
        #expect(try turn(isLast: false) == [Self.act(1) + Self.act(2), Self.act(3)])
        try turn(isLast: false)
        #expect(archiver?.oldestUnwritten == nil)
    }

    /// After a snapshot the same name has other lines, and the transport adds a suffix to it.
    @Test func theLinesOfAPieceWithASuffixAreRead() throws {
        for (text, suffix) in [("lost\n", "~0123456789abcdef"), ("present\n", "")] {
            let piece = PieceWriter(
                lines: Array(text.utf8), of: Self.file(1).name, offset: 0, day: LocalDay(at: now), origin: store.origin)
            try store.write(piece)
            rename(store.folder.path(of: piece.path), store.folder.path(of: piece.path) + suffix)
            unlink(store.folder.outbox.path(of: piece.path))
        }
        #expect(try turn().map { Set($0.split(separator: "\n")) } == [["lost", "present"]])
    }

    @Test func aStartListsNoDayBeforeTheNotedEnds() throws {
        try write(Self.act(1), to: "audit")
        try turn()
        try log("a\n", in: 1)
        try turn(after: 9 * 86_400_000)
        let ends: SeriesEnds = try #require(SeriesEnds(of: store.series(in: .logs)))
        #expect(ends.pieces.count == 2)
        // A link to itself cannot be listed.
        let day: String = path("archive/logs/\(store.origin.cluster)/q1/2020-01-01")
        symlink(day, day)
        archiver = .init(disclosures: root.path, audit: path("audit"), keepDays: 400, flush: flush) { [end] in end }
        try archiver?.archive(to: store, now: now, isLast: true)
        unlink(day)
        #expect(try pieceCount() == 2)
        #expect(SeriesEnds(of: store.series(in: .logs)) == ends)
    }
}
