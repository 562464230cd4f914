import Catalogue
import Core
import Records
import Testing

@testable import Store

/// A replaced unique index stays in force until its successor is built.
@Suite struct ReplacedIndexTests {
    private let byName: Document = Fixture.index("name", unique: 1)
    private let wider: Document = Fixture.index("name", "district", unique: 1)

    /// More firms than one step indexes, with indexes that were built at level 3.
    private func world(_ indexes: [Document], at level: Level = .four) throws -> Fixture {
        let world = try Fixture.withFirms(520)
        try world.declare(indexes)
        try world.finishSteps()
        try world.apply(.level(level, actor: Fixture.admin))
        try world.finishSteps()
        return world
    }

    /// Whether the name of the last firm is refused, which no first step reaches.
    private func isUnique(_ world: Fixture) throws -> Bool {
        try world.refusal(world.firm("a", "n519"))?.reason == .duplicate
    }

    @Test(arguments: [
        Fixture.index("name", "district", unique: 1), Fixture.index("fold(name)", unique: 1),
        Fixture.index("district", "name", unique: 2),
    ])
    func itGoesWithTheLastStepOfItsSuccessor(_ successor: Document) throws {
        let world = try world([byName])
        try world.declare([successor])
        #expect(try isUnique(world))
        #expect(try world.catalogue.document(of: .dataset, code: "firms")?["indexes"] == [successor])
        let policy: LogIndex = world.store.applied.policyIndex
        try world.declare([successor])
        try world.edit(.dataset, ["code": "firms"])
        #expect(world.store.applied.policyIndex == policy)
        try world.apply(.indexStep(index: try #require(try world.nextWork())))
        #expect(try world.indexes.map(\.isReplaced) == [false])
        #expect(world.store.applied.policyIndex == world.store.applied.position.index)
        try world.finishSteps()
        #expect(try world.entryKeys.count == 520)
        #expect(try world.rescanned() != nil)
    }

    @Test func itOutlastsASecondReplacementAndComesBackBuilt() throws {
        let world = try world([byName])
        let first: [IndexDefinition] = try world.indexes
        try world.declare([wider])
        try world.declare([Fixture.index("name", "owner", unique: 1)])
        #expect(try world.indexes.map(\.isReplaced) == [true, false])
        #expect(try isUnique(world))
        try world.declare([byName])
        #expect(try world.indexes == first)
        #expect(try world.status().isUsable)
    }

    @Test func allEightAreReplacedAgainAndAgain() throws {
        let columns: [String] = ["name", "district", "owner", "capital"].flatMap { [$0, "fold(\($0))"] }
        let world = try world(columns.map { Fixture.index($0, unique: 1) })
        for second in ["note", "fold(note)", "note"] {
            try world.declare(columns.map { Fixture.index($0, second, unique: 1) })
            #expect(try world.indexes.count == 16)
            #expect(try isUnique(world))
        }
        try world.finishSteps()
        #expect(try world.indexes.count == 8)
    }

    @Test func aRestartAndASnapshotKeepIt() throws {
        let world = try world([byName])
        try world.declare([wider])
        let (copy, copied) = (try world.copyBySnapshot(), world.log.count)
        try world.store.checkpoint()
        try world.reopen()
        #expect(try isUnique(world))
        try world.finishSteps()
        #expect(try isUnique(world))
        _ = try copy.store.apply(Array(world.log[copied...]))
        #expect(try copy.store.digest() == world.store.digest())
    }

    @Test func itGoesAtOnceWithoutASuccessorOrBelowLevel4() throws {
        for (level, last) in [(Level.four, Fixture.index("name", "district")), (.three, wider)] {
            let world = try world([byName], at: level)
            try world.declare([wider])
            try world.declare([last])
            #expect(try world.indexes.count == 1)
            #expect(try !isUnique(world))
        }
    }
}
