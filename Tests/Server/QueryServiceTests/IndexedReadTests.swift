import Core
import Foundation
import KhoClient
import Records
import Replica
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// Reads by an index on a node that does not lead: under a lease, without a quorum, and from a damaged state.
@Suite(.serialized) struct IndexedReadTests {
    private func leased(_ world: World) async -> Int { await world.server.turns().reduce(0) { $0 + $1.leased } }
    private func uses(_ world: World) async -> Int { Int(await world.server.indexUses().values.reduce(0, +)) }

    /// Three houses with an index of their capital.
    private func leasedWorld() async throws -> World {
        let world = try await World.withLease()
        try await world.index([["capital"], ["name"]])
        return world
    }

    /// Through another node.
    private func setCapitalOfHouse0(_ capital: Int, _ world: World) async throws {
        let owner = try world.store.withReadView { view throws(StoreError) in
            view.catalogue.principal(path: "own/sys")?.id
        }
        let update = WriteOperation(
            kind: .update, dataset: try world.dataset("houses"), key: World.key(0),
            fields: [.init(FieldID(4), .int64(Int64(capital)))])
        let write = WriteCommand(
            principal: try #require(owner), session: .none, sequence: 0, policyIndex: LogIndex(0), operations: [update])
        try await world.apply(.write(write), on: world.partners.replica(NodeID(2)))
    }

    @Test func underALeaseLookupsOrdersAndCountsSeeWhatWasWrittenElsewhere() async throws {
        let world = try await leasedWorld()
        let (owner, before) = (try await Asker(world, as: "own"), await leased(world))
        for round in 1...20 {
            let capital = round % 2 == 0 ? round : 2_000 + round
            try await setCapitalOfHouse0(capital, world)
            let page = try await owner.page("capital = \(capital)")
            #expect(page.numbers == [0] && page.info.stalenessMilliseconds == 0)
            #expect(try await owner.page(order: "capital").numbers == (round % 2 == 0 ? [0, 1, 2] : [1, 2, 0]))
            #expect(try await owner.count(Selection(filter: "capital > 2000")).records == UInt64(round % 2))
        }
        #expect(await uses(world) == 60)
        #expect(await leased(world) > before)
        await world.stop()
    }

    @Test func aLookupThatAllowsAnOlderStateOfClosedDataWaitsWithoutFurtherTurns() async throws {
        let world = try await leasedWorld()
        defer { world.partners.hold(false) }
        let owner = try await Asker(world, as: "own")
        func turns() async -> Int { await world.server.turns().reduce(0) { $0 + $1.turns } }
        _ = try await owner.page("capital = 1001")
        try await until("the node holds a lease") { world.replica.beginLeaseRead() != nil }
        world.partners.hold(true)
        try await setCapitalOfHouse0(5_000, world)
        owner.preamble.consistency = .stale(maxAgeMilliseconds: 60_000)
        let before = await turns()
        let stream = try owner.send(Scan(preamble: owner.preamble, selection: Selection(filter: "capital = 5000")))
        // It needs three: in the older state, under the lease, and for the confirmed index.
        for _ in 0..<100 where await turns() - before <= 6 { try await Task.sleep(for: .milliseconds(1)) }
        #expect(await turns() - before <= 6)
        world.partners.hold(false)
        let page: ScanBatch = try await owner.answer(to: stream)
        #expect(page.numbers == [0])
        await world.stop()
    }

    @Test func underALeaseAnIndexWaitsForWritesToItsDatasetThatAreNotAppliedYet() async throws {
        let world = try await leasedWorld()
        defer { world.partners.hold(false) }
        let owner = try await Asker(world, as: "own")
        let asker = try await Asker(world, as: "own", about: "units")
        // A busy machine may lose the lease. Only a round in which the other dataset is answered shows anything.
        var hasLasted = false
        for capital in 5_000..<5_010 where !hasLasted {
            // After one lookup the next takes the short way.
            _ = try await owner.page("capital = 1001")
            try await until("the node holds a lease") { world.replica.beginLeaseRead() != nil }
            world.partners.hold(true)
            try await setCapitalOfHouse0(capital, world)
            let selection = Selection(filter: "capital = \(capital)")
            let scans = try ["", "capital DESC"].map {
                try owner.send(Scan(preamble: owner.preamble, selection: selection, order: $0))
            }
            let count = try owner.send(Count(preamble: owner.preamble, selection: selection))
            let last = try asker.send(Scan(preamble: asker.preamble, selection: Selection()))
            try? await until("the lease answers", seconds: 1) { asker.client.frames.contains { $0.stream == last } }
            hasLasted = asker.client.frames.contains { $0.stream == last && $0.error == nil }
            world.partners.hold(false)
            guard hasLasted else { continue }
            for stream in scans { #expect(try await owner.batches(of: stream).batches.flatMap(\.numbers) == [0]) }
            let counted: Counted = try await owner.answer(to: count)
            #expect(counted.records == 1)
        }
        #expect(hasLasted)
        await world.stop()
    }

    @Test func underALeaseAnIndexShowsNothingThatWasRevokedElsewhere() async throws {
        let world = try await leasedWorld()
        let stat = try await Asker(world, as: "stat")
        #expect(try await stat.page(order: "name DESC").numbers == [2, 1, 0])
        try await world.change(.agreement, ["code": "stat-all"], .revoke, on: world.partners.replica(NodeID(2)))
        let plain = try await refusal { try await stat.page() }
        #expect(try await refusal { try await stat.page(order: "name DESC") } == plain && plain != nil)
        #expect(try await refusal { try await stat.page("name = 'house 1!'") } == plain)
        await world.stop()
    }

    @Test func withoutAQuorumIndexesOfOpenDatasetsAnswerStaleReadsAndNoOthers() async throws {
        // Counts of entries take many steps, and so keep a snapshot.
        let world = try await World(partners: 2) { ($0.examinedMax, $0.stepMilliseconds) = (1, .infinity) }
        try await world.index([["name"]])
        let fields: Document = [
            ["name": "length", "kind": "int64", "sensitivity": "public"],
            ["name": "paved", "kind": "bool", "sensitivity": "public"],
        ]
        try await world.change(.dataset, ["code": "roads", "owner": "own", "class": "open", "fields": fields])
        try await world.index([["length"], ["paved"]], of: "roads")
        let (client, roads) = (try await world.client("own"), try world.dataset("roads"))
        _ = try await client.batch(
            (0..<20).map { number in
                WriteOperation(
                    kind: .put, dataset: roads, key: World.key(number),
                    fields: [.init(FieldID(1), .int64(Int64(-number))), .init(FieldID(2), .bool(number < 5))])
            })
        client.close()
        let stat = try await Asker(world, as: "stat")
        func ask(about dataset: DatasetID, age: UInt32) {
            stat.preamble = RequestPreamble(
                handle: stat.preamble.handle, dataset: dataset, consistency: .stale(maxAgeMilliseconds: age))
        }
        world.partners.cut(true)

        ask(about: roads, age: 600_000)
        let (found, ordered) = (try await stat.page("length = -7"), try await stat.page(order: "length", limit: 3))
        let (next, counted) = (
            try await stat.page(order: "length", limit: 3, after: ordered.token), try await stat.count(by: "paved")
        )
        #expect(found.numbers == [7] && ordered.numbers + next.numbers == [19, 18, 17, 16, 15, 14])
        #expect(counted.groups.map(\.records) == [15, 5])
        #expect([found.info, ordered.info, next.info, counted.info].allSatisfy { $0.stalenessMilliseconds > 0 })
        #expect(await uses(world) == 4)

        ask(about: roads, age: 0)
        #expect(try await failure { try await stat.page(order: "length") }?.code == .stale)
        #expect(try await failure { try await stat.count(by: "paved") }?.code == .stale)
        ask(about: try world.dataset("houses"), age: 600_000)
        #expect(try await failure { try await stat.page(order: "name") }?.code == .unavailable)
        #expect(try await failure { try await stat.page("name = 'house 1!'") }?.code == .unavailable)
        await world.stop()
    }

    @Test func aQuestionThatMeetsADamagedEntryIsSentElsewhereAndTheStateIsRebuilt() async throws {
        let world = try await World(partners: 2)
        try await world.index([["name"]])
        try await world.fill(9)
        let stat = try await Asker(world, as: "stat")
        try world.store.checkpoint()
        // An entry has each byte of a text plus 1.
        let (path, text) = (world.store.directory + "/g-1/data.mdb", Data("house 4!".utf8.map { $0 + 1 }))
        let file = try SystemDisk.shared.open(path, .readWrite)
        var rest = Data(try file.read(world.store.usedBytes, at: 0))
        while let place = rest.range(of: text) {
            try file.write([0x7F], at: place.upperBound - 1)
            rest = rest[place.upperBound...]
        }
        #expect(try await failure { try await stat.page("name = 'house 4!'") }?.code == .unavailable)
        try await until("the state is rebuilt") {
            try !SystemDisk.shared.exists(path) && !world.replica.isDamaged && world.store.damage == nil
        }
        let client = try await world.client("stat")
        var keys: [[UInt8]] = []
        for try await record in client.scan(try world.dataset("houses"), Selection(filter: "name = 'house 4!'")) {
            keys.append(record.key)
        }
        #expect(keys == [World.key(4)])
        client.close()
        await world.stop()
    }
}
