import Core
import Synchronization

@testable import QueryService

/// A clock that stands still, and goes on by as much as a test says: however long the machine takes over something, nobody is slow for that.
final class TestClock: Sendable {
    private let began = MonotonicTime.now()
    private let wallBegan = WallClock.now()
    private let ahead = Atomic<UInt64>(0)

    var wallMilliseconds: Int64 { wallBegan + Int64(ahead.load(ordering: .sequentiallyConsistent)) }

    func advance(milliseconds: UInt64) { ahead.add(milliseconds, ordering: .sequentiallyConsistent) }

    func set(_ settings: inout QuerySettings) {
        settings.clock = { [self] in began.adding(milliseconds: ahead.load(ordering: .sequentiallyConsistent)) }
        settings.wallClock = { [self] in wallMilliseconds }
        // A gap between large writes would never end.
        settings.processorWait = { nil }
    }
}
