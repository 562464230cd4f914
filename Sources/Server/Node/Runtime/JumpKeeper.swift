import Core
import Logging
import NodeFiles
import Replica
import Store
import Synchronization
import Threads

/// Keeps a node's `TimeJumps`: tells the replica how far the log time may jump, and others by what time files expire.
final class JumpKeeper: Sendable {
    private struct State: Sendable {
        var jumps: TimeJumps
        var keepsTime: Bool
        var task: Task<Void, Never>?
    }

    /// Polls between two writes of the file; one a second. A loss of less than a step of the log time is no jump.
    private static let pollsPerWrite: Int = 60
    /// The most that one poll counts. The rest was a suspension, in which the node did not run.
    private static let pollMillisecondsMax: UInt64 = 10_000

    private let files: TimeJumpFiles
    /// The time of the log's last entry at the start, which the state has yet to reach.
    private let startTime: LogTime
    private let state: Mutex<State>

    /// Blocks on the disk.
    init(directory: String, logTime: LogTime) {
        let files = TimeJumpFiles(directory: directory)
        var jumps = files.read() ?? TimeJumps(at: logTime)
        jumps.advance(by: 0, to: logTime)
        files.write(jumps)
        files.sync()
        self.files = files
        startTime = logTime
        state = Mutex(State(jumps: jumps, keepsTime: files.keepsTime))
    }

    /// `ReplicaOptions.jumpLimit`
    func limit(voters: Int) -> LogTime { state.withLock { $0.keepsTime ? .zero : $0.jumps.limit(voters: voters) } }

    /// The latest time by which files may expire, in milliseconds since 1970.
    var expiryTime: Int64 { state.withLock { $0.jumps.expiryTime } }

    func start(store: StateStore, replica: Replica, logger: Logger) {
        let task = Task { await run(store, replica, logger) }
        state.withLock { $0.task = task }
    }

    /// Returns when nothing is written any more.
    func stop() async {
        let task = state.withLock { $0.task.take() }
        task?.cancel()
        await task?.value
    }

    private func run(_ store: StateStore, _ replica: Replica, _ logger: Logger) async {
        var polled = MonotonicTime.now()
        var polls = 0
        var daysLate: Int64 = 0
        // The last round follows the cancellation, so that a node that runs only for moments keeps count too.
        var isLast = false
        while !isLast {
            isLast = (try? await Task.sleep(for: .seconds(1))) == nil
            let now = MonotonicTime.now()
            let elapsed = Int64(min(now.nanoseconds(since: polled) / 1_000_000, Self.pollMillisecondsMax))
            polled = now
            polls += 1
            let time = max(store.applied.time, startTime)
            let lag = replica.votersTime.map { $0 - time.milliseconds } ?? .max
            let (jumps, hasCaughtUp) = state.withLock { state -> (TimeJumps, Bool) in
                state.jumps.advance(by: elapsed, to: time)
                let hasCaughtUp = state.keepsTime && lag <= Limits.logTimeStepMilliseconds
                if hasCaughtUp { state.keepsTime = false }
                return (state.jumps, hasCaughtUp)
            }
            if jumps.daysLate > daysLate {
                logger.warning(
                    "the log time has jumped: backups, pieces and disclosure files expire late until it is trusted",
                    metadata: ["daysLate": "\(jumps.daysLate)", "remedy": "let the node run for 24 hours"])
            }
            daysLate = jumps.daysLate
            guard isLast || hasCaughtUp || polls % Self.pollsPerWrite == 1 else { continue }
            await Blocking.run { [files] in
                files.write(jumps)
                if hasCaughtUp { files.allowJumps() }
            }
        }
    }
}
