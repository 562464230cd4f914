import Archive
import Backup
import Console
import Core
import Cryptography
import Disclosures
import Glibc
import Replay
import Store
import TestArchive
import Testing

@testable import ClusterAdmin
@testable import Recovery

/// The drill and the extraction of logs, on an archive with two backups and a query node's three marked lines.
@Suite struct DrillTests {
    private static let log: LogFile = LogFile(log: 7, number: 1)

    private let archive: TestArchive
    private var backups: [String] = []
    private var pieces: [String] = []
    private var lines: [String] = []
    private var text: [UInt8] = []

    init() throws {
        archive = try TestArchive()
        _ = try LogArchiver(pieceStore(of: "n1"))
        try archive.fill(through: 12)
        backups.append(try archive.backUp())
        for _ in 0..<3 {
            let start: Int = text.count
            var line: DisclosureLine = DisclosureLine(.read, principal: "consumer/b/sys")
            (line.time, line.node) = (archive.now, "q1")
            line.write(into: &text)
            lines.append(try store(Array(text[start...]), at: start))
            let mark: DisclosureMark = .init(
                log: 7, node: "q1", previous: start == 0 ? .zero : .init(file: 1, bytes: UInt64(start)),
                position: .init(file: 1, bytes: UInt64(text.count)), hash: SHA256.digest(of: text).bytes)
            try archive.apply(.mark(mark))
        }
        try archive.fill(through: 28)
        backups.append(try archive.backUp())
        try archive.fill(through: 30)
        for indexes in [UInt64(1)...10, 11...16, 17...22, 23...30] { pieces.append(try archive.piece(indexes)) }
    }

    private func store(_ bytes: [UInt8], at offset: Int) throws -> String {
        let origin: PieceOrigin = .init(cluster: archive.cluster, clusterName: archive.name, node: "q1")
        let piece: PieceWriter = .init(
            lines: bytes, of: Self.log.name, offset: UInt64(offset), day: LocalDay(at: archive.now), origin: origin)
        try PieceStore(.init(folder: archive.folder, hasOutbox: false), origin: origin, key: archive.key).write(piece)
        return "\(archive.folder)/\(piece.path)"
    }

    private var settings: ArchiveSettings { .init(folder: archive.folder, hasOutbox: false) }

    private func pieceStore(of node: String) -> PieceStore {
        PieceStore(
            settings, origin: .init(cluster: archive.cluster, clusterName: archive.name, node: node), key: archive.key)
    }

    /// Notes the series' present ends, as its node does.
    private func noteEnds(of node: String, in tree: PieceName.Tree = .pieces) throws {
        let series: PieceSeries = pieceStore(of: node).series(in: tree)
        let ends: [PiecePath] = try [series.first(), series.last()].compactMap { $0 }
        try SeriesEnds(keepDays: 30, pieces: ends).write(in: tree, to: pieceStore(of: node))
    }

    /// Adds days with a piece and a backup each, and returns the pieces.
    private func addDays(_ count: Int) throws -> [String] {
        try (0..<count).map { _ in
            archive.now += 86_400_000
            try archive.fill(through: archive.last.rawValue + 1)
            try archive.backUp()
            return try archive.piece(archive.last.rawValue...archive.last.rawValue)
        }
    }

    private func drill(
        after milliseconds: Int64 = 3_600_000, isLocal: Bool = false, accepts: Bool = false, days: DrillDays = .all
    ) throws -> ArchiveDrill {
        let now: Int64 = archive.now + milliseconds
        let local: LocalDrill? =
            isLocal ? try LocalDrill(node: "n1", settings, copy: archive.folder, key: archive.key, now: now) : nil
        let inventory = try ArchiveInventory(folder: archive.folder, key: archive.key, skipping: days.skippedFolders)
        var drill: ArchiveDrill = ArchiveDrill(
            try inventory.cluster(), of: inventory, key: archive.key, ends: NotedEnds(in: archive.folder, now: now),
            local: local, acceptsLosses: accepts, days: days)
        try drill.run(in: archive.scratch, now: now)
        try local?.note(drill)
        return drill
    }

    /// The last three days, and the older day of this number.
    private func recentDays(and choice: Int) throws -> DrillDays {
        let since = LocalDay(at: archive.now - 2 * 86_400_000)
        return try DrillDays(since: since, in: ArchiveFolder(archive.folder), choice: choice)
    }

    /// Adds two daily backups with the timer's names, and empties n1's outbox. Returns the folder of a far copy.
    private func storeTwoBackups() throws -> String {
        for _ in 0..<2 {
            archive.now += 86_400_000
            try archive.fill(through: archive.last.rawValue + 1)
            try archive.backUp(as: BackupFolder(path: "", node: "n1").name(at: archive.now, isVerified: true))
            try archive.piece(archive.last.rawValue...archive.last.rawValue)
        }
        let near = ArchiveSettings(folder: archive.folder)
        let store = PieceStore(near, origin: pieceStore(of: "n1").origin, key: archive.key)
        let node = try NodeArchive(store, settings: near, logKeepDays: 400, wall: archive.now)
        try node.tend(at: .now(), today: LocalDay(at: archive.now))
        FileAccess.removeTree(archive.folder + "/outbox")
        let far = archive.scratch + "/far"
        try FileAccess.makeFolders(far)
        symlink(archive.folder + "/pieces", far + "/pieces")
        return far
    }

    private func expectFailure(naming words: String, _ what: Comment? = nil) {
        let error: CommandError? = #expect(throws: CommandError.self, what) { try drill() }
        #expect(error?.status == .checkFailed, what)
        let said: String = error.map { ([$0.message] + $0.details).map(\.description).joined() } ?? ""
        #expect(said.contains(words), what)
    }

    @Test func aSoundArchivePasses() throws {
        let passed: ArchiveDrill = try drill()
        #expect([passed.comparedDigests, passed.comparedBackups, passed.logs.marks] == [3, 1, 3])
        #expect(passed.warnings.isEmpty)
        unlink(backups[0])
        #expect(try drill().comparedBackups == 1)
    }

    @Test func eachRemovedPieceAfterTheBackupFails() throws {
        for path in pieces.dropFirst() + lines {
            rename(path, archive.scratch + "/aside")
            expectFailure(naming: "has failed the drill", "\(path)")
            rename(archive.scratch + "/aside", path)
        }
        for path in lines { unlink(path) }
        expectFailure(naming: "lacks marked lines from byte 0")
    }

    @Test func theLinesOfANewMarkMayBeOnTheirWay() throws {
        for path in lines.reversed() {
            unlink(path)
            expectFailure(naming: "lacks marked lines")
            #expect(try drill(after: 0).warnings.count == 1)
        }
    }

    @Test func aRemovedPieceFailsThoughAnotherNodeCoversItUnlessItMayBeOnItsWay() throws {
        try archive.piece(1...30, of: "n2")
        unlink(pieces[2])
        expectFailure(naming: "n1 has no piece from log index 17 to log index 22")
        #expect(try drill(after: 0).warnings.count == 1)
    }

    @Test func aGapThatTheNodeRecordedIsAWarningAndHidesNoRemoval() throws {
        let origin: PieceOrigin = .init(cluster: archive.cluster, clusterName: archive.name, node: "n2")
        let piece: PieceWriter = .init(
            archive.log[20...].map(PieceItem.entry), after: LogPosition(index: LogIndex(20), term: Term(1)),
            previousLast: LogIndex(15), origin: origin)
        try PieceStore(.init(folder: archive.folder, hasOutbox: false), origin: origin, key: archive.key).write(piece)
        try archive.piece(1...10, of: "n2")
        expectFailure(naming: "n2 has no piece")
        try archive.piece(11...15, of: "n2")
        #expect(try drill().warnings.count == 1)
    }

    @Test func aRemovedPieceOfAnEarlierDayFailsUnlessItMayBeExpiring() throws {
        let daily: [String] = try addDays(10)
        unlink(pieces[2])
        #expect(try drill().warnings.count == 1)
        unlink(daily[3])
        expectFailure(naming: "n1 has no piece from log index 34")
    }

    @Test func eachChangedCutOrSwappedFileFailsThoughAnotherNodeCoversIt() throws {
        try archive.piece(1...30, of: "n2")
        let all: [String] = pieces + lines + backups
        for (path, other) in zip(all, [lines[0]] + all) {
            let sound: [UInt8] = try FileAccess.bytes(path)
            var changed: [UInt8] = sound
            changed[sound.count * 2 / 3] ^= 1
            for bytes in [changed, sound.dropLast()] + (backups.contains(other) ? [] : [try FileAccess.bytes(other)]) {
                try FileAccess.replace(path, bytes)
                expectFailure(naming: String(path.dropFirst(archive.folder.count + 1)), "\(path)")
            }
            try FileAccess.replace(path, sound)
        }
    }

    /// A link to itself is listed and cannot be opened, like a file in the mount of a store that is down.
    @Test func aFileForWhichTheStoreDoesNotAnswerIsNotLost() throws {
        for path in pieces + lines + backups {
            rename(path, archive.scratch + "/aside")
            symlink(path, path)
            let error: CommandError? = #expect(throws: CommandError.self, "\(path)") { try drill() }
            #expect(error?.status == .unreachable, "\(path)")
            rename(archive.scratch + "/aside", path)
        }
    }

    @Test func anUnansweredFileHidesNoChangedOne() throws {
        unlink(lines[0])
        symlink(lines[0], lines[0])
        let sound = try FileAccess.bytes(pieces[0])
        try FileAccess.replace(pieces[0], sound.dropLast() + [~sound[sound.count - 1]])
        expectFailure(naming: String(pieces[0].dropFirst(archive.folder.count + 1)))
    }

    @Test func aCopyThatCannotBeListedDiffersFromAnEmptyOne() throws {
        let far = archive.scratch + "/far"
        try FileAccess.makeFolders(far)
        let local = try LocalDrill(node: "n1", settings, copy: far, key: archive.key, now: archive.now)
        let empty: CommandError? = #expect(throws: CommandError.self) { try local.checkPieces() }
        #expect(empty?.status == .checkFailed)
        symlink(far + "/pieces", far + "/pieces")
        let silent: CommandError? = #expect(throws: CommandError.self) { try local.checkPieces() }
        #expect(silent?.status == .unreachable)
    }

    @Test func eachOldChangedPieceFails() throws {
        _ = try addDays(5)
        for path in pieces + lines {
            let sound: [UInt8] = try FileAccess.bytes(path)
            try FileAccess.replace(path, sound.dropLast() + [~sound[sound.count - 1]])
            expectFailure(naming: String(path.dropFirst(archive.folder.count + 1)), "\(path)")
            try FileAccess.replace(path, sound)
        }
    }

    @Test func ofTheOlderDaysOnlyTheChosenOneIsRead() throws {
        let daily = try addDays(6)
        let sound = try FileAccess.bytes(daily[1])
        try FileAccess.replace(daily[1], sound.dropLast() + [~sound[sound.count - 1]])
        for choice in [0, 1, 3] {
            let days = try recentDays(and: choice)
            #expect(days.skippedFolders.count == 3)
            #expect(try drill(days: days).warnings.isEmpty)
        }
        let second = try recentDays(and: 2)
        #expect(throws: CommandError.self) { try drill(days: second) }
    }

    @Test func linesOnSkippedDaysAreNotMissed() throws {
        for path in lines { unlink(path) }
        let size = text.count / 3
        for start in [0, size, 2 * size] {
            _ = try store(Array(text[start..<(start + size)]), at: start)
            _ = try addDays(3)
        }
        try noteEnds(of: "q1", in: .logs)
        for choice in 0..<2 {
            let passed = try drill(days: recentDays(and: choice))
            #expect(passed.logs.pieces == 2)
            #expect(passed.warnings.isEmpty)
        }
    }

    @Test func daysAreSkippedOnlyAfterADrillHasPassed() throws {
        _ = try addDays(4)
        let far = try storeTwoBackups()
        let near = ArchiveSettings(folder: archive.folder)
        let local = try LocalDrill(node: "n1", near, copy: far, key: archive.key, now: archive.now)
        #expect(try local.days().skippedFolders.isEmpty)
        try DrillNote(passed: archive.now).write(of: local.series)
        #expect(try local.days().skippedFolders.count == 3)
        local.noteFailure()
        #expect(try local.days().skippedFolders.isEmpty)
    }

    @Test func withNotedEndsEachRemovedPieceFailsUntilItMayHaveExpired() throws {
        let all: [String] = try pieces + lines + addDays(3) + [archive.piece(1...33, of: "n2")]
        #expect(try !drill().uncheckedEnds.isEmpty)
        for node in ["n1", "n2"] { try noteEnds(of: node) }
        try noteEnds(of: "q1", in: .logs)
        #expect(try drill().uncheckedEnds.isEmpty)
        for path in all {
            rename(path, archive.scratch + "/aside")
            #expect(throws: CommandError.self, "\(path)") { try drill(after: 0) }
            rename(archive.scratch + "/aside", path)
        }
        for path in [pieces[0], pieces[2], lines[0], lines[2]] { unlink(path) }
        _ = try drill(after: 27 * 86_400_000)
    }

    @Test func aLossIsAcceptedOnlyBeforeASoundBackupAndHidesNoOther() throws {
        try archive.fill(through: 36)
        try archive.piece(33...36)
        unlink(lines[1])
        #expect(throws: CommandError.self) { try drill(isLocal: true, accepts: true) }
        try archive.backUp()
        try archive.fill(through: 42)
        try archive.piece(37...42)
        #expect(throws: CommandError.self) { try drill(isLocal: true) }
        #expect(try drill(isLocal: true, accepts: true).warnings.count == 2)
        #expect(try drill(isLocal: true).warnings.count == 2)
        unlink(pieces[3])
        #expect(throws: CommandError.self) { try drill(isLocal: true) }
    }

    @Test func theCopyOfTheLastBackupServesWhenAllOthersHaveExpired() throws {
        try FileAccess.makeFolders(archive.folder + "/last")
        rename(backups[1], archive.folder + "/last/backup.kho")
        for path in pieces + backups { unlink(path) }
        #expect(try archive.archived().index(at: .end) == LogIndex(28))
    }

    @Test func linesThatWereSealedAgainDifferFromTheirMarks() throws {
        for path in lines { unlink(path) }
        _ = try store(text.map { $0 == UInt8(ascii: "b") ? $0 + 1 : $0 }, at: 0)
        expectFailure(naming: "differs from its marks")
    }

    @Test func theNewestBackupMustEqualTheReplay() throws {
        try archive.piece(23...30) { item in
            guard case .entry(let old) = item, old.index == LogIndex(27) else { return item }
            return .entry(LogEntry(index: old.index, term: old.term, kind: .time, time: old.time, payload: []))
        }
        expectFailure(naming: "differs from the backup")
    }

    @Test func comparingNothingFails() throws {
        for path in pieces + [backups[0]] { unlink(path) }
        expectFailure(naming: "nothing to compare")
    }

    @Test func aFreshBackupIsAWarningAndAQueryNodeWithoutArchiveIsUnchecked() throws {
        unlink(pieces[3])
        FileAccess.removeTree(archive.folder + "/logs")
        let passed: ArchiveDrill = try drill(after: 0)
        #expect(passed.warnings.count == 1)
        #expect(passed.unchecked.contains { $0.description.contains("no disclosure log of q1") })
        #expect(passed.logs.missed == ["q1"])
    }

    @Test func aNodesOwnGapIsPassedOverOnlyIfNothingCoversIt() throws {
        #expect(try DrillPlan(archive.archived(), runStart: LogIndex(22)).base?.path == backups[0])
        unlink(pieces[2])
        #expect(try DrillPlan(archive.archived(), runStart: LogIndex(22)).base?.path == backups[1])
    }

    @Test func extractedLogsRememberTheirHolesAndTheirEnd() throws {
        unlink(lines[1])
        var logs: LogExtraction = try LogExtraction(archive.folder, key: archive.key, cluster: nil, node: nil)
        let folder: String = archive.scratch + "/out"
        try logs.write(to: folder, by: archive.scratch)
        #expect(logs.faults.count == 1)
        #expect(try FileAccess.bytes(folder + "/" + Self.log.name).count == text.count / 3 * 2)
        let note: ExtractionNote = try #require(try ExtractionNote(in: folder))
        for (days, warnings) in [(Int64(-1), [false]), (0, [false, true]), (1, [true])] {
            let day: LocalDay = LocalDay(at: archive.now + days * 86_400_000)
            #expect(note.gaps(on: day...day).map(\.isWarning) == warnings)
        }
        #expect(throws: CommandError.self) { try LogExtraction.folder(above: folder) }
        #expect(throws: CommandError.self) { try LogExtraction(archive.folder, key: .init(), cluster: nil, node: nil) }
    }
}
