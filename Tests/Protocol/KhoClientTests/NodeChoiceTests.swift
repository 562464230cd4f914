import Core
import NIOPosix
import Records
import Testing

@testable import KhoClient
@testable import Wire

extension ClientTests {
    /// "Choosing a node" of the protocol.
    @Suite struct NodeChoiceTests {
        /// No connection ends for its silence alone.
        private let settings: KhoSettings = KhoSettings(deadline: .seconds(30), silence: .seconds(60))

        private func node(_ name: String, cluster: UInt64 = 2, isImpaired: Bool = false) async throws -> ScriptedNode {
            var behaviour = TroubleTests.found(name)
            behaviour.clusterID = ClusterID(high: 1, low: cluster)
            behaviour.isImpaired = isImpaired
            return try await ScriptedNode.start(behaviour)
        }

        private func who(_ client: KhoClient) async throws -> Value? { try await TroubleTests().who(client) }

        private func end(_ client: KhoClient, _ nodes: ScriptedNode...) async {
            client.close()
            for node in nodes { await node.stop() }
        }

        @Test func aSilentNodeIsLeftForOneOfTheSameClusterThatIsWell() async throws {
            let silent = try await ScriptedNode.start(.init(answersPings: false))
            let foreign = try await node("foreign", cluster: 3)
            let impaired = try await node("impaired", isImpaired: true)
            let well = try await node("well")
            let client = try client(silent, foreign, impaired, well, settings: settings)
            #expect(try await who(client) == .string("well"))
            await end(client, silent, foreign, impaired, well)
        }

        @Test func aClientThatIsSentAwayComesBackRatherThanGoToAnotherCluster() async throws {
            let own = try await ScriptedNode.start(
                .init { seen, connection in
                    var out = ByteWriter()
                    try? out.writeFrame(GoAway(reason: .goingAway), stream: 0)
                    connection.sendRaw(out.bytes)
                    connection.send(RecordReply(info: info, record: record("24", "own")), seen.stream)
                })
            let foreign = try await node("foreign", cluster: 3)
            let client = try client(own, foreign, settings: settings)
            for _ in 0..<3 { #expect(try await who(client) == .string("own")) }
            await own.stop()
            #expect(try await who(client) == .string("foreign"))
            await end(client, foreign)
        }

        @Test func afterALostConnectionANodeOfTheSameClusterComesFirst() async throws {
            let dying = try await ScriptedNode.start(.init { _, connection in connection.drop() })
            let foreign = try await node("foreign", cluster: 3)
            let own = try await node("own")
            let client = try client(dying, foreign, own, settings: settings)
            #expect(try await who(client) == .string("own"))
            await end(client, dying, foreign, own)
        }

        @Test func aClientLearnsOtherNodesAndReportsTheChange() async throws {
            let other = try await node("other")
            let silent = try await ScriptedNode.start(
                .init(answersPings: false, name: "q1", queryNodes: [other.endpoint]))
            var settings = settings
            settings.learnsNodes = true
            let (client, said) = (try client(silent, settings: settings), Shared(""))
            client.onChangeOfNode { text in said.change { $0 += text } }
            #expect(try await who(client) == .string("other"))
            #expect(said.value == "changed from node q1 to \(client.node) at \(other.endpoint)")
            await end(client, silent, other)
        }

        /// The first loop learns of the other node. The others first connect when the given one is gone.
        @Test func eachLoopHasAConnectionAndKnowsTheLearntNodes() async throws {
            let other = try await node("other")
            let given = try await ScriptedNode.start(.init(name: "q1", queryNodes: [other.endpoint]))
            var settings = patient
            settings.learnsNodes = true
            settings.connectsPerLoop = true
            let client = try client(given, settings: settings)
            #expect(try await client.identity().node == "q1")
            await given.stop()
            let loops = Array(MultiThreadedEventLoopGroup.singleton.makeIterator())
            for loop in (loops + loops).reversed() {
                let connector = try await loop.submit { client.connector }.get()
                var attempt = Attempt(deadline: client.deadline(nil), .always)
                while try await Requester(connectors: [connector]).connection(&attempt).endpoint.port != other.port {
                    try await attempt.waitOrThrow(.timedOut)
                }
            }
            #expect(other.connectionCount == loops.count)
            await end(client, other)
        }

        /// An old site returns, and is not fenced yet. One loop has left it, and another then makes its first call.
        @Test func aLoopPrefersTheClusterThatAnotherLoopHasReached() async throws {
            let (old, new) = (try await node("old", cluster: 3), try await node("new"))
            let client = try client(old, new, settings: patient)
            let loop = MultiThreadedEventLoopGroup.singleton.next()
            let (busy, idle) = (client.connector.bound(to: loop), client.connector.bound(to: loop))
            defer { for connector in [busy, idle] { connector.close() } }
            let deadline = client.deadline(nil)
            busy.leave(try await busy.connection(by: deadline))
            #expect(try await busy.connection(by: deadline).endpoint.port == new.port)
            #expect(try await idle.connection(by: deadline).endpoint.port == new.port)
            await end(client, old, new)
        }

        @Test func aCallIsCancelledWhileItWaitsForAGreeting() async throws {
            let mute = try await ScriptedNode.start(.init(greets: false))
            let client = try client(mute, settings: KhoSettings(deadline: .seconds(30), connectTimeout: .seconds(60)))
            let call = Task { try await client.identity() }
            while mute.connectionCount == 0 { try await Task.sleep(for: .milliseconds(5)) }
            call.cancel()
            await #expect(throws: KhoError.cancelled) { try await call.value }
            await end(client, mute)
        }

        @Test func aClientReturnsToTheFirstNode() async throws {
            let isDown = Shared(true)
            let first = try await ScriptedNode.start(
                .init { seen, connection in
                    guard !isDown.value else { return connection.drop() }
                    connection.send(RecordReply(info: info, record: record("24", "first")), seen.stream)
                })
            let second = try await node("second")
            let client = try client(first, second, settings: settings)
            #expect(try await who(client) == .string("second"))
            isDown.change { $0 = false }
            await client.connector.returnToPreferredNode(at: .now())
            #expect(try await who(client) == .string("second"))
            await client.connector.returnToPreferredNode(at: .now().adding(milliseconds: 600_000))
            #expect(try await who(client) == .string("first"))
            await end(client, first, second)
        }

        @Test func aNodeThatDoesNotGreetLeavesTheOthersTime() async throws {
            let mute = try await ScriptedNode.start(.init(greets: false))
            let well = try await node("well")
            let settings = KhoSettings(deadline: .seconds(6), connectTimeout: .seconds(60))
            let client = try client(mute, well, settings: settings)
            #expect(try await who(client) == .string("well"))
            await end(client, mute, well)
        }

        @Test func failedAddressesComeLastForAMinuteAndEachMoveDoublesTheWait() throws {
            let all = try Dialling.endpoints(["a:1", "b:1", "c:1"])
            let now = MonotonicTime(nanoseconds: 1)
            let later = now.adding(milliseconds: 61_000)
            var choice = NodeChoice(all)
            for endpoint in [all[1], all[0]] {
                choice.failed(endpoint, at: now)
                choice.leftSilentNode(at: now)
            }
            #expect(choice.order(at: now) == all.reversed())
            #expect(choice.order(at: later) == all)
            #expect([now, later].map(choice.overdueMilliseconds) == [1_000, 250])
        }
    }
}
