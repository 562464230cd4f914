import Core
import Testing

@testable import Catalogue

/// What level 5 adds: the verb `extend`, and the mark `clerk`.
@Suite struct ExtensionTests {
    private static let request: Document = ["code": "g", "until": "2028-12-31"]
    private static let withLetter: Document = ["code": "g", "until": "2028-12-31", "reference": "2/CV"]
    private static let terms: Document = ["until": "2027-01-31", "where": "district = 'x'", "reference": "1/CV"]

    private func world(at level: Level = .newest) throws -> Province {
        var world = try Province(level: level)
        for code: Document in ["g", "h"] { try world.file(code, Self.terms) }
        return world
    }

    @Test func onlyTheLastDayChangesAndNoOldFileTakesItBack() throws {
        var world = try world()
        try world.act(.pauseAgreement, ["code": "g", "urgent": true, "until": "2027-01-20", "reason": "r"])
        try world.act(.suspend, ["code": "g"], as: Province.admin)
        var expected = try world.agreement("g")
        try world.act(.extend, Self.request, endUser: "Lan")
        let new = try world.agreement("g")
        #expect(world.shown("g", "until") == "2028-12-31T17:00:00Z" && new.extended?.endUser == "Lan")
        (expected.until, expected.extended) = (new.until, new.extended)
        (expected.isOwnersDecision, expected.notedShortening) = (true, .no)
        #expect(new == expected)
        #expect(try Agreement(decoding: new.encoded()) == new)
        #expect(try world.act(.extend, Self.request)["effect"] == "unchanged")
        #expect(try world.file("g", Self.terms).effect == .unchanged)
        #expect(world.refusal(.extend, ["code": "g", "until": "2028-12-30"]) == "until")
    }

    @Test(arguments: [Level.five, .six]) func aFileNarrowsItAndLeavesTheLastDay(_ level: Level) throws {
        var world = try world(at: level)
        try world.act(.extend, Self.request)
        let narrower = Document.object(
            (Self.terms.members ?? []).filter { $0.name == "until" } + [.init("recordsADay", 2)])
        try world.apply(.agreement, .object([.init("code", "g")] + (narrower.members ?? [])))
        #expect((try world.agreement("g").recordsADay == 2) == (level == .six))
        #expect(world.shown("g", "until") == "2028-12-31T17:00:00Z")
        let narrowed = try world.agreement("g")
        try world.apply(.agreement, ["code": "g", "recordsADay": 3])
        #expect(try world.agreement("g") == narrowed)
        #expect(world.error(.extend, ["code": "g", "until": "2029-12-31"]) == nil)
    }

    @Test(arguments: ["revoked", "ended", "proposed"]) func oneThatIsOutOfForceStopsAll(_ state: String) throws {
        var world = try world()
        try world.file("x", ["until": "2027-01-31", "state": .string(state)])
        let before = world.catalogue.agreements
        let request: Document = ["code": "g", "until": "2028-12-31", "also": ["h", "x"]]
        #expect(world.refusal(.extend, request) == "code")
        #expect(throws: StewardCommandError.self) { try world.act(.extend, request) }
        #expect(world.catalogue.agreements == before)
        #expect(world.error(.extend, ["code": "x", "until": "2028-12-31", "also": ["unknown"]]) == .denied)
    }

    @Test func itWorksForNinetyDaysAndFiveHundredAgreements() throws {
        var world = try world()
        for (others, path) in [(499, nil), (500, "also")] as [(Int, String?)] {
            let also = Document.array(Array(repeating: "h", count: others))
            #expect(world.refusal(.extend, ["code": "g", "until": "2028-12-31", "also": also]) == path)
        }
        world.now = try #require(try world.agreement("g").until).milliseconds + 90 * Province.day - 1
        #expect(world.error(.extend, Self.request) == nil)
        world.now += 1
        #expect(world.refusal(.extend, Self.request) == "code")
    }

    @Test func anAdministratorNeedsANewLetter() throws {
        let world = try world()
        for request in [Self.request, Self.request.completed(by: ["reference": "1/cv"])] {
            #expect(world.refusal(.extend, request, as: Province.admin) == "reference")
        }
        #expect(world.error(.extend, Self.withLetter, as: Province.admin) == nil)
    }

    @Test(arguments: [Level.four, .five], [true, false])
    func noStewardTakesBackAnAdministratorsShortening(_ level: Level, byFile: Bool) throws {
        var world = try world(at: level)
        var restored = world
        world.now += 1
        let shorter: Document = ["code": "g", "until": "2027-01-10"]
        if byFile { try world.apply(.agreement, shorter) } else { try world.act(.approve, shorter, as: Province.admin) }
        world.catalogue.raise(to: .five, at: LogIndex(100))
        // This replaces the administrator's stamp.
        try world.act(.approve, ["code": "g"])
        #expect(world.refusal(.extend, Self.request) == "code")
        #expect((world.error(.extend, Self.withLetter, as: Province.admin) == nil) == (level == .four))
        #expect(world.error(.extend, ["code": "h", "until": "2028-12-31"]) == nil)
        _ = restored.catalogue.narrow(to: world.catalogue, at: LogIndex(101))
        #expect(restored.refusal(.extend, Self.request) == (level == .five ? "code" : ""))
    }

    @Test func theMarkOfAClerkGoesWithThePostAndNoRestorationBringsItBack() throws {
        let mark: Document = ["agency": "a", "code": "steward", "clerk": true]
        var (old, world) = (try world(at: .four), try world())
        #expect(throws: CatalogueError.self) { try old.apply(.principal, mark) }
        #expect(throws: CatalogueError.self) {
            try world.apply(.principal, ["agency": "a", "code": "sys", "clerk": true])
        }
        try world.apply(.principal, mark)
        var restored = world.catalogue
        let clerk = try #require(restored.principal(path: "a/steward"))
        #expect(try Principal(decoding: clerk.encoded()) == clerk && clerk.clerk)
        for isSteward: Document in [false, true] {
            try world.apply(.principal, ["agency": "a", "code": "steward", "steward": isSteward])
        }
        _ = restored.narrow(to: world.catalogue, at: LogIndex(100))
        #expect([world.catalogue, restored].map { $0.principal(path: "a/steward")?.clerk } == [false, false])
    }
}
