import Core
import Glibc

/// Makes commands that read, change and replace one file take turns.
///
/// The lock is on `FILE.kho-lock`, since a rename replaces the file itself. Its holder removes it at the end. One that
/// a killed command has left holds nobody up.
package enum ChangeLock {
    /// A lock that its owner releases once.
    package struct Held: Sendable {
        fileprivate let path: String
        fileprivate let descriptor: Int32

        /// Removes the lock file and unlocks it.
        package func release() {
            unlink(path)
            FileLock.release(descriptor)
        }
    }

    /// Waits for the lock of this file, which need not exist. All symbolic links to a file share its lock.
    ///
    /// - Returns: nil if the folder is missing or read-only, or has no locks. A write reports what is wrong there.
    package static func take(of file: String) -> Held? { try? take(of: file, waits: true) }

    /// Takes the lock without waiting; nil if another command holds it. Throws if the lock cannot be made.
    package static func takeIfFree(of file: String) throws(FileError) -> Held? { try take(of: file, waits: false) }

    private static func take(of file: String, waits: Bool) throws(FileError) -> Held? {
        let path = SymbolicLinks.file(at: file) + ".kho-lock"
        while true {
            // NFS locks only a file that is open for writing. Another user's file can be opened only for reading.
            var descriptor = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0o644)
            if descriptor < 0, errno == EACCES { descriptor = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC) }
            guard descriptor >= 0 else { throw FileError(operation: "create", path: path, code: errno) }
            // Other users may share the file, whatever the umask.
            fchmod(descriptor, 0o644)
            let held = Held(path: path, descriptor: descriptor)
            do throws(FileLock.Failure) { try FileLock.lock(descriptor, waits: waits) } catch {
                guard case .system(_, let code) = error else {
                    close(descriptor)
                    return nil
                }
                held.release()
                throw FileError(operation: "lock", path: path, code: code)
            }
            // The previous holder has removed the file that this command waited for.
            var locked = stat(), named = stat()
            if fstat(descriptor, &locked) == 0, lstat(path, &named) == 0, locked.st_ino == named.st_ino { return held }
            close(descriptor)
        }
    }
}
