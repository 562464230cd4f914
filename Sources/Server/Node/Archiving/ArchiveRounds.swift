import Archive
import Backup
import Core
import NodeFiles

/// The work of the archiving thread, round by round. Owned by that thread; its methods block.
final class ArchiveRounds {
    /// What a round leaves for the node's status.
    struct Outcome: Sendable {
        var report: ArchiveReport?
        /// When the oldest line was logged that is in no piece.
        var oldestLine: Int64?
        var trouble: ArchiveTrouble?
        var hasLostHistory: Bool = false
        /// Whether the trouble is only a lost history, beside which the node archives the present one.
        var goesOn: Bool = false
        /// Whether more entries wait, so that the next round should follow at once.
        var hasMore: Bool = false
        /// Whether the log is not compared with the folder yet. Until then, a cluster that was put back serves.
        var isComparing: Bool = false
    }

    /// What is archived, and where.
    struct Inputs: Sendable {
        let configuration: NodeConfiguration
        let settings: ArchiveSettings
        let origin: PieceOrigin
        /// The index and the time of the node's state.
        let applied: @Sendable () -> (index: LogIndex, time: LogTime)
        /// `Replica.committed`; nil on a query node.
        var committed: (@Sendable (CommittedRequest, @escaping @Sendable (CommittedItems?) -> Void) -> Void)?
        /// The latest time by which pieces may expire.
        var expiryTime: @Sendable () -> Int64 = { .max }
        /// Called again and again once the archive is found to have a history that the cluster has lost.
        var noteLostHistory: @Sendable () -> Void = {}
        /// Returns the finding with the closing that covers it. If the state has none, it proposes one and returns nil.
        var close: @Sendable (LostEnd) -> LostEnd? = { _ in nil }
        /// Whether another cluster's last entry is taken into account: by the founding, or by a closing, which it
        /// proposes otherwise. Of an earlier cluster it asks that only if it is an ancestor.
        var isSettled: @Sendable (ClusterID, LogEntry, _ isLater: Bool) -> Bool = { _, _, _ in true }
        /// Makes the source of `logs/`, each time that the folder is opened.
        let lines: @Sendable () -> (any LineSource)?
    }

    private static let upkeepMilliseconds: UInt64 = 1_000
    /// For so long every round looks for a missing backup, since `kho start` waits until its first one is reported.
    private static let awaitMilliseconds: Int64 = 10_000

    private let inputs: Inputs
    private let pull: (CommittedRequest) -> CommittedItems?
    private var keys: KeyFollower = .init()
    private var archive: NodeArchive?
    private var lines: (any LineSource)?
    private var pending: PendingRounds?
    /// Those that no closing covers yet; nil until the folder is read.
    private var laterEnds: [(cluster: ClusterID, last: LogEntry)]?
    private var nextUpkeep: MonotonicTime = .init(nanoseconds: 0)
    private var outcome: Outcome = .init()

    /// - Parameter pull: calls `inputs.committed` and waits for the answer.
    init(_ inputs: Inputs, pull: @escaping (CommittedRequest) -> CommittedItems?) {
        (self.inputs, self.pull) = (inputs, pull)
    }

    /// Writes at most one full piece of the log, and the lines that are due. A step that fails stops no other.
    func run(isLast: Bool) -> Outcome {
        let now: MonotonicTime = .now()
        let awaitsBackup: Bool = WallClock.now() - (outcome.report?.lacksBackupSince ?? 0) < Self.awaitMilliseconds
        let needsUpkeep: Bool = now >= nextUpkeep || awaitsBackup || outcome.trouble != nil || isLast
        (outcome.trouble, outcome.hasLostHistory, outcome.hasMore, outcome.goesOn) = (nil, false, false, false)
        do throws(ArchiveTrouble) {
            // While the file cannot be read, an open archive goes on with the keys that it has.
            switch keys.follow(try ArchiveTrouble.key(of: inputs.configuration), at: now, isLast: isLast) {
            case .use(let key): if needsUpkeep || archive?.store.key.text != key.text { try open(with: key) }
            case .wait(let lost):
                outcome.trouble = .lacking(lost, in: inputs.configuration.backupKey ?? "")
                return outcome
            }
        } catch { outcome.trouble = error }
        guard let archive else { return outcome }
        let last: PiecePath? = archive.log.lastPiece
        do throws(ArchiveError) { try writeLog(archive.log, isLast: isLast) } catch { fail(error) }
        outcome.isComparing = inputs.committed != nil && archive.log.isComparing
        attempt { () throws(DiskError) in try lines?.archive(to: archive.store, now: WallClock.now(), isLast: isLast) }
        if let lost = archive.log.lostEnd, let closed = inputs.close(lost), isFormerLossClosed(archive) {
            self.archive = nil
            attempt { () throws(DiskError) in
                try archive.log.setAside(noting: closed, wall: WallClock.now())
                outcome.hasMore = true
            }
            return outcome
        }
        if needsUpkeep {
            nextUpkeep = now.adding(milliseconds: Self.upkeepMilliseconds)
            // This machine's clock alone makes no piece old, nor does a recent jump of the log time.
            let time: Int64 = min(inputs.applied().time.milliseconds, inputs.expiryTime())
            let today: LocalDay = .init(at: min(WallClock.now(), time))
            attempt { () throws(DiskError) in try archive.tend(at: now, today: today) }
            attempt { () throws(DiskError) in try compareWithStore(archive) }
        }
        if needsUpkeep || archive.log.lastPiece != last {
            outcome.oldestLine = lines?.oldestUnwritten
            attempt { () throws(DiskError) in outcome.report = try archive.report() }
        }
        return outcome
    }

    /// Opens the folder, and again if it or the key was exchanged. Backups follow the key's file too.
    private func open(with key: BackupKey) throws(ArchiveTrouble) {
        let configuration: NodeConfiguration = inputs.configuration
        if let archive, archive.store.key.text == key.text, (try? archive.isInPlace()) != false { return }
        (archive, lines, pending, laterEnds) = (nil, nil, nil, nil)
        try ArchiveTrouble.checkIsLocal(inputs.settings.folder)
        let store: PieceStore = .init(
            inputs.settings, origin: inputs.origin, key: key, freeBytesMin: configuration.archiveFreeBytesMin)
        attempt { () throws(DiskError) in
            let days: Int = configuration.disclosures.keepDays
            archive = try NodeArchive(store, settings: inputs.settings, logKeepDays: days, wall: WallClock.now())
            lines = inputs.lines()
            pending = PendingRounds(of: inputs.origin.node, in: store.folder)
        }
    }

    private func writeLog(_ log: LogArchiver, isLast: Bool) throws(ArchiveError) {
        guard inputs.committed != nil else { return }
        let applied: (index: LogIndex, time: LogTime) = inputs.applied()
        log.compare(applied.index, time: applied.time)
        let last: PiecePath? = log.lastPiece
        pending?.begin()
        while log.lastPiece == last {
            let answer: CommittedItems? = pull(log.request(isLast: isLast))
            let isAtEnd: Bool = answer?.items.isEmpty ?? true
            try log.take(answer, at: .now(), wall: WallClock.now(), isLast: isLast && isAtEnd)
            pending?.note(isAtEnd: isAtEnd && answer != nil, isWritten: log.hasWrittenCommands)
            if isAtEnd { return }
        }
        outcome.hasMore = true
    }

    /// A node has one note, so the cluster must know of the loss in it before the next one replaces it.
    private func isFormerLossClosed(_ archive: NodeArchive) -> Bool {
        guard let noted = try? LostEnd(of: archive.store.series(in: .pieces), in: .store) else { return true }
        return noted.isAccepted || inputs.close(noted) != nil
    }

    private func compareWithStore(_ archive: NodeArchive) throws(DiskError) {
        guard inputs.committed != nil else { return }
        let applied = inputs.applied()
        // After a start, the state may not have reached the closing again.
        if let noted = try LostEnd(of: archive.store.series(in: .pieces), in: .store),
            applied.index >= noted.closedAt ?? applied.index, let closed = inputs.close(noted), closed != noted
        {
            try closed.write(to: archive.store)
        }
        let isAccepted: (LostEnd) -> Bool = { [inputs] in inputs.close($0)?.isAccepted == true }
        let fetched = FetchedPieces(archive.store)
        if laterEnds == nil { laterEnds = try fetched.endsOfLaterClusters() }
        laterEnds?.removeAll { [inputs] in inputs.isSettled($0.cluster, $0.last, true) }
        let isSettled: (ClusterID, LogEntry) -> Bool = { [inputs] in inputs.isSettled($0, $1, false) }
        let finding = try fetched.finding(applied: applied, isAccepted: isAccepted, isSettled: isSettled) { index in
            pull(CommittedRequest(after: index, written: archive.log.request().written))
        }
        if let finding { fail(finding) }
    }

    private func attempt(_ step: () throws(DiskError) -> Void) {
        do throws(DiskError) { try step() } catch { fail(.disk(error)) }
    }

    private func fail(_ error: ArchiveError) {
        // No piece will follow, and the folder tells its readers why.
        if case .diverged = error { pending = nil }
        switch error {
        case .diverged, .rewound:
            outcome.hasLostHistory = true
            inputs.noteLostHistory()
        case .disk, .unknownKey: break
        }
        if case .rewound = error { outcome.goesOn = outcome.trouble == nil }
        if outcome.trouble == nil { outcome.trouble = ArchiveTrouble(error, inputs.configuration) }
    }
}
