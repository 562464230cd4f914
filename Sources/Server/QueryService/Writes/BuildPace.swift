import Core
import NIOCore
import Replica

/// How much a query node slows the build of an index: by the rule of `WritePace`, the more the later its reads are.
///
/// Writes, and reads behind a barrier, wait for every step before them. Beside these a build's steps are short, and
/// have at least half of the full pause.
package struct BuildPace: Sendable {
    /// The pause between two steps at full throttle: 10,000,000 records then take 13 minutes in whole steps.
    static let pauseMillisecondsMax = 40.0
    /// The records of a short step.
    package static let shortStepRecords: UInt8 = 64

    /// Samples without a read or a write after which the node has no clients: half a second.
    static let quietSamplesMin: Int = 100

    /// False for a sweep or a dropped index, whose steps write few pages.
    package var isBuilding: Bool = true
    private var pace = WritePace()
    /// Reads that were answered before the last sample.
    private var reads: Int?
    private var waits: Int?
    private var quietSamples: Int = 0
    private var samplesWithoutWait: Int = 0

    package init() {}

    /// The pause that the node asks for between two steps.
    package var pauseMilliseconds: UInt64 {
        UInt64(max(size == .short ? 0.5 : 0, pace.throttle) * Self.pauseMillisecondsMax)
    }

    /// The steps that the node asks for. They are short until it knows better.
    package var size: StepSize {
        if quietSamples >= Self.quietSamplesMin { return .group }
        return isBuilding && samplesWithoutWait < Self.quietSamplesMin ? .short : .whole
    }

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
        take(lag: lag, reads: reads, waits: turns.reduce(0) { $0 + $1.proposed + $1.behindBarrier })
    }

    /// - Parameters:
    ///   - lag: in nanoseconds.
    ///   - reads: since the node's start.
    ///   - waits: the writes and the reads behind a barrier, likewise.
    mutating func take(lag: UInt64, reads: Int, waits: Int = 0) {
        quietSamples = reads == self.reads && waits == self.waits ? quietSamples + 1 : 0
        samplesWithoutWait = waits == self.waits ? samplesWithoutWait + 1 : 0
        self.waits = waits
        pace.sample(lag: lag, hasReaders: reads > self.reads ?? reads)
        self.reads = reads
    }
}
