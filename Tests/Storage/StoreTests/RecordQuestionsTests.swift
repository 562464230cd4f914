import Core
import Records
import Testing

@testable import Store

@Suite struct RecordQuestionsTests {
    private static let newYear = Int64(CalendarDate(year: 2_026, month: 1, day: 1)?.day ?? 0) * 86_400_000 - 25_200_000

    /// House `i` has district `i % 7` unless `i % 3 == 0`, and a capital if `i % 5 == 0`. Districts 2 and 6 are gone.
    private func world(houses: Int) throws -> Fixture {
        let world = try Fixture()
        try world.makeWorld()
        _ = try world.write(try (0..<7).map { try world.put("units", "u\($0)", []) })
        for start in stride(from: 0, to: houses, by: 500) {
            let operations = try (start..<min(houses, start + 500)).map { i in
                var fields: [(UInt16, Value)] = [(1, .string("house"))]
                if i % 3 != 0 { fields.append((2, .string("u\(i % 7)"))) }
                if i % 5 == 0 { fields.append((4, .int64(0))) } else if i % 5 == 1 { fields.append((4, .null)) }
                return try world.put("houses", "h\(i)", fields)
            }
            // The last millisecond of 2025 in Vietnam, and then the first of 2026.
            _ = try world.write(operations, time: start < 1_000 ? Self.newYear - 1 : Self.newYear)
        }
        _ = try world.write(try ["u2", "u6"].map { try world.put("units", $0, [], kind: .delete) })
        return world
    }

    private func questions(_ world: Fixture) throws -> RecordQuestions {
        RecordQuestions(
            dataset: try world.dataset("houses"),
            [
                .hasNone(FieldID(1)), .hasNone(FieldID(2)), .isNotListed(FieldID(2), list: try world.dataset("units")),
                .hasNone(FieldID(4)), .hasNone(FieldID(3)), .hasValue(FieldID(2)),
            ])
    }

    @Test(arguments: [0, 1, Limits.questionRecords, 2 * Limits.questionRecords + 1])
    func countsEqualAnIndependentCount(_ houses: Int) throws {
        let world = try world(houses: houses)
        var asked = try questions(world)
        var snapshots = 1
        while try asked.askNext(world.store) { snapshots += 1 }
        let all = 0..<houses
        let expected: [Int] = [
            0, all.count { $0 % 3 == 0 }, all.count { $0 % 3 != 0 && [2, 6].contains($0 % 7) },
            all.count { $0 % 5 != 0 }, houses, all.count { $0 % 3 != 0 },
        ]
        #expect(asked.counts.map { Int($0) } == expected)
        #expect(snapshots == houses / Limits.questionRecords + 1)
        #expect(asked.years[2_025, default: 0] == UInt64(min(houses, 1_000)))
        #expect(asked.years[2_026, default: 0] == UInt64(max(0, houses - 1_000)))
        #expect(asked.newest?.milliseconds == (houses == 0 ? nil : houses == 1 ? Self.newYear - 1 : Self.newYear))
    }

    @Test func aRecordThatIsWrittenBetweenSnapshotsCountsOnce() throws {
        let houses = Limits.questionRecords + 500
        let world = try world(houses: houses)
        var asked = try questions(world)
        let goesOn = try asked.askNext(world.store)
        #expect(goesOn && world.store.openReadViews == 0)
        // The first key and the last.
        _ = try world.write(try ["h0", "h999"].map { try world.put("houses", $0, [(1, .string("again"))]) })
        try asked.ask(world.store)
        #expect(asked.years.values.reduce(0, +) == UInt64(houses))
    }
}
