import Catalogue
import Core
import KhoClient
import Replica
import Stewardship
import Store
import Synchronization
import Testing

/// `seen`, on real replicas. The owner has the stewards `sys` and `second`.
@Suite struct StaleDecisionTests {
    /// One steward at one node. Its throttle always has a turn.
    private struct Desk: Sendable {
        private final class Ticks: Sendable { let count: Atomic<UInt64> = .init(0) }

        private let service: StewardService
        private let caller: StewardCaller

        /// - Parameter between: runs after each dry run of a throttled change, with the number of that dry run.
        init(
            _ code: String, in world: World, node: UInt32 = 1, between: @escaping @Sendable (UInt64) -> Void = { _ in }
        ) throws {
            let (ticks, began) = (Ticks(), MonotonicTime.now())
            service = StewardService(
                store: world.partners.store(NodeID(node)) ?? world.store,
                replica: try #require(world.partners.replica(NodeID(node))),
                clock: {
                    let tick: UInt64 = ticks.count.add(1, ordering: .relaxed).newValue
                    between(tick)
                    return began.adding(milliseconds: tick * Limits.stewardChangeMilliseconds)
                })
            let catalogue: Catalogue = try world.store.withReadView { view throws(StoreError) in view.catalogue }
            caller = StewardCaller(client: try #require(catalogue.principal(path: "own/" + code)).id)
        }

        func agreement(_ code: Document = "stat-all") async throws -> Document {
            var terms: [Document] = []
            let list: Document = try await service.answer(.agreements, ["code": code], from: caller, terms: &terms)
                .get()
            return try #require(list["agreements"]?.array?.first)
        }

        func seen(_ code: Document = "stat-all") async throws -> Document {
            try #require(await agreement(code)["seen"])
        }

        /// The refusal; nil if the verb succeeds.
        func use(_ verb: StewardVerb, _ body: Document) async throws -> WireError? {
            var terms: [Document] = []
            do { _ = try await service.answer(.change(verb), body, from: caller, terms: &terms).get() } catch {
                guard case .refused(let refusal) = error else { throw error }
                #expect(terms.isEmpty)
                return refusal
            }
            return nil
        }
    }

    private func run(partners: Int = 0, _ body: (World) async throws -> Void) async throws {
        let world: World = try await World(partners: partners)
        do {
            for code: Document in ["sys", "second"] {
                try await world.change(.principal, ["code": code, "agency": "own", "steward": true])
            }
            try await body(world)
        } catch { Issue.record(error) }
        await world.stop()
    }

    /// Puts an administrator's change into the log ahead of whatever is proposed next.
    private static func overtake(in world: World, by change: CatalogueChange) {
        world.replica.propose(Command.catalogue(.init(actor: PrincipalID(2), change: change)).encoded()) { _ in }
    }

    @Test func ofTwoStewardsOnDifferentNodesOneWinsAndTheOtherIsToldWhy() async throws {
        try await run(partners: 2) { world in
            let (first, second) = (try Desk("sys", in: world), try Desk("second", in: world, node: 2))
            for round in 0..<100 {
                let code: Document = .string("g\(round)")
                let draft: Document = [
                    "code": code, "dataset": "houses", "consumer": "stat/sys", "actions": ["get", "scan"],
                    "fields": ["name", "owner"], "purpose": "p", "state": "proposed",
                ]
                // The second one changes nothing, and returns when that node has the first.
                for node: UInt32 in [1, 2] {
                    try await world.change(.agreement, draft, on: world.partners.replica(NodeID(node)))
                }
                let seen: Document = try await first.seen(code)
                async let one = first.use(.approve, ["code": code, "fields": ["name"], "seen": seen])
                async let other = second.use(.approve, ["code": code, "actions": ["get"], "seen": seen])
                let refusals: [WireError?] = try await [one, other]
                try #require(refusals.compactMap { $0 } == [.changedSinceSeen], "round \(round)")
                let firstWon: Bool = refusals[0] == nil
                let shown: Document = try await (firstWon ? second : first).agreement(code)
                #expect(shown["decided"]?["by"]?.string == (firstWon ? "own/sys" : "own/second"))
                let counts: [Int?] = [shown["fields"]?.array?.count, shown["actions"]?.array?.count]
                #expect(counts == (firstWon ? [1, 2] : [2, 1]))
            }
        }
    }

    @Test func aStaleApprovalLiftsNoSuspension() async throws {
        try await run { world in
            let (first, second) = (try Desk("sys", in: world), try Desk("second", in: world))
            let approval: Document = ["code": "stat-all", "seen": try await first.seen()]
            for _ in 0..<2 { #expect(try await first.use(.approve, approval) == nil) }
            #expect(try await second.use(.approve, approval)?.cause == .changedSinceSeen)
            #expect(try await second.use(.suspend, ["code": "stat-all"]) == nil)
            #expect(try await first.use(.approve, approval) == .changedSinceSeen)
            let lower: Document = ["code": "stat-all", "recordsADay": 5, "seen": try await first.seen()]
            #expect(try await first.use(.approve, lower)?.path == "lift")
            #expect(try await first.agreement()["state"] == "suspended")
            #expect(try await first.use(.approve, ["code": "stat-all", "seen": first.seen()]) == nil)
            #expect(try await first.agreement()["state"] == "approved")
            #expect(try await first.use(.approve, ["code": "stat-all", "actions": ["get"]]) == nil)
        }
    }

    @Test func aKeyThatBecomesSensitiveAfterTheDryRunStopsTheApproval() async throws {
        try await run { world in
            let desk: Desk = try Desk("sys", in: world) { _ in
                Self.overtake(
                    in: world, by: .init(kind: .dataset, document: ["code": "houses", "keySensitivity": "sensitive"]))
            }
            #expect(try await desk.use(.approve, ["code": "stat-all", "seen": desk.seen()]) == .changedSinceSeen)
            #expect(try await desk.agreement()["decided"]?["by"] == "ops/admin")
        }
    }

    @Test(arguments: [UInt64(2), 3])
    func anEntryThatOtherChangesOvertakeIsTriedThreeTimes(overtaken: UInt64) async throws {
        try await run { world in
            let desk: Desk = try Desk("sys", in: world) { attempt in
                guard attempt <= overtaken else { return }
                Self.overtake(in: world, by: .init(kind: .agency, document: ["code": .string("a\(attempt)")]))
            }
            let refusal: WireError? = try await desk.use(.approve, ["code": "stat-all", "seen": desk.seen()])
            #expect(refusal?.code == (overtaken == 3 ? .unavailable : nil))
            #expect(try await desk.agreement()["decided"]?["by"]?.string == (overtaken == 3 ? "ops/admin" : "own/sys"))
        }
    }

    @Test func aPauseMakesADecisionStaleAndAReviewOrAnIndexDoesNot() async throws {
        try await run { world in
            let desk: Desk = try Desk("sys", in: world), seen: Document = try await desk.seen()
            #expect(try await desk.use(.review, ["code": "houses"]) == nil)
            try await world.change(.dataset, ["code": "houses", "indexes": [["fields": ["capital"]]]])
            let pause: Document = [
                "code": "stat-all", "urgent": true, "until": "2099-01-01", "reason": "r", "seen": seen,
            ]
            #expect(try await desk.use(.pauseAgreement, pause) == nil)
            #expect(
                try await desk.use(.pauseAgreement, ["code": "stat-all", "cancel": true, "seen": seen])
                    == .changedSinceSeen)
            #expect(
                try await desk.use(.pauseDataset, ["code": "houses", "cancel": true, "seen": seen]) == .changedSinceSeen
            )
            #expect(try await desk.use(.approve, ["code": "stat-all", "seen": 5])?.code == .invalidRequest)
        }
    }
}
