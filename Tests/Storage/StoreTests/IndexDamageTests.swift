import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Damaged entries as questions and rescans meet them, and a build that a restoration interrupts.
@Suite struct IndexDamageTests {
    typealias Asked = QuestionWorld.Asked

    @Test func aQuestionThatMeetsAnEntryWithABadChecksumFailsAndOthersAreAnswered() throws {
        let world = try QuestionWorld(seed: 1, rights: [])
        try world.index([["commune", "day"]])
        try world.set(QuestionWorld.keys.enumerated().map { ($1, [.string("219"), .null, .int64(Int64($0))]) })
        try world.fixture.tamper(world.fixture.entryKeys[7], [0, 0, 0, 0])
        let commune = "commune = '219'"
        let questions = [
            Asked(filter: commune + " AND day = 7"), Asked(filter: commune + " AND day < 20"),
            Asked(filter: commune, order: "day"), Asked(filter: commune, order: "day DESC"),
            Asked(action: .count, filter: commune), Asked(action: .count, group: "commune"),
        ]
        for asked in questions {
            for step in [40, 20_000] {
                #expect(throws: IndexKey.damage, "\(asked)") { try world.ask(asked, as: "a/sys", step: step) }
            }
        }
        #expect(try world.ask(Asked(filter: commune + " AND day = 30"), as: "a/sys")?.0.keys == ["k30"])
    }

    @Test(arguments: ["altered", "removed", "added"], [0, 1])
    func aRescanNamesTheIndexWithAnEntryThatIs(_ what: String, place: Int) throws {
        let world = try Fixture.withFirms(3, Fixture.index("name"), Fixture.index("owner"))
        let key = try world.entryKeys[3 * place + 1], number = try world.indexes[place].id
        switch what {
        case "altered": try world.tamper(key, [0, 0, 0, 0])
        case "removed": try world.tamper(key, nil)
        default: try world.tamper(key + [0x41], IndexKey.prefix(of: CRC32C.of(key + [0x41])))
        }
        let error = #expect(throws: StoreError.self) { try world.rescanned() }
        #expect(error?.isDamage == true && error.map { "\($0)" }?.contains(" index \(number) ") == true)
    }

    @Test func aBuildGoesOnFromItsCursorAfterARestoration() throws {
        let (world, restored) = (try Fixture.withFirms(1_100, Fixture.index("name", unique: 1)), try Fixture())
        let source = try world.store.exportSnapshot(), sink = try restored.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try sink.prepare(founding: Founding(after: source.header, with: .empty, now: 0))
        try restored.store.install(sink)
        #expect(try restored.status() == world.status() && restored.status().entries == 512)

        for _ in 0..<(try world.finishSteps()) {
            let (applied, index) = (restored.store.applied, try #require(try restored.nextWork()))
            let step = LogEntry(
                index: applied.position.index.next, term: Term(2), kind: .command, time: applied.time,
                payload: Command.indexStep(index: index).encoded())
            _ = try restored.store.apply([step])
        }
        #expect(try restored.status().isUsable && restored.status() == world.status())
        #expect(try restored.entryKeys == world.entryKeys && restored.rescanned() != nil)
    }
}
