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
        #expect(taken?.field == FieldID(3) && taken?.detail.hasSuffix("for the action probe") == true)
        // To a principal that may not write the field, nothing is said of it.
        let other = try await error(try await Asker(world, as: "stat"), ownerOf: 1)
        #expect(other == WireError(.denied, operation: 0))
        await world.stop()
    }

    /// Gives houses 0, 3, 6 the owners of these houses. Those from 9 on are free.
    private func error(
        _ asker: Asker, owners: [Int], in dataset: DatasetID? = nil, session: SessionID = .none
    ) async throws -> WireError? {
        let operations = owners.enumerated().map { place, house in
            WriteOperation(
                kind: .update, dataset: dataset ?? asker.preamble.dataset, key: World.key(3 * place),
                fields: [.init(FieldID(dataset == nil ? 3 : 2), .string("OWNER-CANARY-\(house)!"))])
        }
        let write = Write(
            batch: operations, preamble: asker.preamble, session: session, sequence: session == .none ? 0 : 1)
        return try await asker.client.answer(try asker.send(write)).error
    }

    @Test func aRetryWithOtherOperationsHasALineWithoutTheirValues() async throws {
        let world = try await world(actions: ["write", "probe"])
        try await world.change(.agreement, ["code": "near-people", "actions": ["write"]])
        let near = try await Asker(world, as: "near")
        let opened: SessionOpened = try await near.answer(to: try near.send(OpenSession(handle: near.preamble.handle)))
        let first = try await error(near, owners: [98, 1], session: opened.session)
        #expect(first?.number == WireError.duplicate.number && first?.operation == 1)
        // Another value; too few operations; a dataset without unique fields; one that it may not write.
        let retries: [([Int], DatasetID?)] = [
            ([98, 99], nil), ([98], nil), ([98, 1], try world.dataset("people")), ([98, 1], DatasetID(999)),
        ]
        for (owners, dataset) in retries {
            #expect(try await error(near, owners: owners, in: dataset, session: opened.session) == first)
        }
        #expect(try await error(near, owners: [98, 1], session: opened.session) == first)
        let lines = try world.lines()
        let tried: [DisclosureLine.Criterion] = [.init("key", "h000003"), .init("taken", "owner = OWNER-CANARY-1!")]
        let unknown = retries.map { _ in [DisclosureLine.Criterion("retry", "with other operations")] }
        #expect(lines.map(\.selection) == [tried] + unknown + [tried])
        #expect(lines.allSatisfy { $0.dataset == "houses" && $0.fields == ["owner"] && $0.right == ["near-writes"] })
        await world.stop()
    }

    @Test func aRefusedBatchTellsOfOneTakenValue() async throws {
        let world = try await world(actions: ["write", "probe"])
        let near = try await Asker(world, as: "near")
        let refusal = try await error(near, owners: [98, 1, 2])
        #expect(try await error(near, owners: [98, 1, 99]) == refusal && refusal?.operation == 1)
        #expect(try world.lines().map(\.selection.last?.value) == Array(repeating: "owner = OWNER-CANARY-1!", count: 2))
        await world.stop()
    }

    @Test func aLongKeyIsRefusedWithItsLengthAndTheLimit() async throws {
        let world = try await world(actions: ["write"])
        let owner = try await Asker(world, as: "own")
        let put = WriteOperation(
            kind: .put, dataset: owner.preamble.dataset, key: Array(repeating: 0x6B, count: 161),
            fields: [.init(FieldID(1), .string("x"))])
        let write = Write(batch: [put], preamble: owner.preamble, session: .none, sequence: 0)
        let detail = "the key has 161 bytes, but a new key in a dataset with indexes has at most 160: "
        let expected = WireError(.invalidRequest, operation: 0, detail: detail + "choose a shorter key")
        #expect(try await owner.client.answer(try owner.send(write)).error == expected)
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
