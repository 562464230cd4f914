import ArgumentParser
import Backup
import ClusterAdmin
import Console
import Core
import Deploy
import Recovery
import Replay
import Standalone

/// The options of every command that reads an archive. The command itself declares the folder.
struct ArchiveOptions: ParsableArguments {
    @OptionGroup var key: BackupKeyOption
    @OptionGroup var choice: ClusterChoice
    @OptionGroup var context: ContextOptions

    /// The folder and the key; see `ArchivePlace.find`.
    func place(_ folder: String?) throws -> ArchivePlace {
        try ArchivePlace.find(folder: folder, key: key.path) { () throws(CommandError) in
            try Settings.current(Reach(), contextName: context.context)
        }
    }

    /// Lists the archive, and warns of the faulty files that this finds.
    ///
    /// - Parameter moment: the earliest that the command needs, for which the off-site store may have a backup.
    func open(_ folder: String?, reaching moment: Moment = .end) throws -> ArchiveInventory {
        let place: ArchivePlace = try place(folder)
        return try Self.inventory(of: place.folder, key: place.key, reaching: moment)
    }

    /// The id of `--cluster-id`, or else of the cluster that has last answered the context of `--context`.
    func clusterID() throws(CommandError) -> ClusterID? {
        guard choice.clusterID == nil, let name = context.context else { return try choice.id() }
        return try Settings.current(Reach(), contextName: name).memory?.known.flatMap { ClusterID($0.id) }
    }

    /// The cluster that `clusterID` names, or else the only one that covers the moment.
    func cluster(in inventory: ArchiveInventory, covering moment: Moment = .end) throws(CommandError) -> ArchivedCluster
    {
        let id: ClusterID? = try clusterID()
        return try replaying { () throws(ReplayError) in try inventory.cluster(id: id, covering: moment) }
    }

    /// See `open`.
    static func inventory(
        of folder: String, key path: String, reaching moment: Moment = .end
    ) throws(CommandError) -> ArchiveInventory {
        let key: BackupKey = try NodeCommand.SealedFile.key(at: path)
        let inventory: ArchiveInventory = try replaying { () throws(ReplayError) in
            try ArchiveInventory(folder: folder, key: key)
        }
        ArchiveFault.warn(of: inventory.faults)
        return OffSiteStore.extend(inventory, to: moment)
    }
}

extension ArchivePlace {
    /// Without a folder: the archive of the context's `kho start`, or else that of the working directory's `cluster.toml`.
    static func find(folder: String?, key: String?, settings: () throws(CommandError) -> Settings) throws
        -> ArchivePlace
    {
        let started = folder == nil ? try StartFolder.current(settings()) : nil
        if let started, FileAccess.exists(Deployment.usualPath) {
            StandardStreams.warn(
                "this reads the archive of \(started.path), and not that of cluster.toml: check --context")
        }
        let deployed = folder == nil && started == nil ? try DeployedArchive.find(beside: settings()) : nil
        return try ArchivePlace(folder: folder ?? deployed?.folder, key: key ?? deployed?.key, settings: settings)
    }
}

/// `--backup-key`, where the folder of `kho start` has a default for it.
struct BackupKeyOption: ParsableArguments {
    @Option(
        name: .customLong("backup-key"), help: ArgumentHelp("Key file of the backups.", valueName: "file"),
        completion: .file())
    var path: String?
}

/// `--cluster-id`
struct ClusterChoice: ParsableArguments {
    @Option(
        name: .customLong("cluster-id"), help: ArgumentHelp("Cluster, if the archive has several.", valueName: "id"))
    var clusterID: String?

    /// Nil without the option.
    func id() throws(CommandError) -> ClusterID? {
        guard let clusterID else { return nil }
        guard let id = ClusterID(clusterID) else {
            throw .usage("--cluster-id must be 32 hexadecimal digits, not \"\(clusterID)\"")
        }
        return id
    }
}

/// `--scratch`
struct ScratchOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("Directory for the decrypted data; best on an encrypted volume.", valueName: "directory"),
        completion: .directory)
    var scratch: String?

    /// Makes the folder for a state of this backup. The caller removes it.
    func make(for file: BackupFile) throws(CommandError) -> ArchiveScratch {
        try ArchiveScratch(ScratchPlace(scratch, on: machine(of: file.path)) { Int(clamping: file.bytes) })
    }

    /// Makes the folder for a replay of any of these clusters. The caller removes it.
    func make(for clusters: [ArchivedCluster]) throws(CommandError) -> ArchiveScratch {
        let machine: ScratchDefaults = machine(
            of: clusters.first.flatMap { $0.pieces.first?.path ?? $0.backups.first?.path })
        return try ArchiveScratch(ScratchPlace(scratch, on: machine) { clusters.map { $0.sealedBytes() }.max() ?? 0 })
    }

    private func machine(of file: String?) -> ScratchDefaults {
        let settings: Settings? = try? Settings.current(Reach(), contextName: nil)
        return ScratchDefaults(node: ArchivePlace.nodeRequiringEncryption(of: file, settings: settings))
    }
}

/// Runs calls of `Replay`, and converts their errors. See `CommandError.init(_:option:)`.
func replaying<T>(option: String? = nil, _ body: () throws(ReplayError) -> T) throws(CommandError) -> T {
    do throws(ReplayError) { return try body() } catch { throw CommandError(error, option: option) }
}
