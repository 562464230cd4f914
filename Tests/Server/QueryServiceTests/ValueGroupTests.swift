import Core
import Disclosures
import KhoClient
import Records
import Store
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Counts by fields without a code list.
@Suite(.serialized) struct ValueGroupTests {
    @Test func theyNeedBothRightsAndCoverWhatAScanShows() async throws {
        let world = try await World.logged()
        try await world.grant("counts", ["count"], "*")
        let asker = try await Asker(world, as: "nobody")
        let lacksScan: WireError? = try await failure { try await asker.count(by: "district") }
        #expect(lacksScan?.code == .invalidRequest)
        try await world.grant("scans", ["scan"], ["district", "owner"], where: "district = '219'", limit: 1)
        #expect(try await asker.count(by: "district").groups == [.init(value: .string("219"), records: 3)])
        #expect(try await failure { try await asker.count(by: "name") } == lacksScan)
        #expect(try await failure { try await asker.count(by: "owner") }?.detail.hasSuffix("not personal") == true)
        #expect(try world.lines().isEmpty)
        try await world.grant("counts", ["get"], "*")
        #expect(try await failure { try await asker.count(by: "district") }?.code == .denied)
        await world.stop()
    }

    /// Each house has a capital of its own, and a scan of capitals is free. So the groups would name the houses.
    @Test func aPersonalFilterCannotListRecordsPastTheLimit() async throws {
        let world = try await World.logged()
        try await world.grant("reads", ["scan", "count"], "*", limit: 1)
        let asker = try await Asker(world, as: "nobody")
        #expect(try await failure { try await asker.count("owner > 'A'", by: "capital") }?.code == .invalidRequest)
        #expect(try world.lines().isEmpty)
        #expect(try await asker.count("district = '219'", by: "capital").groups.count == 3)
        await world.stop()
    }

    @Test func onlyShownValuesCountTowardsTheLimit() async throws {
        let world = try await World.indexed([["capital"]], houses: 0) {
            ($0.examinedMax, $0.stepMilliseconds) = (100, .infinity)
        }
        try await world.fill(1_001)
        let owner = try await Asker(world, as: "own")
        // Entries, then records.
        for field in ["capital", "name"] {
            #expect(try await failure { try await owner.count(by: field) } == .tooManyValues)
            #expect(try await owner.count("capital > 1000", by: field).groups.count == 1_000)
        }
        for name in ["near", "tax"] {
            #expect(try await Asker(world, as: name).count(by: "capital").groups.count == 334)
        }
        try await until("no snapshot is kept") { world.store.openReadViews == 0 }
        await world.stop()
    }

    @Test func theirBytesAreLimitedToo() async throws {
        let world = try await World.logged(houses: 0) { $0.stepMilliseconds = .infinity }
        for house in 10...26 {
            try await world.write(world.house(house, in: "219", name: String(repeating: "\(house)", count: 1 << 15)))
        }
        let owner = try await Asker(world, as: "own")
        #expect(try await owner.count("name < '26'", by: "name").groups.count == 16)
        #expect(try await failure { try await owner.count(by: "name") } == .tooManyValues)
        await world.stop()
    }

    @Test func anOlderClientGetsTextsButNoNumbers() async throws {
        let world = try await World.logged()
        let client = try await RawClient(world, as: "own")
        let preamble = RequestPreamble(
            handle: try await client.greet(features: Feature.orderAndGroups), dataset: try world.dataset("houses"))
        try client.send(Count(preamble: preamble, selection: Selection(), group: "district"), 7)
        try client.send(Count(preamble: preamble, selection: Selection(), group: "capital"), 8)
        #expect(try Counted(decoding: try await client.answer(7).body).groups.map(\.records) == [3, 6])
        #expect(try await client.answer(8).error?.code == .invalidRequest)
        client.close()
        await world.stop()
    }

    @Test func theLimitCanBeCheckedOverSeveralSteps() {
        var tally = CountTally()
        let info = ReplyInfo(appliedIndex: LogIndex(1), policyIndex: LogIndex(1))
        for (numbers, isOver) in [(0..<600, false), (400..<1_000, false), (-1..<0, true)] {
            let values: [Value] = [.null] + numbers.map { .int64(Int64($0)) }
            tally.add(Counted(info: info, records: 0, groups: values.map { .init(value: $0, records: 1) }))
            #expect(tally.hasTooManyValues == isOver)
        }
        #expect(tally.groups.map(\.value) == [.null] + (-1..<1_000).map { .int64($0) })
    }
}
