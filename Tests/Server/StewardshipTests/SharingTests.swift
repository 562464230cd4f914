import AdminWire
import Catalogue
import Core
import Cryptography
import Records
import Testing
import Wire

@testable import Stewardship

/// The statistics that administrators and stewards get.
@Suite struct SharingTests {
    @Test func figuresEqualAnIndependentCountOfTheMarks() throws {
        let world = try StatisticsWorld(on: "2026-10-25")
        let owners = ["open": "a", "closed": "a", "other": "b"]
        try world.dataset("open", ["class": "open"])
        try world.dataset("closed")
        try world.dataset("other", ["owner": "b", "listed": false])
        var sums: [DisclosureMark.Usage] = []
        var csv = "time,node,file,bytes,sha256\r\n"
        var lines: [UInt64: String] = [:]
        let first = try StatisticsWorld.day("2026-10-25")
        // Several marks in a file, several files in a day, and a file on both sides of each end of the month.
        for step in 0..<200 {
            let day = LocalDay(rawValue: first.rawValue + Int32(step / 5))
            let time = Int64(step % 5) * 21_599_999
            try world.go(to: day.dateText, milliseconds: time)
            let dataset = ["open", "closed", "other"][step % 3]
            let principal = ["anonymous", "consumer/a/sys", "consumer/b/sys", "consumer/b/more"][step % 4]
            let key = UsageKey(owner: owners[dataset] ?? "", dataset: dataset, principal: principal)
            let number = UInt64(step)
            let counts = ReadCounts(requests: number, records: number * number, notFound: 1, downloads: number % 7)
            sums.append(.init(day: day, key: key, counts: counts))
            let log = 1 + number % 2
            let mark = try world.mark([sums[step]], log: log, files: step % 7 == 3 ? 2 : 0)
            guard day.dateText.hasPrefix("2026-11") else { continue }
            let file = "000000000000000\(log)-\(String(1_000_000 + mark.position.file).dropFirst()).jsonl"
            lines[log, default: ""] +=
                TimestampText.write(day.start + time, alwaysInMilliseconds: true)
                + ",q\(log),\(file),\(mark.position.bytes),\(Hex.encode(mark.hash))\r\n"
        }
        for log: UInt64 in [1, 2] { csv += lines[log] ?? "" }
        func count(_ month: String = "2026-11", _ holds: (UsageKey) -> Bool) -> [Int64] {
            let counts = sums.filter { $0.day.dateText.hasPrefix(month) && holds($0.key) }.map(\.counts)
            let parts: [KeyPath<ReadCounts, UInt64>] = [\.requests, \.records, \.downloads]
            return parts.map { part in counts.reduce(0) { $0 + Int64($1[keyPath: part]) } }
        }
        func numbers(_ reads: SharingStatistics.Reads) -> [Int64] {
            [reads.requests, reads.records ?? -1, reads.downloads]
        }

        let figures = try world.sharing()
        #expect(figures.owners.map(\.agency) == ["a", "b"] && figures.owners.map(\.datasets) == [2, 1])
        for row in figures.owners { #expect(numbers(row.reads) == count { $0.owner == row.agency }) }
        #expect(figures.consumers.map(\.agency) == ["a", "b", nil] && figures.consumers[2].isPublic)
        for row in figures.consumers {
            let prefix = row.agency.map { "consumer/\($0)/" } ?? "anonymous"
            #expect(numbers(row.reads) == count { $0.principal.hasPrefix(prefix) })
        }
        #expect(figures.openDatasets.map { numbers($0.reads) } == [count { $0.dataset == "open" }])
        #expect(figures.months.count == 12 && figures.months.first?.month == "2025-12")
        for row in figures.months { #expect(numbers(row.reads) == count(row.month) { _ in true }) }
        #expect(figures.isClosed && figures.marks == SHA256.digest(of: Array(csv.utf8)).description)
        #expect(try !world.sharing("2026-12").isClosed)

        for period in ["2026-11", "2026"] {
            let own = try world.ask(.usage, ["month": .string(period)], as: try world.steward("b"))
            let usage = try UsageList(document: own).usage
            #expect(usage.count == 4)
            for row in usage {
                let expected = count(period) { $0.owner == "b" && $0.principal == row.principal }
                #expect(row.dataset == "other" && [row.requests, row.records, row.downloads] == expected)
            }
        }
    }

    @Test func proposalsCountInTheirMonthByTheirFirstAnswer() throws {
        let world = try StatisticsWorld()
        try world.rules(["answer": "2 working days"])
        try world.dataset("d")
        let codes = try (0..<6).map { try world.propose("d", for: "purpose \($0)") }
        try world.go(to: "2026-11-04", milliseconds: 86_399_999)
        try world.act(.approve, ["code": codes[0]])
        try world.act(.approve, ["code": codes[1]])
        try world.act(.refuse, ["code": codes[2], "reason": "no"])
        try world.act(.withdraw, ["code": codes[3]], by: "b")
        #expect(try world.sharing().owners.map(\.late) == [0])
        try world.go(to: "2026-12-01")
        try world.act(.approve, ["code": codes[4]])
        try world.act(.revoke, ["code": codes[1]])
        _ = try world.propose("d", for: "in the next month")
        let figures = try world.sharing()
        #expect(figures.owners.map(\.agency) == ["a"] && figures.consumers.map(\.agency) == ["b"])
        for row in figures.owners + figures.consumers {
            #expect([row.datasets, row.agreements] == [1, 2])
            #expect([row.proposals, row.approved, row.refused, row.late] == [6, 3, 1, 2])
        }
    }

    @Test func onlyAdministratorsGetTheWholeReportsAndOnlyStewardsTheirUsage() throws {
        let world = try StatisticsWorld()
        try world.rules(["publish": ["catalogue", "statistics"]])
        try world.go(to: "2026-12-01")
        let (steward, month, denied) = (try world.steward("a"), ["month": "2026-11"] as Document, WireError(.denied))
        for asker in [steward, .system] {
            #expect(try world.refusal(.annex, as: asker) == denied)
            #expect(try world.refusal(.sharing, month, as: asker) == denied)
        }
        for asker in [Asker.system, .anonymous] { #expect(try world.refusal(.usage, month, as: asker) == denied) }
        #expect(try world.refusal(.usage, ["month": "2026-11", "agency": "b"], as: steward) == denied)
    }

    @Test func theAnnexClassesEachFieldAndComesInPages() throws {
        let world = try StatisticsWorld()
        for sharing in DatasetClass.allCases {
            try world.dataset(sharing.rawValue.lowercased(), ["class": .string(sharing.rawValue)])
        }
        try world.dataset("unlisted", ["listed": false])
        try world.act(.review, ["code": "open"])
        let annex = try Annex(document: try world.ask(.annex))
        #expect(annex.unlisted == ["unlisted"] && annex.datasets.map(\.reviewed) == ["2026-11-02", nil, nil])
        let reaches: [[Annex.Reach]] = [
            [.open, .open, .sharedOnRequest, .sharedOnRequest],
            [.sharedByDefault, .sharedByDefault, .sharedByDefault, .sharedOnRequest],
            [.sharedOnRequest, .sharedOnRequest, .sharedOnRequest, .sharedOnRequest],
        ]
        #expect(annex.datasets.map { $0.fields.map(\.reach) } == reaches)
        var after: String?
        for entry in annex.datasets {
            let request = AnnexRequest(agency: nil, after: after).document
            let page = try Annex(document: try world.ask(.annex, request, bytesMax: 100))
            #expect(page.datasets == [entry])
            after = page.next
        }
        #expect(after == nil)
    }
}
