import Core
import Records
import Testing

@testable import Access
@testable import Catalogue

/// The catalogue's rules for `match`, `caseRequired` and `successors`.
@Suite struct MatchRuleTests {
    private static let asking: Document = [
        "code": "m", "dataset": "d", "consumer": "b/sys", "purpose": "p", "actions": ["match"],
        "fields": ["person", "health"], "recordsADay": 10,
    ]
    private static let merger: Document = ["code": "units", "successors": ["213": "219", "219": "219"]]

    /// `district` has codes of the list `units`.
    private func world(at level: Level = .newest) throws -> World {
        var world = try World(level: level)
        try world.change(
            .dataset, ["code": "units", "owner": "a", "class": "open", "kind": "codeList", "fields": [World.fields[0]]])
        let district: Document = [
            "name": "district", "kind": "string", "sensitivity": "sensitive", "codeList": "units",
        ]
        try world.share(as: "sharedOnRequest", fields: World.fields.dropLast() + [district])
        return world
    }

    /// The path of the error; nil if the change is taken.
    private func refusal(_ kind: ObjectKind, _ document: Document, in world: World) -> String? {
        var catalogue = world.catalogue
        do throws(CatalogueError) {
            let code = try catalogue.apply(.init(kind: kind, document: document), at: LogIndex(900)).code
            try catalogue.expectConditionFields(of: code, since: world.catalogue, at: World.now)
            return nil
        } catch { return error.path }
    }

    @Test func matchNeedsADailyLimitAndShowsNothing() throws {
        var world = try world()
        #expect(refusal(.agreement, Self.asking.replacing("recordsADay", by: .null), in: world) == "recordsADay")
        try world.change(.agreement, Self.asking)
        #expect(refusal(.agreement, ["code": "m", "recordsADay": .null], in: world) == "recordsADay")
        let plan = world.plan()
        #expect(plan.actions == .match && plan.known.isEmpty && !plan.showsEveryKey)
        for action in Actions.served { #expect(try World.shown(plan, for: action) == nil) }
    }

    @Test func levelSevenRefusesTheNewMembers() throws {
        let reading = Self.asking.replacing("actions", by: ["get"])
        let strict = Document.object((reading.members ?? []) + [.init("caseRequired", true)])
        let (old, new) = (try world(at: .seven), try world())
        #expect(refusal(.agreement, reading, in: old) == nil)
        for (kind, document) in [(ObjectKind.agreement, Self.asking), (.agreement, strict), (.dataset, Self.merger)] {
            #expect(refusal(kind, document, in: old) != nil && refusal(kind, document, in: new) == nil)
            #expect(throws: CatalogueError.self) {
                try old.catalogue.expectSubject(of: .init(kind: kind, document: document))
            }
        }
    }

    @Test func theMembersSurviveBytesDocumentsAndPartialChanges() throws {
        var world = try world()
        try world.change(.agreement, Self.asking)
        try world.change(.agreement, ["code": "m", "caseRequired": true])
        try world.change(.agreement, ["code": "m", "purpose": "other"])
        try world.change(.dataset, Self.merger)
        try world.change(.dataset, ["code": "units", "name": "Communes"])
        let agreement = try #require(world.catalogue.agreement(code: "m"))
        let units = try #require(world.catalogue.dataset(code: "units"))
        #expect(agreement.actions == .match && agreement.isCaseRequired)
        #expect(units.successors.pairs == [.init("213", "219")])
        #expect(
            try Agreement(decoding: agreement.encoded()) == agreement && Dataset(decoding: units.encoded()) == units)
        for (kind, code) in [(ObjectKind.agreement, "m"), (.dataset, "units")] {
            try world.change(kind, try #require(world.catalogue.document(of: kind, code: code)))
        }
        #expect(world.catalogue.agreement(code: "m") == agreement && world.catalogue.dataset(code: "units") == units)
    }

    @Test func onlyACodeListHasSuccessorsAndTheyLeadSomewhere() throws {
        let world = try world()
        #expect(refusal(.dataset, Self.merger.replacing("code", by: "d"), in: world) == "successors")
        for map: Document in [["1": "2", "2": "1"], ["1": 2], ["1": ""], ["1": ["2", "3"]], "1"] {
            let path = refusal(.dataset, ["code": "units", "successors": map], in: world)
            #expect(path?.hasPrefix("successors") == true, "\(map)")
        }
    }

    @Test func aMatchedFieldCannotBeDeleted() throws {
        var world = try world()
        try world.change(.agreement, Self.asking)
        #expect(refusal(.dataset, ["code": "d", "removed": ["health"]], in: world) != nil)
        #expect(refusal(.dataset, ["code": "d", "removed": ["inner"]], in: world) == nil)
    }

    @Test func consentAndThePlanNameTheAgreementsThatAMergerConcerns() throws {
        var world = try world()
        try world.agree("by-code", where: "district = '219'")
        try world.agree("by-attribute", where: "district = $principal.district")
        try world.agree("elsewhere", where: "district = '220'")
        try world.agree("all")
        try world.agree("over", where: "district = '219'", until: 5)
        var new = world.catalogue
        let result = try new.apply(.init(kind: .dataset, document: Self.merger), at: LogIndex(900), time: World.now)
        let risks = new.risks(to: .dataset, "units", since: world.catalogue, at: World.now, filled: [], valued: .none)
        let named = try #require(risks.first?.split(separator: ": ").last).split(separator: ", ")
        #expect(risks.count == 1 && named.sorted() == ["by-attribute", "by-code"])
        let lines = CatalogueDifference(result, from: world.catalogue, to: new, at: World.now).lines
        #expect(lines.map(\.change).sorted() == ["+ successors", "~ agreement by-attribute", "~ agreement by-code"])
    }

    @Test func theGrantsOfALoadKeepTheFamilies() throws {
        var world = try world()
        try world.agree("w", ["get", "write"], ["*"], where: "district = '219'")
        try world.change(.dataset, Self.merger)
        let kept = world.plan().encodedGrants
        try world.change(.dataset, ["code": "units", "successors": .null])
        let restored = try AccessPlan.restored(from: kept, for: world.dataset, in: world.catalogue)
        #expect(try World.shown(restored, World.far) != nil && World.shown(world.plan(), World.far) == nil)
    }

    @Test func aRestoreGivesNoEasierQuestionAndNoMergerThatWasTakenBack() throws {
        var world = try world()
        try world.change(.agreement, Self.asking.replacing("actions", by: ["get", "match"]))
        try world.change(.dataset, ["code": "units", "successors": ["213": "219", "214": "219"]])
        var restored = world.catalogue
        try world.change(.agreement, ["code": "m", "fields": ["inner", "person", "health"], "caseRequired": true])
        try world.change(.dataset, ["code": "units", "successors": ["214": "219", "215": "219"]])
        _ = restored.narrow(to: world.catalogue, at: LogIndex(900))
        let agreement = try #require(restored.agreement(code: "m"))
        #expect(agreement.actions == .get && agreement.isCaseRequired)
        #expect(restored.dataset(code: "units")?.successors.pairs == [.init("214", "219")])
    }

    @Test func anApprovalDoesNotLoosenAQuestionInForce() throws {
        var world = try world()
        try world.change(.agreement, Self.asking)
        let agreement = try #require(world.catalogue.agreement(code: "m"))
        let reader = try DocumentReader(["fields": ["person"]], level: .newest, allowed: ["fields"])
        var administrator = Principal.anonymous
        administrator.role = .administrator
        let actor = CommandActor(principal: administrator, path: "a/admin", index: LogIndex(900), time: World.now)
        let error = #expect(throws: CatalogueError.self) { try world.catalogue.approved(agreement, reader, actor) }
        #expect(error?.path == "fields")
    }

    @Test func aRestorationSuspendsWhatALostSuccessionWouldWiden() throws {
        var world = try world()
        try world.agree("others", ["get"], ["open"], where: "district <> '219'")
        try world.agree("own", ["get"], ["open"], where: "district = '219'")
        var restored = world.catalogue
        try world.change(.dataset, Self.merger)
        _ = restored.narrow(to: world.catalogue, at: LogIndex(900))
        #expect(["others", "own"].map { restored.agreement(code: $0)?.state } == [.suspended, .approved])
    }

    @Test func aFilterStandsForABoundedNumberOfCodes() throws {
        var world = try world()
        try world.agree("all", ["scan"], ["district"])
        let pairs = (1_000..<3_100).map { Document.Member("\($0)", "219") }
        try world.change(.dataset, ["code": "units", "successors": .object(pairs)])
        let plan = world.plan()
        _ = try Query(.scan, filter: "district = '219'", through: plan)
        #expect(throws: Query.Failure.self) {
            try Query(.scan, filter: "district = '219' OR district <> '219'", through: plan)
        }
    }

    @Test func aCaseIsRequiredUnlessAnotherAgreementShowsTheSame() throws {
        var world = try world()
        try world.agree("strict", ["get"], ["open", "person"])
        try world.change(.agreement, ["code": "strict", "caseRequired": true])
        try world.change(.dataset, ["code": "d", "keySensitivity": "public"])
        #expect(world.plan().requiresCase(.get, asked: .all) && !world.plan().requiresCase(.get, asked: mask(1)))
        try world.agree("some", ["get"], ["person"], where: "district = '219'")
        #expect(world.plan().requiresCase(.get, asked: .all))
        try world.agree("all", ["get"], ["person"])
        #expect(!world.plan().requiresCase(.get, asked: .all))
    }
}
