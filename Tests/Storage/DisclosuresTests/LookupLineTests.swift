import Core
import TestSeed
import Testing

@testable import Disclosures

/// A log with one line for each lookup, against its twin with an `asked` and a `read` line.
@Suite struct LookupLineTests {
    private let short: WrittenLog
    private let long: WrittenLog

    init() throws {
        (short, long) = (try WrittenLog(), try WrittenLog())
        var random: SeededRandom = SeededRandom(seed: TestSeed.value)
        func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }
        var (one, two): ([DisclosureLine], [DisclosureLine]) = ([], [])
        for id: UInt64 in 1...300 {
            let numbers: [String] = (0..<pick([1, 1, 3])).map { _ in pick(["0241", "0242", "0243"]) }
            let agency: String = pick(["thue", "y-te"])
            var read = WrittenLog.read(numbers.map { "k" + $0 }, pick([numbers, numbers, []]), by: agency)
            var asked = WrittenLog.read([], by: agency)
            let filter: String = pick(["id = '0241'", "id = '0244'", "fold(name) = 'hoa le'"])
            (read.id, read.fields) = (id, ["id", "name"])
            (asked.event, asked.id, asked.fields, asked.selection) = (.asked, id, ["id"], [.init("filter", filter)])
            var lookup: DisclosureLine = read
            (lookup.askedFields, lookup.selection) = (asked.fields, asked.selection)
            var dropped: DisclosureLine = DisclosureLine(.dropped, principal: read.principal)
            dropped.id = id
            one += [lookup] + (id % 7 == 0 ? [dropped] : [])
            two += [asked, read] + (id % 7 == 0 ? [dropped] : [])
        }
        try short.add(one)
        try long.add(two)
    }

    @Test(arguments: [false, true]) func searchesFindTheSameRows(showsAll: Bool) throws {
        let questions: [(inout LogQuery) -> Void] = [
            { $0.person = "0241" }, { $0.person = "0243" }, { $0.person = "0244" }, { $0.person = "Hòa" },
            { ($0.dataset, $0.key) = ("ho", "k0242") }, { $0.consumer = "thue" }, { $0.agreement = "tt-1" },
            { $0.id = 5 },
        ]
        for (number, ask) in questions.enumerated() {
            let found: WalkStep = try short.search(showsAll: showsAll, ask)
            let expected: WalkStep = try long.search(showsAll: showsAll, ask)
            let isSame: Bool = found.rows == expected.rows && found.gaps == expected.gaps
            #expect(isSame, "question \(number)")
            #expect(!found.rows.isEmpty, "question \(number)")
        }
    }

    @Test func marksHaveTheSameSums() throws {
        #expect(short.marks.map(\.mark.agreements) == long.marks.map(\.mark.agreements))
        #expect(try short.verify()["ok"] == true)
    }
}
