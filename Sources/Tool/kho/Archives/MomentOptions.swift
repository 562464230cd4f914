import ArgumentParser
import ClusterAdmin
import Console
import Core
import Glibc
import Localization
import Recovery
import Replay
import Undo

/// The options of the commands that take an archive in the place of a backup.
struct MomentOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "With an archive: a log index, or a time in Vietnam such as '2026-12-28 10:01' (default: its end).",
            valueName: "moment"))
    var at: String?
    @OptionGroup var choice: ClusterChoice
    @OptionGroup var ignored: IgnoredClusters

    /// Whether the path is a directory. Throws if it is a file, and these options are given.
    func isArchive(_ path: String) throws(CommandError) -> Bool {
        var status: stat = .init()
        let isAsked: Bool = at != nil || choice.clusterID != nil
        guard stat(path, &status) == 0 else { return isAsked }
        if status.st_mode & S_IFMT == S_IFDIR { return true }
        guard isAsked else { return false }
        throw .usage("--at and --cluster-id need the directory of an archive, and \(path) is a file")
    }

    /// Finds the moment, and says where its cluster's archive ends.
    ///
    /// - Parameter name: the cluster's, if the command knows it.
    func find(in sealed: NodeCommand.SealedFile, cluster name: String? = nil) throws(CommandError) -> FoundMoment {
        var moment: Moment = .end
        if let at {
            moment = try Moment(at, of: "--at")
            TimeOption.tell("--at", isReadAs: moment.phrase)
        }
        let id: ClusterID? = try choice.id()
        LiveArchive.waitForOpenPieces(in: sealed.file)
        let notedEnds: [NotedEnd] = NotedEnd.all(in: sealed.file)
        let inventory = try ArchiveOptions.inventory(of: sealed.file, key: sealed.key, reaching: moment)
        let found: FoundMoment = try replaying(option: "--at") { () throws(ReplayError) in
            let cluster: ArchivedCluster = try inventory.cluster(
                id: id, named: id == nil ? name : nil, covering: moment)
            return FoundMoment(
                inventory: inventory, cluster: cluster, index: try cluster.index(at: moment),
                ignored: ignored.ignoreErasuresOf, notedEnds: notedEnds)
        }
        StandardStreams.note("the archive ends with \(found.cluster.end.phrase)")
        return found
    }
}

/// A restorable index of a cluster in an archive.
struct FoundMoment {
    let inventory: ArchiveInventory
    let cluster: ArchivedCluster
    let index: LogIndex
    /// The ids of the clusters whose erasures do not count.
    let ignored: [String]
    let notedEnds: [NotedEnd]

    private var counted: [ArchivedCluster] {
        inventory.clusters.filter { $0.name == cluster.name && !ignored.contains($0.id.description) }
    }

    /// The last entry of the clusters whose erasures count.
    var lastKnown: ArchivePoint { counted.last?.end ?? cluster.end }

    /// Throws unless each value of `--ignore-erasures-of` names another of these clusters.
    static func expect(
        _ ignored: [String], among clusters: [ArchivedCluster], besides own: ClusterID
    ) throws(CommandError) {
        let others: [String] = clusters.filter { $0.id != own }.map(\.id.description)
        if let wrong = ignored.first(where: { !others.contains($0) }) {
            throw .usage("--ignore-erasures-of needs the id of another cluster in the archive, not \(wrong)")
        }
    }

    /// Reads the archive after the index.
    func laterErasures(in scratch: ArchiveScratch) throws(CommandError) -> LaterErasures {
        try Self.expect(ignored, among: inventory.clusters, besides: cluster.id)
        return try replaying(option: "--at") { () throws(ReplayError) in
            try LaterErasures(after: index, of: cluster, among: counted, in: scratch.path)
        }
    }

    /// What a lost history adds to the gaps: the present one may have erasures and revocations.
    var forkLines: [Message] { cluster.fork.map { [HistoryFork.finding, $0.evidence] } ?? [] }

    /// The cluster's last pieces that `ends/` names and the archive lacks.
    var missingEndLines: [Message] {
        notedEnds.filter { $0.cluster == cluster.id && $0.last > cluster.end.index }.map(\.line)
    }

    /// Refuses gaps after the moment, or with `--force` warns of them.
    static func pass(_ gaps: [Message], _ message: Message, faults: [ArchiveFault], force: Bool) throws(CommandError) {
        guard !gaps.isEmpty else { return }
        guard force else {
            let remedy: Message = ArchiveFault.remedy(for: faults, otherwise: "another copy of the archive, or --force")
            throw .checkFailed(message, details: gaps, remedy: remedy)
        }
        StandardStreams.warn(message)
        for detail in gaps { StandardStreams.tell("  \(detail)") }
    }

    /// Removes the erased records, and returns their number. See `LaterErasures.admit`.
    ///
    /// - Parameter dataset: the code of the only one that matters.
    func erase(
        _ erasures: LaterErasures, in replay: ArchiveReplay, dataset: String? = nil, force: Bool
    ) throws(CommandError) -> Int {
        let all: [LaterErasures.Removal] = try replaying { () throws(ReplayError) in
            try replay.erase(erasures).filter { $0.dataset == dataset ?? $0.dataset }
        }
        return try erasures.admit(all, in: cluster.id, force: force)
    }

    /// Replays to the index, and shows the progress. The caller rescans the state.
    func replay(in scratch: ArchiveScratch) throws(ReplayError) -> ArchiveReplay {
        let replay: ArchiveReplay = try ArchiveReplay(cluster, toward: index, in: scratch.path)
        let first: UInt64 = replay.position.index.rawValue
        let bar: WorkBar = .init("replay", total: Int(clamping: index.rawValue - first), unit: "entries")
        try replay.advance(through: index) { entry, _ in bar.update(Int(entry.index.rawValue - first)) }
        bar.finish()
        replay.warnOfFaults()
        return replay
    }
}
