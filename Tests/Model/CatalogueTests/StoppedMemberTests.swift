import Core
import Records
import Testing

@testable import Catalogue

/// What was decided about a member lasts: into the next agreement, and into another cluster.
@Suite struct StoppedMemberTests {
    private var world: Province

    init() throws {
        world = try Province()
        try world.apply(.group, ["code": "g", "members": ["b", "c"]])
        try world.apply(.agreement, Self.agreement("first").completed(by: ["reference": "1/CV"]))
    }

    private static func agreement(_ code: Document, group: Document = "g") -> Document {
        ["code": code, "dataset": "d", "consumerGroup": group, "actions": ["get"], "fields": ["name"], "purpose": "p"]
    }

    private func waiting(_ code: Document) throws -> [String] {
        world.catalogue.waitingMembers(of: try world.agreement(code))
    }

    @Test(arguments: [StewardVerb.suspend, .revoke])
    mutating func itWaitsUnderEveryNextAgreement(verb: StewardVerb) throws {
        try world.apply(.agreement, Self.agreement("draft").completed(by: ["state": "proposed"]))
        try world.act(verb, ["code": "first", "members": ["b"]])
        try world.act(.approve, ["code": "draft"])
        try world.apply(.agreement, Self.agreement("second"))
        let offered = try world.act(.offer, Self.agreement("d").removing("dataset"))
        for code: Document in ["draft", "second", try #require(offered["code"])] { #expect(try waiting(code) == ["b"]) }

        try world.apply(.agreement, ["code": "second", "reference": "2/CV"])
        #expect(try waiting("second") == ["b"])
        try world.act(.approve, ["code": "second", "members": ["b"]])
        #expect(try waiting("second").isEmpty)
    }

    @Test mutating func neitherAnotherGroupNorADeletionLetsItIn() throws {
        try world.act(.revoke, ["code": "first", "members": ["b"]])
        try world.act(.revoke, ["code": "first"])
        try world.apply(.agreement, ["code": "first"], .delete)
        for withdrawal in world.catalogue.withdrawals.values {
            #expect(try Withdrawal(decoding: withdrawal.encoded()) == withdrawal)
        }
        try world.apply(.group, ["code": "h", "members": []])
        try world.apply(.agreement, Self.agreement("second", group: "h"))
        try world.apply(.group, ["code": "h", "members": ["b/sys", "c"]])
        #expect(try waiting("second") == ["b/sys"])
        try world.addDataset("other", isListed: false)
        try world.apply(.agreement, Self.agreement("third").replacing("dataset", by: "other"))
        #expect(try waiting("third").isEmpty)
    }

    @Test mutating func norDoesAnOldFileThatMakesTheDeletedAgreementAgain() throws {
        try world.act(.revoke, ["code": "first", "members": ["b"]])
        try world.act(.revoke, ["code": "first"])
        try world.apply(.agreement, ["code": "first"], .delete)
        for code: Document in ["first", "second"] { try world.apply(.agreement, Self.agreement(code)) }
        #expect(try waiting("second") == ["b"])
    }

    @Test mutating func itWaitsUnderARenewalThatWasApprovedBeforeItsStop() throws {
        try world.apply(.agreement, Self.agreement("next").completed(by: ["from": "2999-01-01"]))
        try world.apply(.agreement, Self.agreement("running"))
        try world.act(.revoke, ["code": "first", "members": ["b"]])
        #expect(try waiting("next") == ["b"])
        #expect(try waiting("running").isEmpty)
    }

    @Test func aNodeBelowLevelEightRefusesTheNextAgreement() throws {
        var old = try Province(level: .seven)
        try old.apply(.group, ["code": "g", "members": ["b"]])
        try old.apply(.agreement, Self.agreement("first"))
        try old.act(.revoke, ["code": "first", "members": ["b"]])
        let before = old.catalogue
        let result = try old.apply(.agreement, Self.agreement("second"))
        #expect(try old.agreement("second").memberStates.isEmpty)
        #expect(throws: CatalogueError.self) { try old.catalogue.expectNoOmission(in: result, by: [:], since: before) }
    }

    @Test mutating func aLetterAboutAMemberStaysWithIt() throws {
        func request(_ member: Document, _ number: Int) -> Document {
            ["code": "first", "members": [member], "reference": .string("\(number)/CV")]
        }
        let last = Limits.pastReferences + 6
        for number in 2...last {
            try world.act(.suspend, ["code": "first", "members": ["b"]])
            try world.act(.approve, request("b", number), as: Province.admin)
        }
        let agreement = try world.agreement("first")
        #expect(agreement.reference == "1/CV")
        #expect(agreement.pastReferences.isEmpty)
        #expect(agreement[member: "b"].document["reference"] == .string("\(last)/CV"))
        #expect(try Agreement(decoding: agreement.encoded()) == agreement)

        try world.act(.suspend, ["code": "first", "members": ["b", "c"]])
        for used in [1, last] {
            #expect(world.refusal(.approve, request("b", used), as: Province.admin) == "reference")
        }
        #expect(world.refusal(.approve, request("c", last), as: Province.admin) == nil)
    }

    @Test mutating func whatIsWithdrawnGoesIntoAnotherCluster() throws {
        try world.apply(.group, ["code": "g", "members": ["b/sys", "b/steward", "c/sys", "c/steward"]])
        try world.act(.suspend, ["code": "first", "members": ["b/sys"]])
        try world.act(.revoke, ["code": "first", "members": ["c/sys"]])
        try world.apply(.group, ["code": "g", "members": ["a", "b/sys", "c/sys", "c/steward"]])
        let pause: Document = ["until": "2027-03-01", "urgent": true, "reason": "Sự cố"]
        try world.act(.pauseAgreement, pause.completed(by: ["code": "first"]))
        try world.act(.pauseDataset, pause.completed(by: ["code": "d"]))

        var other = try Province()
        for (kind, code) in [(ObjectKind.dataset, "d"), (.group, "g"), (.agreement, "first")] {
            func withdrawn(in province: Province) -> Document? {
                province.catalogue.documentWithMeta(of: kind, code: code)?["meta"].flatMap(Withdrawn.document(ofMeta:))
            }
            let taken = try #require(withdrawn(in: world))
            let file = try #require(world.catalogue.document(of: kind, code: code)).completed(by: ["withdrawn": taken])
            #expect(try other.apply(kind, file).stored != nil)
            #expect(withdrawn(in: other) == taken)
            #expect(try other.apply(kind, file).effect == .unchanged)
            #expect(try world.apply(kind, file).effect == .unchanged)
        }
        let states = try other.agreement("first").memberStates.map { "\($0.code) \($0.state)" }
        #expect(states == ["a proposed", "b/sys suspended", "c/sys revoked"])
    }

    @Test mutating func aFileNeverGivesByWhatIsWithdrawn() throws {
        try world.act(.pauseAgreement, ["code": "first", "until": "2027-03-01", "urgent": true, "reason": "r"])
        try world.act(.revoke, ["code": "first", "members": ["b"]])
        let shorter: Document = ["from": "2027-01-01", "until": "2027-02-01", "reason": "r"]
        for withdrawn: Document in [[:], ["pause": shorter], ["suspended": ["b"], "waiting": ["b"]]] {
            let file = Self.agreement("first").completed(by: ["withdrawn": withdrawn])
            #expect(try world.apply(.agreement, file).effect == .unchanged)
        }
        for wrong: Document in [["left": ["b"]], ["pause": shorter.removing("until")], ["revoked": "b"], "all"] {
            let file = Self.agreement("second").completed(by: ["withdrawn": wrong])
            var copy = world
            #expect(throws: CatalogueError.self) { try copy.apply(.agreement, file) }
            #expect(copy.catalogue == world.catalogue)
        }
    }
}
