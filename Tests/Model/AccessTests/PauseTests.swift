import Core
import Records
import Testing

@testable import Access
@testable import Catalogue

/// What a pause takes from a plan, and what `kho diff` says of stewards, listing and rules.
@Suite struct PauseTests {
    private static let pause = Pause(
        from: time(10), until: time(20),
        announced: Stamp(act: .pause, time: .zero, principal: "a/sys", isBySteward: true, reason: "r"))

    private static func time(_ milliseconds: Int64) -> LogTime { LogTime(milliseconds: milliseconds) }

    /// `b/sys` has the agreement `g`.
    private func world(_ sharing: String, pausing kinds: ObjectKind...) throws -> World {
        var world = try World(sharing: sharing)
        try world.agree("g", ["get", "write"], ["person"])
        var (dataset, agreement) = (world.dataset, try #require(world.catalogue.agreement(code: "g")))
        if kinds.contains(.dataset) { dataset.pauses.set(Self.pause, at: .zero) }
        if kinds.contains(.agreement) { agreement.pauses.set(Self.pause, at: .zero) }
        world.catalogue.put(dataset)
        world.catalogue.put(agreement)
        return world
    }

    @Test(arguments: [ObjectKind.dataset, .agreement])
    func aCachedPlanEndsWhenThePauseBeginsAndEnds(_ kind: ObjectKind) throws {
        let world = try world("sharedOnRequest", pausing: kind)
        var cache = PlanCache()
        for (now, isPaused) in [(Int64(9), false), (10, true), (19, true), (20, false)] {
            let found = cache.plan(
                principal: world.principal("b/sys").id, dataset: world.dataset.id, in: world.catalogue,
                at: Self.time(now))
            let plan = try #require(found)
            #expect(try World.shown(plan) == (isPaused ? nil : [3]))
            #expect(plan.isPaused(.get) == isPaused && plan.isPaused(write: .update(mask(3))) == isPaused)
            #expect(!plan.isPaused(.scan) && !plan.isPaused(write: .put), "it never had these")
            #expect(plan.described.visible == mask(3) && (plan.pausing.next != nil) == (now < 20))
        }
    }

    @Test(arguments: [(Int64(15), Int64(20)), (30, 30)])
    func aRightComesBackWhenBothPausesHaveEnded(_ ofDataset: Int64, _ expected: Int64) throws {
        var world = try world("sharedOnRequest", pausing: .agreement)
        #expect(world.plan(at: Self.time(10)).endOfPause(for: .get) == Self.time(20))
        var (dataset, pause) = (world.dataset, Self.pause)
        pause.until = Self.time(ofDataset)
        dataset.pauses.set(pause, at: .zero)
        world.catalogue.put(dataset)
        #expect(world.plan(at: Self.time(10)).endOfPause(for: .write) == Self.time(expected))
        #expect(world.plan("c/sys", at: Self.time(10)).endOfPause(for: .get) == nil)
    }

    @Test func aPausedAgreementLeavesTheOtherRightsAndIsNotDescribedBesideThem() throws {
        let plan = try world("open", pausing: .agreement).plan(at: Self.time(10))
        #expect(try World.shown(plan) == [1])
        #expect(plan.described.known == mask(1) && plan.isPaused(write: .update(mask(3))))
    }

    @Test func aPausedDatasetServesItsOwnerAlone() throws {
        let (world, now) = (try world("open", pausing: .dataset), Self.time(10))
        let owner = world.plan("a/sys", at: now)
        #expect(owner.hidesNothing && owner.allows(.put) && owner.validUntil == nil && owner.pausing.next == nil)
        let anonymous = AccessPlan.compile(for: .anonymous, dataset: world.dataset, in: world.catalogue, at: now)
        for plan in [world.plan("b/sys", at: now), world.plan("c/sys", at: now), anonymous] {
            #expect(plan.grants.isEmpty && plan.isPaused(.get))
            #expect(plan.described.policyIndex != world.catalogue.policyIndex, "the store would read by it")
        }
    }

    @Test(arguments: ["c/sys", "b/other", "a/gate", "a/admin"])
    func aCallerWithoutARightLearnsNothingOfAPause(_ path: String) throws {
        let world = try world("sharedOnRequest", pausing: .dataset, .agreement)
        for now: Int64 in [9, 10, 20] {
            let plan = world.plan(path, at: Self.time(now))
            #expect(!plan.isPaused(.get) && plan.described.actions.isEmpty)
            #expect(plan.validUntil == nil && plan.pausing.next == nil && plan.pausing.resumed == nil)
        }
    }

    @Test func codesAreCheckedDespiteTheListsPauseButNotByAPausedAgreement() throws {
        let now = Self.time(10)
        #expect(try World.shown(world("sharedOnRequest", pausing: .dataset).plan(at: now).withoutDatasetPause) == [3])
        let both = try world("sharedOnRequest", pausing: .dataset, .agreement).plan(at: now)
        #expect(both.withoutDatasetPause.grants.isEmpty && both.isPaused(.get))
    }

    @Test(arguments: [(ObjectKind.dataset, "warnings", "the dataset"), (.agreement, "notInForce", "agreement g")])
    func theExplanationNamesThePause(_ kind: ObjectKind, _ member: String, _ subject: String) throws {
        let world = try world("sharedOnRequest", pausing: kind)
        let document = Explanation.document(
            of: world.plan(at: Self.time(10)), dataset: world.dataset, catalogue: world.catalogue, record: nil, key: nil
        )
        #expect(document[member] == [.string("\(subject) is paused until 1970-01-01T00:00:00.020Z")])
        #expect(document["notInForce"]?.array?.count == 1)
    }

    @Test func theDifferenceMarksWhatShowsMore() throws {
        var world = try world("sharedOnRequest")
        func lines(_ kind: ObjectKind, _ document: Document, _ verb: CatalogueChange.Verb = .apply) throws -> [String] {
            let old = world.catalogue
            let result = try world.catalogue.apply(.init(verb: verb, kind: kind, document: document), at: LogIndex(200))
            return CatalogueDifference(result, from: old, to: world.catalogue, at: .zero).lines
                .map { $0.change + ($0.effect == .showsMore ? "!" : "") }
        }
        #expect(
            try lines(.dataset, ["code": "d", "listed": true, "about": ["source": "s"]]) == [
                "~ listed true!", "~ about",
            ])
        #expect(try lines(.dataset, ["code": "d", "listed": false]) == ["- listed true"])
        #expect(try lines(.principal, ["agency": "b", "code": "sys", "steward": true]) == ["~ steward true!"])
        #expect(try lines(.principal, ["agency": "b", "code": "sys", "steward": false]) == ["- steward true"])
        #expect(try lines(.agreement, ["code": "g", "reference": "=1+2"]) == ["~ reference"])
        #expect(try lines(.rules, ["code": "r", "unnamed": ["b", "c"], "holidays": ["2027-01-01"]]) == ["+ rules"])
        #expect(try lines(.rules, ["code": "r", "publish": ["catalogue"]]) == ["~ publish catalogue!"])
        #expect(try lines(.rules, ["code": "r", "unnamed": ["b"]]) == ["~ unnamed b,c→b!"])
        let holidays = try lines(.rules, ["code": "r", "holidays": ["2028-01-01"]])
        #expect(holidays == ["+ holidays 2028-01-01", "- holidays 2027-01-01"])
        #expect(try lines(.rules, ["code": "r"], .delete) == ["- rules!"])
    }
}
