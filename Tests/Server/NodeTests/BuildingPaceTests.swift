import Core
import Replica
import TestSupport
import Testing

@testable import Node

/// When the builder makes steps, and how fast.
@Suite(.serialized) struct BuildingPaceTests {
    /// The rounds so far, after heartbeats for five polls of the builder.
    private func stepsAtRest(_ pair: BuildingPair) async throws -> Int {
        let end = pair.network.messages.load(ordering: .relaxed) + 500 / BuildingPair.heartbeatMilliseconds
        try await until("the heartbeats are sent") { pair.network.messages.load(ordering: .relaxed) > end }
        return pair.network.steps.withLock { $0.count }
    }

    @Test func anIdleClusterProposesNoStepBeforeOrAfterABuild() async throws {
        try await BuildingPair.run(records: 600, level: .seven) { pair in
            pair.builder.start()
            #expect(try await stepsAtRest(pair) == 0)
            try await pair.index(fields: 1)
            try await pair.untilBuilt()
            // The first of a round's steps ends the build.
            try await until("the round ends") { pair.network.steps.withLock { $0.count } >= 1 }
            #expect(try await stepsAtRest(pair) == 1)
        }
    }

    @Test func readsThatWaitOnAQueryNodeNarrowTheLeadersRounds() async throws {
        try await BuildingPair.run(records: 1) { pair in
            let (leader, query) = (pair.storage.replica, pair.query.replica)
            try await until("the window is narrow") {
                query.noteWait(nanoseconds: 60_000_000_000, isWrite: false)
                return leader.roundSteps == 1 && query.bulkWindowBytes == leader.bulkWindowBytes
            }
            try await until("the window is wide") { leader.roundSteps == Limits.indexRoundSteps }
        }
    }

    @Test func eachNodeBuildsAnIndexWithoutSteps() async throws {
        try await BuildingPair.run(records: 4_000) { pair in
            try await pair.index(fields: 2)
            pair.builder.start()
            try await pair.untilBuilt()
            #expect(try await stepsAtRest(pair) == 0)
            #expect(pair.network.prepared.withLock { $0.count } == 2, "the leader has waited for the query node")
        }
    }
}
