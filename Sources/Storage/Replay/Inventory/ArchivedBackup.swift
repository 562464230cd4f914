import Backup
import Core
import Store

/// A backup in an archive, as its first frame describes it.
package struct ArchivedBackup: Equatable, Sendable {
    package let path: String
    package let bytes: UInt64
    package let description: BackupDescription
    package let header: SnapshotHeader

    /// The last entry that it contains.
    package var point: ArchivePoint { ArchivePoint(index: header.applied.index, time: header.time) }

    /// Reads the first chunk; nil if it is damaged.
    func firstChunk(key: BackupKey) -> [UInt8]? {
        var reader = try? BackupFile(path: path).reader(key)
        return try? reader?.nextChunk()
    }

    init(path: String, key: BackupKey) throws(ArchiveFault) {
        self.path = path
        do throws(BackupError) {
            let file: BackupFile = try BackupFile(path: path)
            (bytes, description) = (file.bytes, try file.reader(key).description)
        } catch { throw ArchiveFault(path: path, cause: .backup(error)) }
        do throws(DecodingError) { header = try SnapshotHeader(decoding: description.snapshot) } catch {
            throw ArchiveFault(path: path, cause: .content("\(error)"))
        }
    }
}
