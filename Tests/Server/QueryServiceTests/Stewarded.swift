import Catalogue
import Core
import KhoClient
import Store
import Testing

@testable import QueryService

/// A world whose clock stands still. `houses` is listed, and `own`, `stat` and `tax` are stewards.
struct Stewarded {
    let world: World
    let bus: Bus
    let clock: TestClock
    let own: KhoClient, stat: KhoClient, tax: KhoClient

    static func run(_ body: (Stewarded) async throws -> Void) async throws {
        let clock = TestClock()
        let world = try await World(settings: clock.set)
        let bus = try await Bus(in: world, clock: clock)
        for name in ["own", "stat", "tax"] {
            try await world.change(.principal, ["code": "sys", "agency": .string(name), "steward": true])
        }
        try await world.change(
            .dataset, ["code": "houses", "listed": true, "about": ["description": "Hộ kinh doanh đã đăng ký"]])
        let all = Stewarded(
            world: world, bus: bus, clock: clock, own: try await world.client("own"),
            stat: try await world.client("stat"), tax: try await world.client("tax"))
        var problem: (any Error)?
        do { try await body(all) } catch { problem = error }
        for client in [all.own, all.stat, all.tax] { client.close() }
        await world.stop()
        if let problem { throw problem }
    }

    /// What `stat` asks for.
    static func proposal(_ dataset: String = "houses", purpose: String = "thống kê") -> Document {
        [
            "dataset": .string(dataset), "consumer": "stat/sys", "actions": ["get"], "fields": ["name", "capital"],
            "purpose": .string(purpose),
        ]
    }

    var policyIndex: LogIndex { world.store.applied.policyIndex }

    /// What the auditor has heard of stewards.
    var lines: [StewardLine] {
        world.events.withLock { $0 }.compactMap { event in
            guard case .stewardship(let line) = event else { return nil }
            return line
        }
    }
}

extension KhoClient {
    /// The node's error; nil if the method succeeds.
    func refusal(of method: StewardMethod, _ body: Document = .null) async throws -> WireError? {
        do throws(KhoError) { _ = try await steward(method, body) } catch {
            guard case .node(let refusal) = error else { throw error }
            return refusal
        }
        return nil
    }
}
