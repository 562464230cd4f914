import AdminWire
import Archive
import CKhoPlatform
import Core
import Glibc
import NodeFiles
import Threads

/// The thread `kho-archive`, the only one that touches the archive's folder. Nothing waits for it but `stop`, and
/// that for a bounded time.
///
/// `@unchecked Sendable` because `condition` guards `shared`.
final class ArchiveLane: @unchecked Sendable {
    private struct Shared {
        var outcome: ArchiveRounds.Outcome = .init()
        /// Since when the thread works on the folder; nil while it sleeps or waits for the replica.
        var busySince: MonotonicTime?
        /// When the last round without trouble ended, in milliseconds since 1970.
        var lastSuccess: Int64 = WallClock.now()
        var answers: [CommittedItems?] = []
        var isOnDataDisk: Bool = false
        var isRunning: Bool = false
        var isStopping: Bool = false
    }

    private static let pauseNanoseconds: UInt64 = 250_000_000
    private static let comparingNanoseconds: UInt64 = 20_000_000
    private static let retryNanoseconds: UInt64 = 1_000_000_000
    /// After so long in one step the folder counts as hung.
    static let hangMilliseconds: UInt64 = 20_000
    /// As for applying on a storage node: clients and consensus come first.
    private static let niceness: Int32 = 5

    private let inputs: ArchiveRounds.Inputs
    private let condition: ConditionVariable = .init()
    private var shared: Shared = .init()

    init(_ inputs: ArchiveRounds.Inputs) { self.inputs = inputs }

    func start() {
        locked { shared.isRunning = true }
        NamedThread("kho-archive") { [self] in
            _ = kho_stand_back(Self.niceness)
            run()
            signal { shared.isRunning = false }
        }.detach()
    }

    /// Has all that is committed or logged written, and waits for that. The replica must still run. Returns false if
    /// the rest is left to the next start.
    func stop(withinNanoseconds limit: UInt64? = 3_000_000_000) -> Bool {
        signal { shared.isStopping = true }
        return locked {
            condition.wait(atMostNanoseconds: limit) { !shared.isRunning }
            return !shared.isRunning && (shared.outcome.trouble == nil || shared.outcome.goesOn)
        }
    }

    // MARK: Status, for any thread

    /// Why the alarm `ARCHIVE` is raised; nil if it is not.
    func trouble(at now: MonotonicTime = .now()) -> ArchiveTrouble? {
        let (busySince, trouble): (MonotonicTime?, ArchiveTrouble?) = locked {
            (shared.busySince, shared.outcome.trouble)
        }
        guard let busySince, now > busySince.adding(milliseconds: Self.hangMilliseconds) else { return trouble }
        return .hanging(inputs.settings.folder)
    }

    /// The time of the last successful drill, in milliseconds since 1970.
    var drill: Int64? { locked { shared.outcome.report?.drill.passed } }

    /// - Parameter oldestCommand: the replica's oldest that is in no piece. It knows that while this thread hangs.
    func status(oldestCommand: LogTime?, now: Int64) -> ArchiveStatus {
        func age(_ time: Int64) -> Int64 { max(0, now - time) / 1_000 }
        let known: Shared = locked { shared }
        let report: ArchiveReport? = known.outcome.report
        var status: ArchiveStatus = .init()
        status.trouble = trouble()?.description
        status.hasLostHistory = known.outcome.hasLostHistory
        status.goesOn = known.outcome.goesOn && trouble() == known.outcome.trouble
        var waiting: [Int64?] = [report?.oldestInOutbox, known.outcome.oldestLine]
        if inputs.committed != nil {
            // Before the first round the replica does not know where the pieces end.
            if report != nil || status.trouble != nil { waiting.append(oldestCommand?.milliseconds) }
            status.storedIndex = report?.storedIndex.map { Int64(clamping: $0.rawValue) }
            status.secondsWithoutBackup = report?.lacksBackupSince.map(age)
            status.overdue = report?.overdue
        } else if status.trouble != nil {
            // Nobody may have looked for new lines since.
            waiting.append(known.lastSuccess)
        }
        status.lagSeconds = waiting.compactMap { $0 }.min().map(age) ?? 0
        status.isOnDataDisk = known.isOnDataDisk
        status.gaps = report?.gaps ?? 0
        status.archivingSeconds = report.map { age($0.since) } ?? 0
        status.drillAgeSeconds = report?.drill.passed.map(age)
        status.drillMissed = report?.drill.passed == nil ? nil : report?.drill.missed
        status.drillFailedSeconds = report?.drill.failed.map(age)
        status.backupAgeSeconds = report?.storedBackup.map(age)
        return status
    }

    // MARK: The thread

    /// Blocks for both folders. Another disk may be mounted at any time.
    private func sharesDataDisk() -> Bool {
        var archive = stat()
        var data = stat()
        return stat(inputs.settings.folder, &archive) == 0 && stat(inputs.configuration.data, &data) == 0
            && archive.st_dev == data.st_dev
    }

    private func run() {
        let rounds: ArchiveRounds = .init(inputs, pull: pull)
        while true {
            let isLast: Bool = locked {
                shared.busySince = .now()
                return shared.isStopping
            }
            let outcome: ArchiveRounds.Outcome = rounds.run(isLast: isLast)
            let isOnDataDisk = !inputs.settings.hasOutbox && sharesDataDisk()
            locked {
                shared.isOnDataDisk = isOnDataDisk
                (shared.outcome, shared.busySince) = (outcome, nil)
                if outcome.trouble == nil { shared.lastSuccess = WallClock.now() }
            }
            if outcome.hasMore { continue }
            if isLast { return }
            let usual: UInt64 = outcome.isComparing ? Self.comparingNanoseconds : Self.pauseNanoseconds
            let pause: UInt64 = outcome.trouble == nil || outcome.hasLostHistory ? usual : Self.retryNanoseconds
            locked { condition.wait(atMostNanoseconds: pause) { shared.isStopping } }
        }
    }

    private func pull(_ request: CommittedRequest) -> CommittedItems? {
        inputs.committed?(request) { [self] answer in signal { shared.answers.append(answer) } }
        return locked {
            shared.busySince = nil
            condition.wait(atMostNanoseconds: nil) { !shared.answers.isEmpty }
            shared.busySince = .now()
            return shared.answers.removeLast()
        }
    }

    private func locked<T>(_ body: () -> T) -> T {
        condition.lock()
        defer { condition.unlock() }
        return body()
    }

    private func signal(_ change: () -> Void) {
        locked(change)
        condition.broadcast()
    }
}
