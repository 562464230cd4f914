import Glibc

/// An exclusive lock on a file, which is made if it is missing, for as long as this lives. The system lets go of it when the process ends, however it ends.
///
/// It is let go of by word, and not only by closing the descriptor: a process that is being started at that moment has a copy of every
/// descriptor until it becomes another program, and would keep the lock for so long.
package final class FileLock: Sendable {
    package enum Failure: Error {
        /// Somebody has it.
        case taken
        /// `open` or `flock` failed.
        case system(operation: String, code: Int32)
    }

    private let descriptor: Int32

    /// Does not wait.
    package init(_ path: String) throws(Failure) {
        let file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o640)
        guard file >= 0 else { throw .system(operation: "open", code: errno) }
        do throws(Failure) { try Self.lock(file) } catch {
            close(file)
            throw error
        }
        // Last: once all properties are set, an error runs `deinit` too, which would close whatever has the number by then.
        descriptor = file
    }

    deinit { Self.release(descriptor) }

    /// Takes the exclusive `flock` of a descriptor that the caller has opened and will close.
    package static func lock(_ descriptor: Int32, waits: Bool = false) throws(Failure) {
        while flock(descriptor, waits ? LOCK_EX : LOCK_EX | LOCK_NB) != 0 {
            let code: Int32 = errno
            guard code == EINTR else { throw code == EWOULDBLOCK ? .taken : .system(operation: "lock", code: code) }
        }
    }

    /// Locks without waiting. Returns false only if another holder has the lock, so a file system without locks passes.
    package static func lockUnlessTaken(_ descriptor: Int32) -> Bool {
        do throws(Failure) { try lock(descriptor) } catch {
            if case .taken = error { return false }
        }
        return true
    }

    /// Unlocks the descriptor, also for a child process that still shares it, and closes it.
    package static func release(_ descriptor: Int32) {
        flock(descriptor, LOCK_UN)
        close(descriptor)
    }
}
