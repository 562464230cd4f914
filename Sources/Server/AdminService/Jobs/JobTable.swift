import Core
import Synchronization

/// The jobs of one kind that span several requests. A request takes a job's work out, advances it and puts it back, so
/// the work has one user at a time and stops when its caller goes away.
final class JobTable<Work: Sendable>: Sendable {
    private struct Entry {
        let number: Int64
        let owner: String
        /// The work; nil before it is first put back, and after an abort.
        var work: Work?
        var isTaken: Bool = true
        var isDone: Bool = false
        var abortReason: String?
        var idleSince: MonotonicTime

        func idleMilliseconds(at now: MonotonicTime) -> Double { now.milliseconds(since: min(now, idleSince)) }

        mutating func abort(_ reason: String) { (work, isDone, abortReason) = (nil, true, reason) }
    }

    /// The jobs, oldest first.
    private let entries = Mutex<[Entry]>([])
    private let capacity: Int
    private let yieldMilliseconds: Double
    private let now: @Sendable () -> MonotonicTime

    /// - Parameter yieldMilliseconds: the idle time after which an unfinished job makes way for a new one.
    init(
        capacity: Int, yieldMilliseconds: Double = .infinity, now: @escaping @Sendable () -> MonotonicTime = { .now() }
    ) {
        (self.capacity, self.yieldMilliseconds, self.now) = (capacity, yieldMilliseconds, now)
    }

    /// Adds a job that counts as taken, and returns its number; nil if the table is full and no job makes way.
    func reserve(for owner: String) -> Int64? {
        // A random number is not mistaken for one of an earlier process.
        let new = Entry(number: Int64(max(1, SystemRandom.uint64() >> 1)), owner: owner, idleSince: now())
        return entries.withLock { entries in
            if entries.count >= capacity {
                let index: Int? = entries.firstIndex {
                    !$0.isTaken && ($0.isDone || $0.idleMilliseconds(at: new.idleSince) > yieldMilliseconds)
                }
                guard let index else { return nil }
                entries.remove(at: index)
            }
            entries.append(new)
            return new.number
        }
    }

    /// Takes a job's work out. The caller must then call `putBack` or `discard`.
    func take(_ number: Int64, for owner: String) throws(JobRefusal) -> Work {
        let taken: Result<Work, JobRefusal>? = withEntry(number) { entry in
            guard entry.owner.utf8.elementsEqual(owner.utf8) else { return .failure(.unknown) }
            guard !entry.isTaken else { return .failure(.busy) }
            guard let work = entry.work else { return .failure(entry.abortReason.map { .aborted($0) } ?? .unknown) }
            entry.isTaken = true
            return .success(work)
        }
        return try (taken ?? .failure(.unknown)).get()
    }

    /// Returns a taken job's work. A finished job stays until it must make way, since its last answer may be lost.
    ///
    /// - Parameter renews: whether the job's idle time starts again.
    func putBack(_ work: Work, of number: Int64, isDone: Bool = false, renews: Bool = true) {
        withEntry(number) { entry in
            entry.isTaken = false
            if entry.abortReason == nil { (entry.work, entry.isDone) = (work, isDone) }
            if renews { entry.idleSince = now() }
        }
    }

    /// Forgets a taken job whose work has failed. An aborted one keeps its reason.
    func discard(_ number: Int64) {
        entries.withLock { $0.removeAll { $0.number == number && $0.abortReason == nil } }
        withEntry(number) { $0.isTaken = false }
    }

    /// Aborts one job, or all. Work that is taken is released when it is put back.
    func abort(_ reason: String, number: Int64? = nil) {
        entries.withLock { entries in
            for index in entries.indices where entries[index].abortReason == nil {
                if number == nil || number == entries[index].number { entries[index].abort(reason) }
            }
        }
    }

    /// Polls a job while it is not taken, and aborts it once `reason` returns one for its work and idle milliseconds.
    func watch(
        _ number: Int64, every interval: Duration, abortFor reason: @escaping @Sendable (Work, Double) -> String?
    ) {
        Task { [weak self] in
            while self?.survives(number, reason) == true { try? await Task.sleep(for: interval) }
        }
    }

    private func survives(_ number: Int64, _ reason: (Work, Double) -> String?) -> Bool? {
        withEntry(number) { entry in
            if !entry.isTaken, let work = entry.work, let reason = reason(work, entry.idleMilliseconds(at: now())) {
                entry.abort(reason)
            }
            return entry.abortReason == nil
        }
    }

    @discardableResult
    private func withEntry<T: Sendable>(_ number: Int64, _ body: (inout Entry) -> T) -> T? {
        entries.withLock { entries in
            guard let index = entries.firstIndex(where: { $0.number == number }) else { return nil }
            return body(&entries[index])
        }
    }
}

/// Why a job's work cannot be taken.
enum JobRefusal: Error, Equatable {
    /// The job never existed, has made way for another, or has another owner.
    case unknown
    /// Another request has the work.
    case busy
    case aborted(String)

    /// The answer to a caller that need not know why its job has ended.
    var failure: AdminService.Failure {
        self == .busy
            ? .init(.throttled, retryAfterMilliseconds: 200)
            : .init(.refused, "the node has ended this job after a pause; repeat the command")
    }
}
