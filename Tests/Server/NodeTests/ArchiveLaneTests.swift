import Archive
import Backup
import Configuration
import Core
import Dispatch
import Glibc
import Testing

@testable import Node
@testable import NodeFiles

@Suite struct ArchiveLaneTests {
    /// Blocks the archiving thread as a hung disk does.
    private final class Hang: LineSource, Sendable {
        let begun = DispatchSemaphore(value: 0), over = DispatchSemaphore(value: 0)
        var oldestUnwritten: Int64? { nil }

        func archive(to store: PieceStore, now: Int64, isLast: Bool) {
            begun.signal()
            over.wait()
            over.signal()
        }
    }

    private static let entry = LogEntry(index: LogIndex(1), term: Term(1), kind: .command, time: .zero)
    private let temporary: TemporaryFolder
    private var folder: String { temporary.path + "/archive" }

    init() throws {
        temporary = try TemporaryFolder(prefix: "kho-archive")
        try FileAccess.replace(temporary.path + "/key", BackupKey().text)
    }

    private func parse(_ lines: String) throws -> NodeConfiguration {
        let text = """
            role = "storage"\nname = "n1"\ndata = "d"\nadvertise.peer = "n1"\nstorage.low_space = "1 MiB"
            tls.certificate = "c"\ntls.key = "k"\ntls.ca = "a"\n\(lines)
            """
        return try NodeConfiguration(TOMLFile(parsing: text, name: "n1.toml"))
    }

    private static func answer(_ request: CommittedRequest) -> CommittedItems? {
        request.after == LogIndex(0) ? CommittedItems(before: .zero, items: [.entry(entry)]) : nil
    }

    private func inputs(_ hang: Hang? = nil) throws -> ArchiveRounds.Inputs {
        let configuration = try parse("backup.key = '\(temporary.path)/key'\narchive.folder = '\(folder)'")
        return ArchiveRounds.Inputs(
            configuration: configuration, settings: try #require(configuration.archive),
            origin: PieceOrigin(cluster: ClusterID(high: 1, low: 2), clusterName: "thu", node: "n1"),
            applied: { (LogIndex(1), .zero) }, committed: { $1(Self.answer($0)) }, lines: { hang })
    }

    @Test(arguments: ["backup.key = 'k'\n[archive]", "archive.folder = 'f'", "archive.outbox = false"])
    func theTableNeedsAFolderAndAKey(_ lines: String) { #expect(throws: ConfigurationError.self) { try parse(lines) } }

    @Test func theArchiveStopsBeforeAQueryNodeOnItsDiskRefusesWrites() throws {
        let node = try inputs().configuration
        #expect(node.archiveFreeBytesMin > node.disclosureFreeBytesMin + node.bounds.lowSpaceBytes)
    }

    @Test func aStopClosesThePiece() throws {
        let inputs = try inputs(), lane = ArchiveLane(inputs)
        try FileAccess.makeFolders(folder)
        var note = DrillNote(passed: 2_000)
        note.failed = 4_000
        for (node, note) in [("n1", note), ("n2", DrillNote(passed: 6_000))] {
            try note.write(of: ArchiveFolder(folder).series(of: node, cluster: inputs.origin.cluster, in: .pieces))
        }
        lane.start()
        #expect(lane.stop(withinNanoseconds: nil))
        let status = lane.status(oldestCommand: nil, now: 7_000)
        #expect(status.lagSeconds == 7)
        #expect(status.storedIndex == 0)
        #expect(status.drillAgeSeconds == 5)
        #expect(status.drillFailedSeconds == 3)
    }

    @Test func roundsArePendingUntilTheirCommandsAreInAPiece() throws {
        let end = CommittedItems(before: LogPosition(index: LogIndex(1), term: Term(1)), items: [])
        var hasLeader = false
        let rounds = ArchiveRounds(try inputs()) { hasLeader ? Self.answer($0) ?? end : nil }
        defer { withExtendedLifetime(rounds) {} }
        _ = rounds.run(isLast: false)
        #expect(PendingRounds.read(of: "n1", in: ArchiveFolder(folder)) == 1...2)
        hasLeader = true
        // Only a stall of seconds closes the piece in this round.
        _ = rounds.run(isLast: false)
        let isWritten = FileAccess.exists(folder + "/pieces")
        if !isWritten { #expect(PendingRounds.read(of: "n1", in: ArchiveFolder(folder)) == 1...3) }
        _ = rounds.run(isLast: true)
        #expect(PendingRounds.read(of: "n1", in: ArchiveFolder(folder)) == 4...4)
    }

    @Test func aHungFolderRaisesTheAlarmAndHoldsUpNobody() throws {
        let hang = Hang(), lane = ArchiveLane(try inputs(hang))
        lane.start()
        hang.begun.wait()
        let later = MonotonicTime.now().adding(milliseconds: ArchiveLane.hangMilliseconds + 1)
        #expect(lane.trouble(at: later) == .hanging(folder))
        #expect(!lane.stop(withinNanoseconds: 1))
        hang.over.signal()
        #expect(lane.stop(withinNanoseconds: nil))
        #expect(lane.trouble(at: later) == nil)
    }

    @Test func aKeyFileThatIsBeingCopiedIsReportedAndCostsNoEntry() throws {
        let inputs = try inputs(), rounds = ArchiveRounds(inputs, pull: Self.answer), path = temporary.path + "/key"
        let new = BackupKey(), rotated = try new.text + FileAccess.bytes(path)
        #expect(rounds.run(isLast: false).trouble == nil)
        for count in [0, 30, 65, 100] {
            try FileAccess.replace(path, Array(rotated.prefix(count)))
            #expect(rounds.run(isLast: false).trouble?.description.hasPrefix(path) == true)
        }
        try FileAccess.replace(path, rotated)
        let outcome = rounds.run(isLast: true)
        #expect(outcome.trouble == nil)
        #expect(outcome.report?.gaps == 0)
        let series = ArchiveFolder(folder).series(of: "n1", cluster: inputs.origin.cluster, in: .pieces)
        var piece = try PieceReader(#require(try series.last()), in: series.folder, key: BackupKey(path: path))
        #expect(try piece.nextItems()?.count == 1)
    }

    @Test func aLostLineOfTheKeyFileIsKeptForAWhile() throws {
        let new = BackupKey(), other = BackupKey(), both = try #require(BackupKey().adding(new))
        var follower = KeyFollower()
        func follow(_ file: BackupKey, second: UInt64) -> [String] {
            let now = MonotonicTime(nanoseconds: second * 1_000_000_000)
            return if case .use(let key) = follower.follow(file, at: now, isLast: false) { key.fingerprints } else {
                []
            }
        }
        #expect(follow(both, second: 0) == both.fingerprints)
        #expect(follow(new, second: 10) == both.fingerprints)
        #expect(follow(new, second: 15) == new.fingerprints)
        #expect(follow(other, second: 16) == [])
        #expect(follow(other, second: 21) == other.fingerprints)
    }

    @Test func theKeyMayBeACredential() throws {
        var node = try parse("backup.key = 'credential:backup.key'")
        try node.findPaths(of: temporary.path + "/key", namesAudit: false, namesDisclosures: false)
        let folder = getenv("CREDENTIALS_DIRECTORY").map { String(cString: $0) } ?? SystemdCredential.serviceFolder
        #expect(node.backupKey == folder + "/backup.key")
        for name in ["", "../key"] {
            #expect(throws: ConfigurationError.self) { try parse("backup.key = 'credential:\(name)'") }
        }
    }

    @Test func aKeyOnADiskThatIsNotMountedIsNotBlamed() throws {
        let node = try parse("")
        let error = #expect(throws: NodeError.self) { _ = try DataDirectory(node, mayBegin: false) }
        #expect(error?.number == NodeError.noDirectory(path: "d").number)
    }

    @Test func aFolderThatFailsOrIsEmptiedIsOpenedAgain() throws {
        let inputs = try inputs(), rounds = ArchiveRounds(inputs, pull: Self.answer)
        try FileAccess.replace(folder, [])
        #expect(rounds.run(isLast: true).trouble?.description.contains("Not a directory") == true)
        #expect(inputs.configuration.archiveWarnings.count == 1)
        unlink(folder)
        for _ in 0..<2 {
            #expect(rounds.run(isLast: true).trouble == nil)
            let series = ArchiveFolder(folder).series(of: "n1", cluster: inputs.origin.cluster, in: .pieces)
            #expect(try series.last() != nil)
            FileAccess.removeTree(folder)
        }
    }
}
