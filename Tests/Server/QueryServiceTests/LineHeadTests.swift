import Access
import Catalogue
import Core
import Disclosures
import Records
import Store
import TestSupport
import Testing
import Wire

@testable import Gate

/// The heads and allowances that the gate keeps serve only while they are true.
@Suite(.serialized) struct LineHeadTests {
    private func plan(in world: World) throws -> AccessPlan {
        let (catalogue, time) = try world.store.withReadView { view throws(StoreError) in
            (view.catalogue, view.state.time)
        }
        let near: Principal = try #require(catalogue.principal(role: .consumer, agency: "near", system: "sys"))
        let houses: Dataset = try #require(catalogue.dataset(code: "houses"))
        return AccessPlan.compile(for: near, dataset: houses, in: catalogue, at: time)
    }

    @Test func aHeadIsNotReusedAfterAChangeOfGatewayFieldsNamesOrRights() async throws {
        let world: World = try await World.logged()
        let bus: Bus = try await Bus(in: world)
        let near: Asker = try await Asker(world, as: "near")
        func head(fields: [UInt16]? = nil, of asker: Asker? = nil) async throws -> String {
            _ = try await (asker ?? near).get(World.key(0), fields: fields)
            let line: DisclosureLine = try #require(try world.lines().last)
            return ([line.gateway] + line.right + line.fields + [line.purpose]).joined(separator: "|")
        }
        try await world.change(.issuer, ["code": "bus", "gateways": ["ops/bus", "ops/other"]])
        #expect(try await head() == "|near-own|owner|test")
        // Of three ways, two share an event loop.
        for name in ["bus", "other"] {
            let gateway: Asker = try await Asker(world, as: name)
            gateway.preamble.handle = try await gateway.client.bind(bus.token(for: "near"), 99).get().handle
            #expect(try await head(of: gateway) == "gateway/ops/\(name)|near-own|owner|test")
        }
        try await world.agree("near-rich", "near/sys", on: "houses", where: "capital >= 0")
        #expect(try await head() == "|near-own|near-rich|owner|test; test")
        // The other agreement takes its index among the grants.
        try await world.change(.agreement, ["code": "near-own"], .revoke)
        #expect(try await head() == "|near-rich|owner|test")
        try await world.change(.agreement, ["code": "near-rich", "purpose": "audit"])
        #expect(try await head() == "|near-rich|owner|audit")
        let owner: Asker = try await Asker(world, as: "own")
        #expect(try await head(of: owner) == "|owner|owner|")
        let fields: Document = [
            ["name": "name"], ["name": "district"], ["name": "holder", "renamedFrom": "owner"],
            ["name": "capital", "sensitivity": "personal"],
        ]
        try await world.change(.dataset, ["code": "houses", "person": "holder", "fields": fields])
        #expect(try await head(fields: [3], of: owner) == "|owner|holder|")
        #expect(try await head(fields: [4], of: owner) == "|owner|capital|")
        #expect(try await head(of: owner) == "|owner|holder|capital|")
        await world.stop()
    }

    @Test func aLogThatIsLeftToAnotherMemberCountsFromTheNextTurnOn() async throws {
        let (world, now): (World, Int64) = (try await World.logged(houses: 1), WallClock.now())
        try await world.change(.agreement, ["code": "near-own", "recordsADay": 10])
        var options = DisclosureLog.Options(folder: world.folder.path + "/q2", node: "q2")
        (options.wallClock, options.isOfOtherMember) = ({ now }, { _ in true })
        let log: DisclosureLog = DisclosureLog(options)
        log.append([DisclosureLine(.searched, principal: "admin")]) { _ in }
        log.cut { _ in }
        try await until("the log has a mark") { log.logThatLacksMarks != nil }
        let mark = DisclosureMark(
            log: log.numbers[0], node: "q9", previous: .zero, position: .init(file: 1, bytes: 1),
            hash: [UInt8](repeating: 0, count: 32),
            agreements: [.init(day: LocalDay(at: now), agreement: "near-own", records: 7)])
        try await world.apply(.mark(mark))
        let (plan, limits) = (try plan(in: world), DailyLimits(log: log, charges: DailyCharges()))
        let logged: LoggedPlan = LoggedPlan(plan, personal: try #require(plan.personal), charges: limits.charges)
        func allowances() throws -> [UInt64?] {
            defer { limits.endTurn(charging: [], of: LineBatch()) }
            return try world.store.withReadView { view throws(StoreError) in try limits.allowances(of: logged, view) }
                .map { $0?.free }
        }
        #expect(try allowances() == [10])
        _ = try log.missingMarks(ofLog: mark.log, after: mark)
        try await until("a new log begins") { !log.numbers.isEmpty }
        #expect(try allowances() == [3])
        log.stop()
        await world.stop()
    }

    @Test func theCacheKeepsItsLimitsBetweenTurns() async throws {
        let world: World = try await World.logged(houses: 1)
        let plan: AccessPlan = try plan(in: world)
        await world.stop()
        let (personal, charges): (PersonalData, DailyCharges) = (try #require(plan.personal), DailyCharges())
        var cache: HeadCache = HeadCache()
        let logged: LoggedPlan = cache.plan(plan, personal: personal, charges: charges)
        func render(_ gateway: Int) {
            _ = cache.head(
                .init(kind: .read, operation: .get, fields: .all, rights: [0], gateway: "\(gateway)"), of: logged)
        }
        for number in 0..<40 { render(number % 20) }
        #expect(logged.heads.count == 20)
        cache.trim()
        #expect(logged.heads.count == Limits.headsPerPlan)
        let kept: LoggedPlan = cache.plan(plan, personal: personal, charges: charges)
        #expect(kept === logged)
        for number in 0..<Limits.headCacheBytes / 512 {
            render(number)
            cache.trim()
        }
        let later: LoggedPlan = cache.plan(plan, personal: personal, charges: charges)
        #expect(later !== logged)
    }
}
