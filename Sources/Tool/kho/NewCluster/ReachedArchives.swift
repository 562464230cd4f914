import ClusterAdmin
import Console
import Core
import Glibc
import Localization
import NodeFiles
import Recovery
import Replay
import Store
import Undo

/// The data with which a new cluster begins.
struct NewClusterSource {
    enum Kind {
        case archive(FoundMoment)
        case backup(path: String)
        /// A node's directory, and the entries there that may not be committed.
        case node(tail: [LogPosition])
    }

    let kind: Kind
    let name: String
    let cluster: ClusterID
    /// Its last entry that the old cluster has too.
    var last: ArchivePoint
    var descent: Descent?

    var entry: Branch.Source { Branch.Source(last, of: cluster, descent: descent) }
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
            descent: former.descent)
    }
}

/// The archives that may know what followed a new cluster's data: its own folder, and the one that is named or
/// configured. They are only listed here.
struct ReachedArchives {
    private(set) var source: NewClusterSource
    /// Those of the source's name that are not ignored, by descent.
    private(set) var clusters: [ArchivedCluster] = []
    /// Their ends and those of the ignored ones.
    private(set) var ends: [Descent.Relative] = []
    private var branches: [Branch] = []
    /// Whether a node has entries that its cluster has replaced. They may be grants.
    private(set) var hasReplacedEntries: Bool = false
    private var inventories: [ArchiveInventory] = []
    private var notedEnds: [NotedEnd] = []
    /// The path of the key file.
    private let key: String?
    /// The node's data directory.
    private let data: String

    /// Lists the folders. One that is not named and cannot be read only causes a warning.
    init(
        after source: NewClusterSource, named: String?, orOf node: NodeConfiguration, key: String?,
        ignoring ignored: [String]
    ) throws(CommandError) {
        self.source = source
        self.key = key
        data = node.data
        switch source.kind {
        case .archive(let moment):
            inventories = [moment.inventory]
            notedEnds = moment.notedEnds
        case .backup(let path): try list(Self.folder(of: path), isNamed: false, isExpected: false)
        case .node: break
        }
        if let folder = named ?? node.archive?.folder {
            try list(folder, isNamed: named != nil, isExpected: !source.isArchive)
        }
        var reach = ArchiveReach()
        for inventory in inventories { reach.add(inventory) }
        if case .backup(let path) = source.kind, let first = inventories.first {
            reach.add(backup: path, key: first.key)
        }
        try FoundMoment.expect(ignored, among: reach.clusters, besides: source.cluster)
        clusters = reach.clusters.filter { $0.name == source.name && !ignored.contains($0.id.description) }
        if case .node(let tail) = source.kind, let replaced = own?.firstReplaced(among: tail) {
            self.source.last.index = replaced.previous
            hasReplacedEntries = true
        }
        ends = reach.clusters.filter { $0.name == source.name }.map { Descent.Relative($0.id, seen: $0.end.index) }
        branches = Branch.all(besides: self.source.entry, among: clusters)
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

    /// The source's cluster.
    var own: ArchivedCluster? { clusters.first { $0.id == source.cluster } }

    /// Whether there is anything to read.
    var hasLater: Bool { !branches.isEmpty || own.map { $0.end.index > source.last.index } == true }

    /// The last pieces that the nodes have noted and no folder has.
    var missingEnds: [NotedEnd] {
        notedEnds.filter { note in
            guard note.cluster != source.cluster else {
                return note.last > max(source.last.index, own?.end.index ?? LogIndex(0))
            }
            return branches.contains {
                $0.cluster.id == note.cluster && $0.kinship != .probablyEarlier && $0.cluster.end.index < note.last
            }
        }
    }

    /// The source's cluster and those that may have replaced it, the newest last.
    private var succession: [ClusterID] { [source.cluster] + branches.filter(\.isSuccessor).map(\.cluster.id) }

    // MARK: Telling

    /// Names a folder that can be restored to a later entry than the source, and asks at a terminal.
    ///
    /// - Parameter config: the path of the node's configuration.
    func offerLaterSource(config: String, mayAsk: Bool) throws(CommandError) {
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

    /// Says what may be back.
    func warnOfUnknown() {
        let archived = clusters.filter { source.isArchive || !$0.pieces.isEmpty }
        guard !archived.isEmpty else {
            return StandardStreams.warn(
                """
                no archive was found (--archive names one), so records that were erased after \(source.last.phrase) \
                come back, and rights that were revoked since are in force again
                """)
        }
        let later = archived.filter { $0.id != source.cluster || $0.end.time >= source.last.time }
        let last = later.last { succession.contains($0.id) }?.end ?? source.last
        StandardStreams.warn(
            """
            the archive knows nothing after \(last.phrase): records that were erased since come back, and rights that \
            were revoked since are in force again
            """)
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
