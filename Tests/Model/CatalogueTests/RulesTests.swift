import Core
import Records
import Testing

@testable import Catalogue

/// The object `rules`, and the days that its periods give.
@Suite struct RulesTests {
    private static let example: Document = [
        "code": "bac-giang", "review": "12 months", "renew": ["open": "3 months"], "answer": "2 working days",
        "notice": "7 working days", "holidays": ["2027-01-01", "2027-02-08", "2027-02-09"],
        "publish": ["catalogue", "statistics"], "unnamed": ["b"],
    ]

    private var world: World

    init() throws {
        world = try World()
        world.catalogue.raise(to: .three, at: LogIndex(100))
        try world.change(.rules, Self.example)
    }

    private func day(_ text: String) throws -> LocalDay {
        LocalDay(rawValue: try #require(CalendarDate(text: text)).day)
    }

    @Test(arguments: [
        ("2026-12-28", "2 working days", "2026-12-30"), ("2026-12-25", "2 working days", "2026-12-29"),
        ("2026-12-26", "1 working day", "2026-12-28"), ("2026-12-30", "2 working days", "2027-01-04"),
        ("2027-02-05", "1 working day", "2027-02-10"), ("2026-12-30", "2 days", "2027-01-01"),
        ("2027-01-31", "1 month", "2027-02-28"), ("2028-01-31", "1 month", "2028-02-29"),
        ("2027-01-31", "3 months", "2027-04-30"), ("2026-11-15", "2 months", "2027-01-15"),
        ("2026-12-31", "12 months", "2027-12-31"), ("2028-02-29", "1 year", "2029-02-28"),
    ])
    func aDeadlineOverHolidaysAndFromTheEndOfAMonth(_ from: String, _ period: String, _ last: String) throws {
        let rules = try #require(world.catalogue.rules)
        #expect(try rules.day(#require(Period(text: period)), after: day(from)) == day(last))
    }

    @Test func noticeCountsDaysOfVietnam() throws {
        let (rules, monday) = (try #require(world.catalogue.rules), try day("2026-12-07"))
        #expect(try rules.firstDayOfPause(announcedAt: LogTime(milliseconds: monday.end - 1)) == day("2026-12-17"))
        #expect(try rules.firstDayOfPause(announcedAt: LogTime(milliseconds: monday.end)) == day("2026-12-18"))
    }

    @Test(arguments: [
        ("open", "annual", "2027-04-01"), ("open", "weekly", "2027-01-08"), ("open", "never", "2027-04-01"),
        ("sharedOnRequest", "annual", "2028-01-01"), ("sharedOnRequest", "irregular", ""),
    ])
    mutating func renewalIsByTheShorterPeriod(_ sharing: String, _ frequency: String, _ last: String) throws {
        try world.change(
            .dataset, ["code": "houses", "class": .string(sharing), "about": ["frequency": .string(frequency)]])
        let found = try #require(world.catalogue.rules).renewalDay(of: world.houses, after: day("2027-01-01"))
        #expect(found.map { CalendarDate(day: $0.rawValue).text } ?? "" == last)
    }

    @Test mutating func theyAreShownStoredAndCompletedLikeOtherObjects() throws {
        #expect(world.catalogue.documents(of: .rules) == [Self.example])
        #expect(try Catalogue(loading: world.entries).rules == world.catalogue.rules)
        let shuffled: Document = [
            "code": "bac-giang", "holidays": ["2027-02-09", "2027-01-01", "2027-02-08", "2027-01-01"],
            "publish": ["statistics", "catalogue"], "review": "12 month",
        ]
        #expect(try world.change(.rules, shuffled).effect == .unchanged)
        #expect(try world.change(.rules, ["code": "bac-giang", "publish": .null]).effect == .updated)
        #expect(world.catalogue.rules?.publish == [] && world.catalogue.rules?.unnamed == ["b"])
        let number = try #require(world.catalogue.rules).number
        let deleted = try world.change(.rules, ["code": "bac-giang"], verb: .delete)
        #expect(deleted.removed == [Catalogue.key(.rules, number)] && world.catalogue.rules == nil)
        try world.change(.rules, ["code": "bac-ninh"])
        #expect(world.catalogue.rules?.number == number + 1)
    }

    @Test(
        arguments: [
            ("code", "other", "code"), ("review", "0 days", "review"), ("review", "1001 days", "review"),
            ("review", 12, "review"), ("answer", "2 weeks", "answer"),
            ("notice", "99999999999999999999 days", "notice"),
            ("renew", ["secret": "1 day"], "renew.secret"), ("renew", "3 months", "renew"),
            ("holidays", ["2027-02-30"], "holidays[0]"), ("publish", ["catalogue", "records"], "publish[1]"),
            ("unnamed", ["bb"], "unnamed[0]"),
            ("holidays", .array(Array(repeating: "2027-01-01", count: 1_001)), "holidays"),
            ("unnamed", .array(Array(repeating: "b", count: 1_001)), "unnamed"),
        ] as [(String, Document, String)])
    mutating func aWrongMemberIsRefusedWithItsPlace(_ name: String, _ value: Document, _ path: String) {
        let code: [Document.Member] = name == "code" ? [] : [.init("code", "bac-giang")]
        #expect(world.refusal(.rules, .object(code + [.init(name, value)]))?.path == path)
    }

    @Test mutating func anUnnamedAgencyIsNotDeleted() throws {
        try world.change(.principal, ["agency": "b", "code": "sys"], verb: .delete)
        #expect(world.refusal(.agency, ["code": "b"], verb: .delete)?.message.contains("unnamed") == true)
        try world.change(.rules, ["code": "bac-giang", "unnamed": .array([])])
        #expect(try world.change(.agency, ["code": "b"], verb: .delete).effect == .deleted)
    }
}
