import Synchronization
import Threads

/// Reads many small files at once, since a far store answers each after a round trip.
final class ParallelReads<Finding: Sendable>: Sendable {
    private static var threadsMax: Int { 8 }

    private let next: Atomic<Int> = Atomic(0)
    private let found: Mutex<[Int: Finding]> = Mutex([:])

    /// Calls `read` with each file, and returns its findings in the files' order. Blocks.
    static func run<File: Sendable>(_ files: [File], _ read: @escaping @Sendable (File) -> Finding?) -> [Finding] {
        let shared: ParallelReads = ParallelReads()
        let threads: [NamedThread] = (0..<min(threadsMax, files.count)).map { _ in
            NamedThread("kho-drill") {
                while true {
                    let index: Int = shared.next.wrappingAdd(1, ordering: .relaxed).oldValue
                    guard index < files.count else { return }
                    if let finding = read(files[index]) { shared.found.withLock { $0[index] = finding } }
                }
            }
        }
        for thread in threads { thread.join() }
        return shared.found.withLock { $0 }.sorted { $0.key < $1.key }.map(\.value)
    }
}
