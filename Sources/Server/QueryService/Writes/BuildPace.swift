import Core
import NIOCore

/// How much a query node slows the build of an index: by the rule of `WritePace`, the more the later its reads are.
package struct BuildPace: Sendable {
    /// The pause between two steps at full throttle: 10,000,000 records then take 13 minutes.
    static let pauseMillisecondsMax = 40.0

    /// Samples without a read or a write after which the node has no clients: half a second.
    static let quietSamplesMin: Int = 100

    private var pace = WritePace()
    /// Reads that were answered before the last sample.
    private var reads: Int?
    private var writes: Int?
    private var quietSamples: Int = 0

    package init() {}

    /// The pause that the node asks for between two steps.
    package var pauseMilliseconds: UInt64 { UInt64(pace.throttle * Self.pauseMillisecondsMax) }

    /// Whether steps may come in groups, for which every write and every linearizable read would wait.
    package var isWithoutClients: Bool { quietSamples >= Self.quietSamplesMin }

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
        let turns = await server.turns()
        let reads = turns.reduce(0) { $0 + $1.leased + $1.behindBarrier }
        take(lag: lag, reads: reads, writes: turns.reduce(0) { $0 + $1.proposed })
    }

    /// - Parameters:
    ///   - lag: in nanoseconds.
    ///   - reads: since the node's start.
    ///   - writes: likewise.
    mutating func take(lag: UInt64, reads: Int, writes: Int = 0) {
        quietSamples = reads == self.reads && writes == self.writes ? quietSamples + 1 : 0
        self.writes = writes
        pace.sample(lag: lag, hasReaders: reads > self.reads ?? reads)
        self.reads = reads
    }
}
