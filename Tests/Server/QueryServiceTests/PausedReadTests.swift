import Catalogue
import Core
import KhoClient
import Records
import Replica
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// What callers get before and during a pause.
@Suite(.serialized) struct PausedReadTests {
    private let paused = WireError.paused.number

    /// Pauses a dataset for a day.
    private func pause(_ world: World, _ code: String = "houses", from: Int64) async throws {
        let document: Document = [
            "code": .string(code), "from": .string(TimestampText.write(from)),
            "until": .string(TimestampText.write(from + 86_400_000)), "reason": "bảo trì",
        ]
        let act = StewardCommand(verb: try #require(StewardVerb(rawValue: "dataset.pause")), document: document)
        guard case .catalogueChanged? = try await world.apply(.act(act, actor: PrincipalID(2))) else {
            throw InVain("the pause was refused")
        }
    }

    /// Moves the log's time by writes to another dataset, so that no change of the catalogue begins the pause.
    private func pass(to time: Int64, _ world: World, on replica: Replica, _ store: StateStore) async throws {
        let owner = try store.withReadView { view throws(StoreError) in view.catalogue.principal(path: "own/sys")?.id }
        let write = WriteCommand(
            principal: try #require(owner), session: .none, sequence: 0, policyIndex: LogIndex(0),
            operations: [try world.removal(World.key(0), from: "units")])
        try await until("the pause is due") { WallClock.now() > time }
        // A leader reads its clock once a tick.
        for _ in 0..<10_000 where store.applied.time.milliseconds < time {
            try await world.apply(.write(write), on: replica)
        }
        try #require(store.applied.time.milliseconds >= time)
    }

    private func summary(_ world: World, as name: String, of code: String = "houses") async throws -> DatasetSummary? {
        let client = try await world.client(name)
        defer { client.close() }
        return try await client.describe(code: code)?.summary
    }

    @Test func theClockPassesItsBeginningUnderAScanAndAWaitingWatch() async throws {
        let world = try await World.watched()
        let (near, stat) = (try await Follower.whole(world, as: "near"), try await Asker(world, as: "stat"))
        let from = WallClock.now() + 2_000
        try await pause(world, from: from)
        let scan = try stat.send(Scan(preamble: stat.preamble, selection: Selection(), batchRecords: 1, credit: 1))
        _ = try await stat.client.wait { frames in frames.first { $0.stream == scan } }
        let watch = try near.wait()
        try await pass(to: from, world, on: world.replica, world.store)
        try await world.write(world.house(1, in: "219", name: "LATER"))
        #expect(try await refusal { try await near.take(watch) } == paused)
        try stat.client.send(ScanCredit(batches: 100), scan)
        let (batches, error) = try await stat.batches(of: scan)
        #expect(batches.count <= 1 && error?.number == paused)
        for asker in [stat, near.asker] {
            #expect(!String(decoding: asker.client.received, as: UTF8.self).contains("LATER"))
        }
        await world.stop()
    }

    @Test func aLeaseShowsNothingOnceAnEntryOnItsWayHasBegunThePause() async throws {
        let world = try await World.withLease()
        let (client, houses) = (try await world.client("stat"), try world.dataset("houses"))
        let from = WallClock.now() + 1_000
        try await pause(world, from: from)
        world.partners.hold(true)
        let (partner, store) = (world.partners.replica(NodeID(2)), world.partners.store(NodeID(2)))
        try await pass(to: from, world, on: #require(partner), #require(store))
        await #expect(throws: KhoError.self) {
            _ = try await client.get(World.key(0), from: houses, ReadOptions(deadline: .milliseconds(300)))
        }
        world.partners.hold(false)
        let error = await #expect(throws: KhoError.self) { _ = try await client.get(World.key(0), from: houses) }
        #expect(error?.isPaused == true)
        client.close()
        await world.stop()
    }

    @Test func onlyCallersWithARightHearOfThePause() async throws {
        let world = try await World.logged()
        let fields: Document = ["name", "district", "owner", "capital"]
        try await world.change(
            .agreement, ["code": "tax-all", "actions": ["get", "scan", "count", "write"], "fields": fields])
        let from = WallClock.now() + 86_400_000
        try await pause(world, from: from)
        let announced = try #require(try await summary(world, as: "tax"))
        #expect(announced.pause == .init(from: from, until: from + 86_400_000, reason: "bảo trì"))
        #expect(announced.figures?.records == 9)

        try await pause(world, from: WallClock.now() - 1_000)
        let during = try #require(try await summary(world, as: "tax"))
        #expect(during.pause?.hasBegun == true && during.figures == nil)
        #expect(try await summary(world, as: "own")?.figures?.records == 9)
        #expect(try await summary(world, as: "nobody") == nil)
        let expected: [(String, UInt16?)] = [("tax", paused), ("nobody", ErrorCode.denied.rawValue), ("own", nil)]
        for (name, number) in expected {
            let asker = try await Asker(world, as: name)
            #expect(try await refusal { try await asker.get(World.key(0)) } == number)
            #expect(try await refusal { try await asker.multiGet([World.key(0)]) } == number)
            #expect(try await refusal { try await asker.count(Selection(filter: "district = '219'")) } == number)
            #expect(try await asker.scan().error?.number == number)
            let client = try await world.client(name)
            var refused: UInt16?
            do { _ = try await client.batch([world.house(0, in: "219")]) } catch KhoError.node(let error) {
                refused = error.number
            }
            #expect(refused == number)
            client.close()
        }
        await world.stop()
    }

    @Test func aPausedCodeListStillGroupsTheCountsOfAnotherDataset() async throws {
        let world = try await World.logged(houses: 0)
        let unit: Document = ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"]
        try await world.change(.dataset, ["code": "shops", "owner": "own", "class": "open", "fields": [unit]])
        try await pause(world, "units", from: WallClock.now() - 1_000)
        let stat = try await Asker(world, as: "stat", about: "shops")
        let counted: Counted = try await stat.answer(
            to: try stat.send(Count(preamble: stat.preamble, selection: Selection(), group: "unit")))
        #expect(counted.records == 0)
        await world.stop()
    }

    @Test func theSummaryNamesThePersonOnlyWhereItIsVisible() async throws {
        let world = try await World.logged()
        try await world.change(.dataset, ["code": "houses", "about": ["source": "đăng ký"]])
        try await world.change(.agreement, ["code": "tax-own", "actions": ["write"], "fields": ["owner"]])
        #expect(try await summary(world, as: "near")?.person == "owner")
        #expect(try await summary(world, as: "near", of: "people")?.person == "key")
        for name in ["stat", "tax"] {
            let summary = try #require(try await summary(world, as: name))
            #expect(summary.person == nil && summary.about?.source == "đăng ký")
        }
        await world.stop()
    }
}
