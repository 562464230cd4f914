import Archive
import Backup
import Core
import Disclosures
import Glibc

/// Why a node does not archive, and what to do: the text of the alarm `ARCHIVE`.
package struct ArchiveTrouble: Error, Equatable, Sendable, CustomStringConvertible {
    package let description: String

    private init(_ description: String) { self.description = description }

    /// Describes an error in the folder of this configuration.
    package init(_ error: ArchiveError, _ configuration: NodeConfiguration) {
        let folder: String = configuration.archive?.folder ?? ""
        switch error {
        case .diverged(let index), .rewound(let index):
            let isInStore = error == .rewound(index) && configuration.archive?.hasOutbox == true
            description =
                "the pieces in \(isInStore ? "the off-site store" : folder) end at index \(index) of a history that "
                + "the cluster lost, so its erasures and revocations are undone: to repeat them, stop all nodes and "
                + "run kho node recover\(isInStore ? " --archive with that store" : "") on the last leader"
                + (isInStore ? ", or after kho deploy run kho restore" : "")
        case .unknownKey(let path):
            description =
                "no backup key opens \(path) of the off-site store, so the machine may have been put back to a "
                + "snapshot: merge the newest key into the key file, or delete that piece if the key is lost"
        case .disk(let error) where error.errno == ENOSPC:
            let least: Int = configuration.archiveFreeBytesMin
            let needed: String = ByteSize.text(least + Limits.archiveMarginBytes(least))
            description = "\(folder) has less than \(needed) free: free disk space"
        case .disk(let error) where error.errno == EWOULDBLOCK:
            description = "another node of this name uses \(folder): set [archive] folder and restart khod"
        case .disk(let error):
            description =
                "\(error.path) cannot be used (\(String(cString: strerror(error.errno)))): "
                + "the archive needs a folder with hard links that the user of khod can write"
        }
    }

    /// A call on the folder does not return.
    package static func hanging(_ folder: String) -> ArchiveTrouble {
        ArchiveTrouble("writing in \(folder) has hung: check the disk while the node keeps trying")
    }

    /// The key file has lost a line.
    package static func lacking(_ fingerprint: String, in path: String) -> ArchiveTrouble {
        ArchiveTrouble("\(path) has lost the key \(fingerprint): put its line back if older files need it")
    }

    /// Reads the key that the pieces are sealed with.
    package static func key(of configuration: NodeConfiguration) throws(ArchiveTrouble) -> BackupKey {
        let path: String = configuration.backupKey ?? ""
        guard let key = try? BackupKey(path: path) else {
            guard !configuration.lacksKeyCredential else {
                throw ArchiveTrouble(
                    "\(path) is a credential, which only a unit with LoadCredentialEncrypted= can read")
            }
            throw ArchiveTrouble("\(path) is no backup key that the user of khod can read: check [backup] key")
        }
        return key
    }

    /// Refuses a folder on a network file system, which may confirm a sync before it has the bytes.
    package static func checkIsLocal(_ folder: String) throws(ArchiveTrouble) {
        let nearest: String = (try? SystemDisk.shared.nearestFolder(to: folder)) ?? folder
        guard let name = FileSystem.network(at: nearest) else { return }
        throw ArchiveTrouble("\(folder) is on a network file system (\(name)): set [archive] folder to a local disk")
    }
}

extension NodeConfiguration {
    /// The free space that the archive leaves. A query node on the same disk stops writes at three times `low_space`.
    package var archiveFreeBytesMin: Int { Limits.spareSpaceFactor * bounds.lowSpaceBytes }

    /// Whether the backup key is a credential that this process was not given, and so cannot check.
    package var lacksKeyCredential: Bool {
        guard let backupKey, backupKey.hasPrefix(SystemdCredential.serviceFolder + "/") else { return false }
        return FileAccess.obstacle(toReading: backupKey) != nil
    }

    /// What is wrong with `[backup]` and `[archive]` on this machine and for this user. Changes nothing.
    package var archiveWarnings: [String] {
        var found: [ArchiveTrouble] = []
        do throws(ArchiveTrouble) { if backupKey != nil { _ = try ArchiveTrouble.key(of: self) } } catch {
            found.append(error)
        }
        guard let folder = archive?.folder else { return found.map(\.description) }
        do throws(ArchiveTrouble) { try ArchiveTrouble.checkIsLocal(folder) } catch { found.append(error) }
        do throws(DiskError) {
            let free: Int = try SystemDisk.shared.freeBytes(forLogIn: folder)
            if free < archiveFreeBytesMin { throw DiskError("write", folder, ENOSPC) }
        } catch { found.append(ArchiveTrouble(.disk(error), self)) }
        return found.map(\.description)
    }
}
