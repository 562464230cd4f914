import Core
import Disclosures
import Glibc
import Logging
import NodeFiles
import Replica
import Store
import Synchronization
import Threads

/// Proposes the marks of a node's disclosure log, and has its files checked, compressed and removed. No answer waits
/// for this.
final class DisclosureUpkeep: Sendable {
    let timekeeper: DisclosureTimekeeper
    /// Nil unless the node archives.
    let archiveFlush: LineFlush?
    private let log: DisclosureLog
    private let jumps: JumpKeeper
    private let store: StateStore
    private let replica: Replica
    private let configuration: NodeConfiguration
    private let expiry: DisclosureExpiry
    private let logger: Logger
    private let tasks = Mutex<[Task<Void, Never>]>([])
    private let rounds = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))

    /// The pause after an error of the disk, which a second later would be the same.
    private static let pause = Duration.seconds(30)

    init(
        _ log: DisclosureLog, timekeeper: DisclosureTimekeeper, jumps: JumpKeeper, store: StateStore, replica: Replica,
        configuration: NodeConfiguration, logger: Logger
    ) {
        self.timekeeper = timekeeper
        self.jumps = jumps
        archiveFlush = configuration.archive == nil ? nil : LineFlush()
        expiry = DisclosureExpiry(directory: configuration.data, keepDays: configuration.disclosures.keepDays)
        (self.log, self.store, self.replica, self.configuration, self.logger) = (
            log, store, replica, configuration, logger
        )
    }

    /// Starts comparing the log's clock with the cluster's. That proposes nothing.
    func startClock() {
        let started = Task { await timekeeper.run() }
        tasks.withLock { $0.append(started) }
    }

    /// Starts the marks and the work on files.
    func start() {
        let started = [
            Task { await watch() }, Task { await mark() }, Task { await tidy() }, Task { await checkFiles() },
        ]
        tasks.withLock { $0 += started }
    }

    /// Stops the upkeep, and does not wait: a replica that stops answers no proposal.
    func stop() { for task in tasks.withLock({ $0 }) { task.cancel() } }

    /// Has the log write its counts, and waits until the state here has all its marks. False if that takes longer.
    func markNow(within limit: Duration) async -> Bool {
        let end = ContinuousClock.now + limit
        let isCut = Mutex<Bool?>(nil)
        log.cut { [rounds] done in
            isCut.withLock { $0 = done }
            rounds.continuation.yield()
        }
        while true {
            if let isCut = isCut.withLock({ $0 }), log.logThatLacksMarks == nil { return isCut }
            guard ContinuousClock.now < end, (try? await Task.sleep(for: .milliseconds(5))) != nil else { return false }
        }
    }

    /// Starts a round of marks each second, and says in the node's log why lines cannot be written.
    private func watch() async {
        var told: DisclosureLog.Trouble?
        repeat {
            rounds.continuation.yield()
            let trouble = log.metrics.trouble
            guard trouble != told else { continue }
            told = trouble
            if let trouble {
                logger.error(
                    "the disclosure log cannot be written: this node shows no personal data",
                    metadata: ["why": "\(configuration.sentence(for: trouble))"])
            } else {
                logger.notice("the disclosure log can be written again")
            }
        } while (try? await Task.sleep(for: .seconds(1))) != nil
    }

    // MARK: Marks

    private func mark() async {
        // Kept between rounds, so that no file is read again for each refusal.
        var waiting: [DisclosureMark] = []
        for await _ in rounds.stream {
            while !Task.isCancelled, let number = log.logThatLacksMarks {
                guard await isUpToDate(), case .success(let last) = lastMark(of: number) else { break }
                waiting = Array(waiting.drop { $0.log != number || $0.previous != last?.position ?? .zero })
                if waiting.isEmpty { waiting = await missingMarks(of: number, after: last) }
                guard let next = waiting.first else { continue }
                await archiveFlush?.wait(for: LogEnd(next))
                guard await isTaken(next) else { break }
            }
        }
    }

    private func isUpToDate() async -> Bool {
        await withCheckedContinuation { continuation in
            replica.readBarrier { continuation.resume(returning: $0 == .passed) }
        }
    }

    private func lastMark(of log: UInt64) -> Result<DisclosureMark?, StoreError> {
        Result { () throws(StoreError) in
            try store.withReadView { view throws(StoreError) in try view.lastMark(ofLog: log)?.mark }
        }
    }

    private func missingMarks(of number: UInt64, after last: DisclosureMark?) async -> [DisclosureMark] {
        let made = await Blocking.run { [log] in
            Result { () throws(DiskError) in try log.missingMarks(ofLog: number, after: last) }
        }
        do throws(DiskError) { return try made.get() } catch {
            await wait(after: error, "the marks of the disclosure log cannot be made")
            return []
        }
    }

    private func isTaken(_ mark: DisclosureMark) async -> Bool {
        let result = await withCheckedContinuation { continuation in
            replica.propose(Command.mark(mark).encoded()) { continuation.resume(returning: $0) }
        }
        guard case .applied(.catalogueChanged(let outcome)?, _) = result else { return false }
        return outcome["taken"] == true
    }

    // MARK: Files

    private func tidy() async {
        repeat {
            // By the cluster's time too, so that one clock that jumps ahead removes nothing.
            let time = try? store.withReadView { view throws(StoreError) in view.state.time.milliseconds }
            let today = LocalDay(at: min(log.now, time ?? 0, jumps.expiryTime))
            let done = await Blocking.run { [self] in
                expiry.noteRemoval(by: today, on: LocalDay(at: log.now))
                return Result { () throws(DiskError) in try log.tidy(on: today, marks: marks) }
            }
            // `checkFiles` reports a folder or a file that is gone.
            if case .failure(let error) = done, error.errno != ENOENT {
                await wait(after: error, "a file of the disclosure log cannot be compressed or removed")
            }
        } while (try? await Task.sleep(for: .seconds(2))) != nil
    }

    /// Looks for marked files that are missing.
    private func checkFiles() async {
        repeat {
            guard store.damage == nil,
                let newest = try? store.withReadView({ view throws(StoreError) in try view.lastMarks() }),
                let gaps = try? store.withReadView({ view throws(StoreError) in try view.gaps() })
            else { continue }
            let logs: [UInt64] = newest.filter { $0.mark.node == configuration.name }.map(\.mark.log)
            let today: LocalDay = LocalDay(at: log.now)
            let recordedAt: Int64 = gaps.filter { $0.node == configuration.name }.compactMap(\.record?.time).max() ?? 0
            let done = await Blocking.run { [self] in
                Result { () throws(DiskError) in
                    let expired: LocalDay? = expiry.expiredBefore(on: today)
                    try log.checkFiles(ofLogs: logs, on: today, expiredBefore: expired, marks: marks) { file, foundAt in
                        if let foundAt, foundAt <= recordedAt { return true }
                        return gaps.contains { $0.excuses(log: file.log, file: file.number) }
                    }
                }
            }
            if case .failure(let error) = done {
                await wait(after: error, "the files of the disclosure log cannot be checked")
            }
        } while (try? await Task.sleep(for: .seconds(2))) != nil
    }

    private func marks(of log: UInt64, after position: DisclosureMark.Position) -> [KeptMark]? {
        let stored = try? store.withReadView { view throws(StoreError) in
            try view.marks(ofLog: log, after: position, max: 200)
        }
        return stored?.map { KeptMark($0) }
    }

    private func wait(after error: DiskError, _ message: Logger.Message) async {
        guard !Task.isCancelled else { return }
        let reason = FileError(operation: error.operation, path: error.path, code: error.errno)
        logger.warning(message, metadata: ["error": "\(reason)"])
        try? await Task.sleep(for: Self.pause)
    }
}
