import ClusterAdmin
import Console
import Core
import Glibc
import Localization
import NodeFiles
import Records
import Recovery
import Replay
import Store
import Undo

/// The data with which a new cluster begins.
struct NewClusterSource {
    enum Kind {
        case archive(FoundMoment)
        case backup(path: String)
        /// A node's directory: the entries of its log, and how many of the last ones may not be committed.
        case node(log: [LogEntry], tail: Int)
    }

    let kind: Kind
    let name: String
    let cluster: ClusterID
    /// Its last entry.
    let last: ArchivePoint
    var descent: Descent?
    var finderOfLostHistory: String?

    var isArchive: Bool { if case .archive = kind { true } else { false } }
}

extension NewClusterSource {
    init(_ moment: FoundMoment) {
        self.init(
            kind: .archive(moment), name: moment.cluster.name, cluster: moment.cluster.id,
            last: moment.cluster.source(at: moment.index).point)
    }

    init(_ kind: Kind, of former: FormerCluster) {
        self.init(
            kind: kind, name: former.name, cluster: former.id,
            last: ArchivePoint(index: former.last.index, time: LogTime(milliseconds: former.time)),
            descent: former.descent, finderOfLostHistory: former.finderOfLostHistory)
    }
}

/// The archives that may know what followed a new cluster's data: its own folder, and the one that is named or
/// configured.
struct ReachedArchives {
    let source: NewClusterSource
    /// What they have after the source, and what they lack.
    private(set) var account: GateAccount
    /// Whether anything shows a log of the source's name in an archive. Otherwise the cluster is taken to have had no archive.
    private(set) var isArchived: Bool = false
    /// See `ArchivedCluster.hasPieces(reaching:)`. A successor's pieces prove nothing: it may have begun as blindly.
    private(set) var reachesSource: Bool = false
    /// Whether a folder with pieces could not be read.
    private(set) var hasUnreadFolder: Bool = false
    /// Whether a node has entries that its cluster has replaced. They may be grants.
    private(set) var hasReplacedEntries: Bool = false
    private var inventories: [ArchiveInventory] = []
    private var notedEnds: [NotedEnd] = []
    /// The path of the key file.
    private let key: String?
    /// The node's data directory.
    private let data: String

    /// Reads the folders. One that is not named and cannot be read only causes a warning.
    init(
        after source: NewClusterSource, named: String?, orOf node: NodeConfiguration?, key: String?,
        ignoring ignored: [String]
    ) throws(CommandError) {
        self.source = source
        self.key = key
        data = node?.data ?? ""
        account = GateAccount(after: Branch.Source(source.last, of: source.cluster), among: [])
        switch source.kind {
        case .archive(let moment):
            inventories = [moment.inventory]
            notedEnds = moment.notedEnds
        case .backup(let path): try list(Self.folder(of: path), isNamed: false, isExpected: false)
        case .node: break
        }
        if let folder = named ?? node?.archive?.folder {
            try list(folder, isNamed: named != nil, isExpected: !source.isArchive)
        }
        var reach = ArchiveReach()
        for inventory in inventories { reach.add(inventory) }
        if case .backup(let path) = source.kind, let first = inventories.first {
            reach.add(backup: path, key: first.key)
        }
        let ids = try FoundMoment.ids(ignored, among: reach.clusters, besides: source.cluster)
        let clusters = reach.clusters.filter { $0.name == source.name }
        isArchived =
            source.isArchive || source.finderOfLostHistory != nil || clusters.contains { !$0.pieces.isEmpty }
            || notedEnds.contains { note in
                note.cluster == source.cluster || clusters.contains { $0.id == note.cluster }
            }
        let own = clusters.first { $0.id == source.cluster }
        reachesSource = own?.hasPieces(reaching: source.last) == true
        var last = source.last
        var log: [LogEntry] = []
        if case .node(let entries, let tail) = source.kind {
            log = entries
            let positions = entries.suffix(tail).map { LogPosition(index: $0.index, term: $0.term) }
            if let own, let replaced = own.firstReplaced(among: positions) {
                log.removeAll { $0.index >= replaced }
                last =
                    log.last.map { ArchivePoint(index: $0.index, time: $0.time) }
                    ?? own.source(at: replaced.previous).point
                hasReplacedEntries = true
            }
        }
        if let own, own.end.index > last.index {
            StandardStreams.note("reading the end of the archive first, for later changes of rights")
        }
        var entry = Branch.Source(last, of: source.cluster, descent: source.descent, log: log)
        entry.finderOfLostHistory = source.finderOfLostHistory
        account = GateAccount(after: entry, among: clusters, ignoring: ids, notes: notedEnds)
    }

    /// - Parameter isExpected: whether to warn even if the folder has no pieces, as when it is not mounted.
    private mutating func list(_ folder: String, isNamed: Bool, isExpected: Bool) throws(CommandError) {
        guard !inventories.contains(where: { Self.isSame($0.folder, folder) }) else { return }
        guard let key else { throw .usage("name the archive's directory, and its key with --backup-key") }
        // A folder with backups alone may also have those of other clusters and keys.
        let isArchive = isNamed || FileAccess.exists(folder + "/pieces")
        // A recovery has found that no old node commits any more.
        if case .node = source.kind {} else { LiveArchive.waitForOpenPieces(in: folder) }
        let notes = NotedEnd.all(in: folder)
        do throws(CommandError) {
            let secret = try NodeCommand.SealedFile.key(at: key)
            let inventory = try replaying { () throws(ReplayError) in
                try ArchiveInventory(folder: folder, key: secret)
            }
            if isArchive { ArchiveFault.warn(of: inventory.faults) }
            inventories.append(inventory)
            notedEnds += notes
        } catch {
            if isNamed { throw error }
            if isArchive { hasUnreadFolder = true }
            if isArchive || isExpected { StandardStreams.warn(error.message) }
        }
    }

    /// The archive's folder, if the backup is in one.
    private static func folder(of backup: String) -> String {
        let folder = backup.lastIndex(of: "/").map { String(backup[...$0]) } ?? "./"
        return ("/" + folder).hasSuffix("/last/") ? folder + ".." : folder
    }

    private static func isSame(_ path: String, _ other: String) -> Bool {
        var first = stat()
        var second = stat()
        guard stat(path, &first) == 0, stat(other, &second) == 0 else { return false }
        return first.st_dev == second.st_dev && first.st_ino == second.st_ino
    }

    // MARK: What they have

    /// Whether there is anything to replay.
    var hasLater: Bool { !account.histories.isEmpty }

    /// The source's cluster and those that may have replaced it, the newest last.
    private var succession: [ClusterID] {
        [source.cluster]
            + account.histories.compactMap(\.branch).filter { $0.isSuccessor && !$0.isStranger }.map(\.cluster.id)
    }

    // MARK: Telling

    /// Names a folder that can be restored to a later entry than the source, and asks at a terminal.
    ///
    /// - Parameter config: the path of the node's configuration.
    func offerLaterSource(config: String, mayAsk: Bool) throws(CommandError) {
        // A higher index of another history is no later entry.
        guard account.lines.count(where: { $0.id == source.cluster }) < 2 else {
            guard case .archive(let moment) = source.kind, moment.index == moment.cluster.end.index,
                let later = account.histories.last(where: { $0.branch == nil })
            else { return }
            return StandardStreams.warn(
                "another folder has writes through \(later.cluster.end.phrase), which are not restored")
        }
        var best: (inventory: ArchiveInventory, cluster: ClusterID, end: ArchivePoint)?
        for id in succession {
            var index = id == source.cluster ? source.last.index : LogIndex(0)
            for inventory in inventories.dropFirst(source.isArchive ? 1 : 0) {
                let cluster = inventory.clusters.first { $0.id == id && $0.fork == nil }
                guard let end = cluster?.periods.last?.end, end.index > index else { continue }
                best = (inventory, id, end)
                index = end.index
            }
        }
        guard let best, let key else { return }
        let folder = best.inventory.folder
        StandardStreams.warn("\(folder) has an archive of this cluster that ends later, with \(best.end.phrase)")
        guard NewClusterOptions.advisesNextSteps else { return }
        StandardStreams.note("to keep its writes too, restore it instead:")
        if case .node = source.kind {
            let move: Message = "mv \(shell: data) \(shell: data + ".old")"
            StandardStreams.tell("  \(move.description)")
        }
        let command: Message =
            "kho node restore \(shell: folder) --backup-key \(shell: key) --config \(shell: config)"
        let choice = best.inventory.clusters.count > 1 ? " --cluster-id \(best.cluster)" : ""
        StandardStreams.tell("  \(command.description + choice)")
        guard mayAsk, Confirmation.isPossible else { return }
        try Confirmation.ask("go on with the earlier data", act: "", remedy: "", refusal: "nothing was changed")
    }

    /// Names the command that returns the old query nodes' disclosure logs, if a folder has some.
    func adviseLogs() {
        guard NewClusterOptions.advisesNextSteps else { return }
        guard let key, let folder = inventories.map(\.folder).first(where: { FileAccess.exists($0 + "/logs") }) else {
            return
        }
        StandardStreams.note("a query node that has lost its disclosure log gets it back by this command there:")
        let command: Message = "kho archive logs \(shell: folder) --backup-key \(shell: key) --put-back khod.toml"
        StandardStreams.tell("  \(command.description)")
    }
}

extension ArchivedCluster {
    /// Whether its pieces reach that time, but for a healthy archive's lag. Otherwise they tell nothing of what followed.
    func hasPieces(reaching point: ArchivePoint) -> Bool {
        endOfPieces?.time.milliseconds ?? .min >= point.time.milliseconds - Limits.archiveLagSecondsMax * 1_000
    }
}
