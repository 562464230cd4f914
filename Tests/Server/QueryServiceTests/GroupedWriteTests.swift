import Core
import Glibc
import NIOCore
import Records
import Store
import Synchronization
import TestSupport
import TestTLS
import Testing
import Wire

@testable import Replica

/// How the writes that a client loop reads in one turn travel to the leader.
@Suite struct GroupedWriteTests {
    /// Keeps event loops from reading until it is opened.
    private final class Gate: Sendable {
        let waiting = Atomic(0)
        let isOpen = Atomic(false)

        func pass() {
            waiting.add(1, ordering: .relaxed)
            while !isOpen.load(ordering: .relaxed) { usleep(1_000) }
        }
    }

    /// One in which another node leads.
    private func forwarding() async throws -> World {
        let world = try await World(partners: 2)
        try await until("another node leads") {
            let status = world.replica.raftStatus
            if status.role == .leader { world.replica.transferLeadership(to: nil) { _ in } }
            return status.leader != .none && status.leader != NodeID(1)
        }
        return world
    }

    /// Lets each connection's writes arrive before any is read, and checks that they take effect in their order.
    ///
    /// - Returns: the commands of each message to the leader.
    private func burst(
        _ world: World, connections: Int, each count: Int, of operation: WriteOperation
    ) async throws -> [[[UInt8]]] {
        let identity = try Certificates.shared.get().identity("own")
        let streams = 2..<UInt32(count + 2)
        var senders: [(client: RawClient, frames: [UInt8])] = []
        for _ in 0..<connections {
            let client = try await RawClient(port: world.port, identity: identity)
            let preamble = RequestPreamble(handle: try await client.greet(), dataset: operation.dataset)
            let write = Write(operation, preamble: preamble, session: .none, sequence: 0)
            // A connection's first write may wait for a barrier.
            try client.send(write, 1)
            #expect(try await client.answer(1).error == nil)
            senders.append((client, try streams.flatMap { try RawClient.frame(write, $0) }))
        }
        let messages = try await world.partners.messages {
            let gate = Gate(), loops = Array(world.group.makeIterator())
            defer { gate.isOpen.store(true, ordering: .relaxed) }
            for loop in loops { loop.execute { gate.pass() } }
            try await until("the loops wait") { gate.waiting.load(ordering: .relaxed) == loops.count }
            for (client, frames) in senders {
                client.send(frames)
                // Runs on the client's loop after the write.
                try await client.setReading(true)
            }
            gate.isOpen.store(true, ordering: .relaxed)
            for (client, _) in senders {
                try await until("all are answered") { client.frames.count { streams ~= $0.stream } == count }
                let answers = client.frames.filter { streams ~= $0.stream }.sorted { $0.stream < $1.stream }
                try #require(answers.compactMap(\.error) == [])
                let indexes = try answers.map { try Written(decoding: $0.body).index }
                #expect(indexes == Set(indexes).sorted())
            }
        }
        for (client, _) in senders { client.close() }
        return try messages.compactMap { bytes -> [[UInt8]]? in
            if case .forward(_, let payloads) = try ReplicaMessage(decoding: bytes) { payloads } else { nil }
        }
    }

    private func put(bytes: Int, in world: World) throws -> WriteOperation {
        try world.house(0, in: "219", name: String(repeating: "n", count: bytes))
    }

    @Test func aBurstIsOneMessage() async throws {
        let world = try await forwarding()
        let groups = try await burst(world, connections: 1, each: 50, of: try put(bytes: 10, in: world))
        #expect(groups.map(\.count) == [50])
        await world.stop()
    }

    /// Each of the two loops has four of the connections.
    @Test func aTurnThatExceedsTheBoundsMakesSeveralGroups() async throws {
        let world = try await forwarding()
        let many = try await burst(world, connections: 8, each: 300, of: try world.removal([0x6B]))
        #expect(many.map(\.count).sorted() == [176, 176, Limits.groupedCommands, Limits.groupedCommands])

        let heavy = try await burst(world, connections: 8, each: 10, of: try put(bytes: 2_000, in: world))
        let fitting = Limits.groupedCommandBytes / (try #require(heavy.first?.first).count)
        #expect(heavy.map(\.count).sorted() == [40 - fitting, 40 - fitting, fitting, fitting])

        let large = try await burst(world, connections: 1, each: 2, of: try put(bytes: 70_000, in: world))
        #expect(large.map(\.count) == [1, 1])
        await world.stop()
    }
}
