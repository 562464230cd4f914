import Dispatch
import Glibc
import Synchronization

/// Tells the service manager that runs this process how it is: `sd_notify(3)`, datagrams to the socket that
/// `NOTIFY_SOCKET` names. Without that variable nothing is told.
///
/// Messages go out in order from a queue of their own, so that nobody waits for the service manager.
package final class ServiceManager: Sendable {
    /// The interval at which a starting process extends its timeout by 30 s.
    private static let startingPause = DispatchTimeInterval.seconds(10)
    private static let startingMicroseconds = 30_000_000

    private enum Phase { case starting, ready, stopping }

    private let address: NotifyAddress?
    /// The socket's descriptor; -1 without an address.
    private let socket: Int32
    private let watchdogMicroseconds: UInt64?
    private let phase = Mutex(Phase.starting)
    private let queue = DispatchQueue(label: "kho-service-manager")

    /// - Parameter environment: gives the value of a variable of the process's environment.
    package init(environment: (String) -> String? = { getenv($0).map { String(cString: $0) } }) {
        address = environment("NOTIFY_SOCKET").flatMap(NotifyAddress.init)
        socket = address == nil ? -1 : Glibc.socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        // A service manager that hangs holds up no more than the messages behind.
        var limit = timeval(tv_sec: 5, tv_usec: 0)
        if socket >= 0 { setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size)) }
        // Variables that were inherited may be meant for another process.
        let isOurs = environment("WATCHDOG_PID").map { $0 == "\(getpid())" } ?? true
        watchdogMicroseconds =
            isOurs ? environment("WATCHDOG_USEC").flatMap(UInt64.init).flatMap { $0 > 0 ? $0 : nil } : nil
    }

    deinit { if socket >= 0 { close(socket) } }

    /// Whether a service manager runs this process, which starts it again when it ends.
    package var isThere: Bool { address != nil }

    /// Microseconds after which a silent process is ended; nil if nobody watches.
    var watchdog: UInt64? { isThere ? watchdogMicroseconds : nil }

    /// Extends the service manager's timeout for as long as the start lasts.
    func starting() {
        guard isThere else { return }
        queue.async { [self] in
            guard phase.withLock({ $0 == .starting }) else { return }
            send("EXTEND_TIMEOUT_USEC=\(Self.startingMicroseconds)")
            queue.asyncAfter(deadline: .now() + Self.startingPause) { [weak self] in self?.starting() }
        }
    }

    /// The process does its work from now on. `status` is for people: `systemctl status` shows it.
    func ready(_ status: String) {
        phase.withLock { if $0 == .starting { $0 = .ready } }
        tell("READY=1\nSTATUS=\(status)")
    }

    /// Sets the status line that `systemctl status` shows.
    func show(_ status: String) { tell("STATUS=\(status)") }

    /// Reports that a reload begins. A starting process does not, since the end of the reload would end its start.
    func reloading() {
        guard phase.withLock({ $0 == .ready }) else { return }
        var now = timespec()
        clock_gettime(CLOCK_MONOTONIC, &now)
        tell("RELOADING=1\nMONOTONIC_USEC=\(now.tv_sec * 1_000_000 + now.tv_nsec / 1_000)")
    }

    /// Reports that the reload has ended.
    func reloaded() {
        guard phase.withLock({ $0 == .ready }) else { return }
        tell("READY=1")
    }

    package func stopping() {
        phase.withLock { $0 = .stopping }
        tell("STOPPING=1\nSTATUS=stopping")
    }

    func isAlive() { tell("WATCHDOG=1") }

    private func tell(_ message: String) {
        guard isThere else { return }
        queue.async { [self] in send(message) }
    }

    private func send(_ message: String) { address?.send(message, from: socket) }
}

/// Where a service manager listens: a path, or a name of the abstract space after `@`.
struct NotifyAddress: Sendable {
    private let address: sockaddr_un
    private let length: socklen_t

    /// Nil for what is neither, and for a path that is too long for a socket.
    init?(_ text: String) {
        var bytes = Array(text.utf8)
        var address = sockaddr_un()
        let room = MemoryLayout.size(ofValue: address.sun_path)
        guard bytes.count > 1, bytes.count < room, let first = text.first, first == "/" || first == "@" else {
            return nil
        }
        // An abstract name begins with a zero and has its length; a path ends with a zero.
        if first == "@" { bytes[0] = 0 } else { bytes.append(0) }
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        self.address = address
        length = socklen_t(MemoryLayout<sockaddr_un>.size - room + bytes.count)
    }

    /// Sends one datagram. What does not arrive is not sent again: nobody listens then.
    func send(_ message: String, from socket: Int32) {
        var address = address
        let bytes = Array(message.utf8)
        withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                _ = sendto(socket, bytes, bytes.count, Int32(MSG_NOSIGNAL), address, length)
            }
        }
    }
}
