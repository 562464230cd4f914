import Dispatch
import Glibc
import Synchronization

/// Writes lines to a descriptor on a thread of its own, so that a reader that hangs holds up no request.
///
/// Lines gather for at most a second. Whole lines are dropped and counted while `bytesMax` are waiting, and when the
/// descriptor fails.
final class LineWriter: Sendable {
    /// Bytes that are written without waiting for more.
    private static let batchBytes = 32 << 10

    private struct State {
        var bytes: [UInt8] = []
        /// A timer will write `bytes`.
        var hasTimer = false
        /// A `flush` has timed out, and its lines are still not written.
        var isStalled = false
        var droppedLines = 0
    }

    private let descriptor: Int32
    private let bytesMax: Int
    private let queue = DispatchQueue(label: "log")
    private let state = Mutex(State())

    /// - Parameter bytesMax: the bytes that may wait beside those being written. The default holds some 12,000
    ///   requests.
    init(descriptor: Int32, bytesMax: Int = 1 << 20) {
        self.descriptor = descriptor
        self.bytesMax = bytesMax
    }

    var droppedLines: Int { state.withLock { $0.droppedLines } }

    /// Takes a line with its line feed. Never blocks.
    func add(_ line: String) {
        let (isBatch, needsTimer) = state.withLock { state -> (Bool, Bool) in
            let before = state.bytes.count
            guard before + line.utf8.count <= bytesMax else {
                state.droppedLines += 1
                return (false, false)
            }
            state.bytes += line.utf8
            defer { state.hasTimer = true }
            return (before < Self.batchBytes && state.bytes.count >= Self.batchBytes, !state.hasTimer)
        }
        if isBatch { queue.async { self.write() } }
        guard needsTimer else { return }
        queue.asyncAfter(deadline: .now() + 1) {
            self.state.withLock { $0.hasTimer = false }
            self.write()
        }
    }

    /// Writes what has gathered, and waits up to a second for that. Does not wait again for a reader that still hangs.
    func flush() {
        guard !state.withLock({ $0.isStalled }) else { return }
        let done = DispatchSemaphore(value: 0)
        queue.async {
            self.write()
            done.signal()
        }
        guard done.wait(timeout: .now() + 1) == .timedOut else { return }
        state.withLock { $0.isStalled = true }
        queue.async { self.state.withLock { $0.isStalled = false } }
    }

    /// Writes the gathered lines. Runs on `queue`.
    private func write() {
        let bytes = state.withLock { state in
            defer { state.bytes = [] }
            return state.bytes
        }
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if count < 0, errno == EAGAIN || errno == EINTR {
                // The parent process may have made the descriptor non-blocking.
                var writable = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                _ = poll(&writable, 1, -1)
            } else {
                let lines = rest.count { $0 == UInt8(ascii: "\n") }
                return state.withLock { $0.droppedLines += lines }
            }
        }
    }
}
