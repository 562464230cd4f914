import Archive
import Console
import Core
import Glibc
import Localization
import NodeFiles
import Volumes

/// The free space that a backup leaves on a disk which it shares with its node or the node's archive.
package struct BackupReserve {
    let folder: String
    let bytes: Int
    /// For how long the node may take to remove stored pieces. It aborts a backup that pauses for 30 s.
    private var waitSeconds: Int = 0

    /// Nil if the node has nothing on the folder's disk.
    init?(in folder: String, of node: NodeConfiguration) {
        let volume = Volume(of: folder)
        let own = [Volume(of: node.data), Volume(of: node.disclosures.folder)]
        let least: Int = node.archiveFreeBytesMin
        if let archive = node.archive, volume.sharesFileSystem(with: Volume(of: archive.folder)) {
            // The pieces stop at `least` and their margin, and need room above that.
            let stop: Int = least + Limits.archiveMarginBytes(least)
            let low: Int = node.bounds.lowSpaceBytes
            // With an outbox, the node removes stored pieces below `least + low`, which a backup must be able to reach.
            bytes = archive.hasOutbox ? max(stop, least + low / 2) : stop + low
            waitSeconds = archive.hasOutbox ? 10 : 0
        } else if own.contains(where: { $0.sharesFileSystem(with: volume) }) {
            bytes = least
        } else {
            return nil
        }
        self.folder = folder
    }

    /// Throws unless so many more bytes fit. It first calls `freeSpace` for as long as that deletes something.
    func admit(_ count: Int, freeSpace: () -> Bool) throws(CommandError) {
        var waited = 0
        while let free = DiskSpace(at: folder)?.freeBytes, free - count < bytes {
            if freeSpace() { continue }
            guard waited < waitSeconds else {
                let size: String = ByteSize.text(bytes)
                let message: Message = "the node needs \(size) free on the disk of \(folder); the backup was not stored"
                throw CommandError.file(message, remedy: BackupDownload.remedy(forFull: folder))
            }
            sleep(1)
            waited += 1
        }
    }
}
