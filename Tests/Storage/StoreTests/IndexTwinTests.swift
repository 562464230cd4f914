import Access
import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Level 4 replaces each index of folding 1 by its twin.
@Suite struct IndexTwinTests {
    private let byName: Document = Fixture.index("fold(name)", unique: 1)
    private let byOwner: Document = Fixture.index("district", "fold(owner)")

    /// A state just after the level was raised. No first step reaches the two spellings.
    private func raised(_ indexes: [Document], firms: Int = 520, isBuilt: Bool = true) throws -> Fixture {
        let world = try Fixture.withFirms(firms)
        try world.send(world.firm("x", "Cư M'gar"), world.firm("y", "Cư M’gar"))
        try world.declare(indexes)
        if isBuilt { try world.finishSteps() }
        #expect(try find(world).keys == ["y"])
        try world.apply(.level(.four, actor: Fixture.admin))
        return world
    }

    private func find(_ world: Fixture) throws -> (keys: [String], index: UInt32?) {
        let plan: AccessPlan = try world.following(as: "a/sys") { _, plan in plan }
        let query = try Query(.scan, filter: "fold(name) = 'cu m’gar'", through: plan)
        return try world.store.withReadView { view throws(StoreError) in
            var (search, keys): (QueryPlan, [String]) = (try view.search(query, through: plan), [])
            _ = try view.find(&search, from: .at([]), keys: ([], nil, []), examinedMax: 10_000) { key, _ in
                keys.append(key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) })
                return true
            }
            return (keys, search.effort.index)
        }
    }

    @Test func theOldIndexesAnswerUntilTheLastTwinIsBuilt() throws {
        let world = try raised([byName, byOwner, Fixture.index("note")])
        let numbers: [UInt32] = try world.indexes.map(\.id)
        try #require(try world.indexes.map(\.isReplaced) == [true, true, false, false, false])
        let policy: LogIndex = world.store.applied.policyIndex
        for twin in numbers[3...] {
            #expect(try find(world) == (["y"], numbers[0]))
            #expect(try world.refusal(world.firm("a", "N519"))?.reason == .duplicate)
            try world.declare([byName, byOwner, Fixture.index("note")])
            try world.edit(.dataset, ["code": "firms"])
            #expect(world.store.applied.policyIndex == policy)
            try world.apply(.indexStep(index: twin))
        }
        #expect(world.store.applied.policyIndex == world.store.applied.position.index)
        #expect(try world.indexes.map(\.id) == Array(numbers[2...]))
        #expect(try find(world) == (["x", "y"], numbers[3]))
        #expect(try world.status(1).duplicates == 1)
        #expect(try world.refusal(world.firm("a", "“N519”"))?.reason == .duplicate)
        try world.finishSteps()
        #expect(try world.entryKeys.count == 3 * 522)
        #expect(try world.rescanned() != nil)
    }

    @Test func aSmallOrUnindexedDatasetChangesAtOnce() throws {
        for indexes in [[], [byName]] {
            let world = try raised(indexes, firms: 3)
            #expect(try find(world).keys == ["x", "y"])
            #expect(try world.indexes.count == indexes.count)
        }
    }

    @Test func eightUnfinishedIndexesGetTwins() throws {
        let columns: [String] = ["district", "owner", "capital", "note"].flatMap { [$0, "fold(\($0))"] }
        let world = try raised(columns.map { Fixture.index("fold(name)", $0) }, isBuilt: false)
        #expect(try world.copyBySnapshot().indexes.count == 16)
        try world.finishSteps()
        #expect(try world.indexes.count == 8)
        #expect(try find(world).keys == ["x", "y"])
    }

    @Test func anIndexThatIsNoLongerListedGoesWithItsTwin() throws {
        let world = try raised([byName, byOwner])
        try world.declare([byOwner])
        #expect(try find(world) == (["y"], nil))
        #expect(try world.refusal(world.firm("a", "n519")) == nil)
        // A new index has folding 2, so it waits for the others.
        try world.declare([byOwner, Fixture.index("fold(name)")])
        let new: UInt32 = try world.indexes[2].id
        try world.apply(.indexStep(index: new))
        #expect(try find(world) == (["y"], nil))
        try world.declare([Fixture.index("fold(name)")])
        #expect(try find(world) == (["x", "y"], new))
    }

    @Test func aRestartAndASnapshotContinueTheBuild() throws {
        let world = try raised([byName, byOwner])
        try world.apply(.indexStep(index: try world.indexes[2].id))
        let (copy, copied) = (try world.copyBySnapshot(), world.log.count)
        try world.store.checkpoint()
        try world.reopen()
        for state in [world, copy] { #expect(try find(state) == (["y"], state.indexes[0].id)) }
        try world.finishSteps()
        _ = try copy.store.apply(Array(world.log[copied...]))
        #expect(try copy.store.digest() == world.store.digest())
        #expect(try find(copy).keys == ["x", "y"])
    }

    @Test func aPositionOfWatchOutlastsTheChangeOfFolding() throws {
        let world = try Fixture.withFirms(520, byName)
        try world.edit(.dataset, ["code": "firms", "changes": true])
        let (cursor, rights) = (world.end, try world.following { _, plan in plan.rights })
        try world.apply(.level(.four, actor: Fixture.admin))
        try world.finishSteps()
        #expect(try world.canContinue(after: cursor))
        #expect(try world.following { _, plan in (plan.rights, plan.folding) } == (rights, .two))
    }

    @Test func theEstimateIsAboveWhatATwinTakesAndBelowThreeTimesThat() throws {
        let world = try Fixture.withFirms(2_000)
        func needed() throws -> Int {
            try world.store.withReadView { view throws(StoreError) in try view.bytesNeeded(toRaiseTo: .four) }
        }
        let without: Int = try needed()
        try world.declare([byName])
        try world.finishSteps()
        let generation: Generation = world.store.open.generation
        let taken: Int = try generation.environment.beginRead().bytes(generation.databases[.indexes])
        #expect((taken..<3 * taken).contains(try needed() - without))
    }
}
