import Core
import Glibc
import NIOCore
import TestSupport
import Testing
import Wire

@testable import Node

/// When the builders of a storage node and a query node make steps, and how fast.
@Suite(.serialized) struct BuildingPaceTests {
    /// The steps so far, after heartbeats for five looks of the builders at their states.
    private func stepsAtRest(_ pair: BuildingPair) async throws -> Int {
        let end = pair.network.messages.load(ordering: .relaxed) + 500 / BuildingPair.heartbeatMilliseconds
        try await until("the heartbeats are sent") { pair.network.messages.load(ordering: .relaxed) > end }
        return pair.network.steps.withLock { $0.count }
    }

    @Test func anIdleClusterProposesNoStepBeforeOrAfterABuild() async throws {
        try await BuildingPair.run(records: 600) { pair in
            for builder in [pair.leaderBuilder, pair.queryBuilder] { builder.start() }
            #expect(try await stepsAtRest(pair) == 0)
            try await pair.index(fields: 1)
            try await pair.untilBuilt()
            // The first of a round's steps ends the build.
            try await until("the round ends") { pair.network.steps.withLock { $0.count } >= 8 }
            #expect(try await stepsAtRest(pair) == 8)
        }
    }

    @Test func aMemberThatWantsShortStepsGetsThem() async throws {
        try await BuildingPair.run(records: 4_000) { pair in
            pair.query.replica.pauseBetweenSteps(milliseconds: 0, size: .short)
            try await pair.index(fields: 3)
            pair.leaderBuilder.start()
            try await pair.untilBuilt()
            // Whole steps would be three rounds of 8. One round may pass before the member's first report.
            #expect(pair.network.steps.withLock { $0.count } > 48)
        }
    }

    @Test func lateReadsOnAQueryNodeSlowTheLeadersBuild() async throws {
        try await BuildingPair.run(records: 600) { pair in
            try await pair.index(fields: 8)
            let client = try await pair.connect()
            defer { client.close() }
            let get = Get(
                preamble: RequestPreamble(handle: try await client.greet(), dataset: try pair.dataset), key: [0x31])
            var stream: UInt32 = 0
            while pair.pauseMilliseconds < 30 {
                pair.queryBuilder.start()
                while pair.pauseMilliseconds < 35 {
                    stream += 1
                    try #require(stream < 2_000, "late reads make no pause")
                    pair.group.next().execute { usleep(10_000) }
                    try client.send(get, stream)
                    try #require(try await client.answer(stream).error == nil)
                }
                // The pause stays as it is then, whatever else the machine does.
                await pair.queryBuilder.stop()
            }

            let (began, pause) = (MonotonicTime.now(), Double(pair.pauseMilliseconds))
            pair.leaderBuilder.start()
            try await pair.untilBuilt()
            let steps = pair.network.steps.withLock { $0.count }
            let pauses = Int(MonotonicTime.now().milliseconds(since: began) / pause)
            // The leader is at most 8 steps ahead. A busy machine only adds pauses.
            #expect(steps >= 48 && steps <= pauses + 12, "\(steps) steps in \(pauses) pauses")
        }
    }
}
