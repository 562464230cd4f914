import Core
import NIOCore

/// How much a query node slows the build of an index: by the rule of `WritePace`, the more the later its reads are.
package struct BuildPace: Sendable {
    /// The pause between two steps at full throttle: 10,000,000 records then take 13 minutes.
    static let pauseMillisecondsMax = 40.0

    private var pace = WritePace()
    /// Reads that were answered before the last sample.
    private var reads: Int?

    package init() {}

    /// The pause that the node asks for between two steps.
    package var pauseMilliseconds: UInt64 { UInt64(pace.throttle * Self.pauseMillisecondsMax) }

    /// Takes one sample, in `WritePace.interval`: how late a timer fires on the latest of the server's event loops.
    package mutating func sample(_ server: QueryServer, loops: [any EventLoop]) async {
        let due = MonotonicTime.now().adding(nanoseconds: WritePace.interval)
        let timers = loops.map { loop in
            loop.scheduleTask(in: .nanoseconds(Int64(WritePace.interval))) {
                MonotonicTime.now().nanoseconds(since: due)
            }
        }
        var lag: UInt64 = 0
        for timer in timers { lag = max(lag, (try? await timer.futureResult.get()) ?? 0) }
        take(lag: lag, reads: await server.turns().reduce(0) { $0 + $1.leased + $1.behindBarrier })
    }

    /// - Parameters:
    ///   - lag: in nanoseconds.
    ///   - reads: since the node's start.
    mutating func take(lag: UInt64, reads: Int) {
        pace.sample(lag: lag, hasReaders: reads > self.reads ?? reads)
        self.reads = reads
    }
}
