import Core
import NIOPosix
import Synchronization

/// What all uploads share: disk space, and the slots in which files are read and imported.
package final class UploadResources: Sendable {
    /// Bytes that a file may have.
    package let fileBytes: Int
    /// Bytes of all files.
    let disk: BodyBytes
    let slots: UploadSlots = UploadSlots(Limits.webUploadsInWork)

    init(fileBytes: Int) {
        self.fileBytes = fileBytes
        disk = BodyBytes(most: fileBytes * Limits.webUploadsInWork)
    }

    /// Reads or imports a file when a slot is free, on the threads for uploads.
    package func inTurn<Result: Sendable>(_ work: @Sendable () async throws(Problem) -> Result) async throws(Problem)
        -> Result
    {
        await slots.take()
        defer { slots.giveBack() }
        guard !Task.isCancelled else { throw Problem(.cancelled) }
        return try await withTaskExecutorPreference(UploadThreads.shared) { () async throws(Problem) -> Result in
            try await work()
        }
    }

    /// Takes the file of a page's form, and the form's inputs of these names.
    package func receive(
        _ request: WebRequest, inputs: [String]
    ) async throws(Problem) -> (file: UploadedFile, inputs: [String: String]) {
        guard let body = request.incoming else { throw Problem(.internal) }
        return try await withTaskExecutorPreference(UploadThreads.shared) {
            () async throws(Problem) -> (UploadedFile, [String: String]) in
            var reader = try UploadReader(request, in: self, inputs: inputs)
            let file = try await reader.read(body)
            return (file, reader.inputs)
        }
    }
}

/// A semaphore that admits waiting uploads in their order.
final class UploadSlots: Sendable {
    private struct State {
        var free: Int
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    private let state: Mutex<State>

    init(_ count: Int) { state = Mutex(State(free: count)) }

    /// Waits for a slot, which has to be given back.
    func take() async {
        await withCheckedContinuation { continuation in
            let isFree = state.withLock { state in
                guard state.free > 0 else {
                    state.waiting.append(continuation)
                    return false
                }
                state.free -= 1
                return true
            }
            if isFree { continuation.resume() }
        }
    }

    func giveBack() {
        let next = state.withLock { state -> CheckedContinuation<Void, Never>? in
            guard state.waiting.isEmpty else { return state.waiting.removeFirst() }
            state.free += 1
            return nil
        }
        next?.resume()
    }
}

/// Threads on which files are written, read and made into records. That takes seconds, in which other requests would
/// wait if it were done where they are answered.
final class UploadThreads: TaskExecutor {
    static let shared = UploadThreads()
    private let pool = NIOThreadPool(numberOfThreads: Limits.webUploadsInWork)

    private init() { pool.start() }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        pool.submit { [self] _ in job.runSynchronously(on: asUnownedTaskExecutor()) }
    }
}

extension Limits {
    /// The most bytes of a file, unless the configuration says otherwise. All files together may have as many as are in
    /// work at a time.
    package static let webFileBytes = 256 << 20
    /// For how long the rest of a refused form is dropped while it keeps coming.
    static let webLingerMilliseconds: Int = 600_000
    /// Files that are read and sent on at a time. Each can take 100 MB of memory.
    package static let webUploadsInWork = 4
    /// Bytes of a body for which its sender has `webRequestSeconds`.
    package static let webStepBytes = 256 << 10
}
