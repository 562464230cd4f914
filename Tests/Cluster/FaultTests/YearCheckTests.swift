import Scenarios
import Testing

/// The judges of a year notice what is wrong.
///
/// Commune c07 sees names, except from index 30 to 40. Record 7 is renamed at 20, and again at 60, which the failover
/// loses. Record 8 is another commune's, and record 9 is erased between 10 and 12.
@Suite struct YearCheckTests {
    private static let line: String = """
        {"event":"read","id":"a1","principal":"consumer/communes/c07","gateway":"gateway/province/lgsp",\
        "dataset":"citizens","right":["tt"],"case":"H05","endUser":"can-bo","fields":["name"],\
        "keys":["000000000007"],"persons":["999000007000"],"time":"2026-06"}
        """
    private let failover: Failover = .init(lost: 50..<1_000, period: 100...200)

    private func check(_ readings: Reading..., log: String = Self.line) -> YearCheck {
        var (history, logs): (YearHistory, DisclosureCheck) = (.init(), .init())
        for (number, name, index) in [(7, "An", 1), (7, "Ba", 20), (7, "Lost", 60), (8, "Hai", 1), (9, "Chi", 1)] {
            let values: YearHistory.Values = ["name": name, "commune": number == 8 ? "c08" : "c07", "file": "f"]
            history.records[number, default: .init()].append(values, at: UInt64(index)...UInt64(index))
        }
        history.records[9]?.append(nil, at: 10...12)
        for index: UInt64 in [1, 30, 40] {
            let grant: Grant = .init("tt", fields: ["name"]) { $0 == $1 }
            history.grants["communes", default: .init()].append(index == 30 ? nil : grant, at: index...index)
        }
        (history.failover, history.readings) = (failover, readings)
        logs.add(Array(log.utf8), of: "n5")
        return YearCheck(history, logs: logs)
    }

    private func reading(at index: UInt64, _ names: KeyValuePairs<Int, String>, _ kind: Reading.Kind = .byName)
        -> Reading
    {
        var reading: Reading = .init(kind, by: .commune("c07"), of: [7, 8, 9])
        (reading.indexes, reading.caseNumber, reading.endUser) = (index...index, "H05", "can-bo")
        reading.rows = names.map { Reading.Row($0, ["name": $1], disclosure: 0xA1) }
        return reading
    }

    private func holds(_ reading: Reading, _ change: (inout Reading) -> Void = { _ in }) -> Bool {
        var reading: Reading = reading
        change(&reading)
        return check(reading).wrongAnswers(of: Reading.Kind.allCases).isEmpty
    }

    @Test(arguments: [Reading.Kind.byName, .copy]) func recordsAreThoseOfTheIndex(kind: Reading.Kind) {
        #expect(holds(reading(at: 11, [7: "An", 9: "Chi"], kind)))
        #expect(holds(reading(at: 11, [7: "An"], kind)))
        #expect(holds(reading(at: 9, [7: "An"], kind)) { $0.limit = 1 })
        #expect(!holds(reading(at: 9, [7: "An"], kind)), "a record is missing")
        #expect(!holds(reading(at: 9, [9: "Chi", 7: "An"], kind)), "the order is wrong")
        #expect(!holds(reading(at: 12, [7: "An", 9: "Chi"], kind)), "an erased record is back")
        #expect(!holds(reading(at: 20, [7: "An"], kind)), "a write is taken back")
        #expect(!holds(reading(at: 19, [7: "Ba"], kind)), "a write comes early")
    }

    @Test func nothingIsShownWithoutARightOrDeniedWithOne() {
        #expect(!holds(reading(at: 20, [7: "Ba", 8: "Hai"])))
        #expect(!holds(reading(at: 20, [:])) { $0.rows = [.init(7, ["name": "Ba", "file": "f"], disclosure: 0xA1)] })
        #expect(!holds(reading(at: 30, [7: "Ba"])))
        #expect(holds(reading(at: 30, [:])) { ($0.isDenied, $0.limit) = (true, 0) })
        #expect(!holds(reading(at: 40, [:])) { ($0.isDenied, $0.limit) = (true, 0) })
        #expect(holds(reading(at: 20, [7: "Ba"])) { $0.removed = [9] })
        #expect(!holds(reading(at: 20, [7: "Ba"])) { $0.removed = [8] })
    }

    @Test func onlyTheMainSiteShowsALostWrite() {
        #expect(holds(reading(at: 60, [7: "Lost"])))
        #expect(!holds(reading(at: 60, [7: "Ba"])))
        for name in ["An", "Ba", "Lost"] {
            #expect(holds(reading(at: 1_000, [7: name])) == (name == "Ba"))
            #expect(holds(reading(at: 60, [7: name])) { $0.indexes = 60...1_001 } == (name != "An"))
        }
    }

    @Test func aPositionEndsOnlyWithARightOrTheCluster() {
        #expect(holds(reading(at: 45, [7: "Ba"])) { $0.position = (25, true) })
        #expect(!holds(reading(at: 45, [7: "Ba"])) { $0.position = (41, true) })
        #expect(holds(reading(at: 1_000, [7: "Ba"])) { $0.position = (45, true) })
        #expect(!holds(reading(at: 1_000, [7: "Ba"])) { $0.position = (45, false) })
    }

    @Test(arguments: ["read", "a1", "c07", "lgsp", "citizens", "tt", "H05", "can-bo", "name", "000000000007", "999"])
    func aLineNeedsEachFact(fact: String) {
        #expect(check(reading(at: 20, [7: "Ba"])).missingLines == [])
        #expect(check(reading(at: 20, [7: "Ba"]), log: Self.line.replacing(fact, with: "b")).missingLines.count == 1)
    }

    @Test func aLineByAWrongClockIsFound() {
        #expect(check().misdated(outside: "2026-05"..."2026-07") == [])
        #expect(check().misdated(outside: "2026-04"..."2026-05").count == 1)
    }

    @Test func anExceededLimitAndThinEvidenceAreFound() {
        let limited: Reading = reading(at: 20, [7: "Ba"], .limited)
        #expect(check(limited, limited).excess(over: 2) == [])
        #expect(check(limited, limited).excess(over: 1) == ["n5 has shown 2 records"])
        #expect(check(limited).shortfalls.count == Reading.Kind.allCases.count + 3)
    }

    @Test func aFailoverLosesExactlyTheWritesAfterTheStandbysLastEntry() {
        let calls: [Call] = [49, 50].map { (index: UInt64) in
            Call(
                client: 1, key: "o-\(index)", action: .putIfAbsent(1), called: 3 * index, returned: 3 * index + 1,
                outcome: .written(index: index))
        }
        for kept: [UInt64] in [[], [49], [49, 50]] {
            let records = Dictionary(
                uniqueKeysWithValues: kept.map { ("o-\($0)", Call.Found(value: 1, modifiedAt: $0)) })
            #expect(PresenceCheck(failover.surviving(calls), records).violations.isEmpty == (kept == [49]))
        }
        // Until it is lost, the main site must show what it has acknowledged.
        var miss: Call = .init(
            client: 2, key: "o-50", action: .read, called: 160, returned: 170, outcome: .read(nil, index: 51))
        #expect(IndexCheck(failover.atMainSite(calls + [miss])).violations.count == 1)
        (miss.returned, miss.outcome) = (300, .read(nil, index: 1_000))
        #expect(IndexCheck(failover.atMainSite(calls + [miss])).violations == [])
        #expect(IndexCheck(failover.surviving(calls + [miss])).violations == [])
    }
}
