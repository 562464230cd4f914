import Console
import Core
import Glibc
import LocalCluster
import Synchronization

/// Runs programs of the `PATH` with this process's environment, from any thread, and ends them on request.
///
/// It needs no temporary file: a sender's container can write only to the archive's folder.
package final class CapturedPrograms: Sendable {
    /// Of the standard error, so many of the last bytes are kept.
    private static let errorBytesMax: Int = 4_096

    /// Nil once `end` was called.
    private let running: Mutex<Set<pid_t>?> = Mutex([])

    package init() {}

    /// Asks the running programs to end, and starts no further one.
    package func end() {
        for pid in running.withLock({ $0.take() }) ?? [] { kill(pid, SIGTERM) }
    }

    /// Runs a program with this process's streams, and returns its status. Blocks.
    package func runAttached(_ program: String, _ words: [String]) throws(CommandError) -> Int32 {
        let child: ChildProcess
        do throws(ProcessError) { child = try ChildProcess(program, words, isAttached: true) } catch {
            throw .file(.relayed(error.description))
        }
        return wait(for: child) {}
    }

    /// Blocks until the program has ended. The program must read all of `input` before it writes much.
    package func run(
        _ program: String, _ words: [String], environment: [String: String] = [:], input: [UInt8] = [],
        output: ([UInt8]) -> Void = { _ in }
    ) throws(CommandError) -> (status: Int32, errors: String) {
        let data = try Self.socketPair()
        defer { close(data.own) }
        let errors: (own: Int32, child: Int32)
        let child: ChildProcess
        do {
            defer { close(data.child) }
            errors = try Self.socketPair()
            defer { close(errors.child) }
            let descriptors = [(data.child, STDIN_FILENO), (data.child, STDOUT_FILENO), (errors.child, STDERR_FILENO)]
            do throws(ProcessError) {
                child = try ChildProcess(
                    program, words, environment: environment, descriptors: descriptors, isAttached: true)
            } catch {
                close(errors.own)
                throw .file(.relayed(error.description))
            }
        }
        defer { close(errors.own) }
        var said: [UInt8] = []
        let status = wait(for: child) {
            // A program that ends early says why by its status.
            var rest = input[...]
            while !rest.isEmpty {
                let count = rest.withUnsafeBytes { send(data.own, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
                if count >= 0 { rest = rest.dropFirst(count) } else if errno != EINTR { break }
            }
            shutdown(data.own, Int32(SHUT_WR))
            said = Self.drain(data.own, into: output, errors: errors.own)
        }
        return (status, String(decoding: said, as: UTF8.self))
    }

    private func wait(for child: ChildProcess, after talk: () -> Void) -> Int32 {
        let pid = child.pid
        if running.withLock({ $0?.insert(pid) }) == nil { child.signal(SIGTERM) }
        defer { running.withLock { _ = $0?.remove(pid) } }
        talk()
        let status = child.wait()
        // Some programs end with 0 when they are asked to.
        return running.withLock { $0 == nil } ? 128 + SIGTERM : status
    }

    /// Reads both until they are closed, and returns the end of the second.
    private static func drain(_ data: Int32, into output: ([UInt8]) -> Void, errors: Int32) -> [UInt8] {
        var open = [data, errors].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        var buffer = [UInt8](repeating: 0, count: 1 << 18)
        var said: [UInt8] = []
        while open.contains(where: { $0.fd >= 0 }) {
            guard poll(&open, 2, -1) > 0 else { continue }
            for index in open.indices where open[index].revents != 0 {
                let count = read(open[index].fd, &buffer, buffer.count)
                if count <= 0 {
                    if count == 0 || errno != EINTR { open[index].fd = -1 }
                } else if index == 0 {
                    output(Array(buffer[..<count]))
                } else {
                    said = (said + buffer[..<count]).suffix(errorBytesMax)
                }
            }
        }
        return said
    }

    /// Unlike a pipe, it can be made so that another thread's child does not inherit it.
    private static func socketPair() throws(CommandError) -> (own: Int32, child: Int32) {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
            throw .file(FileError(operation: "open", path: "pipe", code: errno))
        }
        return (ends[0], ends[1])
    }
}
