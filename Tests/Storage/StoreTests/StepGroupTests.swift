import Core
import Records
import TestSeed
import Testing

@testable import Store

/// However steps are grouped, the state is the one that they make one by one.
@Suite struct StepGroupTests {
    @Test(arguments: 0..<4) func groupsMakeTheStateOfSingleSteps(round: Int) throws {
        var dice = SeededRandom(seed: TestSeed.value(round: round))
        let worlds = [try Fixture.withFirms(4_000), try Fixture.withFirms(4_000)]
        func update(_ number: Int) throws -> WriteOperation {
            try worlds[0].update(Fixture.key(number), 2, "d\(Int.random(in: 0..<3_000, using: &dice))")
        }
        let districts = try (0..<4_000).map(update)
        for world in worlds {
            try world.apply(.level(.five, actor: Fixture.admin))
            _ = try world.write(districts)
            try world.declare([Fixture.index("district", unique: 1), Fixture.index("name")])
        }
        let (indexes, owner) = (try worlds[0].indexes.map(\.id), try worlds[0].principal("a/sys"))
        var time = worlds[0].store.applied.time.milliseconds
        while try worlds[0].nextWork() != nil {
            var entries: [LogEntry] = []
            for _ in 0..<3 {
                var command = Command.indexStep(
                    index: indexes[Int.random(in: 0...1, using: &dice)],
                    recordsMax: Bool.random(using: &dice) ? nil : .random(in: 0...255, using: &dice))
                if Int.random(in: 0..<3, using: &dice) == 0 {
                    let operation = try update(Int.random(in: 0..<4_000, using: &dice))
                    command = .write(
                        WriteCommand(
                            principal: owner, session: .none, sequence: 0, policyIndex: LogIndex(0),
                            operations: [operation]))
                }
                for _ in 0..<Int.random(in: 1...4, using: &dice) {
                    // Some groups span the end of a minute, at which leftovers are removed.
                    time += 25_000
                    entries.append(worlds[0].entry(command, time: time))
                }
            }
            let single = try entries.flatMap { try worlds[0].store.apply([$0]) }
            #expect(try worlds[1].store.apply(entries) == single)
            let rows = try worlds.map { try $0.dump().map { $0.key + $0.value } }
            let isSame = rows[0] == rows[1]
            try #require(isSame)
        }
        #expect(try worlds[1].status().duplicates > 1_000)
    }
}
