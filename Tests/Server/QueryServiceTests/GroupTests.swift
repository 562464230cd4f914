import Core
import Disclosures
import KhoClient
import Records
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// Counts by groups, from records and from entries.
@Suite(.serialized) struct GroupTests {
    /// `shops`, of which `near/sys` sees `unit` everywhere and `ill` in unit `u0`. Shop n is in unit n modulo `units`.
    private func world(
        shops: Int, units: Int = 3, padding: Int = 0, settings: (inout QuerySettings) -> Void = { _ in }
    ) async throws -> World {
        let world = try await World.logged(houses: 0, settings: settings)
        try await world.change(
            .dataset,
            [
                "code": "shops", "owner": "own", "class": "sharedOnRequest",
                "fields": [
                    ["name": "unit", "kind": "string", "sensitivity": "public", "codeList": "units"],
                    ["name": "ill", "kind": "bool", "sensitivity": "sensitive"],
                    ["name": "name", "kind": "string", "sensitivity": "public"],
                ],
            ])
        try await world.agree("near-ill", "near/sys", on: "shops", where: "unit = 'u0'")
        try await world.change(
            .agreement,
            [
                "code": "near-units", "dataset": "shops", "consumer": "near/sys", "actions": ["count"],
                "fields": ["unit"], "purpose": "test",
            ])
        let (client, list) = (try await world.client("own"), try world.dataset("units"))
        defer { client.close() }
        let codes = (0..<units).map { "u\($0)" + String(repeating: "x", count: padding) }
        _ = try await client.batch(codes.map { WriteOperation(kind: .put, dataset: list, key: Array($0.utf8)) })
        _ = try await client.batch(try (0..<shops).map { try shop($0, in: codes[$0 % units], world) })
        return world
    }

    private func shop(_ number: Int, in unit: String, _ world: World) throws -> WriteOperation {
        WriteOperation(
            kind: .put, dataset: try world.dataset("shops"), key: World.key(number),
            fields: [.init(FieldID(1), .string(unit)), .init(FieldID(2), number == 0 ? .null : .bool(number % 2 == 0))])
    }

    private func text(_ counted: Counted) -> String {
        "\(counted.records):" + counted.groups.map { " \($0.value.text ?? "null") \($0.records)" }.joined()
    }

    @Test(arguments: [[], [["unit", "ill"]], [["unit"], ["ill"]]])
    func groupsAreTheSameWithAndWithoutIndexesAndTheTotalHasWhatIsWithheld(_ indexes: [[String]]) async throws {
        let world = try await world(shops: 13) { ($0.examinedMax, $0.stepMilliseconds) = (1, .infinity) }
        try await world.index(indexes, of: "shops")
        let (owner, near) = (
            try await Asker(world, as: "own", about: "shops"), try await Asker(world, as: "near", about: "shops")
        )
        #expect(text(try await near.count(by: "unit")) == "13: u0 5 u1 4 u2 4")
        #expect(try world.lines().isEmpty)
        let ill = try await near.count(by: "ill")
        #expect(text(ill) == "13: null 1 false 2 true 2")
        var tally = CountTally()
        tally.add(ill)
        #expect(tally.groups.last == KhoGroup(value: .withheld, records: 8))
        let line = try #require(try world.lines().first)
        #expect(line.event == .asked && line.fields == ["ill"] && line.selection == [.init("group", "ill")])
        #expect(text(try await owner.count(by: "ill")) == "13: null 1 false 6 true 6")
        #expect(text(try await owner.count("ill = true", by: "unit")) == "6: u0 2 u1 2 u2 2")
        #expect(text(try await owner.count("name = 'x'", by: "unit")) == "0:")
        #expect(text(try await owner.count(by: "name")) == "13: null 13")
        try await until("no snapshot is kept") { world.store.openReadViews == 0 }
        await world.stop()
    }

    @Test func aGroupByACodeListThatTheCallerDoesNotSeeIsOneWithoutAList() async throws {
        let world = try await world(shops: 3)
        try await world.change(.dataset, ["code": "units", "class": "sharedOnRequest"])
        let near = try await Asker(world, as: "near", about: "shops")
        #expect(text(try await near.count(by: "unit")) == "1: u0 1")
        await world.stop()
    }

    @Test(arguments: [[], [["unit"]]])
    func groupsThatExceedTheFrameGoOnByATokenThatIsBoundToTheGroup(_ indexes: [[String]]) async throws {
        let world = try await world(shops: 400, units: 200, padding: 400) { $0.stepMilliseconds = .infinity }
        try await world.index(indexes, of: "shops")
        let owner = try await Asker(world, as: "own", about: "shops", frameBytes: 64 << 10)
        var (sums, token, steps) = ([Value: UInt64](), [UInt8](), 0)
        repeat {
            let step = try await owner.count(by: "unit", after: token)
            for group in step.groups { sums[group.value, default: 0] += group.records }
            (token, steps) = (step.token, steps + 1)
            guard steps == 1 else { continue }
            #expect(try await failure { try await owner.count(by: "ill", after: token) }?.code == .invalidToken)
        } while !token.isEmpty
        #expect(steps == 3 && sums.count == 200 && sums.values.allSatisfy { $0 == 2 })
        await world.stop()
    }

    /// More counts than a loop keeps snapshots for, each of many steps, while shops move between two units.
    @Test func aRecordThatMovesDuringACountIsCountedOnce() async throws {
        let world = try await world(shops: 300) { ($0.examinedMax, $0.stepMilliseconds) = (2, .infinity) }
        try await world.index([["unit"]], of: "shops")
        let client = try await world.client("own")
        let moves = try ["u0", "u2"].map { unit in try (0..<100).map { try shop($0 * 3, in: unit, world) } }
        let mover = Task { while !Task.isCancelled { for batch in moves { _ = try await client.batch(batch) } } }
        var askers: [Asker] = []
        for _ in 0..<3 { askers.append(try await Asker(world, as: "own", about: "shops")) }
        let streams = try askers.flatMap { asker in
            try (0..<4).map { _ in
                (asker, try asker.send(Count(preamble: asker.preamble, selection: Selection(), group: "unit")))
            }
        }
        for (asker, stream) in streams {
            let counted: Counted = try await asker.answer(to: stream)
            #expect(counted.records == 300 && counted.groups.map(\.records).reduce(0, +) == 300)
        }
        mover.cancel()
        _ = await mover.result
        client.close()
        try await until("no snapshot is kept") { world.store.openReadViews == 0 }
        await world.stop()
    }

    @Test func aLoopKeepsFewSnapshotsAndNoneForLong() async throws {
        let world = try await World()
        var (views, now) = (KeptViews(), MonotonicTime.now())
        var places = try (0...KeptViews.most).compactMap { _ in try views.keep(world.store, at: now) }
        #expect(places.count == KeptViews.most)
        places.removeLast()
        places += try [views.keep(world.store, at: now.adding(milliseconds: 1_000))].compactMap { $0 }
        now = now.adding(milliseconds: UInt64(KeptViews.millisecondsMax) + 1)
        views.sweep(now)
        #expect(places.map { $0.view != nil } == [false, false, false, true])
        places.removeAll()
        await world.stop()
    }
}
