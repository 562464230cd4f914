import Backup
import CKhoPlatform
import Console
import Core
import Glibc
import Localization

/// Creates, reads and extends a key file. No operation removes a line. Its methods block.
package struct BackupKeyFile {
    private let path: String

    /// Touches no file.
    package init(_ path: String) { self.path = path }

    /// Writes a file with one new key, which only its owner can read.
    package func create() throws(CommandError) -> BackupKey {
        let key: BackupKey = .init()
        do throws(FileError) {
            try FileAccess.create(path, key.text, mode: 0o600)
            try FileAccess.syncName(of: path)
        } catch {
            // After any later step the file is this command's, and would be in the way of the next attempt.
            if error.operation != "create" { unlink(path) }
            guard error.code == EEXIST else { throw .file(error) }
            throw .file(error, remedy: "another file name, or --rotate to add a new key to a key file")
        }
        return key
    }

    /// The file's keys.
    package func read() throws(CommandError) -> BackupKey {
        do throws(KeyFileError) { return try BackupKey(path: path) } catch {
            if case .file(let error) = error { throw .file(error) }
            throw .badData(
                .relayed(error.description, beginningWith: path), remedy: "compare the file with a spare copy")
        }
    }

    /// Adds keys as `BackupKey.adding` does, by one durable rename. Owner, mode and symbolic links stay. Waits for
    /// other commands that change the file.
    package func add(_ other: BackupKey) throws(CommandError) -> (before: BackupKey, after: BackupKey) {
        let target: String = SymbolicLinks.file(at: path)
        let (lock, status): (Int32, stat) = try lock(target)
        defer { FileLock.release(lock) }
        guard status.st_mode & S_IFMT == S_IFREG, status.st_nlink == 1, kho_has_access_list(target) == 0 else {
            throw .file(
                "\(path) is not replaced: it has a hard link or an access control list, or is not a regular file",
                remedy: "run the command on a copy, then write that over the file with cp")
        }
        let before: BackupKey = try read()
        guard let after = before.adding(other) else {
            throw .file(
                "\(path) would be longer than \(ByteSize.text(Limits.keyFileBytes))",
                remedy: "kho archive list --keys, which shows the lines that are still needed")
        }
        guard after.text != before.text else { return (before, after) }
        let staged: StagedFile = .init(target)
        // Left by a command that was killed. No node has read it.
        staged.discard()
        do throws(FileError) {
            try write(after.text, to: staged.part, like: status)
            try staged.commit()
        } catch {
            staged.discard()
            var failure: CommandError = .file(error)
            if [EPERM, EACCES].contains(error.code) { failure.remedy = "repeat the command as root" }
            failure.details = ["\(path) has the same keys as before"]
            throw failure
        }
        do throws(FileError) { try FileAccess.syncName(of: target) } catch { throw .file(error) }
        return (before, after)
    }

    /// Locks the file that has the name now: the previous holder may have replaced the one that was opened.
    private func lock(_ target: String) throws(CommandError) -> (Int32, stat) {
        while true {
            let file: Int32 = open(target, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
            guard file >= 0 else {
                let error: FileError = .init(operation: "open", path: path, code: errno)
                guard error.code == ENOENT else { throw .file(error) }
                throw .file(error, remedy: "kho node backup-key \(shell: path), or copy the key of the other nodes")
            }
            do throws(FileLock.Failure) { try FileLock.lock(file, waits: true) } catch {
                close(file)
                let code: Int32 = if case .system(_, let code) = error { code } else { EWOULDBLOCK }
                throw .file(FileError(operation: "lock", path: path, code: code))
            }
            var (held, named): (stat, stat) = (stat(), stat())
            if fstat(file, &held) == 0, stat(target, &named) == 0, held.st_ino == named.st_ino { return (file, held) }
            FileLock.release(file)
        }
    }

    private func write(_ text: [UInt8], to part: String, like old: stat) throws(FileError) {
        let file: Int32 = open(part, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw FileError(operation: "create", path: part, code: errno) }
        defer { close(file) }
        // The owner may be no member of the file's group, which matters only if that has rights.
        let needsNoGroup: Bool = old.st_uid == geteuid() && old.st_mode & 0o070 == 0
        guard fchown(file, old.st_uid, old.st_gid) == 0 || needsNoGroup, fchmod(file, old.st_mode & 0o777) == 0 else {
            throw FileError(operation: "create", path: part, code: errno)
        }
        try FileAccess.writeAll(text, to: file, path: path)
        guard fsync(file) == 0 else { throw FileError(operation: "sync", path: path, code: errno) }
    }
}
