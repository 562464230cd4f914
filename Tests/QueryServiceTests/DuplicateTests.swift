import Core
import Disclosures
import KhoClient
import Records
import TestSupport
import Testing
import Wire

@testable import QueryService

/// `DUPLICATE`, and who may learn that a value is taken.
@Suite(.serialized) struct DuplicateTests {
    /// Owners are unique. `near/sys` may write in its district.
    private func world(actions: Document, disk: any Disk = SystemDisk.shared) async throws -> World {
        let world = try await World.logged(disk: disk)
        try await world.change(.dataset, ["code": "houses", "indexes": [["fields": ["owner"], "unique": ["owner"]]]])
        try await grant(actions, in: world)
        return world
    }

    private func grant(_ actions: Document, in world: World) async throws {
        try await world.change(
            .agreement,
            [
                "code": "near-writes", "dataset": "houses", "consumer": "near/sys", "actions": actions, "fields": "*",
                "purpose": "registering", "where": "district = '219'",
            ])
    }

    /// Gives house 0 the owner of another one, after a harmless operation.
    private func write(_ asker: Asker, ownerOf house: Int, session: SessionID = .none) throws -> UInt32 {
        let dataset = asker.preamble.dataset
        let operations = [
            WriteOperation(
                kind: .update, dataset: dataset, key: World.key(3), fields: [.init(FieldID(1), .string("x"))]),
            WriteOperation(
                kind: .update, dataset: dataset, key: World.key(0),
                fields: [.init(FieldID(3), .string("OWNER-CANARY-\(house)!"))]),
        ]
        return try asker.send(
            Write(batch: operations, preamble: asker.preamble, session: session, sequence: session == .none ? 0 : 1))
    }

    private func error(_ asker: Asker, ownerOf house: Int, session: SessionID = .none) async throws -> WireError? {
        try await asker.client.answer(try write(asker, ownerOf: house, session: session)).error
    }

    @Test func theRefusalNamesOperationAndFieldAndAReaderOfAllHasNoLine() async throws {
        let world = try await world(actions: ["write"])
        let error = try await error(try await Asker(world, as: "own"), ownerOf: 1)
        #expect(error?.number == WireError.duplicate.number && error?.operation == 1 && error?.field == FieldID(3))
        #expect(try world.lines().isEmpty)
        await world.stop()
    }

    @Test func aWriterWithoutProbeIsDeniedTakenAndFreeValuesAlike() async throws {
        let world = try await world(actions: ["write"])
        let near = try await Asker(world, as: "near")
        let (index, taken) = (world.store.applied.position.index, try await error(near, ownerOf: 1))
        #expect(try await error(near, ownerOf: 99) == taken && taken?.code == .denied)
        #expect(world.store.applied.position.index == index)
        await world.stop()
    }

    @Test func eachRefusalOfAWriterByProbeHasAnAskedLineAlsoAfterItsRightHasGone() async throws {
        let world = try await world(actions: ["write", "probe"])
        let near = try await Asker(world, as: "near")
        #expect(try await error(near, ownerOf: 99) == nil && world.lines().isEmpty)
        let opened: SessionOpened = try await near.answer(to: try near.send(OpenSession(handle: near.preamble.handle)))
        #expect(try await error(near, ownerOf: 1, session: opened.session)?.number == WireError.duplicate.number)
        let line = try #require(try world.lines().first)
        #expect(line.event == .asked && line.operation == "BATCH" && line.principal == "consumer/near/sys")
        #expect(line.right == ["near-writes"] && line.fields == ["owner"] && line.purpose == "registering")
        #expect(line.selection == [.init("key", "h000000"), .init("taken", "owner = OWNER-CANARY-1!")])
        try await grant(["write"], in: world)
        #expect(try await error(near, ownerOf: 1, session: opened.session)?.number == WireError.duplicate.number)
        #expect(try world.lines().count == 2)
        await world.stop()
    }

    @Test func aPartnerThatMayCountAPersonalFieldHasLinesToo() async throws {
        let world = try await world(actions: ["write"])
        try await world.change(
            .agreement,
            [
                "code": "near-counts", "dataset": "houses", "consumer": "near/sys", "actions": ["count"],
                "fields": ["owner"], "purpose": "test",
            ])
        #expect(try await error(try await Asker(world, as: "near"), ownerOf: 1)?.number == WireError.duplicate.number)
        #expect(try world.lines().map(\.right) == [["near-counts"]])
        await world.stop()
    }

    @Test func atTheDailyLimitTakenAndFreeValuesAreRefusedAlike() async throws {
        while LocalDay(at: WallClock.now()).end - WallClock.now() < 30_000 { try await Task.sleep(for: .seconds(1)) }
        let world = try await world(actions: ["write", "probe"])
        try await world.change(.agreement, ["code": "near-writes", "recordsADay": 2])
        let near = try await Asker(world, as: "near")
        for house in [1, 2] { #expect(try await error(near, ownerOf: house)?.number == WireError.duplicate.number) }
        for house in [4, 99] { #expect(try await error(near, ownerOf: house)?.number == WireError.limitReached.number) }
        await world.stop()
    }

    @Test func anAgreementOnAnotherUniqueFieldDoesNotLiftTheLimit() async throws {
        let world = try await world(actions: ["write", "probe"])
        let byName: Document = ["fields": ["name"], "unique": ["name"]]
        let byOwner: Document = ["fields": ["owner"], "unique": ["owner"]]
        try await world.change(.dataset, ["code": "houses", "indexes": [byOwner, byName]])
        try await world.change(
            .agreement,
            [
                "code": "near-names", "dataset": "houses", "consumer": "near/sys", "actions": ["write", "probe"],
                "fields": ["name"], "purpose": "test",
            ])
        try await world.change(.agreement, ["code": "near-writes", "recordsADay": 1])
        while LocalDay(at: WallClock.now()).end - WallClock.now() < 30_000 { try await Task.sleep(for: .seconds(1)) }
        let near = try await Asker(world, as: "near")
        #expect(try await error(near, ownerOf: 1)?.number == WireError.duplicate.number)
        #expect(try await error(near, ownerOf: 2)?.number == WireError.limitReached.number)
        await world.stop()
    }

    @Test func theRefusalWaitsForItsLineAndWithoutALogNoValueIsTried() async throws {
        let disk = GatedDisk()
        let world = try await world(actions: ["write", "probe"], disk: disk)
        let near = try await Asker(world, as: "near")
        #expect(try await error(near, ownerOf: 1)?.number == WireError.duplicate.number)
        disk.syncs.withLock { $0 = .wait }
        let held = try write(near, ownerOf: 2)
        try await until("the line is being synced") { disk.waiting.load(ordering: .sequentiallyConsistent) > 0 }
        _ = try await near.get(World.key(0), fields: [1])
        #expect(!near.client.frames.contains { $0.stream == held })
        disk.syncs.withLock { $0 = .fail }
        try await near.client.waitUntilClosed()
        #expect(!near.client.frames.contains { $0.stream == held })
        let again = try await Asker(world, as: "near")
        let taken = try await error(again, ownerOf: 1)
        #expect(try await error(again, ownerOf: 99) == taken && taken?.code == .unavailable)
        await world.stop()
    }
}
