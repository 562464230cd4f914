import Core
import Foundation
import KhoClient
import Records
import TestTLS
import Testing
import Wire

@testable import QueryService

/// An issuer's key is withdrawn, which is known elsewhere, while the node that serves the gateway has trouble.
@Suite(.serialized) struct WithdrawnKeyTests {
    enum Trouble: CaseIterable, Sendable {
        /// It has heard of the change, and not applied it.
        case lags
        /// It stands still as a whole, and wakes up as it was.
        case pauses
        case isCutOff
    }

    @Test(arguments: Trouble.allCases)
    func onceApplyHasReturnedItsTokensShowAndWriteNothing(_ trouble: Trouble) async throws {
        let world = try await World.withLease()
        let bus = try await Bus(in: world)
        let houses = try world.dataset("houses")
        // With an event loop of its own.
        let client = try await RawClient(port: world.port, identity: try Certificates.shared.get().identity("bus"))
        _ = try await client.greet()
        let handle = try await client.bind(bus.token(for: "own"), 1).get().handle
        let preamble = RequestPreamble(handle: handle, dataset: houses)
        try client.send(Get(preamble: preamble, key: World.key(0)), 2)
        #expect(try await client.answer(2).opcode == Opcode.record.rawValue)

        let sleep = DispatchSemaphore(value: 0)
        let loops = Array(world.group.makeIterator())
        if trouble == .pauses { for loop in loops { loop.execute { sleep.wait() } } }
        if trouble != .isCutOff { world.partners.hold(true) }
        if trouble != .lags { world.partners.cut(true) }
        let other = try #require(world.partners.replica(NodeID(2)))
        try await world.change(.issuer, ["code": "bus", "keys": try Bus.keys("next-signer")], on: other)

        let stale = RequestPreamble(handle: handle, dataset: houses, consistency: .stale(maxAgeMilliseconds: 600_000))
        let update = WriteOperation(
            kind: .update, dataset: houses, key: World.key(0), fields: [.init(FieldID(1), .string("stolen"))])
        let requests: [any WireMessage] = [
            Get(preamble: preamble, key: World.key(0)), Get(preamble: stale, key: World.key(0)),
            MultiGet(preamble: preamble, keys: [World.key(0)]), Scan(preamble: preamble, selection: Selection()),
            Count(preamble: preamble, selection: Selection()), Describe(preamble: preamble),
            OpenSession(handle: handle),
            Write(update, preamble: RequestPreamble(handle: handle), session: .none, sequence: 0),
        ]
        for (place, request) in requests.enumerated() { try client.send(request, UInt32(10 + place)) }
        for _ in loops { sleep.signal() }
        // The node has them all, and still its trouble.
        var load = QueryLoad()
        func answered() -> Int { client.frames.count { $0.stream >= 10 && $0.stream < 100 } }
        for _ in 0..<10_000 where load.requestsUnderWay + answered() < requests.count {
            load = await world.server.load()
        }
        world.partners.hold(false)
        world.partners.cut(false)

        for (place, request) in requests.enumerated() {
            let answer = try await client.answer(UInt32(10 + place))
            let codes: [ErrorCode] = trouble == .lags ? [.unauthenticated] : [.unauthenticated, .unavailable]
            #expect(codes.contains { $0 == answer.error?.code }, "\(request.opcode): \(answer)")
        }
        var stream = UInt32(100), code: ErrorCode? = .unavailable
        while code == .unavailable, stream < 1_000 {
            try client.send(Get(preamble: preamble, key: World.key(0)), stream)
            code = try await client.answer(stream).error?.code
            stream += 1
        }
        #expect(code == .unauthenticated)
        let owner = try await world.client("own")
        #expect(try await owner.get(World.key(0), from: houses).value?[FieldID(1)] == .string("house 0!"))
        owner.close()
        client.close()
        await world.stop()
    }
}
