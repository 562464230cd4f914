import Core
import KhoClient
import Reads
import TestSupport
import TestTLS
import Testing

@testable import QueryService

/// Every answer is counted once, by what was asked and how it ended.
@Suite(.serialized) struct RequestMetricsTests {
    private typealias Operation = RequestMetrics.Operation

    private func with(_ body: (World) async throws -> Void) async throws {
        let world = try await World()
        var problem: (any Error)?
        do { try await body(world) } catch { problem = error }
        await world.stop()
        if let problem { throw problem }
    }

    @Test func answersAreCountedByTheirOutcome() async throws {
        try await with { world in
            try await world.fill(40)
            let houses = try world.dataset("houses")
            let owner = try await world.client("own"), stranger = try await world.client("nobody")
            defer {
                owner.close()
                stranger.close()
            }
            let before = await world.server.requests()
            try await withThrowingTaskGroup(of: Void.self) { group in
                for i in 0..<100 { group.addTask { _ = try await owner.get(World.key(i), from: houses) } }
                try await group.waitForAll()
            }
            for _ in 0..<3 {
                await #expect(throws: KhoError.self) { try await stranger.get(World.key(1), from: houses) }
            }
            var scanned = 0
            for try await _ in owner.scan(houses) { scanned += 1 }
            #expect(scanned == 40)
            _ = try await owner.put(World.key(1), in: houses, [.init(FieldID(1), .string("x"))])
            let after = await world.server.requests()

            func more(_ operation: Operation) -> Int { after.successes(operation) - before.successes(operation) }
            #expect(more(.get) == 100 && more(.put) == 1 && more(.scan) == 1 && more(.count) == 0)
            #expect(after.failures(.get, .denied) - before.failures(.get, .denied) == 3)
            func times(_ histogram: KeyPath<RequestMetrics, TimeHistogram>) -> UInt64 {
                (after[keyPath: histogram].cumulative.last ?? 0) - (before[keyPath: histogram].cumulative.last ?? 0)
            }
            #expect(times(\.reads) == 103 && times(\.writes) == 1 && times(\.scans) >= 1)
            #expect(after.reads.nanoseconds > before.reads.nanoseconds)
        }
    }

    @Test func whatIsNotTakenIsCountedToo() async throws {
        try await with { world in
            let certificates = try Certificates.shared.get()
            let client = try await RawClient(
                port: world.port, identity: certificates.identity("own"), group: world.group)
            client.send(try RawClient.frame(Hello(client: "test", clientVersion: "0"), 0))
            try await until("the greeting has come") { !client.frames.isEmpty }
            // A handle that nobody was given, and a body that is none.
            client.send(
                try RawClient.frame(Get(preamble: RequestPreamble(handle: 77, dataset: DatasetID(1)), key: [1]), 1))
            try await until("it is answered") { client.frames.count == 2 }
            let requests = await world.server.requests()
            #expect(requests.failures(.get, .denied) == 1 && requests.successes(.get) == 0)
            client.close()
        }
    }

    @Test func bucketsHaveTheirBounds() {
        for (place, bound) in TimeHistogram.bounds.enumerated() {
            var histogram = TimeHistogram()
            histogram.add(nanoseconds: bound * 1_000)
            histogram.add(nanoseconds: bound * 1_000 + 1, count: 2)
            #expect(histogram.cumulative[..<place].allSatisfy { $0 == 0 })
            #expect(histogram.cumulative[place] == 1 && histogram.cumulative[place + 1] == 3)
        }
        #expect(TimeHistogram().cumulative.count == TimeHistogram.bounds.count + 1)
    }
}
