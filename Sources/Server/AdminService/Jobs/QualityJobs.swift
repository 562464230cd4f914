import CKhoPlatform
import Catalogue
import Core
import Replica
import Store
import Synchronization
import Threads

/// The inspections of quality on one node. A job reads only while its caller waits for a step, so it stops when the
/// caller goes, and it holds no snapshot between steps.
final class QualityJobs: Sendable {
    typealias Failure = AdminService.Failure

    /// The count over one dataset.
    struct Job: Sendable {
        /// As it was when the job began.
        let dataset: Dataset
        var questions: RecordQuestions
        var isDone = false

        init(_ dataset: Dataset) {
            self.dataset = dataset
            questions = RecordQuestions(
                dataset: dataset.id,
                dataset.schema.fields.flatMap { field -> [RecordQuestions.Question] in
                    [.hasNone(field.id)] + (field.codeList.map { [.isNotListed(field.id, list: $0)] } ?? [])
                })
        }
    }

    private struct Entry {
        let number: Int64
        var job: Job
        var isTaken = false
        var asked: MonotonicTime
    }

    /// The one that was begun first comes first.
    private let entries = Mutex<[Entry]>([])
    /// Steps of niceness: the most that there are.
    private static let backSteps: Int32 = 19

    /// The number of a new job. A finished or forsaken one makes way for it.
    func begin(_ dataset: Dataset, at now: MonotonicTime = .now()) throws(Failure) -> Int64 {
        let number = Int64(max(1, SystemRandom.uint64() >> 1))
        let isBegun = entries.withLock { entries in
            if entries.count >= Limits.qualityJobs {
                let place = entries.firstIndex { entry in
                    let isForsaken = now.milliseconds(since: min(now, entry.asked)) > Limits.qualityIdleMilliseconds
                    return !entry.isTaken && (entry.job.isDone || isForsaken)
                }
                guard let place else { return false }
                entries.remove(at: place)
            }
            entries.append(Entry(number: number, job: Job(dataset), asked: now))
            return true
        }
        guard isBegun else {
            let detail = "too many inspections of quality are in progress on this node; repeat the command later"
            throw Failure(.throttled, detail, retryAfterMilliseconds: 1_000)
        }
        return number
    }

    /// Counts on for some `milliseconds`, and at least one snapshot's records. A finished job is returned as it is.
    func step(
        _ number: Int64, in store: StateStore, milliseconds: Double = Limits.qualityStepMilliseconds
    ) async throws(Failure) -> Job {
        let job = try take(number)
        let result = await Blocking.run { Self.advanced(job, store, milliseconds) }
        entries.withLock { entries in
            guard let place = entries.firstIndex(where: { $0.number == number }) else { return }
            guard case .success(let next) = result else { return entries.removeSubrange(place...place) }
            entries[place] = Entry(number: number, job: next, asked: .now())
        }
        do throws(StoreError) { return try result.get() } catch { throw Failure(.internal, "\(error)") }
    }

    private func take(_ number: Int64) throws(Failure) -> Job {
        let taken: Result<Job, Failure> = entries.withLock { entries in
            guard let place = entries.firstIndex(where: { $0.number == number }) else {
                return .failure(Failure(.refused, "the node has ended this job after a pause; repeat the command"))
            }
            guard !entries[place].isTaken else { return .failure(Failure(.throttled, retryAfterMilliseconds: 200)) }
            entries[place].isTaken = true
            return .success(entries[place].job)
        }
        return try taken.get()
    }

    /// Blocks. The work has a thread of its own, since a thread without privileges cannot raise its priority again.
    private static func advanced(_ job: Job, _ store: StateStore, _ milliseconds: Double) -> Result<Job, StoreError> {
        let result = Mutex<Result<Job, StoreError>>(.success(job))
        let began = MonotonicTime.now()
        NamedThread("kho-quality") {
            _ = kho_stand_back(backSteps)
            var job = job
            do throws(StoreError) {
                while !job.isDone {
                    job.isDone = try !job.questions.askNext(store)
                    if MonotonicTime.now().milliseconds(since: began) >= milliseconds { break }
                }
                result.withLock { [job] in $0 = .success(job) }
            } catch {
                result.withLock { $0 = .failure(error) }
            }
        }.join()
        return result.withLock { $0 }
    }
}
