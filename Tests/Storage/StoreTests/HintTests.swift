import Core
import Records
import Testing

@testable import Store

/// Applies the hints of the levels 6 and 7, to builds that level 5 has begun by steps.
@Suite struct HintTests {
    private func world(_ count: Int = 3_000, longKey: String? = nil) throws -> Fixture {
        let world = try Fixture.withFirms(count)
        try world.apply(.level(.five, actor: Fixture.admin))
        if let longKey { try world.send(world.firm(longKey)) }
        try world.declare([Fixture.index("name", unique: 1)])
        try world.apply(.level(.six, actor: Fixture.admin))
        return world
    }

    /// Hints for these of the records.
    private func hints(_ numbers: Range<Int>, _ world: Fixture) throws -> [Command] {
        try stride(from: numbers.lowerBound, to: numbers.upperBound, by: Limits.indexStepRecords).map { start in
            var hint = IndexHint(index: try world.indexes[0].id)
            for number in (start..<numbers.upperBound).prefix(Limits.indexStepRecords).reversed() {
                let key = Array(Fixture.key(number).utf8)
                hint.append(key.span.bytes)
            }
            return .indexHint(hint)
        }
    }

    private func hint(_ numbers: Range<Int>, _ world: Fixture) throws {
        for command in try hints(numbers, world) { try world.apply(command) }
    }

    @Test func hintsMakeTheIndexOfSteps() throws {
        let (hinted, stepped) = (try world(), try world())
        try hint(0..<3_000, hinted)
        #expect(try hinted.finishSteps() == 1 && stepped.finishSteps() == 5)
        #expect(try hinted.status() == stepped.status() && hinted.entryKeys == stepped.entryKeys)
    }

    /// The hints come from a sound leader. This node has one record under another key, or under none.
    @Test(arguments: [true, false]) func aNodeWhoseBuildEndsElsewhereIsDamaged(isRenamed: Bool) throws {
        let (leader, node) = (try world(), try world())
        for one in [leader, node] { try one.apply(.level(.seven, actor: Fixture.admin)) }
        let row = try #require(try node.dump().first { $0.key.suffix(5) == Array("k2001".utf8)[...] })
        try node.tamper(with: row.database, row.key, nil)
        if isRenamed { try node.tamper(with: row.database, row.key + [0x21], row.value) }
        let commands = try hints(0..<3_000, leader), last = Command.indexReady(try leader.indexes[0].id)
        for command in commands + [last] { try leader.apply(command) }
        #expect(try leader.status().isBuilt)
        let entries = (commands + [last]).enumerated().map { offset, command in
            LogEntry(
                index: LogIndex(node.store.applied.position.index.rawValue + UInt64(offset) + 1),
                term: node.store.applied.position.term, kind: .command, time: node.store.applied.time,
                payload: command.encoded())
        }
        if !isRenamed { _ = try node.store.apply(entries.dropLast()) }
        let error = #expect(throws: StoreError.self) {
            try node.store.apply(isRenamed ? entries.dropLast() : entries.suffix(1))
        }
        #expect(error?.isDamage == true)
    }

    @Test func stepsInsertWhatLostHintsHaveLeftOut() throws {
        let world = try world()
        try hint(1_000..<2_000, world)
        #expect(try world.rescanned() != nil && world.copyBySnapshot().status() == world.status())
        try world.finishSteps()
        #expect(try world.status().isUsable && world.status().entries == 3_000 && world.rescanned() != nil)
    }

    @Test func writesBetweenHintsAreIndexed() throws {
        let world = try world()
        try hint(0..<1_000, world)
        try world.send(world.removal("k2000"), world.firm("k2001", "a"), world.firm("z", "b"))
        try hint(1_000..<3_000, world)
        #expect(try world.finishSteps() == 1 && world.walked().prefix(2) == ["k2001", "z"] && world.rescanned() != nil)
    }

    @Test func valuesAreUniqueBeyondTheCursorToo() throws {
        let world = try world(600)
        try hint(0..<600, world)
        #expect(try !world.status().isBuilt && world.refusal(world.firm("k0598", "n599"))?.reason == .duplicate)
        #expect(try world.refusal(world.firm("k0598", "n599"), world.firm("k0599", "n598")) == nil)
        #expect(try world.status().duplicates == 0 && world.rescanned() != nil)
    }

    @Test(arguments: [false, true]) func onlyTheCursorCountsLongKeys(isDeleted: Bool) throws {
        let key = String(repeating: "z", count: Limits.indexedKeyBytes + 1)
        let world = try world(1_200, longKey: key)
        try hint(0..<1_200, world)
        if isDeleted { try world.send(world.removal(key)) }
        #expect(try world.status().longKeys == 0 && world.rescanned() != nil)
        try world.finishSteps()
        #expect(try world.status().longKeys == (isDeleted ? 0 : 1) && world.rescanned() != nil)
    }

    @Test func aDroppedIndexEndsItsBuild() throws {
        let world = try world()
        let late = try hints(2_000..<3_000, world)
        try hint(1_000..<2_000, world)
        try world.declare([])
        for command in late { try world.apply(command) }
        try world.finishSteps()
        #expect(try world.entryKeys.isEmpty && world.rescanned() != nil)
    }

    @Test func aHintNeedsLevel6AndIsBounded() throws {
        let old = try Fixture.withFirms()
        try old.apply(.level(.five, actor: Fixture.admin))
        #expect(throws: StoreError.self) { try old.apply(.indexHint(IndexHint(index: 1))) }
        let head: [UInt8] = [1, 15, 0, 0, 0, 7], most = [UInt8](repeating: 1, count: 2 * Limits.indexStepRecords)
        #expect(try Command(decoding: head + most).encoded() == head + most)
        for keys in [most + [1, 1], [0], [2, 65], [UInt8](repeating: 161, count: 162)] {
            #expect(throws: DecodingError.self) { try Command(decoding: head + keys) }
        }
    }
}
