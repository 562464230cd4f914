import Core
import Records
import TestSupport
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    @Suite struct CallerTests {
        /// A node that gives each token a handle from 101 on and calls it the principal `consumer/so/<token up to the point>`.
        static func behaviour(
            handles: Int = 1_024, _ script: @escaping @Sendable (ScriptedNode.Seen, NodeConnection) -> Void = answer
        ) -> ScriptedNode.Behaviour {
            let given = Shared<UInt32>(100)
            return ScriptedNode.Behaviour(handles: handles) { seen, connection in
                guard seen.opcode == .bind, let token = token(seen) else { return script(seen, connection) }
                guard !token.hasPrefix("refused") else {
                    return connection.send(WireError(.unauthenticated), seen.stream)
                }
                let handle = given.change {
                    $0 += 1
                    return $0
                }
                let principal = "consumer/so/\(token.prefix { $0 != "." })"
                connection.send(Bound(handle: handle, principal: principal, endsAt: .max), seen.stream)
            }
        }

        static func token(_ seen: ScriptedNode.Seen) -> String? {
            (try? seen.message(Bind.self)).map { String(decoding: $0.token, as: UTF8.self) }
        }

        /// Finds no record, and opens the session 7 for whom it has handle 101, and so on.
        static let answer: @Sendable (ScriptedNode.Seen, NodeConnection) -> Void = { seen, connection in
            switch seen.opcode {
            case .openSession:
                guard let handle = try? seen.message(OpenSession.self).handle else { return }
                connection.send(SessionOpened(session: SessionID(UInt64(handle))), seen.stream)
            case .put: connection.send(WriteTests.written(50), seen.stream)
            default: connection.send(RecordReply(info: info, record: nil), seen.stream)
            }
        }

        static func handle(_ seen: ScriptedNode.Seen) throws -> UInt32 { try seen.message(Get.self).preamble.handle }

        @Test func aCallerIsBoundOnceAndItsRequestsHaveItsHandle() async throws {
            let node = try await ScriptedNode.start(Self.behaviour())
            let client = try client(node)
            try await withThrowingTaskGroup { group in
                for caller in [KhoCaller.token("a.b.c"), .token("b.b.c"), .anonymous, .certificate] {
                    for _ in 0..<20 { group.addTask { _ = try await client.as(caller).get(key("1"), from: dataset) } }
                }
                try await group.waitForAll()
            }
            #expect(
                Set(node.seen(.bind).compactMap(Self.token)) == ["a.b.c", "b.b.c", "anonymous"]
                    && node.seen(.bind).count == 3)
            let handles = try node.seen(.get).map(Self.handle)
            #expect(Dictionary(handles.map { ($0, 1) }, uniquingKeysWith: +) == [1: 20, 101: 20, 102: 20, 103: 20])
            #expect(node.connectionCount == 1)
            #expect(try await client.as(.token("b.b.c")).identity().principal == "consumer/so/b")
            #expect(
                try await client.as(.token("b.b.c")).as(.certificate).identity().principal
                    == "consumer/so-y-te/benh-vien")
            #expect(node.seen(.bind).count == 3)
            client.close()
            await node.stop()
        }

        @Test func aTokenThatIsRefusedFailsItsOwnCallsAlone() async throws {
            let node = try await ScriptedNode.start(Self.behaviour())
            let client = try client(node)
            // The last three are never sent: the first of them would stand for the gateway.
            for token in ["refused.b.c", "", "anonymous", "a." + String(repeating: "b", count: Limits.bindTokenBytes)] {
                let other = client.as(.token(token))
                #expect(
                    await failure { () throws(KhoError) in try await other.get(key("1"), from: dataset) }
                        == .node(WireError(.unauthenticated)))
                #expect(
                    await failure { () throws(KhoError) in try await other.delete(key("1"), in: dataset) }
                        == .node(WireError(.unauthenticated)))
            }
            #expect(Set(node.seen(.bind).compactMap(Self.token)) == ["refused.b.c"])
            _ = try await client.get(key("1"), from: dataset)
            _ = try await client.as(.token("a.b.c")).get(key("1"), from: dataset)
            #expect(node.connectionCount == 1)
            client.close()
            await node.stop()
        }

        @Test func anEndedHandleAndANewConnectionAreBoundAnew() async throws {
            let node = try await ScriptedNode.start(
                Self.behaviour { seen, connection in
                    switch try? Self.handle(seen) {
                    case 101: connection.send(WireError(.unknownHandle), seen.stream)
                    case 102: connection.drop()
                    default: Self.answer(seen, connection)
                    }
                })
            let client = try client(node)
            _ = try await client.as(.token("a.b.c")).get(key("1"), from: dataset)
            #expect(try node.seen(.get).map(Self.handle) == [101, 102, 103])
            #expect(node.connectionCount == 2)
            client.close()
            await node.stop()
        }

        /// The token may stand for somebody else by now, which the call that was refused must not become.
        @Test func aHandleThatWasRefusedFailsItsCallAndIsBoundAnewForTheNext() async throws {
            let node = try await ScriptedNode.start(
                Self.behaviour { seen, connection in
                    guard (try? Self.handle(seen)) == 101 else { return Self.answer(seen, connection) }
                    connection.send(WireError(.unauthenticated), seen.stream)
                })
            let client = try client(node)
            let other = client.as(.token("a.b.c"))
            #expect(
                await failure { () throws(KhoError) in try await other.get(key("1"), from: dataset) }
                    == .node(WireError(.unauthenticated)))
            _ = try await other.get(key("1"), from: dataset)
            #expect(try node.seen(.get).map(Self.handle) == [101, 102])
            #expect(node.connectionCount == 1)
            client.close()
            await node.stop()
        }

        @Test func aConnectionWithoutHandlesLeftIsReplaced() async throws {
            let node = try await ScriptedNode.start(
                ScriptedNode.Behaviour(handles: 2) { seen, connection in
                    guard seen.opcode == .bind else { return Self.answer(seen, connection) }
                    // The certificate's own principal has the first.
                    if Self.token(seen) == "a.b.c" || connection.number > 0 {
                        connection.send(Bound(handle: 2, principal: "consumer/so/x", endsAt: .max), seen.stream)
                    } else {
                        connection.send(WireError(.throttled), seen.stream)
                    }
                })
            let client = try client(node)
            _ = try await client.as(.token("a.b.c")).get(key("1"), from: dataset)
            _ = try await client.as(.token("b.b.c")).get(key("1"), from: dataset)
            #expect(node.connectionCount == 2 && node.seen(.get).map(\.connection) == [0, 1])
            client.close()
            await node.stop()
        }

        @Test func tokensOfOnePrincipalShareItsSession() async throws {
            let node = try await ScriptedNode.start(Self.behaviour())
            let client = try client(node)
            for token in ["a.1", "a.2", "b.1", "a.1"] {
                try await client.as(.token(token)).put(key("1"), in: dataset, WriteTests.fields)
            }
            try await client.put(key("1"), in: dataset, WriteTests.fields)
            let writes = try node.seen(.put).map { try $0.write() }
            #expect(writes.map(\.session.rawValue) == [101, 101, 103, 101, 1])
            #expect(writes.map(\.sequence) == [1, 2, 1, 3, 1])
            #expect(writes.map(\.preamble.handle) == [101, 102, 103, 101, 1])
            client.close()
            await node.stop()
        }

        @Test func whoWaitsForAHandleMayGiveUp() async throws {
            // It never answers BIND.
            let node = try await ScriptedNode.start(
                ScriptedNode.Behaviour { seen, connection in if seen.opcode == .get { Self.answer(seen, connection) } })
            let client = try client(node)
            let other = client.as(.token("a.b.c"))
            _ = try await client.identity()
            let options = ReadOptions(deadline: .milliseconds(50))
            #expect(
                await failure { () throws(KhoError) in try await other.get(key("1"), from: dataset, options) }
                    == .timedOut)
            let task = Task { await failure { () throws(KhoError) in try await other.get(key("1"), from: dataset) } }
            task.cancel()
            #expect(await task.value == .cancelled)
            _ = try await client.get(key("1"), from: dataset)
            #expect(node.seen(.bind).count == 1)
            client.close()
            await node.stop()
        }

        @Test func aSharingClientEndsNothing() async throws {
            let node = try await ScriptedNode.start(Self.behaviour())
            let client = try client(node)
            client.as(.anonymous).close()
            client.as(.certificate).close()
            _ = try await client.get(key("1"), from: dataset)
            client.close()
            let other = client.as(.token("a.b.c"))
            #expect(await failure { () throws(KhoError) in try await other.get(key("1"), from: dataset) } == .closed)
            await node.stop()
        }
    }

    @Suite struct CallerMemoryTests {
        @Test func whatHasEndedIsForgotten() throws {
            var handles = CallerHandles()
            for number in 0..<100_000 {
                let token = try #require(CallerToken(.token("a.\(number)")))
                // Each lasts for a thousand others.
                let bound = Bound(handle: UInt32(number + 1), principal: "consumer/so/a", endsAt: Int64(number + 1_000))
                handles.add(bound, token.key, now: Int64(number))
            }
            #expect(handles.boundCount <= 2_100 && handles.given == 100_000)
        }

        @Test func sessionsAreKeptOfAsManyPrincipalsAsThereIsRoomFor() {
            let sessions = WriteSessions()
            let first = sessions.session(of: "consumer/so/0")
            for number in 1..<20_000 {
                _ = sessions.session(of: "consumer/so/\(number)")
                #expect(sessions.session(of: "consumer/so/0") === first)
            }
            #expect(sessions.count <= WriteSessions.most)
        }

        @Test func aCallerNeverPrintsItsToken() {
            let caller = KhoCaller.token("eyJhbGciOi.secret.c2ln")
            var dumped = ""
            dump(["caller": caller], to: &dumped)
            for text in ["\(caller)", String(reflecting: caller), "\([caller])", dumped] {
                #expect(!text.contains("secret"))
            }
        }
    }
}
