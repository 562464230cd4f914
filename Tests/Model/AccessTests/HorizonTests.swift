import Core
import Records
import Testing

@testable import Access
@testable import Catalogue

/// Rights while the log's time, `World.now`, is behind the clocks.
@Suite struct HorizonTests {
    private func shown(_ world: World, _ cache: inout PlanCache, horizon: Int64) throws -> [UInt16]? {
        cache.follow(horizon: LogTime(milliseconds: horizon))
        let plan = cache.plan(
            principal: world.principal("b/sys").id, dataset: world.dataset.id, in: world.catalogue, at: World.now)
        return try World.shown(try #require(plan))
    }

    @Test func aTermEndsByTheClocksAndNoneBeginsByThem() throws {
        var world = try World()
        try world.agree("lasting", ["get"], ["open"])
        try world.agree("ending", ["get"], ["person"], until: 3_000_000)
        try world.agree("beginning", ["get"], ["health"], from: 2_000_000)
        var cache = PlanCache()
        let cases: [(Int64, [UInt16])] = [(0, [1, 3]), (2_999_999, [1, 3]), (3_000_000, [1]), (0, [1, 3])]
        for (horizon, fields) in cases { #expect(try shown(world, &cache, horizon: horizon) == fields) }
    }

    @Test(arguments: [ObjectKind.dataset, .agreement]) func aPauseBeginsByTheClocks(_ kind: ObjectKind) throws {
        var world = try World()
        try world.agree()
        let pause = Pause(
            from: LogTime(milliseconds: 2_000_000), until: LogTime(milliseconds: 3_000_000),
            announced: Stamp(act: .pause, time: .zero, principal: "a/sys", isBySteward: true, reason: "r"))
        var (dataset, agreement) = (world.dataset, try #require(world.catalogue.agreement(code: "g")))
        if kind == .dataset { dataset.pauses.set(pause, at: .zero) } else { agreement.pauses.set(pause, at: .zero) }
        world.catalogue.put(dataset)
        world.catalogue.put(agreement)
        var cache = PlanCache()
        let cases: [(Int64, [UInt16]?)] = [(0, [1]), (2_000_000, nil), (3_000_000, [1])]
        for (horizon, fields) in cases { #expect(try shown(world, &cache, horizon: horizon) == fields) }
    }
}
