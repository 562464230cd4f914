import Admission
import Backup
import Catalogue
import Core
import Glibc
import Replay
import SegmentLog
import Store
import Transport

/// Makes a node's data directory out of a `StateImage`: the first and only voter of a new cluster that begins with that state (`Founding`).
///
/// The cluster has a new id, so that no node of the old one, should it come back, is taken for a member; its name, and with it every certificate, is the old one's.
/// Owned by one thread at a time; the image is read once, by `check` or by `restore`.
package final class DirectoryRestore {
    /// The backup's cluster.
    package let former: FormerCluster
    /// The level of the backup, and so of the new cluster.
    package var level: Level { header.level }
    /// The number of the state's entries.
    package var entries: Int { Int(clamping: header.entries) }
    /// The files of `EarlierTerms`.
    package var earlierTerms: [EarlierTerms.File] = []
    /// The ends of the clusters that the gate has taken into account.
    package var seen: [Descent.Relative] = []
    /// Whether the new cluster begins closed.
    package var verdict: Founding.Verdict = Founding.Verdict()
    /// The old cluster's members at a later time than the state's. Their logs are left behind too.
    package var laterMembers: [Membership.Member] = []
    private let configuration: NodeConfiguration
    private let image: StateImage
    private var header: SnapshotHeader { image.header }

    /// The name of the cluster that the node's certificate is of. Throws if the node cannot be restored to.
    @discardableResult
    package static func cluster(of configuration: NodeConfiguration) throws(RestoreError) -> String {
        guard configuration.role == .storage else { throw .notAStorageNode(configuration.name) }
        let cluster: String
        do throws(NodeError) {
            cluster = try NodeCertificate.read(configuration).name.cluster
            try configuration.enforceStorage()
            // A node that runs is told as such.
            if FileAccess.exists(configuration.data + "/lock") { _ = try DataDirectory(configuration) }
        } catch { throw .node(error) }
        _ = try blankIdentity(configuration, cluster: cluster)
        return cluster
    }

    /// The data directory, or the nearest folder above it that exists: a place on the disk that is meant for the data.
    package static func scratch(of configuration: NodeConfiguration) -> String {
        var folder: String = configuration.data
        while FileAccess.isMissing(folder) { folder = DataDirectory.folder(above: folder) }
        return folder
    }

    /// Removes the decrypted copies of killed runs. Such a run may have had a `scratch` further up, and made the rest.
    package static func removeAbandonedScratch(of configuration: NodeConfiguration) {
        var folder: String = configuration.data
        while true {
            ScratchFolder.removeAbandoned(in: folder)
            let above: String = DataDirectory.folder(above: folder)
            guard above != folder else { return }
            folder = above
        }
    }

    /// Looks whether the directory can take the state. Makes nothing.
    package init(_ configuration: NodeConfiguration, _ image: StateImage) throws(RestoreError) {
        let cluster: String = try Self.cluster(of: configuration)
        let (description, header): (BackupDescription, SnapshotHeader) = (image.description, image.header)
        guard description.clusterName.utf8.elementsEqual(cluster.utf8) else {
            throw .otherCluster(certificates: cluster, backup: description.clusterName)
        }
        try RestoreError.expectSpace(image.bytesMin, in: configuration.data)
        former = FormerCluster(name: cluster, id: description.cluster, membership: header.membership, last: header.applied, time: header.time.milliseconds)
        self.configuration = configuration
        self.image = image
    }

    /// That of a node that never had a place in a cluster, as `kho node new` makes it; nil if there is none. Throws if the directory is somebody's.
    private static func blankIdentity(_ configuration: NodeConfiguration, cluster: String) throws(RestoreError) -> NodeIdentity? {
        let data = configuration.data
        let identity = try? NodeIdentity.open(in: data, clusterName: cluster, name: configuration.name, mayBegin: false)
        let blank = identity?.place == nil ? identity : nil
        let names = (blank == nil ? ["identity"] : []) + ["identity.lost"] + (wasKilled(in: data) ? [] : Self.folders) + ["met"]
        for name in names where FileAccess.exists(data + "/" + name) {
            throw .occupied(directory: data, name: name)
        }
        return blank
    }

    /// The folders that a restoration makes.
    private static let folders: [String] = ["state", "log", RightsReview.name, EarlierTerms.name]

    /// Whether state and log are the unfinished work of an earlier run, from which no node has started.
    private static func wasKilled(in data: String) -> Bool {
        FileAccess.exists(NodeIdentity.restoreMark(in: data)) && FileAccess.isMissing(NodeIdentity.path(in: data))
    }

    /// A dry run: reads the file to its end, and throws if it is not whole or its entries alone exceed the free space. Writes nothing.
    package func check(progress: (UInt64) -> Void) throws(RestoreError) {
        var bytes = 0
        while let (chunk, done) = try image.next() {
            bytes += chunk.count
            progress(done)
        }
        try RestoreError.expectSpace(bytes, in: configuration.data)
    }

    /// What became of a backup.
    package struct Outcome: Sendable {
        /// What it held, at the index at which it was made.
        package var content: BackupContent
        package var cluster: ClusterID
        /// Where the new cluster's log begins, and the time by which it judges terms.
        package var founding: Founding
        /// Why the new cluster is closed.
        package var closedBy: [Closing]
    }

    /// Restores the file. The directory is a node's only when this has returned: its identity is written last, and a directory that has a state and no identity is
    /// refused at every start. After a failure what it made is gone. Blocks for the disk, as long as writing the state takes.
    ///
    /// - Parameter clock: the new cluster's time, in milliseconds since 1970; nil keeps the backup's.
    package func restore(clock: Int64?, progress: (UInt64) -> Void = { _ in }) throws(RestoreError) -> Outcome {
        // Nil unless root restores for another user.
        let owner = DirectoryOwner(of: configuration.data)
        let paths = sequence(first: configuration.data + "/lock") { DataDirectory.folder(above: $0) }
        let made: [String] = Array(paths.prefix(while: FileAccess.isMissing))
        let directory: DataDirectory
        do throws(NodeError) { directory = try DataDirectory(configuration) } catch { throw .node(error) }
        defer { withExtendedLifetime(directory) {} }
        // Again, now that it is locked.
        let blank = try Self.blankIdentity(configuration, cluster: former.name)
        let outcome = Result { () throws(RestoreError) in try fill(over: blank, clock, progress) }
        // `remove` leaves a folder that is not empty.
        if case .failure = outcome { for path in made { remove(path) } }
        do throws(NodeError) { try owner?.give() } catch {
            // The first failure is the one to tell.
            _ = try outcome.get()
            throw .node(error)
        }
        return try outcome.get()
    }

    private func fill(over blank: NodeIdentity?, _ clock: Int64?, _ progress: (UInt64) -> Void) throws(RestoreError) -> Outcome {
        let voter = FoundingVoter(configuration: configuration, seen: seen, verdict: verdict), data = configuration.data
        let founding = voter.founding(after: header, clock: clock)
        let mark = NodeIdentity.restoreMark(in: data)
        defer { unlink(mark) }
        do throws(RestoreError) {
            for name in Self.folders { FileAccess.removeTree(data + "/" + name) }
            do throws(FileError) {
                if FileAccess.isMissing(mark) { try FileAccess.create(mark, [], mode: 0o640) }
                try FileAccess.syncFolder(of: mark)
            } catch { throw .node(.file(error)) }
            if blank != nil { try forgetIdentity() }
            let (content, closedBy) = try state(of: voter.cluster, founding, progress)
            do throws(LogError) { try voter.makeLog(in: data + "/log", after: founding.position) } catch { throw .node(.log(error)) }
            let members: [Membership.Member] = former.membership.members
            try GapFile(directory: data, node: configuration.name)
                .noteRestoration(of: header, members: members + laterMembers.filter { !members.contains($0) })
            try EarlierTerms(directory: data).write(earlierTerms)
            try RightsReview(directory: data).begin(for: verdict, at: level)
            do throws(NodeError) {
                try FenceLedger.notePredecessor(former.id, members: former.membership.members, in: data)
            } catch { throw .node(error) }
            do throws(NodeError) { try voter.identity(clusterName: former.name).save(in: data) } catch { throw .node(error) }
            return Outcome(content: content, cluster: voter.cluster, founding: founding, closedBy: closedBy)
        } catch {
            for name in ["identity", "identity.new", FenceLedger.fileName, GapFile.name] + Self.folders {
                FileAccess.removeTree(data + "/" + name)
            }
            try? blank?.save(in: data)
            throw error
        }
    }

    /// A state that is not complete must have no identity beside it.
    private func forgetIdentity() throws(RestoreError) {
        let path = NodeIdentity.path(in: configuration.data)
        for file in [path, path + ".new"] { FileAccess.removeTree(file) }
        do throws(FileError) { try FileAccess.syncFolder(of: path) } catch { throw .node(.file(error)) }
    }

    private func state(of cluster: ClusterID, _ founding: Founding, _ progress: (UInt64) -> Void) throws(RestoreError) -> (BackupContent, [Closing]) {
        let data = configuration.data
        let store: StateStore
        do throws(StoreError) {
            store = try StateStore(directory: data + "/state", cluster: cluster, options: .init(mapBytes: configuration.bounds.mapBytes))
        } catch { throw RestoreError(error, writingTo: data) }
        let content = try BackupContent.receive(image, into: store, in: data, progress: progress) { sink throws(StoreError) in try sink.prepare(founding: founding) }
        do throws(StoreError) { return (content, try store.withReadView { view throws(StoreError) in view.catalogue.closedBy }) } catch {
            throw RestoreError(error, writingTo: data)
        }
    }
}
