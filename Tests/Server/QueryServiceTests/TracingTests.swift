import Core
import KhoClient
import Synchronization
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Which requests are reported for the request log, and with what.
@Suite(.serialized) struct TracingTests {
    private final class Noted: Sendable {
        let requests = Mutex<[NotableRequest]>([])
        var count: Int { requests.withLock { $0.count } }
        func take() -> [NotableRequest] { requests.withLock { exchange(&$0, with: []) } }
    }

    private let noted = Noted()
    private let disk = GatedDisk()

    private func world(slowMilliseconds: Int) async throws -> World {
        try await World.logged(disk: disk) { [noted] in
            $0.slowMilliseconds = slowMilliseconds
            $0.noteRequest = { request in noted.requests.withLock { $0.append(request) } }
        }
    }

    @Test func eachSlowRequestIsReportedOnceWithItsEffort() async throws {
        let world = try await world(slowMilliseconds: 0)
        try await world.index([["capital"]])
        let owner = try await Asker(world, as: "own")
        let write = try #require(noted.take().last { $0.trace.operation == .batch }).trace
        #expect(try write.dataset == world.dataset("people") && write.stopwatch.nanoseconds(in: .sync) > 0)

        owner.preamble.context.caseNumber = "HS-7"
        _ = try await owner.get(World.key(0), fields: [1])
        _ = try await owner.get(World.key(0))
        // The last is a prepared lookup.
        for filter in ["owner = 'CANARY'", "capital = 1001", "capital = 1002"] { _ = try await owner.page(filter) }
        let scan = try owner.send(Scan(preamble: owner.preamble, selection: Selection(), batchRecords: 2, credit: 9))
        _ = try await owner.batches(of: scan)

        let requests = noted.take()
        #expect(requests.map(\.trace.operation) == [.get, .get, .scan, .scan, .scan, .scan])
        #expect(requests.map(\.trace.examined).prefix(5) == [0, 0, 9, 1, 1])
        #expect(requests.map { $0.trace.index != nil } == [false, false, false, true, true, false])
        #expect(requests.prefix(2).map { $0.trace.stopwatch.nanoseconds(in: .sync) > 0 } == [false, true])
        for request in requests {
            #expect(request.caseNumber == "HS-7" && request.trace.dataset == owner.preamble.dataset)
            #expect(request.error == 0 && request.principal != nil && !"\(request)".contains("CANARY"))
            #expect([.barrier, .work].allSatisfy { request.trace.stopwatch.nanoseconds(in: $0) > 0 })
        }
        await world.stop()
    }

    @Test func aGetCountsItsWaitBehindAnotherShortRequest() async throws {
        let world = try await world(slowMilliseconds: 0)
        let owner = try await Asker(world, as: "own")
        _ = noted.take()
        let (preamble, key) = (owner.preamble([1]), World.key(0))
        let first = try RawClient.frame(MultiGet(preamble: preamble, keys: [key]), 101)
        owner.client.send(try first + RawClient.frame(Get(preamble: preamble, key: key), 102))
        try await until("both are reported") { noted.count == 2 }
        let ends = noted.take().map { $0.trace.stopwatch.began.nanoseconds + $0.trace.stopwatch.nanoseconds }
        #expect(ends == ends.sorted())
        await world.stop()
    }

    @Test func theNodeHearsOfAPausedFieldThatAClientNames() async throws {
        let world = try await world(slowMilliseconds: 3_600_000)
        for name in ["name", "owner"] as [Document] { try await world.grant(name, ["get", "scan"], [name]) }
        let paused: WireError = try await world.pause(agreement: "owner")
        let client = try await world.client("nobody")
        let houses = client.dataset("houses")
        await #expect(throws: KhoError.node(paused)) { try await houses.get("k", fields: ["owner"]) }
        await #expect(throws: KhoError.node(paused)) { for try await _ in houses.scan(fields: ["owner"]) {} }
        client.close()
        await world.stop()
        #expect(noted.take().filter { $0.error == paused.number }.map(\.trace.operation) == [.get, .scan])
    }

    @Test func theNodeHearsOfAHiddenFieldWithItsCase() async throws {
        let world = try await world(slowMilliseconds: 3_600_000)
        try await world.grant("name", ["get"], ["name"])
        let client = try await world.client("nobody")
        for number in ["HS-7", String(repeating: "7", count: 70_000)] {
            let houses = client.dataset("houses", context: RequestContext(caseNumber: number))
            let error = await #expect(throws: KhoError.self) { try await houses.get("k", fields: ["owner"]) }
            #expect(error?.description.contains("has no field") == true)
        }
        client.close()
        await world.stop()
        #expect(noted.take().filter { $0.reason.hasSuffix("field owner") }.map(\.caseNumber) == ["HS-7", ""])
    }

    @Test func theLineOfAQueryNamesItsHiddenField() async throws {
        let world = try await world(slowMilliseconds: 3_600_000)
        try await world.grant("name", ["scan", "count"], ["name"])
        let client = try await world.client("nobody")
        let houses = client.dataset("houses")
        for filter in ["name = 'a' AND owner='b'", "owners = 'b'", "name = 'owner' x"] {
            await #expect(throws: KhoError.self) { try await houses.count(where: filter) }
        }
        await #expect(throws: KhoError.self) { try await houses.countBy("owner") }
        await #expect(throws: KhoError.self) { for try await _ in houses.scan(order: "owner DESC") {} }
        client.close()
        await world.stop()
        let refused = noted.take().filter { $0.error == ErrorCode.invalidCondition.rawValue }
        #expect(refused.map { $0.reason.hasSuffix("field owner") } == [true, false, false, true, true])
    }

    @Test func aHeldAnswerIsReportedWhenItsClientGivesUp() async throws {
        let world = try await world(slowMilliseconds: 0)
        let owner = try await Asker(world, as: "own")
        _ = noted.take()
        disk.set(.wait)
        _ = try owner.send(Get(preamble: owner.preamble, key: World.key(0)))
        try await until("the log syncs") { disk.isSyncing }
        #expect(noted.count == 0)
        owner.client.close()
        try await until("it is reported") { noted.count > 0 }
        disk.set(.pass)
        await world.stop()
        #expect(noted.take().map(\.error) == [ErrorCode.cancelled.rawValue])
    }

    @Test func ofQuickRequestsOnlyRefusalsAreReported() async throws {
        let world = try await world(slowMilliseconds: 3_600_000)
        let near = try await Asker(world, as: "near", about: "people")
        _ = try await near.get(Array("p0".utf8))
        _ = try await failure { try await near.page("CANARY = 'CANARY'") }
        try await world.change(.agreement, ["code": "near-people", "recordsADay": 1])
        _ = try await failure { for _ in 0..<2 { _ = try await near.get(Array("p2".utf8)) } }
        try await world.change(.agreement, ["code": "near-people"], .suspend)
        _ = try await failure { try await near.get(Array("p0".utf8)) }
        let client = try await world.client("near")
        #expect(try await client.describe(code: "people") == nil)
        client.close()
        await world.stop()

        let requests = noted.take()
        #expect(requests.map(\.error) == [3003, 4002, 2003, 2003] && !"\(requests)".contains("CANARY"))
        #expect(requests.allSatisfy { $0.trace.dataset == near.preamble.dataset })
        #expect(requests.last?.reason == "the agreement is suspended")
    }

    @Test func aWaitThatTheClientAsksForDoesNotCount() {
        var stopwatch = Stopwatch()
        for (phase, time): (Stopwatch.Phase, UInt64) in [
            (.queue, 10), (.work, 11), (.idle, 13), (.work, 90), (.sync, 94),
        ] {
            stopwatch.enter(phase, at: MonotonicTime(nanoseconds: time))
        }
        #expect(stopwatch.nanoseconds == 7 && stopwatch.nanoseconds(in: .work) == 6)
    }
}
