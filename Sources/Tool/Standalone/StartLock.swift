import ClusterAdmin
import Console
import Core
import Glibc
import NodeFiles

/// Makes one `kho start` the owner of a folder until its process ends. The kernel releases both locks, so none is
/// stale after a crash or a reboot.
///
/// `start.lock` has a POSIX lock, which tells `kho stop` the owner's process. `processes.lock` has a `flock` that the
/// children inherit, so that the next start can wait until those of a killed one are gone. An owner that is stopping
/// releases the first byte of its lock, and the next start waits for the rest.
struct StartLock {
    static let names = [owner, children]
    private static let owner = "start.lock", children = ServiceAdvice.processesLock
    /// A killed process ends when its disk has answered.
    private static let childrenSecondsMax = 30

    /// The descriptor that the children keep open.
    let inherited: Int32
    private let descriptor: Int32

    init(_ folder: StartFolder) throws(CommandError) {
        descriptor = try Self.open(folder.file(Self.owner))
        // An owner takes a moment to notice a Ctrl-C.
        let noticed = ContinuousClock.now + .milliseconds(500)
        while Self.firstLockedByte(descriptor) == 0, .now < noticed { usleep(20_000) }
        if Self.firstLockedByte(descriptor) == 1 {
            StandardStreams.note("waiting for Kho to stop in \(folder.path)")
            let end = ContinuousClock.now + Supervisor.stopLimit * 5
            while Self.firstLockedByte(descriptor) == 1, StopRequests.count == 0, .now < end { usleep(20_000) }
        }
        var lock = Self.wholeFile
        guard fcntl(descriptor, F_SETLK, &lock) == 0 else {
            guard errno == EAGAIN || errno == EACCES else {
                throw .file(FileError(operation: "lock", path: folder.file(Self.owner), code: errno))
            }
            throw CommandError(
                NodeError.inUse(path: folder.path).number, "Kho is already running in \(folder.path)",
                remedy: "use it as it is, or \(folder.command("stop"))", status: .tryAgain)
        }
        inherited = try Self.open(folder.file(Self.children))
        let end = ContinuousClock.now + .seconds(Self.childrenSecondsMax)
        while !FileLock.lockUnlessTaken(inherited), .now < end { usleep(5_000) }
    }

    /// Tells the next start that the folder will soon be free.
    func announceStop() {
        var first = flock(l_type: Int16(F_UNLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 1, l_pid: 0)
        _ = fcntl(descriptor, F_SETLK, &first)
    }

    /// 0 while the owner runs, 1 while it stops, and nil without one.
    private static func firstLockedByte(_ descriptor: Int32) -> Int? {
        var lock = wholeFile
        return fcntl(descriptor, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK ? Int(lock.l_start) : nil
    }

    /// The process that owns the folder: nil if there is none, 0 if this one cannot see it. Not for the owner, since
    /// closing the file would release its lock.
    static func holder(of folder: StartFolder) throws(CommandError) -> pid_t? {
        let path = folder.file(owner)
        guard !FileAccess.isMissing(path) else { return nil }
        let descriptor = try open(path, flags: O_RDONLY)
        defer { close(descriptor) }
        var lock = wholeFile
        guard fcntl(descriptor, F_GETLK, &lock) == 0 else {
            throw .file(FileError(operation: "lock", path: path, code: errno))
        }
        return lock.l_type == F_UNLCK ? nil : max(0, lock.l_pid)
    }

    private static var wholeFile: flock {
        flock(l_type: Int16(F_WRLCK), l_whence: Int16(SEEK_SET), l_start: 0, l_len: 0, l_pid: 0)
    }

    private static func open(_ path: String, flags: Int32 = O_RDWR | O_CREAT) throws(CommandError) -> Int32 {
        let descriptor = Glibc.open(path, flags | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw .file(FileError(operation: "open", path: path, code: errno)) }
        return descriptor
    }
}
