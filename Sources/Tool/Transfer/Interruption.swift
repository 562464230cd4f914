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
    /// - Parameter cleaning: called once, by `cleanUp` or before a signal ends the process.
    init(cleaning: @escaping @Sendable () -> Void) {
        self.cleaning = cleaning
        // A write is to fail instead, so that the command can clean up.
        for number in [SIGPIPE, SIGXFSZ] { signal(number, SIG_IGN) }
        for number in [SIGINT, SIGTERM, SIGHUP] {
            let before = signal(number, SIG_IGN)
            if unsafeBitCast(before, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self) { continue }
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            // That the handler holds its source keeps it alive as long as the process.
            source.setEventHandler { [self] in
                _ = source
                if turn.wait(timeout: .now() + .seconds(Self.waitSeconds)) == .success { cleanUp() }
                signal(number, SIG_DFL)
                kill(getpid(), number)
            }
            source.resume()
        }
    }

    /// Begins a piece of work. Does not return once a signal is ending the process.
    func hold() { turn.wait() }

    /// Ends the piece of work.
    func allow() { turn.signal() }

    func cleanUp() {
        if !isCleanedUp.exchange(true, ordering: .sequentiallyConsistent) { cleaning() }
    }
}
