import Catalogue
import Core
import Records
import Testing

@testable import Store

/// Stewards' verbs as entries of the log. `a/sys` is the steward of `firms` and of its agreement `g`.
@Suite struct StewardCommandTests {
    let world: Fixture

    init() throws {
        world = try Fixture.withChanges()
        try world.edit(.principal, ["agency": "a", "code": "sys", "steward": true])
    }

    private func command(_ verb: StewardVerb, _ document: Document) throws -> Command {
        let actor = try #require(try world.catalogue.principal(path: "a/sys"))
        return .act(StewardCommand(verb: verb, document: document, endUser: "u"), actor: actor.id)
    }

    @Test func aNarrowingIsStoredAndBreaksTheConsumersCopy() throws {
        let (before, policy) = (world.end, world.store.applied.policyIndex)
        let outcome = try world.apply(command(.approve, ["code": "g", "fields": ["name"]]))
        #expect(
            outcome == .catalogueChanged(["kind": "agreement", "code": "g", "effect": "updated", "state": "approved"]))
        #expect(try !world.canContinue(after: before) && world.store.applied.policyIndex > policy)
        let agreements = try world.catalogue.agreements
        _ = try world.store.checkpoint()
        try world.reopen()
        #expect(try world.catalogue.agreements == agreements && agreements.last?.decided?.endUser == "u")
        try world.edit(.agreement, ["code": "g", "fields": ["name", "capital"]])
        #expect(try world.catalogue.agreements == agreements)
    }

    @Test(arguments: [true, false])
    func aChangeOfOwnerOrFlagWhileTheEntryIsOnItsWayDeniesItAsForNoAgreement(ofOwner: Bool) throws {
        let (known, unknown) = (try command(.revoke, ["code": "g"]), try command(.revoke, ["code": "h"]))
        let none = try world.apply(unknown)
        if ofOwner {
            try world.edit(.dataset, ["code": "firms", "owner": "b"])
        } else {
            try world.edit(.principal, ["agency": "a", "code": "sys", "steward": false])
        }
        let denied = try world.apply(known)
        #expect(denied == .rejected(Rejection(.denied)) && denied?.encoded() == none?.encoded())
        #expect(try world.catalogue.agreement(code: "g")?.state == .approved)
    }

    @Test func anActByATokenThatNoLongerHoldsIsRefused() throws {
        let bearer = Bearer(gateway: PrincipalID(90), issuer: IssuerID(91), key: 1, identity: 2)
        let byToken = try command(.revoke, ["code": "g"]).by(bearer)
        #expect(try Command(decoding: byToken.encoded()) == byToken)
        #expect(try world.apply(byToken) == .rejected(Rejection(.unauthenticated)))
    }

    @Test func reviewingConfirmingAndPausingAreNoChangeOfTheRecords() throws {
        try world.edit(.dataset, ["code": "firms", "about": ["source": "s"]])
        try world.send(world.firm("1", "Sen"), time: 5_000)
        let pause: Document = ["code": "firms", "until": "1970-02-01", "urgent": true, "reason": "r"]
        try world.apply(command(.review, ["code": "firms"]), time: 6_000)
        try world.apply(command(.confirm, ["code": "firms"]), time: 7_000)
        try world.apply(command(.pauseDataset, pause), time: 8_000)
        let firms = try #require(try world.catalogue.dataset(code: "firms"))
        let changedAt = try world.store.withReadView { view throws(StoreError) in
            try view.figures(of: firms.id).changedAt
        }
        let times = [changedAt, firms.reviewed?.time, firms.confirmed?.time, firms.pauses.last?.from]
        #expect(times.map { $0?.milliseconds } == [5_000, 6_000, 7_000, 8_000])
    }

    @Test(arguments: StewardVerb.allCases)
    func whatTakesARightAwayIsUrgentWhereSpaceIsShort(_ verb: StewardVerb) throws {
        let (always, pauses): ([StewardVerb], [StewardVerb]) = (
            [.refuse, .suspend, .revoke], [.pauseAgreement, .pauseDataset]
        )
        let (plain, urgent) = (try command(verb, [:]).encoded(), try command(verb, ["urgent": true]).encoded())
        #expect((Command.need(plain) == .urgent) == always.contains(verb))
        #expect((Command.need(urgent) == .urgent) == (always + pauses).contains(verb))
    }

    @Test(arguments: [Level.first, .completedDocuments, .revocations])
    func anActIsAnUnknownCommandBelowLevel3(_ level: Level) throws {
        let older = try Fixture.world(at: level)
        let next = older.store.applied.position.index.next
        #expect(throws: StoreError.unknownCommand(next)) {
            try older.apply(.act(StewardCommand(verb: .review, document: ["code": "houses"]), actor: Fixture.admin))
        }
    }
}
