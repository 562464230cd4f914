import Core
import Records
import Testing

@testable import Catalogue

/// Announcing and cancelling pauses of the dataset `d`, and of an agreement with the same code.
@Suite struct AnnouncedPauseTests {
    private static let verbs = [StewardVerb.pauseAgreement, .pauseDataset]
    private let cancel: Document = ["code": "d", "cancel": true]

    private func province() throws -> Province {
        var world = try Province()
        try world.file("d")
        try world.apply(.rules, ["code": "r", "notice": "2 working days", "holidays": ["2027-01-05"]])
        return world
    }

    private func pause(_ members: Document = [:]) -> Document {
        members.completed(by: ["code": "d", "from": "2027-01-08", "until": "2027-01-09", "reason": "move"])
    }

    private func last(_ verb: StewardVerb, _ world: Province) -> Pause? {
        let catalogue = world.catalogue
        return (verb == .pauseDataset ? catalogue.dataset(code: "d")?.pauses : catalogue.agreement(code: "d")?.pauses)?
            .last
    }

    @Test(arguments: verbs)
    func aPauseWithinTheNoticeMustBeUrgent(_ verb: StewardVerb) throws {
        var world = try province()
        #expect(world.refusal(verb, pause(["from": "2027-01-07"])) == "from")
        try world.act(verb, pause())
        #expect(last(verb, world)?.document["from"] == "2027-01-07T17:00:00Z")
        #expect(last(verb, world)?.document["until"] == "2027-01-09T17:00:00Z")
        world.now += Province.day
        let again = try world.act(verb, pause())
        #expect(again["effect"] == "unchanged")
        try world.act(verb, pause(["from": "2026-12-01", "urgent": true]))
        #expect(last(verb, world)?.from.milliseconds == world.now, "never before its entry")
        world.now += 1
        let urgent = try world.act(verb, pause(["from": .null, "urgent": true]))
        #expect(urgent["effect"] == "unchanged")
        #expect(world.refusal(verb, pause(["from": "2027-02-01", "until": "2027-02-02"])) == "from", "one is in force")
    }

    @Test(arguments: verbs)
    func badPausesAreRefusedWithTheirPlace(_ verb: StewardVerb) throws {
        let world = try province()
        let cases: [(Document, String)] = [
            (["from": .null], "from"), (["until": .null], "until"), (["reason": .null], "reason"),
            (["until": "2027-01-07"], "until"), (["from": "2026-01-01", "until": "2026-01-02"], "until"),
            (["from": "soon"], "from"), (["cancel": true], "from"),
        ]
        for (members, path) in cases { #expect(world.refusal(verb, pause(members)) == path, "\(members)") }
    }

    @Test(arguments: verbs)
    func noOldFileEndsAPause(_ verb: StewardVerb) throws {
        var world = try province()
        try world.act(verb, pause())
        try world.file("d", ["state": "approved", "purpose": "other"])
        try world.addDataset("d", isListed: false)
        #expect(last(verb, world)?.announced.reason == "move")
        for effect: Document in ["updated", "unchanged"] {
            let answer = try world.act(verb, cancel)
            #expect(answer["effect"] == effect && last(verb, world) == nil)
        }
    }

    @Test(arguments: verbs)
    func noStewardEndsAnAdministratorsPauseAndAnAdministratorNeedsAReference(_ verb: StewardVerb) throws {
        var world = try province()
        try world.act(verb, pause())
        let shorter = pause(["until": "2027-01-08"])
        for document in [cancel, shorter] { #expect(world.refusal(verb, document, as: Province.admin) == "reference") }
        try world.act(verb, pause(["reference": "7"]), as: Province.admin)
        for document in [cancel, shorter] { #expect(world.refusal(verb, document) == "code") }
        #expect(world.error(verb, cancel, as: Province.admin) == nil)
    }

    @Test(arguments: verbs)
    func aPauseThatDropsDaysOfAnotherOneSaysSo(_ verb: StewardVerb) throws {
        var world = try Province()
        try world.file("d", ["until": "2027-06-30"])
        func pause(_ from: Document, _ until: Document) -> Document {
            ["code": "d", "from": from, "until": until, "reason": "r"]
        }
        #expect(try world.act(verb, pause("2027-03-02", "2027-03-03"))["warnings"] == nil)
        #expect(try world.act(verb, pause("2027-03-01", "2027-03-04"))["warnings"] == nil)
        let earlier = try world.act(verb, pause("2027-02-01", "2027-02-01"))
        #expect(earlier["warnings"] == ["pause: it replaces the one from 2027-03-01 until 2027-03-04"])
        #expect(world.refusal(verb, pause("2027-07-01", "2027-07-02")) == (verb == .pauseDataset ? nil : "from"))
        #expect(world.refusal(verb, pause("2027-03-01", "2027-03-01").replacing("reason", by: " ")) == "reason")
    }

    @Test(arguments: verbs)
    func aLetterEndsOnePauseOfAStewardAndABlankIsNoLetter(_ verb: StewardVerb) throws {
        var world = try Province()
        try world.file("d")
        func cancel(_ letter: Document) -> Document { ["code": "d", "cancel": true, "reference": letter] }
        for (letter, used): (Document, [Document]) in [("9/STC", [" ", "\u{A0}", "-"]), ("10/STC", ["9/stc "])] {
            try world.act(verb, ["code": "d", "urgent": true, "until": "2027-03-01", "reason": "r"])
            for old in used { #expect(world.refusal(verb, cancel(old), as: Province.admin) == "reference") }
            #expect(try world.act(verb, cancel(letter), as: Province.admin)["effect"] == "updated")
            try world.addDataset("d", isListed: true)
            let dataset = try #require(world.catalogue.dataset(code: "d"))
            #expect(try Dataset(decoding: dataset.encoded()) == dataset)
        }
    }

    @Test func deletingAnAgreementDoesNotEndAStewardsPause() throws {
        var world = try province()
        try world.act(.pauseAgreement, pause())
        try world.file("d", ["state": "ended"])
        try world.apply(.agreement, ["code": "d"], .delete)
        try world.file("d", ["state": "approved"])
        #expect(world.error(.approve, ["code": "d"], as: Province.admin) != nil)
        #expect(world.shown("d", "state") == "revoked")
    }

    @Test func aProposalCannotBePaused() throws {
        var world = try province()
        let code = try world.propose()
        #expect(world.refusal(.pauseAgreement, pause(["code": code])) == "code")
    }
}
