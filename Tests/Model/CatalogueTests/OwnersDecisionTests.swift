import Core
import Records
import Testing

@testable import Catalogue

/// Decisions on agreements, and what files and administrators can undo of them.
@Suite struct OwnersDecisionTests {
    private let admin = Province.admin

    /// A proposal that was approved with the field `name` alone.
    private func narrowed(by path: String = "a/steward") throws -> (Province, Document) {
        var world = try Province()
        let code = try world.propose()
        try world.act(.approve, ["code": code, "fields": ["name"]], as: path)
        return (world, code)
    }

    @Test func anApprovalNarrowsAndCanBeSentAgain() throws {
        var world = try Province()
        let code = try world.propose(["where": "born = 'x' OR born = 'y'"])
        let approval: Document = [
            "code": code, "fields": ["name"], "where": "district = '1' AND name = 'n'", "until": "2027-03-31",
            "recordsADay": 50,
        ]
        for effect: Document in ["updated", "unchanged"] {
            let answer = try world.act(.approve, approval)
            #expect(answer["effect"] == effect && answer["state"] == "approved")
        }
        #expect(world.shown(code, "where") == "((born = 'x' OR born = 'y') AND district = '1' AND name = 'n')")
        #expect(world.shown(code, "fields") == ["name"] && world.shown(code, "recordsADay") == 50)
        #expect(world.shown(code, "until") == "2027-03-31T17:00:00Z")
    }

    @Test(arguments: ["a/steward", Province.admin])
    func anApprovalThatWidensIsRefused(_ path: String) throws {
        var world = try Province()
        let code = try world.propose(["until": "2027-03-31", "recordsADay": 50])
        let wider: [(Document, String)] = [
            (["fields": ["name", "district"]], "fields[1]"), (["fields": "*"], "fields"), (["fields": []], "fields"),
            (["until": "2027-04-01"], "until"), (["recordsADay": 51], "recordsADay"),
            (["actions": ["scan"]], "actions[0]"),
            (["consumerAgency": "c"], "consumerAgency"),
        ]
        for (members, place) in wider {
            #expect(world.refusal(.approve, members.completed(by: ["code": code]), as: path) == place)
        }
        try world.act(.approve, ["code": code, "until": .null, "recordsADay": .null], as: path)
        #expect(world.shown(code, "until") != nil && world.shown(code, "recordsADay") == 50)
    }

    @Test func conditionsThatAreTooLongTogetherAreRefused() throws {
        var world = try Province()
        func condition(_ field: String) -> Document {
            .string((0..<100).map { "\(field) = '\($0)'" }.joined(separator: " OR "))
        }
        let code = try world.propose(["where": condition("name")])
        #expect(world.refusal(.approve, ["code": code, "where": condition("born")]) == "where")
    }

    @Test func aRefusalNeedsAReasonAndNoOldFileUndoesIt() throws {
        var world = try Province()
        let code = try world.propose()
        #expect(
            world.refusal(.refuse, ["code": code]) == "reason" && world.refusal(.revoke, ["code": code]) == "reason")
        try world.act(.refuse, ["code": code, "reason": "no basis"])
        #expect(world.error(.refuse, ["code": code, "reason": "no basis"]) == nil)
        #expect(world.refusal(.approve, ["code": code, "reference": "9"], as: admin) == "code")
        try world.file(code, ["state": "approved", "reference": "9"])
        let refused = try world.agreement(code)
        #expect(refused.state == .revoked && refused.decided?.act == .refuse && refused.decided?.reason == "no basis")
    }

    @Test(arguments: ["a/steward", Province.admin])
    func anOldFileBringsNothingBackAfterANarrowing(by path: String) throws {
        var (world, code) = try narrowed(by: path)
        let decided = try world.agreement(code)
        let files: [Document] = [[:], ["state": "proposed"], ["state": "approved"], ["state": .null], ["fields": "*"]]
        for members in files {
            let result = try world.file(code, members)
            #expect(result.effect == .unchanged && result.notes.contains { $0.kept == "terms" }, "\(members)")
        }
        let same = try world.file(code, ["fields": ["name"]])
        #expect(try world.agreement(code) == decided && same.notes.isEmpty)
        try world.file(code, ["state": "suspended"])
        #expect(world.shown(code, "state") == "suspended" && world.shown(code, "fields") == ["name"])
    }

    @Test func aNewReferenceChangesItAndAnEarlierOneNeverAgain() throws {
        var (world, code) = try narrowed()
        try world.file(code, ["reference": "1"])
        #expect(world.shown(code, "fields") == ["name", "born"])
        try world.file(code, ["reference": "2", "fields": ["born"]])
        for reference: Document in ["1", "2", .null] { try world.file(code, ["reference": reference]) }
        #expect(world.shown(code, "fields") == ["born"] && world.shown(code, "reference") == "2")
        for number in 3...Limits.pastReferences + 1 { try world.file(code, ["reference": .int(Int64(number))]) }
        #expect(throws: CatalogueError.self) { try world.file(code, ["reference": "one more"]) }
        #expect(world.error(.revoke, ["code": code], as: admin) == nil)
    }

    @Test(arguments: ["12/qđ-ubnd", "12/QĐ-UBND ", "12 / QĐ - UBND"])
    func aRetypedReferenceIsNoNewLetter(_ retyped: String) throws {
        var (world, code) = try narrowed()
        try world.file(code, ["reference": "12/QĐ-UBND", "fields": ["born"]])
        try world.file(code, ["reference": .string(retyped)])
        #expect(world.shown(code, "fields") == ["born"])
    }

    @Test func aDeletedDecisionDoesNotComeBackWithAnOldFile() throws {
        var (world, code) = try narrowed()
        try world.file(code, ["state": "ended"])
        try world.apply(.agreement, ["code": code], .delete)
        try world.file(code, ["state": "approved"])
        #expect(world.shown(code, "state") == "revoked")
    }

    @Test func aNewOwnerDecidesAndTheOldDecisionStaysGuarded() throws {
        var (world, code) = try narrowed()
        try world.apply(.dataset, ["code": "d", "owner": "c"])
        try world.file(code)
        #expect(world.shown(code, "fields") == ["name"])
        #expect(world.error(.suspend, ["code": code]) == .denied)
        #expect(world.error(.suspend, ["code": code], as: "c/steward") == nil)
    }

    @Test func anAdministratorLiftsAStewardsSuspensionOnlyWithANewReference() throws {
        var world = try Province()
        try world.file("g", ["reference": "1"])
        try world.act(.suspend, ["code": "g"])
        #expect(world.error(.approve, ["code": "g"]) == nil)
        try world.file("g", ["state": "approved", "reference": "1"])
        #expect(world.shown("g", "state") == "suspended")
        var byFile = world
        try byFile.file("g", ["state": "approved", "reference": "2"])
        #expect(byFile.shown("g", "state") == "approved")
        // Its own suspension on top is no way around that.
        try world.apply(.agreement, ["code": "g"], .suspend)
        #expect(throws: CatalogueError.needsReference) { try world.apply(.agreement, ["code": "g"], .approve) }
        #expect(world.refusal(.approve, ["code": "g", "reference": "1"], as: admin) == "reference")
        for effect: Document in ["updated", "unchanged"] {
            let answer = try world.act(.approve, ["code": "g", "reference": "2"], as: admin)
            #expect(answer["effect"] == effect && answer["state"] == "approved")
        }
    }

    enum Way: CaseIterable { case verb, act, file, afterTheSteward, fileAfterTheSteward, ended }

    @Test(arguments: Way.allCases)
    func noStewardLiftsWhatAnAdministratorHasTaken(_ way: Way) throws {
        var (world, code) = try narrowed()
        if way == .afterTheSteward || way == .fileAfterTheSteward { try world.act(.suspend, ["code": code]) }
        switch way {
        case .verb, .afterTheSteward: try world.apply(.agreement, ["code": code], .suspend)
        case .act: try world.act(.suspend, ["code": code, "reason": "r"], as: admin)
        case .file: try world.file(code, ["state": "suspended"])
        case .fileAfterTheSteward:
            let same = try world.file(code, ["state": "suspended", "fields": ["name"]])
            #expect(same.effect == .unchanged && same.notes.map(\.kept) == ["state suspended"])
            try world.file(code, ["state": "suspended", "reference": "5"])
        case .ended: try world.file(code, ["state": "ended"])
        }
        _ = try? world.act(.suspend, ["code": code])
        #expect(world.refusal(.approve, ["code": code]) == "code")
        #expect(world.refusal(.approve, ["code": code, "reference": "9"]) == "reference")
    }

    @Test func filesAndReleasedVerbsLeaveAnAdministratorsStampsAndTheFirstAnswerStays() throws {
        var world = try Province()
        func stamp(_ act: Stamp.Act, _ later: Int64) -> Stamp {
            Stamp(act: act, time: LogTime(milliseconds: Province.start + later), principal: admin, isBySteward: false)
        }
        try world.file("g", ["state": "proposed"])
        for verb in [CatalogueChange.Verb.approve, .approve, .suspend, .revoke, .revoke] {
            world.now += 1
            try world.apply(.agreement, ["code": "g"], verb)
        }
        let agreement = try world.agreement("g")
        #expect(agreement.proposed == stamp(.propose, 0) && agreement.answered == stamp(.approve, 1))
        #expect(agreement.suspended == stamp(.suspend, 3) && agreement.decided == stamp(.revoke, 4))
        #expect(try Agreement(decoding: agreement.encoded()) == agreement && !agreement.isOwnersDecision)
    }

    @Test(arguments: ["approved", "proposed", "suspended"] as [Document], [CatalogueChange.Verb.suspend, .revoke])
    func whetherAnAgreementOfAnEarlierLevelWasApprovedIsKept(_ state: Document, _ verb: CatalogueChange.Verb) throws {
        var world = try Province()
        world.catalogue.raise(to: .revocations, at: LogIndex(1))
        try world.file("g", ["state": state])
        world.catalogue.raise(to: .newest, at: LogIndex(2))
        try world.apply(.agreement, ["code": "g"], verb)
        let first = try world.agreement("g").answered
        #expect((first?.act == .approve) == (state == "approved"))
    }

    @Test func aStewardsApprovalOfAnAdministratorsAgreementIsTheOwnersDecision() throws {
        var world = try Province()
        try world.file("g")
        world.now += 1
        let again = try world.file("g")
        #expect(again.effect == .unchanged)
        try world.act(.approve, ["code": "g"])
        let agreement = try world.agreement("g")
        #expect(agreement.decided?.principal == "a/steward" && agreement.isOwnersDecision)
    }
}
