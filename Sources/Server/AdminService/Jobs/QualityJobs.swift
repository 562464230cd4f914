import CKhoPlatform
import Catalogue
import Core
import Store
import Synchronization
import Threads

/// The inspections of quality on one node. A job reads only while its caller waits for a step, so it stops when the
/// caller goes, and it holds no snapshot between steps.
final class QualityJobs: Sendable {
    typealias Failure = AdminService.Failure

    /// The count over one dataset.
    struct Job: Sendable {
        /// The dataset as it was when the job began.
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

    /// The jobs have no owner: any administrator who knows a number may continue.
    private let jobs: JobTable<Job>
    /// The highest niceness that a thread can have.
    private static let niceness: Int32 = 19

    init(now: @escaping @Sendable () -> MonotonicTime = { .now() }) {
        jobs = JobTable(capacity: Limits.qualityJobs, yieldMilliseconds: Limits.qualityIdleMilliseconds, now: now)
    }

    /// Returns the number of a new job. A finished or idle one makes way for it.
    func begin(_ dataset: Dataset) throws(Failure) -> Int64 {
        guard let number = jobs.reserve(for: "") else {
            let detail = "too many inspections of quality are in progress on this node; repeat the command later"
            throw Failure(.throttled, detail, retryAfterMilliseconds: 1_000)
        }
        jobs.putBack(Job(dataset), of: number)
        return number
    }

    /// Counts on for some `milliseconds`, and at least one snapshot's records. A finished job is returned as it is.
    func step(
        _ number: Int64, in store: StateStore, milliseconds: Double = Limits.qualityStepMilliseconds
    ) async throws(Failure) -> Job {
        let job: Job
        do throws(JobRefusal) { job = try jobs.take(number, for: "") } catch { throw error.failure }
        switch await Blocking.run({ Self.advanced(job, store, milliseconds) }) {
        case .success(let next):
            jobs.putBack(next, of: number, isDone: next.isDone)
            return next
        case .failure(let error):
            jobs.discard(number)
            throw Failure(.internal, "\(error)")
        }
    }

    /// Blocks. The work has a thread of its own, since a thread without privileges cannot raise its priority again.
    private static func advanced(_ job: Job, _ store: StateStore, _ milliseconds: Double) -> Result<Job, StoreError> {
        let result = Mutex<Result<Job, StoreError>>(.success(job))
        let began = MonotonicTime.now()
        NamedThread("kho-quality") {
            _ = kho_stand_back(niceness)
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
