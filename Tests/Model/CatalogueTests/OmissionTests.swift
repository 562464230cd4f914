import Core
import Records
import Testing

@testable import Catalogue

/// No right comes from what a file or a verb leaves unsaid.
@Suite struct OmissionTests {
    private static let joined: Document = [
        "code": "aid", "owner": "a", "class": "open", "keyFrom": ["commune", "name"],
        "fields": [
            ["name": "commune", "kind": "string", "sensitivity": "public"],
            ["name": "name", "kind": "string", "sensitivity": "personal"],
        ],
    ]
    private static let own: Document = [
        "code": "own", "dataset": "d", "consumer": "a/sys", "actions": ["get"], "fields": ["name"], "purpose": "p",
    ]

    /// Where a node finds fault with a file; nil if it would propose it.
    private func refusal(_ kind: ObjectKind, _ document: Document, in world: Province) -> String? {
        var copy = world
        do {
            try world.catalogue.expectSubject(of: CatalogueChange(kind: kind, document: document))
            let result = try copy.apply(kind, document)
            try copy.catalogue.expectNoOmission(in: result, by: document, since: world.catalogue)
            try copy.catalogue.expectNoLifting(in: result, since: world.catalogue)
        } catch { return (error as? CatalogueError)?.path }
        return nil
    }

    private func lifts(_ verb: StewardVerb, _ document: Document, in world: Province) throws -> Bool {
        var copy = world
        try copy.act(verb, document, as: Province.admin)
        let command = StewardCommand(verb: verb, document: document)
        let time = LogTime(milliseconds: world.now)
        return (try? copy.catalogue.expectNoLifting(by: command, since: world.catalogue, at: time)) == nil
    }

    @Test func aKeyIsAsSensitiveAsItsParts() throws {
        var world = try Province()
        #expect(refusal(.dataset, Self.joined.completed(by: ["keySensitivity": "public"]), in: world) == "class")
        try world.apply(.dataset, Self.joined.replacing("class", by: "sharedOnRequest"))
        #expect(world.catalogue.dataset(code: "aid")?.keySensitivity == .personal)
        #expect(try world.apply(.dataset, ["code": "aid", "keySensitivity": "public"]).effect == .unchanged)
        let fields: Document = [["name": "commune", "sensitivity": "sensitive"], ["name": "name"]]
        try world.apply(.dataset, ["code": "aid", "fields": fields])
        // The stored keys still have the part.
        try world.apply(.dataset, ["code": "aid", "removed": ["commune"]])
        #expect(world.catalogue.dataset(code: "aid")?.keySensitivity == .sensitive)
    }

    @Test func levelEightCorrectsAStoredKey() throws {
        var world = try Province(level: .seven)
        let stated = Self.joined.completed(by: ["keySensitivity": "public"])
        #expect(refusal(.dataset, stated, in: world) == "keySensitivity")
        try world.apply(.dataset, stated)
        #expect(refusal(.dataset, stated.completed(by: ["name": "Aid"]), in: world) == nil)
        #expect(world.catalogue.protectKeys().map(\.code) == ["aid"])
        let dataset = try #require(world.catalogue.dataset(code: "aid"))
        #expect(dataset.keySensitivity == .personal)
        #expect(dataset.sharing == .sharedOnRequest)
    }

    @Test(arguments: [Level.seven, .eight])
    func aNewDatasetOfPersonsStatesWhatItsKeysAre(level: Level) throws {
        var world = try Province(level: level)
        let plain = Self.joined.removing("keyFrom")
        #expect(refusal(.dataset, plain, in: world) == "keySensitivity")
        #expect(refusal(.dataset, plain.completed(by: ["keySensitivity": .null]), in: world) == "keySensitivity")
        #expect(refusal(.dataset, plain.replacing("class", by: "sharedOnRequest"), in: world) == nil)
        let empty = world
        try world.apply(.dataset, plain)
        #expect(refusal(.dataset, plain, in: world) == nil)
        let listed = try #require(world.catalogue.documents(of: .dataset).last)
        #expect(refusal(.dataset, listed, in: empty) == nil)
    }

    @Test func onlyALimitedSystemOfTheOwnerGetsAnAgreement() throws {
        var world = try Province()
        #expect(refusal(.agreement, Self.own, in: world) == "consumer")
        try world.apply(.principal, ["agency": "a", "code": "sys", "limited": true, "attributes": ["x": ["1"]]])
        #expect(refusal(.agreement, Self.own, in: world) == nil)
        let ofAgency = Self.own.removing("consumer").completed(by: ["consumerAgency": "a"])
        #expect(refusal(.agreement, ofAgency, in: world) == "consumerAgency")
        try world.apply(.principal, ["agency": "a", "code": "sys", "name": "Board"])
        let system = try #require(world.catalogue.principal(path: "a/sys"))
        #expect(try Principal(decoding: system.encoded()) == system)
        #expect(!system.owns(try #require(world.catalogue.dataset(code: "d"))))
    }

    @Test func limitedNeedsAConsumerAndLevelEight() throws {
        let limited: Document = ["agency": "a", "code": "new", "limited": true]
        #expect(refusal(.principal, limited, in: try Province(level: .seven)) == "limited")
        #expect(refusal(.principal, limited.completed(by: ["role": "gateway"]), in: try Province()) == "limited")
    }

    @Test func aLimitedStewardDecidesNothing() throws {
        var world = try Province()
        let code = try world.propose()
        try world.apply(.principal, ["agency": "a", "code": "steward", "limited": true])
        #expect(world.error(.approve, ["code": code]) == .denied)
    }

    @Test(arguments: [Level.seven, .eight], [false, true])
    func aRestorationRepeatsLimited(level: Level, isMerged: Bool) throws {
        var restored = try Province(level: level)
        var later = try Province()
        var history = CatalogueHistory(later.catalogue)
        try later.apply(.principal, ["agency": "a", "code": "sys", "limited": true])
        history.append(later.catalogue)
        _ = restored.catalogue.narrow(to: later.catalogue, along: isMerged ? history : nil, at: LogIndex(1_000))
        let system = try #require(restored.catalogue.principal(path: "a/sys"))
        #expect(system.isLimited == (level == .eight))
        #expect(system.active == (level == .eight))
    }

    @Test func narrowingLiftsNoSuspension() throws {
        var world = try Province()
        try world.file("x", ["recordsADay": 5])
        let terms: Document = [
            "fields": ["name"], "actions": ["get"], "where": "name = 'a'", "until": "2030-01-01", "recordsADay": 5,
        ]
        let requests = (terms.members ?? []).map { Document.object([.init("code", "x"), $0]) }
        for request in requests { #expect(try !lifts(.approve, request, in: world)) }
        var suspended = world
        try suspended.act(.suspend, ["code": "x"], as: Province.admin)
        for request in requests { #expect(try lifts(.approve, request, in: suspended)) }
        #expect(try !lifts(.approve, ["code": "x"], in: suspended))

        try world.act(.suspend, ["code": "x"])
        let letter: Document = ["code": "x", "state": "approved", "reference": "2/CV"]
        #expect(refusal(.agreement, letter, in: world) == nil)
        #expect(refusal(.agreement, letter.completed(by: ["recordsADay": 4]), in: world) == "state")
        #expect(refusal(.agreement, letter.removing("state").completed(by: ["recordsADay": 4]), in: world) == nil)
    }

    @Test(arguments: [(StewardVerb.pauseAgreement, "x"), (.pauseDataset, "d")])
    func aPauseShortensNoOther(verb: StewardVerb, code: String) throws {
        var world = try Province()
        try world.file("x")
        let pause: Document = ["code": .string(code), "until": "2027-03-01", "urgent": true, "reason": "r"]
        try world.act(verb, pause, as: Province.admin)
        #expect(try lifts(verb, pause.replacing("until", by: "2027-02-01"), in: world))
        #expect(try !lifts(verb, pause.replacing("until", by: "2027-04-01"), in: world))
        #expect(try !lifts(verb, ["code": .string(code), "cancel": true], in: world))
    }
}
