import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A load takes effect as a whole or not at all.
@Suite struct LoadTests {
    private static let many: Int = Fixture.manyRows

    private func names(_ rows: [(key: String, name: String)]) -> [String: String] {
        Dictionary(uniqueKeysWithValues: rows)
    }

    @Test func stagedRowsChangeNothingAndASmallLoadNeedsNoStep() throws {
        let world = try Fixture.forLoads(records: 3)
        let (load, before) = (try TestLoad(world), try world.names())
        try load.stage(Fixture.rows(1..<5, "m"))
        #expect(try world.names() == before)
        #expect(try load.tryCommit() == nil)
        #expect(try load.stored?.phase == .done)
        #expect(world.store.applied.loadBits == 0)
        #expect(try world.names() == names(Fixture.rows(0..<1, "n") + Fixture.rows(1..<5, "m")))
        try world.expectSoundAndRepeatable()
    }

    @Test func aRepeatedCommitGetsTheFirstAnswerAndAnAbortComesTooLate() throws {
        let world = try Fixture.forLoads(records: 1)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<Self.many, "m"))
        try load.tryCommit()
        let first = world.store.applied.position.index
        #expect(try load.send(.verb(.commit(.init()))) == .written(first))
        try load.send(.verb(.abort))
        #expect(try load.stage([world.firm("late", "x")])?.reason == .loadOutdated)
        try world.finishLoads()
        #expect(try world.names() == names(Fixture.rows(0..<Self.many, "m")))
    }

    @Test(arguments: [10, 60_000]) func anAbortedLoadLeavesNoRow(_ rows: Int) throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        try load.stage((0..<rows).map { ("canary\($0)", "x") })
        try load.send(.verb(.abort))
        #expect(try load.tryCommit()?.reason == .loadOutdated)
        try world.finishLoads()
        #expect(try load.stored?.phase == .aborted)
        #expect(try !world.holds("canary"))
    }

    @Test func anIdleLoadExpiresAndThenItsOutcome() throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        try load.stage([("canary", "x")])
        let tick = Command.indexStep(index: .max), start = world.store.applied.time.milliseconds
        try world.apply(tick, time: start + Limits.loadIdleMilliseconds - 60_000)
        #expect(try load.stored?.phase == .staging)
        try world.apply(tick, time: start + Limits.loadIdleMilliseconds + 60_000)
        #expect(try load.stored?.phase == .aborted)
        try world.apply(tick, time: start + 2 * Limits.loadOutcomeMilliseconds)
        #expect(try !world.dump().contains { $0.database == Fixture.loadsPlace })
    }

    @Test func aPrincipalHasBoundedLoadsAndTheOldestGoes() throws {
        let world = try Fixture.forLoads()
        let loads = try (0...Limits.stagingLoads).map { _ in try TestLoad(world) }
        #expect(
            try loads.map { try $0.stored?.phase } == [.aborted]
                + Array(repeating: .staging, count: Limits.stagingLoads))
    }

    @Test func aCommitIsRefusedIfABatchIsMissingOrUnknown() throws {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<2, "m"))
        #expect(try load.tryCommit { $0.sum += 1 }?.reason == .loadOutdated)
        #expect(try world.names().isEmpty)
    }

    @Test func aLoadThatSkippedRowsCannotCommitAfterAnotherOfItsWriter() throws {
        let world = try Fixture.forLoads(records: 2)
        let (skipping, plain, other) = (try TestLoad(world), try TestLoad(world), try TestLoad(world))
        try other.stage([("k0000", "other")])
        try other.finish()
        #expect(try skipping.tryCommit { $0.reliesOnDataset = true }?.reason == .loadOutdated)
        #expect(try plain.tryCommit() == nil)
    }

    @Test func aLoadThatWaitsForItsQueryOutlastsTheNextOne() throws {
        let world = try Fixture.forLoads()
        let (waiting, killed) = (try TestLoad(world), try TestLoad(world))
        try killed.stage([("k", "x")])
        try world.apply(Command.indexStep(index: .max), time: world.store.applied.time.milliseconds + 120_000)
        _ = try TestLoad(world)
        #expect(try [waiting, killed].map { try $0.stored?.phase } == [.staging, .aborted])
    }

    @Test(arguments: ["a/sys", "a/second"])
    func aLoadWithoutRowsOutdatesTheOwnersOthersToo(_ writer: String) throws {
        let world = try Fixture.forLoads(records: 2)
        try world.edit(.principal, ["code": "second", "agency": "a"])
        let (older, unchanged) = (try TestLoad(world), try TestLoad(world, as: writer))
        try older.stage([("k0000", "older")])
        try unchanged.finish()
        #expect(try older.tryCommit { $0.reliesOnDataset = true }?.reason == .loadOutdated)
    }

    @Test func aWritersNextLoadWaitsForItsRunningOneAndKeepsTheirOrder() throws {
        let world = try Fixture.forLoads(records: 1)
        let (large, small) = (try TestLoad(world), try TestLoad(world))
        try large.stage(Fixture.rows(0..<Self.many, "m"))
        try small.stage([("k2000", "last")])
        try large.tryCommit()
        #expect(throws: Fixture.Refused.self) { try TestLoad(world) }
        try small.finish()
        #expect(try world.names()["k2000"] == "last")
        #expect(try large.rejects.isEmpty)
        #expect(try small.rejects.isEmpty)
    }

    // MARK: Rights and schemas

    private func allowWriting(_ world: Fixture) throws {
        try world.edit(
            .agreement,
            [
                "code": "w", "dataset": "firms", "consumer": "b/sys", "actions": ["get", "scan", "write"],
                "fields": "*", "purpose": "p",
            ])
    }

    @Test(arguments: [true, false]) func aRevocationStopsALoadOnlyBeforeItsCommit(_ isBefore: Bool) throws {
        let world = try Fixture.forLoads()
        try allowWriting(world)
        let load = try TestLoad(world, as: "b/sys")
        try load.stage(Fixture.rows(0..<Self.many, "m"))
        if !isBefore { try #require(try load.tryCommit() == nil && world.stepLoads()) }
        #expect(try world.ownersLoad.state == .idle, "no reader waits for another writer")
        try world.edit(.agreement, ["code": "w"], .revoke)
        if isBefore { #expect(try load.tryCommit()?.reason == .denied) }
        try world.finishLoads()
        #expect(try world.names().count == (isBefore ? 0 : Self.many))
    }

    @Test func aNewFieldOutdatesALoadAndWaitsForOneThatIsCommitted() throws {
        let world = try Fixture.forLoads(records: 1)
        func add(_ name: String) throws { try world.editFields { $0.append(Fixture.field(name)) } }
        let first = try TestLoad(world)
        try add("one")
        #expect(try first.tryCommit()?.reason == .loadOutdated)
        let second = try TestLoad(world)
        try second.stage(Fixture.rows(0..<Self.many, "m"))
        try second.tryCommit()
        #expect(throws: Fixture.Refused.self) { try add("two") }
        #expect(throws: Fixture.Refused.self) { try world.declare([Fixture.index("note")]) }
        try world.declare([])
        try world.finishLoads()
        try add("two")
        #expect(try world.names().count == Self.many)
    }

    @Test func aStepKeepsARecordThatWasWrittenAfterTheLoadBeganToApply() throws {
        let world = try Fixture.forLoads(records: 1)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<Self.many, "m"))
        try load.tryCommit()
        _ = try world.stepLoads()
        #expect(try world.ownersLoad.state == .applying)
        _ = try world.write([world.firm("k2000", "corrected")])
        try world.finishLoads()
        #expect(try world.names()["k2000"] == "corrected")
        #expect(try load.rejects == [2_001: .conflict])
        #expect(try world.ownersLoad.state == .idle)
    }

    // MARK: Unique values

    @Test func rowsSwapUniqueValuesBesideARealDuplicate() throws {
        let world = try Fixture.forLoads(records: 4)
        let load = try TestLoad(world)
        for row in [("k0000", "n1"), ("new", "n3"), ("k0001", "n2"), ("k0002", "n0")] { try load.stage([row]) }
        try load.finish()
        #expect(try world.names() == ["k0000": "n1", "k0001": "n2", "k0002": "n0", "k0003": "n3"])
        #expect(try load.rejects == [2: .duplicate])
        try world.expectSoundAndRepeatable()
    }

    @Test func deletionsFreeUniqueValuesFirst() throws {
        let world = try Fixture.forLoads(records: 1)
        let load = try TestLoad(world)
        try load.stage([("new", "n0")])
        try load.stage(
            [WriteOperation(kind: .delete, dataset: world.dataset("firms"), key: Array("k0000".utf8))], order: 0)
        try load.finish()
        #expect(try world.names() == ["new": "n0"])
    }

    @Test(arguments: [true, false]) func aFirstLoadBuildsItsIndexesAfterwardsAndKeepsTheFirstLine(_ buildsEarly: Bool)
        throws
    {
        let world = try Fixture.forLoads()
        let load = try TestLoad(world)
        // Keys descend, so the first line is not the least key.
        var rows = Array(Fixture.rows(0..<Self.many, "m").reversed())
        for line in [3, 1_500, 2_000] { rows[line].name = rows[line == 3 ? 2 : 7].name }
        try load.stage(rows)
        try load.tryCommit()
        while try world.stepLoads(), try load.stored?.phase != .done {
            #expect(try world.ownersLoad.state == .exclusive)
            #expect(try world.refusal(world.firm("other", "x"))?.reason == .loading)
            while buildsEarly, world.store.hasIndexWork { try world.store.workOnIndexes(mayGrow: true) }
            if try load.stored?.phase == .applying { #expect(try world.entryKeys.isEmpty) }
        }
        #expect(try load.rejects == [4: .duplicate, 1_501: .duplicate, 2_001: .duplicate])
        for line in [2_000, 1_500, 3] { rows.remove(at: line) }
        #expect(try world.names() == names(rows))
        #expect(try world.status().duplicates == 0)
        #expect(try world.refusal(world.firm("other", rows[0].name))?.reason == .duplicate)
        try world.expectSoundAndRepeatable()
    }

    @Test func aWriteThatWaitedForALoadSucceedsWithTheSameSequenceNumber() throws {
        let world = try Fixture.forLoads()
        try world.apply(.openSession(world.principal("a/sys")))
        let session = SessionID(world.store.applied.position.index.rawValue)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(0..<Self.many, "m"))
        try load.tryCommit()
        _ = try world.stepLoads()
        #expect(
            try world.write([world.firm("x", "x")], session: session, sequence: 1) == .rejected(Rejection(.loading)))
        try world.finishLoads()
        _ = try world.write([world.firm("x", "x")], session: session, sequence: 1)
        #expect(try world.names()["x"] == "x")
    }

    @Test func aReplayIsToldEveryRowThatALoadApplies() throws {
        let world = try Fixture.forLoads(records: 1)
        let load = try TestLoad(world)
        try load.stage(Fixture.rows(1..<Self.many + 1, "m") + [("duplicate", "n0")])
        try load.finish()
        let other = try Fixture()
        var keys: [String] = []
        for case .loaded(let rows)? in try other.store.stageReportingLoads(world.log) where rows.load == load.number {
            keys += rows.operations.map { String(decoding: $0.key, as: UTF8.self) }
        }
        try other.store.commit()
        #expect(keys == Fixture.rows(1..<Self.many + 1, "m").map(\.key))
    }
}
