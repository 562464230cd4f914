import Console
import Core
import Cryptography
import Glibc
import KhoClient

/// Draws a backup out of a node into a file. The file gets its name when everything is in it and on the disk; until then it has one that no other download has,
/// `FILE.part-…`. Made before the node begins: one that could write nothing would keep the node from giving others a backup for a while.
struct BackupDownload: ~Copyable {
    static let mark = ".part-"

    let part: String
    private let file: Int32

    /// - Parameter path: the file that it may become.
    init(beside path: String) throws(CommandError) {
        part = path + Self.mark + Hex.encode(SystemRandom.bytes(8))
        file = open(part, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw .file(FileError(operation: "create", path: part, code: errno)) }
    }

    deinit { close(file) }

    /// Root gives the file to the owner of this open folder, as far as the file system allows.
    func giveToOwner(of folder: Int32) {
        var status = stat()
        if geteuid() == 0, fstat(folder, &status) == 0 { fchown(file, status.st_uid, status.st_gid) }
    }

    /// What was written.
    struct Outcome {
        var begun: BackupStart
        var bytes: UInt64
        var digest: String
    }

    /// Has the node begin, and takes everything; the file has no name yet.
    ///
    /// - Parameter progress: called with the entries of the state that are in the file, of how many.
    func run(_ client: AdminClient, node: String, progress: (Int, Int?) -> Void) async throws(CommandError) -> Outcome {
        let begun: BackupStart
        do throws(KhoError) {
            _ = try await client.node()
            begun = try await client.call(.nodeBackup)
        } catch { throw CommandError(error, target: .verbatim(node)) }
        let whole = try await pieces(of: begun.backup, from: client) { progress($0, Int(begun.entries)) }
        guard fsync(file) == 0 else { throw .file(FileError(operation: "sync", path: part, code: errno)) }
        return Outcome(begun: begun, bytes: whole.0, digest: whole.1)
    }

    /// Removes what was written.
    func discard() { unlink(part) }

    /// Gives the whole file its name. A file that came there meanwhile is somebody's: then this one keeps the name that it has.
    func name(_ path: String) throws(CommandError) {
        if link(part, path) == 0 {
            unlink(part)
        } else if errno == EEXIST || FileAccess.exists(path) {
            throw .file("\(path) was created by somebody else while the backup was written", remedy: "mv \(shell: part) to another name: it is the complete backup")
        } else if rename(part, path) != 0 {
            // Not every file system has links; this one has no other way either.
            throw .file(FileError(operation: "name", path: path, code: errno), remedy: "mv \(shell: part) to another name: it is the complete backup")
        }
        do throws(FileError) { try FileAccess.syncFolder(of: path) } catch { throw .file(error) }
    }

    private func pieces(of backup: Int64, from client: AdminClient, _ progress: (Int) -> Void) async throws(CommandError) -> (UInt64, String) {
        let hash = SHA256()
        var bytes: UInt64 = 0
        var number: Int64 = 0
        while true {
            let reply: AdminClient.Reply<BackupPiece>
            do throws(KhoError) {
                reply = try await client.reply(.nodeBackupPiece, BackupPieceRequest(backup: backup, piece: number))
            } catch { throw CommandError(error) }
            do throws(FileError) { try FileAccess.writeAll(reply.attachment, to: file, path: part) } catch { throw .file(error) }
            hash.update(reply.attachment)
            bytes += UInt64(reply.attachment.count)
            number += 1
            progress(Int(reply.answer.entries))
            guard let whole = reply.answer.whole else { continue }
            let digest = hash.finish().description
            guard whole.bytes == bytes, whole.sha256 == digest else {
                throw CommandError(8010, "protocol error: the received backup does not match the checksum of the node", remedy: "repeat the command", status: .bug)
            }
            return (bytes, digest)
        }
    }
}
