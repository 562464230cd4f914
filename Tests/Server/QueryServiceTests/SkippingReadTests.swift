import Core
import Records
import Replica
import Store
import TestSupport
import TestTLS
import Testing
import Wire

@testable import QueryService

/// Reads by ReadIndex wait only for the entries that can change their answers.
@Suite(.serialized) struct SkippingReadTests {
    private func world(houses: Int = 3) async throws -> World {
        let world = try await World(partners: 2)
        try await world.fill(houses)
        return world
    }

    private func put(_ number: Int, into dataset: String, _ world: World) throws -> Command {
        let owner = try world.store.withReadView { view throws(StoreError) in view.catalogue.principal(path: "own/sys")
        }
        let operation = WriteOperation(
            kind: .put, dataset: try world.dataset(dataset), key: World.key(number),
            fields: [.init(FieldID(1), .string("new"))])
        return .write(
            WriteCommand(
                principal: try #require(owner).id, session: .none, sequence: 0, policyIndex: LogIndex(0),
                operations: [operation]))
    }

    /// Has the command acknowledged elsewhere while nothing is applied here, and gives the request one turn.
    ///
    /// - Returns: the request's stream, and whether that turn answered it.
    private func ask(_ asker: Asker, _ request: some WireMessage, after command: Command, _ world: World) async throws
        -> (stream: UInt32, skips: Bool)
    {
        func status(_ replica: Replica) async -> ReplicaStatus {
            await withCheckedContinuation { continuation in replica.status { continuation.resume(returning: $0) } }
        }
        func turns() async -> Int { await world.server.turns().reduce(0) { $0 + $1.turns } }
        let other = try #require(world.partners.replica(NodeID(2)))
        // DESCRIBE skips nothing, so the commands before are applied.
        let _: Description = try await asker.answer(to: try asker.send(Describe(preamble: asker.preamble)))
        world.partners.hold(true)
        defer { world.partners.hold(false) }
        try await world.apply(command, on: other)
        let committed = await status(other).raft.commitIndex
        for _ in 0..<20_000 {
            guard await status(world.replica).raft.commitIndex < committed else { break }
            try await Task.sleep(for: .milliseconds(1))
        }
        let before = await turns()
        let stream = try asker.send(request)
        for _ in 0..<20_000 {
            guard await turns() == before else { return (stream, await world.server.load().requestsUnderWay == 0) }
            try await Task.sleep(for: .milliseconds(1))
        }
        throw InVain("the request had no turn")
    }

    private func skips(_ asker: Asker, _ request: some WireMessage, _ command: Command, _ world: World) async throws
        -> Bool
    {
        let (stream, skips) = try await ask(asker, request, after: command, world)
        #expect(try await asker.client.answer(stream).error == nil)
        return skips
    }

    private func get(_ number: Int, _ asker: Asker) -> Get { Get(preamble: asker.preamble, key: World.key(number)) }

    @Test func aReadWaitsOnlyForItsKeyOrItsDataset() async throws {
        let world = try await world()
        let stat = try await Asker(world, as: "stat")
        let scan = Scan(preamble: stat.preamble, selection: Selection(filter: "name = 'new'"))
        #expect(try await skips(stat, get(0, stat), put(0, into: "units", world), world))
        #expect(try await skips(stat, scan, put(0, into: "units", world), world))
        #expect(try await skips(stat, get(0, stat), put(1, into: "houses", world), world))
        #expect(try await !skips(stat, get(0, stat), put(0, into: "houses", world), world))
        let stream = try await ask(stat, scan, after: put(7, into: "houses", world), world).stream
        let batch: ScanBatch = try await stat.answer(to: stream)
        #expect(batch.numbers == [0, 1, 7])
        await world.stop()
    }

    @Test func aLookupWaitsForItsDataset() async throws {
        let world = try await world()
        try await world.index([["name"]])
        let stat = try await Asker(world, as: "stat")
        let lookup = Scan(preamble: stat.preamble, selection: Selection(filter: "name = 'new'"))
        #expect(try await stat.page("name = 'new'").numbers == [])
        #expect(try await skips(stat, lookup, put(0, into: "units", world), world))
        let stream = try await ask(stat, lookup, after: put(7, into: "houses", world), world).stream
        let batch: ScanBatch = try await stat.answer(to: stream)
        #expect(batch.numbers == [7])
        #expect(await world.server.queries().reduce(0) { $0 + $1.preparedLookups } == 2)
        await world.stop()
    }

    @Test func aWaitDoesNotTellWhichHiddenKeyIsWritten() async throws {
        let world = try await world()
        let near = try await Asker(world, as: "near")
        for key in [1, 2] { #expect(try await !skips(near, get(key, near), put(1, into: "houses", world), world)) }
        #expect(try await skips(near, get(1, near), put(1, into: "units", world), world))
        await world.stop()
    }

    @Test func noRevocationIsSkipped() async throws {
        let world = try await world()
        let stat = try await Asker(world, as: "stat")
        let revocation = Command.catalogue(
            .init(actor: PrincipalID(2), change: .init(verb: .revoke, kind: .agreement, document: ["code": "stat-all"]))
        )
        let stream = try await ask(stat, get(0, stat), after: revocation, world).stream
        #expect(try await stat.client.answer(stream).error?.code == .denied)
        await world.stop()
    }

    @Test func theStepThatChangesTheFoldingIsNotSkipped() async throws {
        let world = try await World.withOldFolding(houses: 600, partners: 2)
        let stat = try await Asker(world, as: "stat")
        let scan = Scan(preamble: stat.preamble, selection: Selection(filter: "fold(name) = 'house “3”'"))
        let stream = try await ask(stat, scan, after: world.indexStep(), world).stream
        let batch: ScanBatch = try await stat.answer(to: stream)
        #expect(batch.numbers == [3])
        await world.stop()
    }

    @Test func aSortWaitsForTheStepThatCompletesItsIndex() async throws {
        let world = try await World(partners: 2, level: .oldestServed)
        try await world.fill(600)
        try await world.index([["name"]])
        let stat = try await Asker(world, as: "stat")
        let scan = Scan(preamble: stat.preamble, selection: Selection(), limit: 1, order: "name")
        #expect(try await !skips(stat, scan, world.indexStep(), world))
        await world.stop()
    }

    @Test func aWriteThatIsCheckedAgainSkipsNothing() async throws {
        let world = try await world()
        let stat = try await Asker(world, as: "stat")
        let write = Write(try world.house(0, in: "219"), preamble: stat.preamble, session: .none, sequence: 0)
        #expect(try await !ask(stat, write, after: put(0, into: "units", world), world).skips)
        await world.stop()
    }

    @Test func aReadThatSkipsDoesNotMakeTheStateCountAsCurrent() async throws {
        let world = try await world()
        let stat = try await Asker(world, as: "stat")
        world.partners.hold(true)
        defer { world.partners.hold(false) }
        try await world.apply(put(0, into: "units", world), on: world.partners.replica(NodeID(2)))
        let acknowledged = MonotonicTime.now()
        for _ in 0..<50 { #expect(try await stat.client.answer(try stat.send(get(0, stat))).error == nil) }
        let age = MonotonicTime.now().nanoseconds(since: acknowledged) / 1_000_000
        #expect(world.replica.stalenessMilliseconds ?? 0 >= age)
        world.partners.hold(false)
        await world.stop()
    }

    @Test func aWatchFromANodeThatIsAheadContinues() async throws {
        let world = try await world()
        try await world.watchHouses()
        let follower = try await Follower.whole(world, as: "stat")
        let other = try await world.server(on: NodeID(2))
        let ahead = try await Asker(world, as: "stat", port: other.port)
        world.partners.hold(true)
        defer { world.partners.hold(false) }
        try await world.apply(put(0, into: "units", world), on: world.partners.replica(NodeID(2)))
        let changes: Changes = try await ahead.answer(to: try ahead.send(follower.request))
        follower.request.position = changes.position
        let before = await world.server.turns()
        let stream = try follower.asker.send(follower.request)
        for _ in 0..<2_000 where await world.server.turns() == before { try await Task.sleep(for: .milliseconds(1)) }
        world.partners.hold(false)
        #expect(try await follower.take(stream).told.isEmpty)
        await other.server.stop(withinMilliseconds: 200)
        await world.stop()
    }
}
