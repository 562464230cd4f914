import AdminClient
import AdminWire
import Console
import Core
import Cryptography
import Glibc
import KhoClient
import Localization

/// Draws a backup out of a node into a file. The file gets its name when everything is in it and on the disk; until then it has one that no other download has,
/// `FILE.part-…`. Where the disk is full it calls `freeSpace`, and goes on if that says that something was deleted.
package struct BackupDownload: ~Copyable {
    static let mark = ".part-"

    let part: String
    private let file: Int32
    private let reserve: BackupReserve?

    /// - Parameters:
    ///   - path: the file that it may become.
    ///   - reserve: the disk counts as full when only this is left.
    package init(beside path: String, leaving reserve: BackupReserve? = nil, freeSpace: () -> Bool = { false }) throws(CommandError) {
        let part = path + Self.mark + Hex.encode(SystemRandom.bytes(8))
        let file = try Self.writing(freeSpace) { () throws(FileError) in
            let file = open(part, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
            guard file >= 0 else { throw FileError(operation: "create", path: part, code: errno) }
            return file
        }
        self.part = part
        self.file = file
        self.reserve = reserve
    }

    private static func writing<T>(_ freeSpace: () -> Bool, _ body: () throws(FileError) -> T) throws(CommandError) -> T {
        while true {
            do throws(FileError) { return try body() } catch {
                guard error.isDiskFull, freeSpace() else { throw failure(error) }
            }
        }
    }

    private static func failure(_ error: FileError) -> CommandError {
        guard error.isDiskFull else { return .file(error) }
        let folder = error.path.utf8.lastIndex(of: UInt8(ascii: "/")).map { String(error.path[...$0]) } ?? "."
        return .file("no space is left on the disk of \(folder); the backup was not stored", remedy: remedy(forFull: folder))
    }

    static func remedy(forFull folder: String) -> Message { "df -h \(shell: folder); free space there, or keep fewer days (--local with --keep)" }

    deinit { close(file) }

    /// Root gives the file to the owner of this open folder, as far as the file system allows.
    func giveToOwner(of folder: Int32) {
        var status = stat()
        if geteuid() == 0, fstat(folder, &status) == 0 { fchown(file, status.st_uid, status.st_gid) }
    }

    /// What was written.
    package struct Outcome {
        var bytes: UInt64
        var digest: String
    }

    /// Takes everything; the file has no name yet. After a failure it is gone.
    ///
    /// - Parameter progress: called with the entries of the state that are in the file.
    package func run(_ backup: BegunBackup, freeSpace: () -> Bool = { false }, progress: (Int) -> Void) async throws(CommandError) -> Outcome {
        do throws(CommandError) {
            let outcome = try await pieces(of: backup.start.backup, from: backup.client, freeSpace, progress)
            try sync(freeSpace)
            return outcome
        } catch {
            discard()
            throw error
        }
    }

    private func sync(_ freeSpace: () -> Bool) throws(CommandError) {
        if fsync(file) == 0 { return }
        // A sync that has failed may have dropped the bytes, so the room is for the next run.
        let error = FileError(operation: "sync", path: part, code: errno)
        if error.isDiskFull { _ = freeSpace() }
        throw Self.failure(error)
    }

    /// Removes what was written.
    package func discard() { unlink(part) }

    /// Gives the whole file its name. A file that came there meanwhile is somebody's: then this one keeps the name that it has.
    package func name(_ path: String) throws(CommandError) {
        do throws(FileError) { try StagedFile(path, part: part).commitIfAbsent() } catch {
            let remedy: Message = "mv \(shell: part) to another name: it is the complete backup"
            guard error.code == EEXIST else { throw .file(error, remedy: remedy) }
            throw .file("\(path) was created by somebody else while the backup was written", remedy: remedy)
        }
        do throws(FileError) { try FileAccess.syncFolder(of: path) } catch { throw .file(error) }
    }

    private func pieces(of backup: Int64, from client: AdminClient, _ freeSpace: () -> Bool, _ progress: (Int) -> Void) async throws(CommandError) -> Outcome {
        let hash = SHA256()
        var bytes: UInt64 = 0
        var number: Int64 = 0
        while true {
            let reply: AdminClient.Reply<BackupPiece>
            do throws(KhoError) {
                reply = try await client.reply(.nodeBackupPiece, BackupPieceRequest(backup: backup, piece: number))
            } catch { throw CommandError(error) }
            if let reserve { try reserve.admit(reply.attachment.count, freeSpace: freeSpace) }
            try Self.writing(freeSpace) { [file, part] () throws(FileError) in
                // An attempt before may have written a part of the piece.
                guard lseek(file, off_t(bytes), SEEK_SET) >= 0 else { throw FileError(operation: "write", path: part, code: errno) }
                try FileAccess.writeAll(reply.attachment, to: file, path: part)
            }
            if Int(bytes) % Limits.unsyncedOutputBytes + reply.attachment.count >= Limits.unsyncedOutputBytes {
                try sync(freeSpace)
            }
            hash.update(reply.attachment)
            bytes += UInt64(reply.attachment.count)
            number += 1
            progress(Int(reply.answer.entries))
            guard let whole = reply.answer.whole else { continue }
            let digest = hash.finish().description
            guard whole.bytes == bytes, whole.sha256 == digest else {
                throw CommandError(8010, "protocol error: the received backup does not match the checksum of the node", remedy: "repeat the command", status: .bug)
            }
            return Outcome(bytes: bytes, digest: digest)
        }
    }
}

extension FileError {
    var isDiskFull: Bool { code == ENOSPC || code == EDQUOT }
}
