import Core
import Records
import Testing

@testable import Catalogue

/// What an owner has said of an agreement last: when an administrator needs its letter, and what counts as one.
@Suite struct OwnersWordTests {
    private let admin = Province.admin

    enum Step: CaseIterable { case stewardSuspends, stewardApproves, suspend, suspendByFile, end, approve }

    /// Every order of four steps after a steward's approval, without a letter.
    @Test func anAdministratorLiftsWhatItHasTakenAndNeverWhatAStewardHas() throws {
        var start = try Province()
        let code = try start.propose(["reference": "1/CV"])
        try start.act(.approve, ["code": code, "fields": ["name"]])
        var lifted = 0
        func walk(_ before: Province, isHeldByOwner: Bool, steps: [Step]) throws {
            for step in Step.allCases where steps.count < 4 {
                var (world, isHeld) = (before, isHeldByOwner)
                switch step {
                case .stewardSuspends: if (try? world.act(.suspend, ["code": code])) != nil { isHeld = true }
                case .stewardApproves: if (try? world.act(.approve, ["code": code])) != nil { isHeld = false }
                case .suspend: try world.apply(.agreement, ["code": code], .suspend)
                case .suspendByFile: try world.file(code, ["state": "suspended"])
                case .end: try world.file(code, ["state": "ended"])
                case .approve:
                    let result = try? world.apply(.agreement, ["code": code], .approve)
                    #expect((result == nil) == isHeld, "\(steps)")
                    if result?.effect == .updated { lifted += 1 }
                }
                let agreement = try world.agreement(code)
                #expect(agreement.ownersWord == (isHeld ? .suspension : .consent), "\(steps + [step])")
                #expect(!isHeld || agreement.state != .approved, "\(steps + [step])")
                #expect(world.shown(code, "fields") == ["name"])
                #expect(try Agreement(decoding: agreement.encoded()) == agreement)
                try walk(world, isHeldByOwner: isHeld, steps: steps + [step])
            }
        }
        try walk(start, isHeldByOwner: false, steps: [])
        #expect(lifted > 10)
    }

    @Test func liftingItsOwnSuspensionWithOtherTermsNeedsALetter() throws {
        var world = try Province()
        let code = try world.propose()
        try world.act(.approve, ["code": code])
        try world.act(.suspend, ["code": code], as: admin)
        #expect(world.refusal(.approve, ["code": code, "fields": ["name"]], as: admin) == "reference")
        #expect(world.error(.approve, ["code": code, "fields": ["name"], "reference": "2"], as: admin) == nil)
    }

    @Test func aLetterThatKeepsTheOwnersSuspensionDoesNotLiftIt() throws {
        var world = try Province()
        try world.file("g")
        try world.act(.suspend, ["code": "g"])
        try world.file("g", ["state": "suspended", "reference": "2"])
        #expect(world.refusal(.approve, ["code": "g"], as: admin) == "reference")
        try world.act(.approve, ["code": "g", "reference": "3"], as: admin)
        #expect(try world.agreement("g").ownersWord == .consent)
    }

    @Test(arguments: [(Document.null, false), ("1/CV", false), ("1/cv", false), ("7/STC", true)], [false, true])
    func theReferenceOfARequestIsNoLetterOfTheOwner(_ given: (Document, Bool), byFile: Bool) throws {
        var world = try Province()
        let code = try world.propose(["reference": "1/CV"])
        let letter: Document = given.0 == .null ? [:] : ["reference": given.0]
        if byFile {
            try world.file(code, letter.completed(by: ["state": "approved"]))
        } else {
            try world.act(.approve, letter.completed(by: ["code": code]), as: admin)
        }
        let agreement = try world.agreement(code)
        #expect(agreement.state == .approved && agreement.ownersWord == (given.1 ? .consent : nil))
    }

    @Test func theOwnerApprovesTheProposalThatItHasRead() throws {
        var world = try Province()
        let code = try world.propose(["actions": ["get", "scan"]])
        let sent = try world.agreement(code)
        #expect(world.refusal(.propose, Province.request.replacing("purpose", by: " "), as: "b/steward") == "purpose")
        #expect(try world.propose(["actions": ["scan", "get"], "fields": ["born", "name"]]) == code)
        let wider = try world.file(code, ["actions": ["get", "write"], "reference": "9"])
        #expect(try world.agreement(code) == sent && wider.notes.map(\.kept) == ["terms"])
        try world.file(code, ["actions": ["get", "write"], "state": "approved"])
        #expect(try world.agreement(code).decided?.isBySteward == false && world.shown(code, "state") == "approved")
    }

    @Test func aFileGivesAndRemovesTheOwnersLetter() throws {
        var world = try Province()
        try world.file("g", ["reference": "7/STC"])
        #expect(try world.agreement("g").ownersWord == .consent)
        try world.file("g", ["reference": .null])
        #expect(try world.agreement("g").ownersWord == nil)
    }

    @Test func theAdviceOfAnOldFileAndOfALateRefusalCanBeFollowed() throws {
        var world = try Province()
        let code = try world.propose()
        try world.act(.approve, ["code": code])
        #expect(try world.file(code, ["state": "proposed"]).notes.first?.reason.hasSuffix("-o yaml") == true)
        let late = "the agreement is no longer a proposal: its state is approved; to end it, revoke it"
        #expect(world.error(.refuse, ["code": code, "reason": "r"]) == .refused(.init(path: "code", message: late)))
        try world.act(.suspend, ["code": code])
        #expect(try world.file(code, ["state": "approved"]).notes.first?.reason.hasSuffix("--reference NUMBER") == true)
        try world.act(.revoke, ["code": code])
        try world.apply(.agreement, ["code": code], .delete)
        let again = try world.file(code)
        #expect(again.effect == .created && again.notes.first?.reason.contains("again only as revoked") == true)
    }
}
