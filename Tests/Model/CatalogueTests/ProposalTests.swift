import Core
import Records
import Testing

@testable import Catalogue

/// Requests for sharing, and who may use which verb.
@Suite struct ProposalTests {
    private func request(_ members: Document) -> Document { members.completed(by: Province.request) }

    @Test func aProposalIsAStampedAgreementThatWaits() throws {
        var world = try Province()
        let sent = request(["until": "2027-06-30", "reference": "12/CV"])
        let answer = try world.act(.propose, sent, as: "b/steward", endUser: "u7")
        let code = try #require(answer["code"])
        #expect(answer == ["kind": "agreement", "code": code, "effect": "created", "state": "proposed"])
        #expect(code.string?.hasPrefix("b-") == true && code.string?.count == 10)
        #expect(world.shown(code, "until") == "2027-06-30T17:00:00Z" && world.shown(code, "reference") == "12/CV")
        let time = LogTime(milliseconds: world.now)
        let stamp = Stamp(act: .propose, time: time, principal: "b/steward", isBySteward: true, endUser: "u7")
        #expect(try world.agreement(code).proposed == stamp)
    }

    @Test func sentAgainItIsTheSameOneUntilItIsOver() throws {
        var world = try Province()
        let code = try world.propose()
        try world.act(.approve, ["code": code, "where": "district = '219'"])
        let policy = world.catalogue.policyIndex
        let reordered = Document.object(Array((Province.request.members ?? []).reversed()))
        let again = try world.act(.propose, reordered, as: "b/steward")
        #expect(again["code"] == code && again["effect"] == "unchanged" && world.catalogue.policyIndex == policy)
        let guess = try world.act(.propose, request(["where": "district = '219'"]), as: "b/steward")
        #expect(guess["effect"] == "created", "a right guess of the owner's condition is not confirmed")
        try world.act(.revoke, ["code": code])
        let second = try world.propose()
        #expect(second != code && world.shown(code, "state") == "revoked")
        try world.apply(.agreement, ["code": code], .delete)
        let third = try world.propose()
        #expect(third == second && world.shown(code, "state") == nil, "a deleted code is not given again")
    }

    @Test func twinWorldsThatDifferInWhatIsHiddenGiveTheSameCodesAndErrors() throws {
        var (bare, full) = (try Province(), try Province())
        try full.addDataset("dd", isListed: false)
        try full.file("gg", ["dataset": "dd", "consumerAgency": "c"])
        try full.file("draft", ["dataset": "dd", "state": "proposed"])
        _ = try full.propose(["consumerAgency": "c"], as: "c/steward")
        let extra: Document = ["name": "gone", "kind": "string", "sensitivity": "public"]
        let fields = try #require(full.catalogue.document(of: .dataset, code: "d")?["fields"]?.array)
        try full.apply(.dataset, ["code": "d", "fields": .array(fields + [extra])])
        try full.apply(.dataset, ["code": "d", "removed": ["gone"]])
        let codes = (try bare.propose(), try full.propose())
        #expect(codes.0 == codes.1)
        let proposals: [Document] = [
            ["dataset": "dd"], ["dataset": "ddd"], ["dataset": "dd", "fields": ["nam"]], ["fields": []],
            ["fields": ["gon"]], ["where": "deleted_4 IS NULL"], ["code": "gg"], ["consumerAgency": "cc"],
        ]
        var acts = proposals.map { (StewardVerb.propose, request($0)) }
        for code: Document in ["dd", "gg", "g", "draft"] {
            for verb in StewardVerb.allCases where verb != .propose {
                acts.append((verb, ["code": code, "reason": "r"]))
            }
        }
        for (verb, document) in acts {
            let error = bare.error(verb, document, as: "b/steward")
            #expect(error != nil && full.error(verb, document, as: "b/steward") == error, "\(verb) \(document)")
        }
        #expect(full.error(.propose, request(["dataset": "dd"]), as: "b/steward") == .denied)
    }

    @Test(arguments: ["b/steward", "c/steward", "a/sys"])
    func aConsumerAnotherAgencyOrAPlainSystemIsDeniedAsForNoSuchObject(_ path: String) throws {
        var world = try Province()
        let code = try world.propose()
        for verb in StewardVerb.allCases where verb != .propose && verb != .withdraw {
            let name: Document = verb.rawValue.hasPrefix("dataset") ? "d" : code
            #expect(world.error(verb, ["code": name], as: path) == .denied, "\(verb)")
            #expect(world.error(verb, ["code": "none"], as: path) == .denied, "\(verb)")
        }
    }

    @Test(arguments: ["a/steward", "c/steward", "b/sys"])
    func onlyTheConsumersStewardProposesAndWithdraws(_ path: String) throws {
        var world = try Province()
        let code = try world.propose()
        #expect(world.error(.propose, Province.request, as: path) == .denied)
        let forSystem = request(["consumerAgency": .null, "consumer": "b/sys"])
        #expect(world.error(.propose, forSystem, as: path) == .denied)
        #expect(world.error(.propose, forSystem, as: "b/steward") == nil)
        #expect(world.error(.withdraw, ["code": code], as: path) == .denied)
        for effect: Document in ["updated", "unchanged"] {
            let answer = try world.act(.withdraw, ["code": code], as: "b/steward")
            #expect(answer["effect"] == effect && answer["state"] == "revoked")
        }
    }

    @Test func anAnonymousOrInactiveActorIsUnauthenticated() throws {
        var world = try Province()
        #expect(world.error(.review, ["code": "d"], as: "anonymous") == .unauthenticated)
        try world.apply(.principal, ["agency": "a", "code": "steward"], .deactivate)
        #expect(world.error(.review, ["code": "d"]) == .unauthenticated)
    }

    @Test func anAdministratorActsForEveryAgencyAndGetsHints() throws {
        var world = try Province()
        try world.addDataset("hidden", isListed: false)
        let code = try world.propose(["dataset": "hidden"], as: Province.admin)
        try world.act(.refuse, ["code": code, "reason": "r"], as: Province.admin)
        #expect(try world.agreement(code).decided?.isBySteward == false)
        let hint = "no such dataset" + NearestName.hint("hiden", among: ["hidden"])
        #expect(
            world.error(.review, ["code": "hiden"], as: Province.admin)
                == .refused(CatalogueError(path: "code", message: hint)))
    }

    @Test func badProposalsAreRefusedWithTheirPlace() throws {
        let world = try Province()
        let cases: [(Document, String)] = [
            (["state": "approved"], "state"), (["fields": ["nam"]], "fields[0]"), (["until": "2026-01-01"], "until"),
            (["where": "name ="], "where"), (["purpose": .null], "purpose"), (["consumer": "c/sys"], "consumerAgency"),
            (["purpose": .string(String(repeating: "p", count: Limits.actBytes))], ""),
        ]
        for (members, path) in cases { #expect(world.refusal(.propose, request(members), as: "b/steward") == path) }
        #expect(world.refusal(.propose, request(["consumerAgency": "a"])) == "dataset")
        #expect(world.refusal(.propose, "text", as: "b/steward") == "")
    }

    @Test func anAgencyMakes20ProposalsIn24HoursWithdrawnOrNot() throws {
        var world = try Province()
        for _ in 0..<Limits.proposalsADay {
            let code = try world.propose()
            try world.act(.withdraw, ["code": code], as: "b/steward")
        }
        #expect(world.catalogue.agreements.count == 20)
        world.now += Province.day - 1
        #expect(world.refusal(.propose, Province.request, as: "b/steward") == "")
        #expect(world.error(.propose, Province.request, as: Province.admin) == nil)
        #expect(world.error(.propose, request(["consumerAgency": "c"]), as: "c/steward") == nil)
        world.now += 1
        #expect(world.error(.propose, Province.request, as: "b/steward") == nil)
    }

    @Test func reasonsAndEndUsersAreBoundedText() throws {
        var world = try Province()
        let longest = String(repeating: "ă", count: Limits.reasonBytes / 2)
        for reason in [longest + "a", "", "a\nb"] {
            #expect(world.refusal(.review, ["code": "d", "reason": .string(reason)]) == "reason")
        }
        for endUser in ["\u{1B}[2J", String(repeating: "u", count: Limits.disclosureTextBytes + 1)] {
            #expect(throws: StewardCommandError.self) { try world.act(.review, ["code": "d"], endUser: endUser) }
        }
        try world.act(.review, ["code": "d", "reason": .string(longest)])
        try world.act(.confirm, ["code": "d", "reason": "=1+2"])
        try world.addDataset("d", isListed: true)
        let dataset = try #require(world.catalogue.dataset(code: "d"))
        #expect(dataset.reviewed?.reason == longest && dataset.confirmed?.reason == "=1+2")
    }

    @Test func belowLevel3NoActIsTakenAndNoVerbLeavesAStamp() throws {
        var world = try Province()
        world.catalogue.raise(to: .revocations, at: LogIndex(1))
        #expect(world.refusal(.review, ["code": "d"], as: Province.admin) == "")
        try world.file("g")
        try world.apply(.agreement, ["code": "g"], .suspend)
        #expect(try world.agreement("g").encoded().first == 1)
    }
}
