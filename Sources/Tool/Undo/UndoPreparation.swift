import Catalogue
import ClusterAdmin
import Console
import Core
import Glibc
import KhoClient
import Localization
import Recovery
import Replay
import Store

/// Which writes to undo.
package struct UndoRequest: Sendable {
    let period: WritePeriod
    /// `AGENCY/SYSTEM`; nil for the period's only writer, or for all of them.
    let writer: String?
    /// Whether the writes of several principals may be undone together.
    package var takesAllWriters: Bool = false
    /// Only the writes of this load are undone. The period begins with its number.
    package var load: LogIndex?
    /// How long to wait for an archive that is behind the cluster.
    let patience: Duration
    /// Whether to go on with an archive that does not reach the cluster's state, and so may be of another history.
    let trustsArchive: Bool

    package init(
        _ period: WritePeriod, by writer: String? = nil, patience: Duration = .seconds(60), trustsArchive: Bool = false
    ) {
        (self.period, self.writer, self.patience, self.trustsArchive) = (period, writer, patience, trustsArchive)
    }
}

/// Replays an archive to the cluster's present state, and plans an undo there. It changes nothing.
package struct UndoPreparation {
    private let request: UndoRequest
    private let dataset: LiveDataset
    private let inventory: ArchiveInventory
    private let describedAt: ContinuousClock.Instant = .now

    /// - Parameter inventory: listed before the dataset was described, so it cannot be ahead of the cluster.
    init(_ request: UndoRequest, of dataset: LiveDataset, from inventory: ArchiveInventory) {
        (self.request, self.dataset, self.inventory) = (request, dataset, inventory)
    }

    /// Asks the cluster for the dataset's state. The client must be its owner's.
    package init(
        _ request: UndoRequest, of code: String, by client: KhoClient, from inventory: ArchiveInventory
    ) async throws(CommandError) {
        self.init(request, of: try await LiveDataset(code, by: client), from: inventory)
    }

    /// Throws `CommandError`.
    ///
    /// - Parameter waiting: called when a wait for the archive begins.
    package func plan(in scratch: String, waiting: () -> Void = {}) async throws -> UndoPlan {
        do {
            let archived: ArchivedCluster = try await awaitBeginning(in: cluster(), waiting)
            let history: RecordHistory = try RecordHistory(request, of: dataset, in: archived, scratch: scratch)
            let isCurrent: Bool = try await catchUp(history, waiting)
            try expectWrites(in: history)
            try history.writes.replay.rescan()
            history.writes.replay.warnOfFaults()
            return try UndoPlan(history, of: dataset, isCurrent: isCurrent)
        } catch let error as ReplayError {
            throw CommandError(error)
        } catch let error as FileError {
            let isFull: Bool = error.code == ENOSPC || error.code == EDQUOT
            throw CommandError.file(error, remedy: isFull ? "--scratch with a directory that has more free space" : nil)
        }
    }

    private func cluster() throws(CommandError) -> ArchivedCluster {
        guard let cluster = inventory.clusters.first(where: { $0.id == dataset.cluster })?.present else {
            throw .checkFailed(
                "\(inventory.folder) is not an archive of the context's cluster, \(dataset.cluster.description)",
                details: inventory.clusters.map(\.line), remedy: Self.ownArchive)
        }
        if let fork = cluster.fork { throw fork.error }
        if cluster.whole.start.index > LogIndex(0), request.period.begins(by: cluster.whole.start),
            let former = inventory.clusters.last(where: {
                $0.name == cluster.name && $0.end.index < cluster.whole.start.index && request.period.begins(by: $0.end)
            })
        {
            throw .checkFailed(
                "the period begins before the cluster was recovered or restored, which an undo cannot cross",
                details: [former.line], remedy: "kho node extract with --at, then kho import --exact")
        }
        guard cluster.end.index <= dataset.index else { throw otherHistory }
        for case .index(let index) in [request.period.since, request.period.until] where index > dataset.index {
            throw .usage(
                "the cluster has not reached \(Moment.index(index).phrase)", remedy: listWrites)
        }
        return cluster
    }

    /// Waits while the period begins between the last piece and a backup that is ahead of it.
    private func awaitBeginning(in listed: ArchivedCluster, _ waiting: () -> Void) async throws -> ArchivedCluster {
        let period: WritePeriod = request.period
        var cluster = listed
        var isWaiting = false
        while period.begins(by: cluster.end), !period.begins(by: cluster.settledEnd),
            (try? period.base(in: cluster)) == nil
        {
            guard describedAt.duration(to: .now) < request.patience else {
                throw incomplete(after: cluster.settledEnd, isGap: false)
            }
            if !isWaiting { waiting() }
            isWaiting = true
            try await Task.sleep(for: .milliseconds(200))
            if let newer = try cluster.grown() { cluster = newer }
            if let fork = cluster.fork { throw fork.error }
        }
        return cluster
    }

    /// Follows the archive until the replay has the cluster's state. Returns false if it has only the whole period.
    private func catchUp(_ history: RecordHistory, _ waiting: () -> Void) async throws -> Bool {
        let replay: ArchiveReplay = history.writes.replay
        var waited: Duration = .zero
        while true {
            if let fork = replay.cluster.fork { throw fork.error }
            let reach: ArchivePoint = try history.writes.reach
            try history.advance(through: min(reach.index, dataset.index))
            let isEqual: Bool = try dataset.isState(of: replay), policy: LogIndex = dataset.description.describedAt
            if reach.index >= dataset.index, !isEqual { throw otherHistory }
            if reach.index >= policy, history.writes.catalogue.policyIndex != policy { throw otherHistory }
            // Time entries wait a minute for their piece. Among the missing entries, only a code's write could matter.
            let hasCodes: Bool = reach.index >= dataset.index || dataset.description.schema.codeLists.isEmpty
            // The erasure of an absent record changes no digest.
            let missed: LogIndex? = dataset.lastErasure > reach.index ? dataset.lastErasure : nil
            if isEqual, missed == nil, hasCodes || waited >= min(Limits.openPieceTime, request.patience) { return true }

            let isGap: Bool = reach.index < replay.cluster.settledEnd.index
            let hasPeriod: Bool = request.period.isOver(at: reach)
            let suffices: Bool = hasPeriod && missed == nil
            if isGap || waited >= (suffices ? min(Limits.openPieceTime * 2, request.patience) : request.patience) {
                guard hasPeriod || isEqual else { throw incomplete(after: reach, isGap: isGap) }
                if let missed { throw lacking(erasure: missed, after: reach, isGap: isGap) }
                guard request.trustsArchive else { throw uncompared(after: reach, isGap: isGap) }
                return false
            }
            if waited == .zero { waiting() }
            try await Task.sleep(for: .milliseconds(200))
            waited = describedAt.duration(to: .now)
            if let newer = try replay.cluster.grown() { try replay.relist(newer) }
        }
    }

    private func expectWrites(in history: RecordHistory) throws(CommandError) {
        let code: String = dataset.description.code
        guard history.writes.versions.allSatisfy({ $0.id == dataset.description.id }) else {
            throw .checkFailed(
                "dataset \(code) was deleted since, and an undo cannot fill the new one",
                remedy: "kho node extract with --at, then kho import --exact")
        }
        let running = try? history.writes.replay.read { view throws(StoreError) in try view.runningLoads() }
        if let load = running?.first(where: { load in history.runs.all.contains { $0.load == load.number } }) {
            var error: CommandError = .checkFailed(
                "load \(load.number.description) is still being applied; nothing was written",
                remedy: "repeat the command")
            error.status = .tryAgain
            throw error
        }
        let writers: [String] = history.runs.principals
        guard writers.count <= 1 || request.takesAllWriters else {
            throw .usage(
                "the period has writes of \(writers.joined(separator: ", ")); nothing was written",
                remedy: "--by with the principal whose writes are wrong, or --all-writers")
        }
        guard writers.isEmpty else { return }
        if let load = request.load {
            throw .checkFailed("no load \(load.description) has changed a record of \(code)", remedy: listWrites)
        }
        guard let writer = request.writer, !history.otherWriters.isEmpty else {
            throw .checkFailed("nothing was written to \(code) in this period", remedy: listWrites)
        }
        throw .checkFailed(
            "\(writer) wrote nothing to \(code) in this period",
            details: ["its writers: \(history.otherWriters.sorted().joined(separator: ", "))"], remedy: listWrites)
    }

    private static let ownArchive: Message = "--archive with this cluster's archive, or another --context"

    private var listWrites: Message { "kho archive writes, which lists the writes with their log indexes" }

    private var otherHistory: CommandError {
        .checkFailed(
            "\(inventory.folder) has another history than the cluster",
            details: ["the cluster was started from a copy of its data, or the archive is that of a copy"],
            remedy: Self.ownArchive)
    }

    private func lacking(erasure index: LogIndex, after end: ArchivePoint, isGap: Bool) -> CommandError {
        var error: CommandError = incomplete(after: end, isGap: isGap)
        error.message =
            "the replay does not reach the erasure at \(Moment.index(index).phrase), so the undo could take it back"
        error.remedy =
            isGap ? "another node's archive" : "check the row archive of kho cluster health and repeat the command"
        return error
    }

    /// A record's condition names only an index, which another history may have used for another write.
    private func uncompared(after end: ArchivePoint, isGap: Bool) -> CommandError {
        var error: CommandError = incomplete(after: end, isGap: isGap)
        error.message = "the archive lacks the cluster's later writes, so it may be of another history"
        error.remedy = "an archive that is up to date, or --trust-archive if the cluster's data was never put back"
        return error
    }

    private func incomplete(after end: ArchivePoint, isGap: Bool) -> CommandError {
        guard isGap else {
            var error: CommandError = .checkFailed(
                "the archive lacks the end of the period", details: ["the archive ends with \(end.phrase)"],
                remedy: "check the row archive of kho cluster health and repeat the command, or use an earlier --until")
            error.status = .tryAgain
            return error
        }
        return .checkFailed(
            "the period includes a gap of the archive", details: ["the gap begins after \(end.phrase)"],
            remedy: "another node's archive, or an earlier --until")
    }
}
