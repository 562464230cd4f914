import Core
import Dispatch
import Glibc
import Synchronization

/// What must go when a command ends, however it ends: processes and a folder.
package final class CommandStage: Sendable {
    private struct State {
        var pids: [Int32] = []
        var folder: String?
        /// What a signal from the terminal ends it with.
        var signalStatus: Int32 = 130
        var isInterrupted: Bool = false
        var onSignal: (@Sendable () -> Void)?
    }

    private let state = Mutex(State())

    /// The signals that stages take. Dispatch installs its handler only for the first source, so they are ignored once.
    private static let signals: [Int32] = [SIGINT, SIGTERM, SIGHUP, SIGQUIT].filter { number in
        let before = signal(number, SIG_IGN)
        // Under nohup a hangup ends nothing.
        return number != SIGHUP || unsafeBitCast(before, to: Int.self) != unsafeBitCast(SIG_IGN, to: Int.self)
    }

    /// Takes Ctrl-C and its like from now on.
    package init() {
        for number in Self.signals {
            let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
            // That the handler holds its source keeps it alive as long as the process.
            source.setEventHandler { [self] in
                _ = source
                state.withLock { $0.isInterrupted = true }
                // After a hangup this fails, which must not end the process yet.
                _ = write(STDOUT_FILENO, "\n", 1)
                state.withLock { $0.onSignal }?()
                end(state.withLock { $0.signalStatus })
            }
            source.resume()
        }
    }

    /// Has this folder removed at the end.
    package func clears(folder: String) { state.withLock { $0.folder = folder } }
    /// Has this process killed at the end.
    package func clears(process pid: Int32) { state.withLock { $0.pids.append(pid) } }
    /// Has a signal run this first, on another thread.
    package func onSignal(_ action: @escaping @Sendable () -> Void) { state.withLock { $0.onSignal = action } }
    /// From now on Ctrl-C is how the command is meant to end.
    package func mayBeInterrupted() { state.withLock { $0.signalStatus = 0 } }

    /// Does not return once a signal has begun to end the process: what fails from then on is no finding.
    package func yieldToSignal() {
        while state.withLock({ $0.isInterrupted }) { pause() }
    }

    /// Kills the processes, removes the folder, ends the process.
    package func end(_ status: Int32) -> Never {
        let (pids, folder) = state.withLock { ($0.pids, $0.folder) }
        // A process that still writes would keep its folder from going.
        ChildProcesses.destroy(pids)
        if let folder { FileAccess.removeTree(folder) }
        // `exit` would let OpenSSL free its state while another thread uses it.
        fflush(nil)
        _exit(status)
    }
}
