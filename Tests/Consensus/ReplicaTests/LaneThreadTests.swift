import CKhoPlatform
import Foundation
import Synchronization
import Testing
import Threads

@testable import Replica

/// How the threads of lanes begin.
@Suite struct LaneThreadTests {
    private final class Found: Sendable {
        let slice = Mutex<Int?>(nil)
    }

    /// What the system gives a new thread at a time that does this first, in nanoseconds; nil where it does not say.
    private static func slice(after body: @escaping @Sendable () -> Void = {}) -> Int? {
        let found = Found()
        NamedThread("kho-test") {
            body()
            let text = try? String(contentsOfFile: "/proc/thread-self/sched", encoding: .utf8)
            let line = text?.split(separator: "\n").first { $0.hasPrefix("se.slice") }
            found.slice.withLock { $0 = line?.split(separator: " ").last.flatMap { Int($0) } }
        }.join()
        return found.slice.withLock { $0 }
    }

    /// Where the kernel knows of short slices, and says what a thread has.
    private static var isTold: Bool { slice(after: { kho_prefer_latency() }) == 100_000 }

    /// A thread that stands back does so by itself; whether it may come forward again the system decides, and says.
    @Test func standingBackIsOfOneThread() {
        let own = getpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0)
        NamedThread("kho-test") {
            func niceness() -> Int32 { getpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0) }
            let begin = niceness()
            #expect(kho_stand_back(5) == 0 && niceness() == min(begin + 5, 19))
            let code = kho_stand_back(0)
            #expect(code == 0 ? niceness() == begin : code == EACCES || code == EPERM)
        }.join()
        #expect(getpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0) == own)
    }

    /// A node's event loops start its lanes. Were their short slices handed down, who applies would not give way to who answers.
    @Test(.enabled(if: isTold)) func threadThatAnEventLoopStartsHasSlicesAsEverybody() {
        let started = Found()
        NamedThread("kho-test-loop") {
            kho_prefer_latency()
            let slice = Self.slice()
            started.slice.withLock { $0 = slice }
        }.join()
        #expect(started.slice.withLock { $0 } == Self.slice())
    }
}
