import Localization
import Reports
import Synchronization

/// What is known against the result of the one command that this process runs. `StandardStreams.doubt` adds to it.
package enum CommandResult {
    private static let state: Mutex<Completeness> = Mutex(Completeness())

    /// A command that ends with an incomplete result exits with `ExitStatus.checkFailed`.
    package static var completeness: Completeness { state.withLock { $0 } }

    static func add(_ reason: Message) { state.withLock { $0.doubt(reason) } }
}
