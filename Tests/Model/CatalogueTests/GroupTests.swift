import Core
import Records
import Testing

@testable import Catalogue

/// Groups, offers, and decisions on single members.
@Suite struct GroupTests {
    private static let offer: Document = [
        "code": "d", "consumerGroup": "g", "actions": ["get"], "fields": ["name"], "purpose": "p",
    ]

    private var world: Province
    private let code: Document

    init() throws {
        world = try Province()
        try world.apply(.group, ["code": "g", "members": ["b"]])
        code = try #require(try world.act(.offer, Self.offer)["code"])
    }

    private func states(_ path: String, in catalogue: Catalogue? = nil) throws -> [AgreementState] {
        let catalogue = catalogue ?? world.catalogue
        let dataset = try #require(catalogue.dataset(code: "d"))
        return catalogue.agreements(of: try #require(catalogue.principal(path: path)), about: dataset.id).map(\.state)
    }

    private func refusal(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) -> String? {
        var copy = world
        do { try copy.apply(kind, document, verb) } catch { return (error as? CatalogueError)?.message }
        return nil
    }

    @Test mutating func anOfferIsInForceAtOnceAndIsMadeOnce() throws {
        #expect(try states("b/sys") == [.approved] && states("c/sys").isEmpty)
        #expect(try world.act(.offer, Self.offer)["effect"] == "unchanged")
        #expect(world.error(.offer, Self.offer, as: "b/steward") == .denied)
        #expect(world.error(.suspend, ["code": code, "members": ["b"]], as: "b/steward") == .denied)
        #expect(world.error(.withdraw, ["code": code], as: "b/steward") == .denied)
    }

    @Test mutating func aLaterMemberWaitsForTheOwnerOrItsLetter() throws {
        try world.apply(.group, ["code": "g", "members": ["b", "c/sys"]])
        #expect(try states("c/sys") == [.proposed])
        #expect(try world.act(.approve, ["code": code])["warnings"] != nil && states("c/sys") == [.proposed])
        #expect(world.refusal(.approve, ["code": code, "members": ["c/sys"]], as: Province.admin) == "reference")
        #expect(world.refusal(.approve, ["code": code, "members": ["c/sys"], "fields": ["name"]]) == "fields")
        #expect(world.refusal(.suspend, ["code": code, "members": []]) == "members")
        try world.act(.approve, ["code": code, "members": ["c/sys"], "reference": "1/CV"], as: Province.admin)
        #expect(try states("c/sys") == [.approved])
    }

    @Test mutating func aFileWithANewLetterAcceptsThoseThatOnlyWait() throws {
        try world.apply(.group, ["code": "g", "members": ["b", "c/sys", "c/steward"]])
        try world.act(.suspend, ["code": code, "members": ["c/steward"]])
        let result = try world.apply(.agreement, ["code": code, "reference": "2/CV"])
        #expect(result.notes.map(\.reason) == ["the letter accepts c/sys"])
        #expect(try states("c/sys") == [.approved] && states("c/steward") == [.proposed])
    }

    @Test mutating func whoJoinsOrHasLeftGetsNothingOfWhatIsOver() throws {
        try world.act(.revoke, ["code": code])
        try world.apply(.group, ["code": "g", "members": ["c"]])
        #expect(try states("c/sys").isEmpty)
        try world.apply(.group, ["code": "g"], .delete)
        try world.apply(.group, ["code": "g", "members": ["b", "c"]])
        #expect(world.catalogue.group(code: "g")?.members.map(\.code) == ["c"])
    }

    @Test mutating func theGateRemembersAStopUnderALaterAgreement() throws {
        var restored = try Province()
        try world.act(.revoke, ["code": code, "members": ["b"]])
        _ = restored.catalogue.narrow(to: world.catalogue, at: LogIndex(1_000))
        for (kind, code) in [(ObjectKind.group, "g"), (.agreement, code.string ?? "")] {
            try restored.apply(kind, try #require(world.catalogue.document(of: kind, code: code)))
        }
        #expect(try states("b/sys", in: restored.catalogue) == [.revoked])
    }

    @Test mutating func aSecondAgreementAndAStopWarnOfEachOther() throws {
        #expect(try world.act(.suspend, ["code": code, "members": ["b"]])["warnings"] == nil)
        let second = try world.act(.offer, Self.offer.replacing("purpose", by: "other"))
        #expect(second["warnings"]?.array?.count == 1)
        try world.act(.approve, ["code": second["code"] ?? .null, "members": ["b"]])
        #expect(try world.act(.revoke, ["code": code, "members": ["b"]])["warnings"]?.array?.count == 1)
    }

    @Test mutating func aRevocationOutlastsLeavingAndDeletion() throws {
        try world.apply(.group, ["code": "g", "members": ["b", "c/sys"]])
        try world.act(.revoke, ["code": code, "members": ["c/sys"]])
        let system: Document = ["agency": "c", "code": "sys"]
        #expect(refusal(.principal, system, .delete)?.contains("group g") == true)
        try world.apply(.group, ["code": "g", "members": ["b"]])
        for verb in [CatalogueChange.Verb.delete, .apply, .activate] { try world.apply(.principal, system, verb) }
        let again = try world.apply(.group, ["code": "g", "members": ["b", "c/sys"]])
        #expect(again.effect == .unchanged && again.notes.first?.reason.hasSuffix("kho group admit g c/sys") == true)
        try world.apply(.group, ["code": "g", "members": ["c"]], .admit)
        try world.act(.approve, ["code": code, "members": ["c"]])
        #expect(try states("c/sys") == [.revoked] && states("c/steward") == [.approved])
    }

    @Test func faultsAreRefusedWithTheirCause() throws {
        for (members, cause): (Document, String) in [
            (["b", "b/sys"], "both b and its system b/sys"), (["b", "e"], "the code e"), (["ops/admin"], "consumer"),
            ([true], "agency/system"), (.array(.init(repeating: "b", count: Limits.groupMembers + 1)), "at most 2000"),
        ] {
            #expect(refusal(.group, ["code": "g", "members": members])?.contains(cause) == true, "\(cause)")
        }
        #expect(refusal(.group, ["code": "g"], .delete)?.contains("revoke") == true)
        #expect(refusal(.agreement, ["code": code, "consumerAgency": "b"])?.contains("cannot change") == true)
        let values = Document.array((0...Limits.attributeValues).map { .int(Int64($0)) })
        #expect(refusal(.principal, ["agency": "b", "code": "sys", "attributes": ["x": values]]) != nil)
    }

    @Test func levelSixRefusesWithTheRemedy() throws {
        var old = try Province(level: .six)
        #expect(throws: CatalogueError.needs(.seven)) { try old.apply(.group, ["code": "g"]) }
        #expect(old.error(.offer, Self.offer) == .refused(.needs(.seven)))
    }

    @Test mutating func theLimitsAreReached() throws {
        let codes = (0..<Limits.groupMembers).map { Document.string("xa-\($0)") }
        for code in codes { try world.apply(.agency, ["code": code]) }
        try world.apply(.group, ["code": "g", "members": .array(codes)])
        try world.act(.approve, ["code": code, "members": .array(Array(codes.prefix(Limits.decidedMembers)))])
        let agreement = try world.agreement(code)
        #expect(world.catalogue.waitingMembers(of: agreement).count == Limits.groupMembers - Limits.decidedMembers)
        for number in 1..<Limits.groups { try world.apply(.group, ["code": .string("g\(number)")]) }
        #expect(refusal(.group, ["code": "more"]) != nil)
        func offer(_ number: Int) -> Document { Self.offer.replacing("purpose", by: .string("p\(number)")) }
        for number in 1..<Limits.offersADay { try world.act(.offer, offer(number)) }
        #expect(world.refusal(.offer, offer(0)) == "")
        world.now += Province.day
        #expect(world.refusal(.offer, offer(0)) == nil)
    }

    @Test(arguments: [false, true])
    mutating func theGateKeepsCommonMembersInTheirStricterState(isMerged: Bool) throws {
        try world.apply(.group, ["code": "g", "members": ["b", "c/sys", "c/steward"]])
        try world.act(.approve, ["code": code, "members": ["c/sys", "c/steward"]])
        var restored = world
        var history = CatalogueHistory(world.catalogue)
        try world.act(.suspend, ["code": code, "members": ["b"]])
        history.append(world.catalogue)
        try world.apply(.group, ["code": "g", "members": ["b", "c/sys"]])
        history.append(world.catalogue)
        _ = restored.catalogue.narrow(to: world.catalogue, along: isMerged ? history : nil, at: LogIndex(1_000))
        try restored.apply(.group, ["code": "g", "members": ["b", "c/sys", "c/steward"]])
        let found = try ["b/sys", "c/sys", "c/steward"].map { try states($0, in: restored.catalogue) }
        #expect(found == [[.suspended], [.approved], []])
        #expect(restored.refusal(.approve, ["code": code, "members": ["b"]], as: Province.admin) == "reference")
    }

    @Test mutating func theGateDropsAListThatTheLevelCannotHold() throws {
        var old = try Province(level: .six)
        try old.apply(.principal, ["agency": "b", "code": "sys", "attributes": ["xa": "1"]])
        try world.apply(.principal, ["agency": "b", "code": "sys", "attributes": ["xa": ["2", "3"]]])
        _ = old.catalogue.narrow(to: world.catalogue, at: LogIndex(1_000))
        #expect(old.catalogue.principal(path: "b/sys")?.attributes == [] && old.catalogue.groups.isEmpty)
    }
}
