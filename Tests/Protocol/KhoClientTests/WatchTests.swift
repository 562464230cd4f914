import Core
import Records
import TestSupport
import Testing

@testable import KhoClient
@testable import Wire

private typealias Script = @Sendable (ScriptedNode.Seen, NodeConnection) -> Void

private func told(policy: UInt64 = 3, begins: Bool = false) -> Changes {
    Changes(
        info: ReplyInfo(appliedIndex: LogIndex(10), policyIndex: LogIndex(policy)), begins: begins,
        rows: [.init(key: key("k"), record: record("k")), .init(key: key("gone"), record: nil)], isWhole: true,
        position: key("next"))
}

/// A node that answers each WATCH by the next script, and later ones with rows.
private func watched(_ scripts: Script...) -> ScriptedNode.Behaviour {
    let left = Shared(scripts)
    return ClientTests.CallerTests.behaviour { seen, connection in
        switch seen.opcode {
        case .watch:
            let script: Script? = left.change { $0.isEmpty ? nil : $0.removeFirst() }
            if let script { script(seen, connection) } else { connection.send(told(), seen.stream) }
        case .cancel: connection.send(WireError(.cancelled), seen.stream)
        default: ClientTests.CallerTests.answer(seen, connection)
        }
    }
}

private let waits: Script = { _, _ in }

private func follow(_ client: KhoClient, deadline: Duration? = nil) -> Task<KhoChanges<[UInt8], Record>, any Error> {
    Task {
        try await client.changes(of: dataset, since: key("p"), wait: .seconds(25), ReadOptions(deadline: deadline))
    }
}

extension ClientTests {
    /// What a real cluster tells is in the conformance steps.
    @Suite struct WatchTests {
        private let attentive = KhoSettings(deadline: .seconds(30), silence: .milliseconds(700))

        @Test func aWaitOutlastsDeadlineAndSilenceAndIsCancelledAtTheNode() async throws {
            let node = try await ScriptedNode.start(watched(waits))
            let client = try client(node, settings: attentive)
            let call = follow(client, deadline: .milliseconds(100))
            try await until("the node is asked for signs of life") { node.pingCount >= 2 }
            #expect(try await client.get(key("k"), from: dataset).value == nil)
            #expect(node.seen(.watch).count == 1 && node.seen(.cancel).isEmpty && node.connectionCount == 1)
            call.cancel()
            await #expect(throws: KhoError.cancelled) { try await call.value }
            try await until("CANCEL has come") { node.seen(.cancel).count == 1 }
            client.close()
            await node.stop()
        }

        @Test func aHungNodeIsLeftAndTheNextGetsTheRestOfTheWait() async throws {
            var silent = watched(waits)
            silent.answersPings = false
            let (hung, next) = (try await ScriptedNode.start(silent), try await ScriptedNode.start(watched()))
            let client = try client(hung, next, settings: attentive)
            let answer = try await follow(client).value
            #expect(answer.rows.map(\.key) == [key("k"), key("gone")] && answer.position == key("next"))
            #expect(answer.rows.map { $0.record?[FieldID(1)] } == [.string("x"), nil])
            let again = try #require(next.seen(.watch).first).message(Watch.self)
            #expect(again.position == key("p") && again.waitMilliseconds <= 24_500)
            client.close()
            await hung.stop()
            await next.stop()
        }

        /// As when the certificate files change.
        @Test func aWaitMovesFromARetiredConnectionToTheNext() async throws {
            let node = try await ScriptedNode.start(watched(waits))
            let client = try client(node)
            let call = follow(client)
            try await until("it waits") { node.seen(.watch).count == 1 }
            client.connector.leave(try await client.connector.connection(by: client.deadline(nil)))
            #expect(try await call.value.isWhole)
            #expect(node.seen(.watch).map(\.connection) == [0, 1])
            try await until("the first connection has ended") { node.openConnectionCount == 1 }
            client.close()
            await node.stop()
        }

        @Test func goAwayEndsAWaitWithItsAnswer() async throws {
            let node = try await ScriptedNode.start(
                watched({ seen, connection in
                    connection.send(GoAway(reason: .shuttingDown), 0, isLast: false)
                    connection.send(told(), seen.stream)
                }))
            let client = try client(node)
            #expect(try await follow(client).value.isWhole)
            #expect(node.seen(.watch).count == 1)
            client.close()
            await node.stop()
        }

        @Test func aWaitGoesOnAfterThrottlingAndAnEndedHandle() async throws {
            let throttles: Script = { $1.send(WireError(.throttled), $0.stream) }
            let node = try await ScriptedNode.start(
                watched(throttles, throttles, { $1.send(WireError(.unknownHandle), $0.stream) }))
            let client = try client(node)
            let caller = client.as(.token("a.b.c"))
            let passedOn = await failure { () throws(KhoError) in
                try await caller.changeBytes(of: dataset, since: [], waitMilliseconds: 25_000, retriesThrottled: false)
            }
            #expect(passedOn == .node(WireError(.throttled)))
            #expect(try await follow(caller).value.isWhole)
            #expect(try node.seen(.watch).map { try $0.message(Watch.self).preamble.handle } == [101, 101, 101, 102])
            client.close()
            await node.stop()
        }

        @Test func changesAreSkippedWhereAPositionFromNowBeginsAnew() async throws {
            let begins: Script = { $1.send(told(begins: true), $0.stream) }
            let node = try await ScriptedNode.start(watched(begins, begins, begins))
            let client = try client(node)
            #expect(try await !client.changes(of: dataset, since: nil, fromNow: true).skipped)
            #expect(try await !client.changes(of: dataset, since: key("p")).skipped)
            #expect(try await client.changes(of: dataset, since: key("p"), fromNow: true).skipped)
            #expect(try await !client.changes(of: dataset, since: key("p"), fromNow: true).skipped)
            client.close()
            await node.stop()
        }

        /// The answer that begins a new copy has the policy index of the old description.
        @Test(arguments: [false, true]) func rowsAreNamedByADescriptionThatFitsTheirAnswer(begins: Bool) async throws {
            let policy = Shared<UInt64>(3)
            var behaviour = ScriptedNode.Behaviour()
            behaviour.script = { seen, connection in
                guard seen.opcode == .describe else {
                    policy.change { $0 = 4 }
                    return connection.send(told(policy: begins ? 3 : 4, begins: begins), seen.stream)
                }
                let field = FieldDefinition(id: FieldID(1), name: policy.value == 3 ? "old" : "new", kind: .string)
                let found = DatasetDescription(
                    id: dataset, code: "d", name: "", owner: "so", keyName: "code", sharing: .open, actions: [.watch],
                    schema: Schema(version: 1, fields: [field]))
                connection.send(Description(info: told(policy: policy.value).info, datasets: [found]), seen.stream)
            }
            let node = try await ScriptedNode.start(behaviour)
            let client = try client(node)
            let named = client.dataset("d", consistency: .stale(maxAgeMilliseconds: 60_000))
            let answer = try await named.changes(since: key("p"), wait: .seconds(25))
            #expect(answer.rows.map { $0.record?.description ?? $0.key } == ["k: [new: x]", "gone"])
            #expect(try node.seen(.watch).map { try $0.message(Watch.self).position } == [key("p"), key("p")])
            let described = try node.seen(.describe).map { try $0.message(Describe.self).preamble.consistency }
            #expect(described == Array(repeating: .linearizable, count: begins ? 3 : 2))
            client.close()
            await node.stop()
        }

        @Test func whatCannotBeFollowedIsNotSent() async throws {
            let node = try await ScriptedNode.start(watched())
            let client = try client(node)
            func refusal(_ position: [UInt8] = [], wait: Duration = .zero, rows: Int? = nil) async -> String {
                await failure { () throws(KhoError) in
                    try await client.changes(of: dataset, since: position, wait: wait, rows: rows)
                }?.description ?? ""
            }
            for wait in [Duration.milliseconds(25_001), .seconds(-1)] {
                #expect(await refusal(wait: wait).hasPrefix("a wait is 0 to 25 s"))
            }
            for rows in [0, 4_097] { #expect(await refusal(rows: rows) == "an answer has 1 to 4096 rows") }
            #expect(await refusal([UInt8](repeating: 0, count: 70_000)).hasPrefix("KHO-3004"))
            #expect(node.seen(.watch).isEmpty)
            client.close()
            await node.stop()
        }
    }
}
