import Backup
import Core
import Glibc
import SegmentLog
import Store
import Transport

/// Makes a node's data directory out of a backup: the first and only voter of a new cluster that begins with that state (`Founding`).
///
/// The cluster has a new id, so that no node of the old one, should it come back, is taken for a member; its name, and with it every certificate, is the old one's.
/// Holds the directory's lock for as long as it lives.
package struct DirectoryRestore {
    private let configuration: NodeConfiguration
    private let directory: DataDirectory
    /// That of a node that never had a place in a cluster, as `kho node new` makes it; nil if there is none.
    private let blank: NodeIdentity?
    /// Nil unless root restores for another user.
    private let owner: DirectoryOwner?

    /// Takes the directory, which must be nobody's; makes nothing in it but the lock's file.
    package init(_ configuration: NodeConfiguration) throws(RestoreError) {
        guard configuration.role == .storage else { throw .notAStorageNode(configuration.name) }
        self.configuration = configuration
        owner = DirectoryOwner(of: configuration.data)
        do throws(NodeError) { directory = try DataDirectory(configuration) } catch { throw .node(error) }
        let data = directory.path
        // Also after a refusal, the lock's file must not be root's in another user's directory.
        var status = stat()
        if owner != nil, stat(data, &status) == 0 { lchown(data + "/lock", status.st_uid, status.st_gid) }
        let identity = try? NodeIdentity.open(in: data, clusterName: directory.tls.name.cluster, name: configuration.name, mayBegin: false)
        blank = identity?.place == nil ? identity : nil
        for name in blank == nil ? ["identity", "state", "log", "met"] : ["state", "log", "met"] where FileAccess.exists(data + "/" + name) {
            throw .occupied(path: data + "/" + name)
        }
    }

    /// What became of a backup.
    package struct Outcome: Sendable {
        /// What it held, at the index at which it was made.
        package var content: BackupContent
        package var cluster: ClusterID
        /// Where the new cluster's log begins, and the time by which it judges terms.
        package var founding: Founding
    }

    /// Restores the file. The directory is a node's only when this has returned: its identity is written last, and a directory that has a state and no identity is
    /// refused at every start. After a failure what it made is gone. Blocks for the disk, as long as writing the state takes.
    package func restore(_ file: BackupFile, key: BackupKey, progress: (UInt64) -> Void = { _ in }) throws(RestoreError) -> Outcome {
        let outcome = Result { () throws(RestoreError) in try fill(from: file, key: key, progress) }
        do throws(NodeError) { try owner?.give() } catch {
            // The first failure is the one to tell.
            _ = try outcome.get()
            throw .node(error)
        }
        return try outcome.get()
    }

    private func fill(from file: BackupFile, key: BackupKey, _ progress: (UInt64) -> Void) throws(RestoreError) -> Outcome {
        var reader: BackupReader
        do throws(BackupError) { reader = try file.reader(key) } catch { throw .backup(error) }
        guard reader.description.clusterName.utf8.elementsEqual(directory.tls.name.cluster.utf8) else {
            throw .otherCluster(certificates: directory.tls.name.cluster, backup: reader.description.clusterName)
        }
        do throws(RestoreError) {
            try forgetIdentity()
            return try restore(&reader, progress)
        } catch {
            for name in ["identity", "identity.new", "state", "log"] { FileAccess.removeTree(configuration.data + "/" + name) }
            try? blank?.save(in: configuration.data)
            throw error
        }
    }

    /// A state that is not complete must have no identity beside it.
    private func forgetIdentity() throws(RestoreError) {
        guard blank != nil else { return }
        let path = NodeIdentity.path(in: directory.path)
        for file in [path, path + ".new"] { FileAccess.removeTree(file) }
        do throws(FileError) { try FileAccess.syncFolder(of: path) } catch { throw .node(.file(error)) }
    }

    private func restore(_ reader: inout BackupReader, _ progress: (UInt64) -> Void) throws(RestoreError) -> Outcome {
        let voter = FoundingVoter(configuration: configuration)
        let (content, founding) = try state(&reader, voter.place, progress)
        do throws(LogError) { try voter.makeLog(in: configuration.data + "/log", after: founding.position) } catch { throw .node(.log(error)) }
        do throws(NodeError) { try voter.identity(clusterName: directory.tls.name.cluster).save(in: configuration.data) } catch { throw .node(error) }
        return Outcome(content: content, cluster: voter.cluster, founding: founding)
    }

    private func state(_ reader: inout BackupReader, _ place: NodeIdentity.Place, _ progress: (UInt64) -> Void) throws(RestoreError) -> (BackupContent, Founding) {
        let header: SnapshotHeader
        do throws(DecodingError) { header = try SnapshotHeader(decoding: reader.description.snapshot) } catch { throw .content("\(error)") }
        let founding = Founding(after: header, with: place.firstMembership, now: WallClock.now())
        let store: StateStore
        do throws(StoreError) {
            store = try StateStore(directory: configuration.data + "/state", cluster: place.cluster, options: .init(mapBytes: configuration.bounds.mapBytes))
        } catch { throw RestoreError(error, writingTo: configuration.data) }
        let content = try BackupContent.receive(&reader, into: store, in: configuration.data, progress: progress) { sink throws(StoreError) in try sink.prepare(founding: founding) }
        return (content, founding)
    }
}
