import Core
import Records
import Testing

@testable import Catalogue

/// The limits of rules and pauses, from both sides.
@Suite struct StewardshipLimitTests {
    @Test func theRulesHoldAThousandHolidaysAndNoMore() throws {
        var world = try Province()
        // Each day from Tuesday, 2027-01-05, to Sunday, 2029-09-30, and the day after.
        let days = (1...1_001).map { Document.string(CalendarDate(day: 20_822 + $0).text) }
        try world.apply(.rules, ["code": "r", "holidays": .array(days.dropLast())])
        let refusal = #expect(throws: CatalogueError.self) {
            try world.apply(.rules, ["code": "r", "holidays": .array(days)])
        }
        #expect(refusal?.path == "holidays")
        let (rules, period) = (try #require(world.catalogue.rules), try #require(Period(text: "1 working day")))
        #expect(CalendarDate(day: rules.day(period, after: LocalDay(at: world.now)).rawValue).text == "2029-10-01")
    }

    @Test(arguments: [StewardVerb.pauseAgreement, .pauseDataset])
    func anObjectHasOnePause(_ verb: StewardVerb) throws {
        var world = try Province()
        try world.file("d")
        func pause(on day: Document) -> Document { ["code": "d", "from": day, "until": day, "reason": "r"] }
        /// The days of January 2027 on which it is paused.
        func pausedDays() throws -> [Int64] {
            let pauses = verb == .pauseDataset ? world.catalogue.datasets[0].pauses : try world.agreement("d").pauses
            return (4...31).filter {
                pauses.isInForce(at: LogTime(milliseconds: Province.start + ($0 - 4) * Province.day))
            }
        }
        try world.act(verb, pause(on: "2027-01-20"))
        try world.act(verb, pause(on: "2027-01-10"))
        #expect(try pausedDays() == [10], "the second takes the place of the first")
        world.now += 6 * Province.day
        #expect(world.refusal(verb, pause(on: "2027-01-20")) == "from", "one is in force")
        world.now += Province.day
        try world.act(verb, pause(on: "2027-01-20"))
        #expect(try pausedDays() == [20])
    }
}
