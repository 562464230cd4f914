import Core
import KhoClient
import Records
import TestTLS
import Testing
import Tokens
import Wire

@testable import QueryService

/// Who asks through a gateway, by signed tokens, and what of it an auditor hears.
@Suite(.serialized) struct TokenTests {
    private func refusals(_ world: World) -> [QueryEvent] {
        world.events.withLock { $0 }.filter { if case .refusedToken = $0 { true } else { false } }
    }

    @Test func overAConsumersOrAnUnlistedGatewaysConnectionATokenIsRefused() async throws {
        let world = try await World()
        let bus = try await Bus(in: world)
        for (name, holder) in [("stat", "consumer/stat/sys"), ("other", "gateway/ops/other")] {
            let client = try await RawClient(world, as: name)
            _ = try await client.greet()
            // The consumer's own too.
            for (stream, system) in [(UInt32(1), "own"), (2, "stat")] {
                #expect(try await client.bind(bus.token(for: system), stream) == .failure(WireError(.unauthenticated)))
            }
            let told = refusals(world).suffix(2)
            #expect(
                told.allSatisfy {
                    if case .refusedToken(holder, "bus", TokenRule.issuer.rawValue, _) = $0 { true } else { false }
                }, "\(told)")
            client.close()
        }
        #expect(refusals(world).count == 4)
        await world.stop()
    }

    /// A gateway passes on who asks. For itself it sees less than anybody.
    @Test func aGatewayReadsAndWritesNothingForItself() async throws {
        let world = try await World()
        try await world.fill(1)
        let bus = try await Bus(in: world)
        let client = try await RawClient(world, as: "bus")
        let handle = try await client.greet()
        var stream = UInt32(0)
        func ask(_ message: any WireMessage) async throws -> RawClient.Frame {
            stream += 1
            try client.send(message, stream)
            return try await client.answer(stream)
        }
        for dataset in [try world.dataset("houses"), try world.dataset("units")] {
            let preamble = RequestPreamble(handle: handle, dataset: dataset)
            let delete = WriteOperation(kind: .delete, dataset: dataset, key: World.key(0))
            let requests: [any WireMessage] = [
                Get(preamble: preamble, key: World.key(0)), MultiGet(preamble: preamble, keys: [World.key(0)]),
                Scan(preamble: preamble, selection: Selection()), Count(preamble: preamble, selection: Selection()),
                Write(delete, preamble: RequestPreamble(handle: handle), session: .none, sequence: 0),
            ]
            for request in requests { #expect(try await ask(request).error?.code == .denied, "\(request.opcode)") }
        }
        let seen = try Description(decoding: try await ask(Describe(preamble: RequestPreamble(handle: handle))).body)
        #expect(seen.datasets.isEmpty)
        // Over the same connection, the system that a token names.
        let own = try await client.bind(bus.token(for: "own"), 100).get()
        #expect(own.principal == "consumer/own/sys")
        let preamble = RequestPreamble(handle: own.handle, dataset: try world.dataset("houses"))
        #expect(try await ask(Get(preamble: preamble, key: World.key(0))).opcode == Opcode.record.rawValue)
        client.close()
        await world.stop()
    }

    @Test func whatATokenSaysOfTheRequestStandsAndTheRequestAddsTheRest() async throws {
        let world = try await World()
        let bus = try await Bus(in: world)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        let handle = try await client.bind(bus.token(for: "nobody", #","user":"lan""#), 1).get().handle
        let silent = try await client.bind(bus.token(for: "nobody"), 2).get().handle
        let said = RequestContext(purpose: "thanh tra", caseNumber: "7", endUser: "minh")
        let tokens = RequestContext(purpose: "thanh tra", caseNumber: "7", endUser: "lan")
        func requests(_ handle: UInt32, _ context: RequestContext) -> [(String, any WireMessage)] {
            let preamble = RequestPreamble(handle: handle, dataset: houses, context: context)
            let put = WriteOperation(
                kind: .put, dataset: houses, key: World.key(0), fields: [.init(FieldID(1), .string("x"))])
            return [
                ("get", Get(preamble: preamble, key: World.key(0))),
                ("multiget", MultiGet(preamble: preamble, keys: [])),
                ("scan", Scan(preamble: preamble, selection: Selection())),
                ("count", Count(preamble: preamble, selection: Selection())),
                (
                    "put",
                    Write(put, preamble: RequestPreamble(handle: handle, context: context), session: .none, sequence: 0)
                ),
            ]
        }
        var stream = UInt32(2)
        for (handle, said, expected) in [
            (handle, said, tokens), (silent, said, said), (handle, RequestContext(), RequestContext(endUser: "lan")),
            (silent, RequestContext(), RequestContext()),
        ] {
            for (operation, message) in requests(handle, said) {
                stream += 1
                try client.send(message, stream)
                #expect(try await client.answer(stream).error?.code == .denied, "\(operation)")
                guard
                    case let .denied(principal, gateway, what, dataset, context, _)? = world.events.withLock({ $0.last }
                    )
                else {
                    Issue.record("no line about \(operation)")
                    continue
                }
                #expect(
                    principal == "consumer/nobody/sys" && gateway == "gateway/ops/bus" && what == operation
                        && dataset == houses)
                #expect(context == expected, "\(operation)")
            }
        }
        client.close()
        await world.stop()
    }

    /// The same text names another system: who has the old handle must not ask as that one.
    @Test func anIdentityThatIsGivenToAnotherPrincipalEndsTheHandle() async throws {
        let world = try await World()
        try await world.fill(2)
        let bus = try await Bus(in: world)
        let preamble = { RequestPreamble(handle: $0, dataset: $1) }
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        let token = bus.token(for: "stat")
        let old = try await client.bind(token, 1).get()
        try client.send(Get(preamble: preamble(old.handle, houses), key: World.key(0)), 2)
        #expect(try await client.answer(2).error == nil)
        // A scan that goes on.
        try client.send(
            Scan(preamble: preamble(old.handle, houses), selection: Selection(), batchRecords: 1, credit: 1), 3)
        #expect(try await client.answer(3).error == nil)

        try await world.change(.principal, ["code": "sys", "agency": "stat", "identities": .null])
        try await world.change(.principal, ["code": "sys", "agency": "own", "identities": ["bus": "stat"]])
        let delete = WriteOperation(kind: .delete, dataset: houses, key: World.key(0))
        let requests: [any WireMessage] = [
            Get(preamble: preamble(old.handle, houses), key: World.key(0)), OpenSession(handle: old.handle),
            Write(delete, preamble: RequestPreamble(handle: old.handle), session: .none, sequence: 0),
        ]
        for (place, request) in requests.enumerated() {
            try client.send(request, UInt32(10 + place))
            #expect(try await client.answer(UInt32(10 + place)).error?.code == .unauthenticated, "\(request.opcode)")
        }
        try client.send(ScanCredit(batches: 1), 3)
        let end = try await client.wait { $0.last { $0.stream == 3 && $0.opcode != Opcode.scanBatch.rawValue } }
        #expect(end.error?.code == .unauthenticated)
        // Who asks anew is the other one.
        let new = try await client.bind(token, 20).get()
        #expect(new.principal == "consumer/own/sys" && new.handle != old.handle)
        try client.send(Get(preamble: preamble(old.handle, houses), key: World.key(0)), 21)
        #expect(try await client.answer(21).error?.code == .unauthenticated)
        client.close()
        await world.stop()
    }

    /// Its tokens are judged anew, and their old handles let nobody in any more.
    @Test func aChangeOfTheIssuerLeavesNoHandlesBehind() async throws {
        let world = try await World { $0.handlesByTokenMax = 2 }
        try await world.fill(1)
        let bus = try await Bus(in: world)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        var stream = UInt32(0)
        func ask(_ handle: UInt32) async throws -> ErrorCode? {
            stream += 1
            try client.send(Get(preamble: RequestPreamble(handle: handle, dataset: houses), key: World.key(0)), stream)
            return try await client.answer(stream).error?.code
        }
        func bind(_ token: [UInt8]) async throws -> Result<Bound, WireError> {
            stream += 1
            return try await client.bind(token, stream)
        }
        let token = bus.token(for: "own")
        var handles = [try await bind(token).get().handle]
        // Back to what it was, too.
        for seconds in [3_601, 3_602, 3_600, 3_601] {
            try await world.change(.issuer, ["code": "bus", "maxLifetime": .int(Int64(seconds))])
            for handle in handles { #expect(try await ask(handle) == .unknownHandle) }
            handles.append(try await bind(token).get().handle)
            #expect(try await ask(handles[handles.count - 1]) == nil)
        }
        #expect(Set(handles).count == handles.count)
        #expect(try await bind(bus.token(for: "tax")).get().principal == "consumer/tax/sys")
        #expect(try await bind(bus.token(for: "stat")) == .failure(WireError(.throttled)))
        client.close()
        await world.stop()
    }

    /// What was found out about the old handles must not stick to the new ones of the same system.
    @Test func anIssuerThatIsChangedBackTakesItsTokensAgain() async throws {
        let world = try await World()
        try await world.fill(1)
        let bus = try await Bus(in: world)
        let preamble = { RequestPreamble(handle: $0, dataset: try world.dataset("houses")) }
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        let old = try await client.bind(bus.token(for: "own"), 1).get().handle
        try await world.change(.issuer, ["code": "bus", "maxLifetime": 3_601])
        try client.send(Get(preamble: try preamble(old), key: World.key(0)), 2)
        #expect(try await client.answer(2).error?.code == .unknownHandle)
        try await world.change(.issuer, ["code": "bus", "maxLifetime": 3_600])
        let new = try await client.bind(bus.token(for: "own", #","jti":1"#), 3).get().handle
        try client.send(Get(preamble: try preamble(new), key: World.key(0)), 4)
        #expect(try await client.answer(4).error == nil)
        client.close()
        await world.stop()
    }

    @Test func aHandleAfterItsEndIsNobodyElses() async throws {
        let clock = TestClock()
        let world = try await World { clock.set(&$0) }
        try await world.fill(1)
        let bus = try await Bus(in: world, clock: clock)
        let houses = try world.dataset("houses")
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        let ended = try await client.bind(bus.token(for: "stat"), 1).get()
        clock.advance(milliseconds: 659_000)
        func ask(_ stream: UInt32) async throws -> ErrorCode? {
            try client.send(
                Get(preamble: RequestPreamble(handle: ended.handle, dataset: houses), key: World.key(0)), stream)
            return try await client.answer(stream).error?.code
        }
        #expect(try await ask(2) == nil)
        clock.advance(milliseconds: 2_000)
        #expect(try await ask(3) == .unknownHandle)
        var last = ended.handle
        for number in UInt32(0)..<100 {
            let bound = try await client.bind(bus.token(for: "own", #","jti":\#(number)"#), 10 + number).get()
            #expect(bound.handle > last)
            last = bound.handle
        }
        #expect(try await ask(4) == .unknownHandle)
        client.close()
        await world.stop()
    }

    /// The log's time goes on, by the clocks of other nodes.
    @Test func aClockThatWasSetBackLetsNobodyInAgain() async throws {
        let world = try await World { $0.wallClock = { WallClock.now() - 1_800_000 } }
        let bus = try await Bus(in: world)
        let client = try await RawClient(world, as: "bus")
        _ = try await client.greet()
        #expect(try await client.bind(bus.token(for: "own", endsIn: -120), 1) == .failure(WireError(.unauthenticated)))
        #expect(try await client.bind(bus.token(for: "own"), 2).get().principal == "consumer/own/sys")
        client.close()
        await world.stop()
    }
}
