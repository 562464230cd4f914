import CEpoll
import Core
import Glibc
import NIOCore

/// Has an event loop go on looking at its clients' sockets for some microseconds after it has answered, before it sleeps until something comes.
///
/// To sleep and to be woken costs more than a GET: the system gives the processor back, and another one, in a virtual machine with the host's help, has to call for it again: tens of
/// microseconds, much of them processor time. What a client asks next often comes sooner than that; and where it does not, the shorter the sleep, the more likely has the host not yet given
/// the processor away (Sources/Server/QueryService/README.md).
///
/// swift-nio does not look at sockets as long as there are tasks, and sleeps when there are none. So the sockets are known here too, to an epoll instance that says nothing but whether one of
/// them has something: then the loop, which is left to itself, finds it at once. Before each look whoever else wants this processor has it. What others have the loop do comes to its turn
/// after a few looks, anything else when the window is over.
///
/// Used on its event loop only but for `init` and `close`, hence `@unchecked Sendable`.
package final class BusyPolling: @unchecked Sendable {
    /// Looks before other tasks of the loop have their turn.
    private static let looksAtOnce = 4

    private let eventLoop: any EventLoop
    private let window: UInt64
    private var until = MonotonicTime(nanoseconds: 0)
    /// The epoll instance; −1 where there is none.
    private var sockets: CInt = -1
    /// It looks, or is about to.
    private(set) var isOn = false
    /// Looks so far.
    private(set) var looks = 0

    /// - Parameter microseconds: how long it looks after the last `extend`; 0 for never. Where there is no descriptor left for it, it never looks either.
    package init(on eventLoop: any EventLoop, microseconds: Int) {
        self.eventLoop = eventLoop
        window = UInt64(max(0, microseconds)) * 1_000
        if window > 0 { sockets = epoll_create1(Int32(EPOLL_CLOEXEC)) }
    }

    deinit { closeNow() }

    /// Looks at this channel's socket too, as long as it is open. A socket that is not known here is served all the same, up to a window later; and one with
    /// something that is left unread, as of a client that does not take its answers, ends every looking at once.
    package func watch(_ channel: any Channel) {
        guard sockets >= 0 else { return }
        _ = try? channel.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: NIOBSDSocket.Handle.self) { socket in
            var event = epoll_event()
            event.events = EPOLLIN.rawValue
            // The system forgets a socket when it is closed.
            epoll_ctl(sockets, EPOLL_CTL_ADD, socket, &event)
        }
    }

    /// Looks no more. From any thread.
    package func close() {
        eventLoop.execute { [self] in closeNow() }
    }

    private func closeNow() {
        guard sockets >= 0 else { return }
        Glibc.close(sockets)
        sockets = -1
    }

    /// The loop has done what was to be done: look from now on for the whole window.
    package func extend() {
        guard sockets >= 0 else { return }
        until = MonotonicTime.now().adding(nanoseconds: window)
        guard !isOn else { return }
        isOn = true
        eventLoop.execute { [self] in look() }
    }

    private func look() {
        for _ in 0..<Self.looksAtOnce {
            // Whoever else wants this processor has it first.
            sched_yield()
            looks += 1
            guard isQuiet, MonotonicTime.now() < until else { return isOn = false }
        }
        eventLoop.execute { [self] in look() }
    }

    /// Whether it is sure that no socket has anything.
    private var isQuiet: Bool {
        var event = epoll_event()
        return sockets >= 0 && epoll_wait(sockets, &event, 1, 0) == 0
    }
}
