import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Nothing of a deleted record stays in the state, although nobody writes again.
@Suite struct LeftoverTests {
    /// A record was written and deleted. Its district is a deciding field.
    private func world(at level: Level = .four) throws -> Fixture {
        let world: Fixture = try Fixture.withChanges(at: level)
        try world.declare([Fixture.index("name")])
        try world.send(world.firm("KEY", "NAME", "DISTRICT"))
        try world.send(world.removal("KEY"))
        return world
    }

    private func leftovers(_ world: Fixture) throws -> [String] { try ["KEY", "NAME", "DISTRICT"].filter(world.holds) }

    @Test func storedChangesExpireByTimeAlone() throws {
        let world: Fixture = try world()
        try world.pass(to: Limits.changeMilliseconds)
        try world.apply(.indexStep(index: Sweep.changes))
        #expect(try leftovers(world) == ["KEY", "DISTRICT"])
        try world.pass(to: Limits.changeMilliseconds + 10_000)
        #expect(try leftovers(world).isEmpty)
    }

    @Test func stepsRemoveABacklogOfExpiredChanges() throws {
        let world: Fixture = try world(), padding: String = String(repeating: "x", count: 250)
        _ = try world.write((0..<1_100).map { try world.firm(Fixture.key($0), nil, padding) })
        try world.pass(to: Limits.changeMilliseconds + 120_000)
        #expect(try world.finishSteps() == 1)
        #expect(try world.changeRows == 0)
    }

    @Test(arguments: [Level.three, .four], [false, true])
    func changesThatNobodyCanReadGoAtOnce(level: Level, deletesDataset: Bool) throws {
        let world: Fixture = try world(at: level)
        if deletesDataset {
            try world.edit(.agreement, ["code": "g"], .revoke)
            try world.edit(.agreement, ["code": "g"], .delete)
            try world.edit(.dataset, ["code": "firms"], .delete)
        } else {
            try world.edit(.dataset, ["code": "firms", "changes": false])
        }
        try world.apply(.level(.four, actor: Fixture.admin))
        try world.finishSteps()
        #expect(try leftovers(world).isEmpty)
        #expect(try world.isReproducible())
    }

    @Test func changesThatAreSwitchedOffFreeTheirPages() throws {
        let world = try Fixture.withChanges(at: .newest), padding = String(repeating: "x", count: 120)
        _ = try world.write((0..<2_000).map { try world.firm(Fixture.key($0) + padding) })
        func bytes() throws -> Int {
            try world.store.withReadView { view throws(StoreError) in try view.changeBytes() }
        }
        let before = try bytes()
        try world.edit(.dataset, ["code": "firms", "changes": false])
        try world.finishSteps()
        #expect(try bytes() < before / 2 && world.isReproducible())
    }

    @Test func cursorsLeaveDeletedKeys() throws {
        let world: Fixture = try Fixture.withFirms(520, Fixture.index("name"))
        try world.apply(.level(.four, actor: Fixture.admin))
        try world.editFields(removed: ["note"])
        try world.sweepFirms()
        let keys: [String] = [Limits.sweepStepRows - 1, Limits.indexStepRecords - 1].map(Fixture.key)
        for key in keys { try world.send(world.removal(key)) }
        #expect(try keys.filter(world.holds) == keys)
        try world.pass(to: 60_000)
        #expect(try keys.filter(world.holds).isEmpty)
        for key in keys { try world.send(world.firm(key)) }
        try world.finishSteps()
        #expect(try world.status().entries == 520)
        #expect(try world.isReproducible())
    }

    @Test(arguments: [Level.three, .four]) func theHashOfADuplicateGoesWithItsIdleSession(level: Level) throws {
        let world: Fixture = try Fixture.withChanges(at: level), hour: Int64 = Limits.sessionIdleMilliseconds
        try world.declare([Fixture.index("name", unique: 1)])
        try world.apply(.openSession(try world.principal("a/sys")))
        let session: SessionID = SessionID(world.store.applied.position.index.rawValue)
        let twins: [WriteOperation] = try ["1", "2"].map { try world.firm($0, "NAME") }
        let outcome: CommandOutcome? = try world.write(twins, session: session, sequence: 1, time: hour)
        guard case .rejected(let refusal)? = outcome else { throw Fixture.Refused(outcome: outcome) }
        try world.pass(to: 2 * hour)
        #expect(try world.holds(refusal.text))
        #expect(try world.isReproducible())
        try world.pass(to: 2 * hour + 60_000)
        #expect(try world.holds(refusal.text) == (level == .three))
    }
}
