import Console
import Core
import Glibc
import KhoClient
import LocalCluster

/// `kho start --background`: a second `kho start` in a session of its own writes to the caller's terminal until it is
/// ready. It then turns to its log, and sends the caller its exit status through a pipe.
package enum Background {
    /// The pipe in the second process.
    private static let descriptor: Int32 = 3

    /// Starts the second process and waits for it to be ready or to end. Returns the exit status.
    package static func launch(_ arguments: [String]) throws(CommandError) -> Int32 {
        let ends = try Tether.pipe(), child: ChildProcess
        var environment = Tether.environment
        // `ChildProcess` would choose English.
        environment["KHO_LANG"] = environment["KHO_LANG"] ?? ""
        do throws(ProcessError) {
            child = try ChildProcess(
                InstalledPrograms.own, arguments, environment: environment,
                descriptors: [(1, 1), (2, 2), (ends.write, descriptor)], hasOwnSession: true)
        } catch { throw .file(.relayed(error.description)) }
        close(ends.write)
        var waiting = pollfd(fd: ends.read, events: Int16(POLLIN), revents: 0), passedOn = 0
        while poll(&waiting, 1, 50) <= 0 {
            guard passedOn < StopRequests.count else { continue }
            child.signal(SIGTERM)
            passedOn += 1
        }
        var status: UInt8 = 0
        if read(ends.read, &status, 1) == 1 { return Int32(status) }
        // The second process has reported its own errors, but takes a requested stop for a success.
        let ending = child.wait()
        guard ending == 0 else { return ending }
        throw CommandError(
            ErrorCode.unavailable.rawValue, "the start was interrupted, and nothing runs",
            remedy: "the same command again", status: .tryAgain)
    }

    /// In the second process: whether the caller has been killed while it waited.
    static var isCallerGone: Bool {
        var pipe = pollfd(fd: descriptor, events: 0, revents: 0)
        return poll(&pipe, 1, 0) > 0
    }

    /// In the second process: lets the caller end with this status.
    static func detach(_ status: ExitStatus, log: String) throws(CommandError) {
        let file = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw .file(FileError(operation: "open", path: log, code: errno)) }
        dup2(file, STDOUT_FILENO)
        dup2(file, STDERR_FILENO)
        close(file)
        var byte = UInt8(status.rawValue)
        write(descriptor, &byte, 1)
        close(descriptor)
    }
}
