import AdminWire
import Catalogue
import Core
import Disclosures
import Records
import Store
import TestSeed
import Testing
import Wire

@testable import Stewardship

/// What a steward is told of the disclosure logs.
@Suite struct ReadersTests {
    private static let agencies: [String] = ["a", "b", "police"]

    /// The inquiry of a system; nil if it is denied.
    private func inquiry(
        by path: String, in world: StatisticsWorld,
        _ make: (StewardCaller, Asker, borrowing ReadView) throws -> LogInquiry
    ) throws -> LogInquiry? {
        try world.store.withReadView { view throws(StoreError) -> LogInquiry? in
            let caller = StewardCaller(client: view.catalogue.principal(path: path)?.id ?? .anonymous)
            do { return try make(caller, Asker(caller, in: view.catalogue, at: view.state.time), view) } catch {
                guard case StewardError.refused(let refusal) = error, refusal == WireError(.denied) else {
                    Issue.record(error)
                    return nil
                }
                return nil
            }
        }
    }

    /// The model: a steward sees a line if her agency owns its dataset now, and that has had the code on its day.
    @Test(arguments: 0..<8) func aStewardSeesTheLinesOfHerOwnDatasetsAlone(round: Int) throws {
        var random = SeededRandom(seed: TestSeed.value(round: round))
        func pick<T>(_ all: [T]) -> T { all[Int.random(in: all.indices, using: &random)] }
        let world = try StatisticsWorld(on: "2026-11-01")
        try world.apply(.principal, ["code": "plain", "agency": "a"])
        try world.apply(.principal, ["code": "limited", "agency": "a", "limited": true])
        var datasets: [(code: String, owner: String, since: LocalDay)] = []
        for number in 1...5 {
            let (code, owner, day) = ("d\(number)", pick(Self.agencies), "2026-11-0\(number)")
            try world.go(to: day)
            try world.dataset(code, ["owner": .string(owner)])
            datasets.append((code, owner, try StatisticsWorld.day(day)))
        }
        datasets[0].owner = pick(Self.agencies)
        try world.apply(.dataset, ["code": "d1", "owner": .string(datasets[0].owner)])

        let folder = try TemporaryFolder(prefix: "kho-readers")
        defer { folder.remove() }
        var lines: [DisclosureLine] = []
        for number in 1...6 as ClosedRange<UInt32> {
            var bytes: [UInt8] = []
            for _ in 0..<30 {
                var line = DisclosureLine(.read, principal: "consumer/\(pick(Self.agencies))/sys")
                line.time = try StatisticsWorld.day("2026-11-0\(number)").start
                line.dataset = pick(datasets.map(\.code) + ["gone"])
                line.keys = TextList(["k"])
                line.write(into: &bytes)
                lines.append(line)
            }
            try SystemDisk.shared.open(folder.path + "/" + LogFile(log: 7, number: number).name, .replace).write(
                bytes, at: 0)
        }

        for path in Self.agencies.map({ $0 + "/sys" }) + ["a/plain", "a/limited", "nobody"] {
            let own = datasets.filter { $0.owner + "/sys" == path }
            for code in datasets.map(\.code) + ["gone"] {
                var (one, search) = (ReadersRequest(), LogSearchRequest())
                (one.dataset, search.dataset, search.key) = (code, code, "k")
                let looks = [
                    try inquiry(by: path, in: world) { try LogInquiry(one, by: $0, as: $1, $2) },
                    try inquiry(by: path, in: world) { try LogInquiry(search, by: $0, as: $1, $2) },
                ]
                let expected = own.contains { $0.code == code } ? [code] : nil
                #expect(looks.allSatisfy { $0?.question.datasets.map(\.code) == expected }, "\(path), \(code)")
            }
            let all = try inquiry(by: path, in: world) { try LogInquiry(ReadersRequest(), by: $0, as: $1, $2) }
            #expect((all != nil) == path.hasSuffix("/sys"))
            guard let all else { continue }
            #expect(all.line.event == .searched && all.line.principal == "consumer/" + path)
            let choice = ReaderCounter.Choice(
                days: LogQuery().days,
                datasets: all.question.datasets.map { ($0.code, LocalDay(rawValue: Int32($0.since))) }, parts: .all)
            let sums = ReaderCounter().sums(
                of: choice, in: try LogFolder(folder.path), marked: [:], copied: ([], ""),
                until: .now().adding(milliseconds: 600_000)
            ).sums
            // Two nodes with the same lines.
            let answer = LogAnswer(LogPiece(), sums: sums.encoded())
            let readers = Readers(ReadersRequest(), all, [answer, answer], hasGaps: false, most: 100)
            let visible = lines.filter { line in own.contains { $0.code == line.dataset && $0.since.start <= line.time }
            }
            for list in [readers.days, readers.systems, readers.officers, readers.purposes, readers.details] {
                #expect(list.reduce(0) { $0 + $1.persons } == Int64(2 * visible.count), "seed \(TestSeed.value)")
            }
            #expect(Set(readers.details.compactMap(\.dataset)) == Set(visible.map(\.dataset)))
        }
    }

    @Test func aReaderIsUnusualFarAboveItsOwnDays() throws {
        let folder = try TemporaryFolder(prefix: "kho-readers")
        defer { folder.remove() }
        let today = try StatisticsWorld.day("2026-11-30")
        // By officer, the persons of each day until today.
        let histories: [(officer: String, persons: [Int])] = [
            ("curious", [20, 30, 10, 0, 400]), ("busy", [500, 550, 500, 0, 0, 450, 600, 500, 900]),
            ("small", [1, 1, 1, 1, 99]),
            ("new", [0, 0, 0, 150, 160]), ("past", [900, 0, 0, 0, 0, 0, 0, 0]),
        ]
        var bytes: [UInt8] = []
        for (officer, persons) in histories {
            for (age, count) in persons.reversed().enumerated() where count > 0 {
                var line = DisclosureLine(.read, principal: "consumer/b/sys")
                line.time = LocalDay(rawValue: today.rawValue - Int32(age)).start
                (line.dataset, line.endUser) = ("d", officer)
                line.keys = TextList(Array(repeating: "k", count: count))
                line.write(into: &bytes)
            }
        }
        try SystemDisk.shared.open(folder.path + "/" + LogFile(log: 7, number: 1).name, .replace).write(bytes, at: 0)
        let choice = ReaderCounter.Choice(
            days: LogQuery().days, datasets: [("d", LocalDay(rawValue: 0))], parts: [.day, .principal, .officer])
        let sums = ReaderCounter().sums(
            of: choice, in: try LogFolder(folder.path), marked: [:], copied: ([], ""),
            until: .now().adding(milliseconds: 600_000))
        let found = UnusualReaders.among(sums.sums.largest(), today: today)
        #expect(found.map { "\($0.sum.officer) \($0.sum.persons) \($0.usual)" } == ["curious 400 20", "new 150 0"])
    }
}
