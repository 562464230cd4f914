import Core
import KhoClient
import Records
import Synchronization
import TestSupport
import Testing
import Wire

@testable import HTTPGateway

/// What bounds the cost of a page, without a cluster.
@Suite struct QueryBoundsTests {
    private let dataset = BrowsedDataset(OpenDataExamples.units, of: OpenDataExamples.catalogue)

    @Test func aSearchThatFindsLittleStopsAfterItsStepsAndKeepsItsPlace() async throws {
        let key = Array("b".utf8)
        let bytes = RecordCodec.encode(
            key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: LogTime(milliseconds: 1), fields: [])
        let record = try Record(decoding: bytes, key: key)
        let target = try RequestTarget("/?q=x&after=a&seen=50")
        var choice = try #require(RecordChoice(target.query, of: dataset))
        var asked: [[UInt8]] = []
        let found = try await FoundRecords.find(choice, size: 50, steps: 4) { _, token in
            asked.append(token)
            return (asked.count == 2 ? [record] : [], [UInt8(asked.count)])
        }
        #expect(asked == [[], [1], [2], [3]] && found.records == [record])
        // The token holds only for the same selection, of which `after` is a part.
        (choice.token, choice.seen) = ([4], 51)
        #expect(found.ending == .stopped(choice))
        let next = try RequestTarget("/" + choice.parameters(of: dataset).query)
        #expect(RecordChoice(next.query, of: dataset) == choice)
    }

    private final class Seen: Sendable {
        struct State {
            var ran = 0
            var refused = 0
            var isAnswered = false
        }

        let state = Mutex(State())
        var now: State { state.withLock { $0 } }
    }

    @Test func theGateLetsAFewRunKeepsAFewWaitingAndRefusesTheRest() async throws {
        let gate = QueryLimiter(running: 2, waiting: 3, waitMilliseconds: .infinity)
        let seen = Seen()
        @Sendable func ask() async {
            let answer: Void? = try? await gate.pass(hasBegun: false) { () throws(KhoError) in
                seen.state.withLock { $0.ran += 1 }
                try? await until("the answer") { seen.now.isAnswered }
            }
            if answer == nil { seen.state.withLock { $0.refused += 1 } }
        }
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<7 { group.addTask { await ask() } }
            defer { seen.state.withLock { $0.isAnswered = true } }
            try await until("all have come") { seen.now.refused == 2 && seen.now.ran == 2 }
            #expect(gate.waiting == 3)
        }
        await ask()
        let counts = [seen.now.ran, seen.now.refused, gate.waiting]
        #expect(counts == [6, 2, 0])
    }

    @Test func aQuestionThatHasBegunWaitsInAFullGateAndIsNeverTooLate() async throws {
        let gate = QueryLimiter(running: 1, waiting: 0, waitMilliseconds: 0)
        let seen = Seen()
        @Sendable func ask(hasBegun: Bool) async -> Problem? {
            do throws(KhoError) {
                try await gate.pass(hasBegun: hasBegun) { () throws(KhoError) in
                    seen.state.withLock { $0.ran += 1 }
                    try? await until("the answer") { seen.now.isAnswered }
                }
                return nil
            } catch { return Problem(error, hasToken: false) }
        }
        #expect(await ask(hasBegun: false)?.status == .serviceUnavailable)
        try await withThrowingDiscardingTaskGroup { group in
            for _ in 0..<3 { group.addTask { #expect(await ask(hasBegun: true) == nil) } }
            defer { seen.state.withLock { $0.isAnswered = true } }
            try await until("all have come") { seen.now.ran == 1 && gate.waiting == 2 }
            #expect(await ask(hasBegun: false)?.status == .tooManyRequests)
        }
        #expect(seen.now.ran == 3)
    }

    private func question(_ filter: String, policy: UInt64 = 1) -> KeptCounts.Key {
        .init(dataset: DatasetID(1), policy: LogIndex(policy), prefix: [], filter: filter, group: "")
    }

    @Test func aCountIsKeptForAMinuteUnderItsRightsAndNeverGoesBack() {
        let (counts, now) = (KeptCounts(), MonotonicTime.now())
        let further = Tally(records: 20, token: [2], steps: 2)
        counts.keep(further, of: question("a"), now: now)
        counts.keep(Tally(records: 10, token: [1], steps: 1), of: question("a"), now: now)
        #expect(counts.tally(of: question("a"), now: now.adding(milliseconds: 59_999)) == further)
        #expect(counts.tally(of: question("a"), now: now.adding(milliseconds: 60_000)) == Tally())
        #expect(counts.tally(of: question("a", policy: 2), now: now) == Tally())
    }

    @Test(arguments: [(0, Limits.webKeptCounts), (Limits.webKeptGroups / 4, 4)])
    func theOldestCountsMakeRoom(_ groups: Int, _ kept: Int) {
        let (counts, now) = (KeptCounts(), MonotonicTime.now())
        let tally = Tally(groups: Dictionary(uniqueKeysWithValues: (0..<groups).map { ("\($0)", 1) }), steps: 1)
        for number in 0...kept {
            counts.keep(tally, of: question("\(number)"), now: now.adding(milliseconds: UInt64(number)))
        }
        let dropped = (0...kept).filter { counts.tally(of: question("\($0)"), now: now).steps == 0 }
        #expect(dropped == [0])
    }
}
