import Dispatch
import Glibc
import Synchronization

/// Lets Ctrl-C and its like wait for the end of a piece of work, and then end the process as they would have.
final class Interruption: Sendable {
    private let turn = DispatchSemaphore(value: 1)
    private let isCleanedUp = Atomic(false)
    private let cleaning: @Sendable () -> Void

    /// Work that takes longer is blocked, as by a reader that does not read.
    private static let waitSeconds = 2

    /// Takes the signals from now on, except those that the process was started to ignore.
    ///
    /// - Parameters:
    ///   - ignoresWriteSignals: a write fails instead of ending the process, so that the command can clean up.
    ///   - cleaning: called once, by `cleanUp` or before a signal ends the process.
    init(ignoresWriteSignals: Bool = true, cleaning: @escaping @Sendable () -> Void) {
        self.cleaning = cleaning
        for number in [SIGPIPE, SIGXFSZ] where ignoresWriteSignals { signal(number, SIG_IGN) }
        for number in [SIGINT, SIGTERM, SIGHUP] {
            let before = signal(number, SIG_IGN)
            if unsafeBitCast(before, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self) { continue }
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            // That the handler holds its source keeps it alive as long as the process.
            source.setEventHandler { [self] in
                _ = source
                if turn.wait(timeout: .now() + .seconds(Self.waitSeconds)) == .success { cleanUp() }
                Self.end(by: number)
            }
            source.resume()
        }
    }

    /// Ends the process by a signal to this thread. One to the process could go to its dispatch source again.
    private static func end(by number: Int32) -> Never {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, number)
        signal(number, SIG_DFL)
        pthread_sigmask(SIG_UNBLOCK, &signals, nil)
        raise(number)
        // Process 1 ignores it.
        _exit(128 + number)
    }

    /// Begins a piece of work. Does not return once a signal is ending the process.
    func hold() { turn.wait() }

    /// Ends the piece of work.
    func allow() { turn.signal() }

    func cleanUp() {
        if !isCleanedUp.exchange(true, ordering: .sequentiallyConsistent) { cleaning() }
    }
}
