import Core
import Disclosures
import Records
import Replica
import Store
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A lone logged read is made while its barrier is in flight.
@Suite(.serialized) struct SpeculationTests {
    enum Kind: CaseIterable { case get, lookup }

    /// Three voters, of which the one that serves does not lead, and one client that asks for house 0.
    private struct Scene {
        let world: World
        let asker: Asker
        let kind: Kind

        init(
            _ kind: Kind, as name: String = "near", disk: any Disk = SystemDisk.shared,
            freshMilliseconds: UInt64 = 600_000
        ) async throws {
            world = try await World.logged(partners: 2, disk: disk) {
                $0.speculationMilliseconds = freshMilliseconds
            }
            try await world.index([["capital", "district"]])
            try await world.write(world.house(0, in: "219", capital: 7))
            let replica = world.replica
            try await until("another node leads") {
                if replica.raftStatus.role == .leader { replica.transferLeadership(to: nil) { _ in } }
                return replica.raftStatus.role == .follower && replica.raftStatus.leader != .none
            }
            asker = try await Asker(world, as: name)
            self.kind = kind
            for _ in 0..<2 { _ = try await answer(to: try ask()) }
        }

        func ask() throws -> UInt32 {
            guard kind == .lookup else { return try asker.send(Get(preamble: asker.preamble, key: World.key(0))) }
            return try asker.send(Scan(preamble: asker.preamble, selection: Selection(filter: "capital = 7")))
        }

        /// Returns the answer's id in the log, and its bytes as text.
        func answer(to stream: UInt32) async throws -> (id: UInt64, text: String) {
            let frame = try await asker.client.answer(stream)
            if let error = frame.error { throw error }
            let info =
                kind == .get ? try RecordReply(decoding: frame.body).info : try ScanBatch(decoding: frame.body).info
            return (info.disclosure, String(decoding: frame.body, as: UTF8.self))
        }

        var speculated: Int { get async { await world.server.turns().reduce(0) { $0 + $1.speculated } } }

        /// Asks while the node hears nothing, after the others have acknowledged the command.
        ///
        /// - Returns: the stream, and whether the node has read the answer already.
        func askUnheard(after command: Command? = nil, isFresh: Bool = true) async throws -> (UInt32, Bool) {
            let _: Description = try await asker.answer(to: try asker.send(Describe(preamble: asker.preamble)))
            let before = await speculated
            world.partners.delay(isFresh ? .everything : .readReplies)
            if let command { try await world.apply(command, on: world.partners.replica(NodeID(2))) }
            if !isFresh { try await until("the state is old") { world.replica.stalenessMilliseconds ?? .max > 1_000 } }
            let stream = try ask()
            try await awaitRequests(1)
            return (stream, await speculated > before)
        }

        /// Returns when all has come that the node has sent so far.
        func ping() async throws {
            let count = asker.client.frames.count { $0.stream == 0 }
            try asker.client.send(Ping(number: 1), 0)
            try await until("the pong comes") { asker.client.frames.count { $0.stream == 0 } > count }
        }

        func awaitRequests(_ count: Int) async throws {
            for _ in 0..<20_000 {
                guard await world.server.load().requestsUnderWay != count else { return }
                try await Task.sleep(for: .milliseconds(1))
            }
            throw InVain("the node has not \(count) requests")
        }

        func put(_ number: Int) throws -> Command {
            let owner = try world.store.withReadView { view throws(StoreError) in
                view.catalogue.principal(path: "own/sys")
            }
            let house = try world.house(number, in: number == 0 ? "219" : "220", name: "NEW", capital: 7 + number)
            return .write(
                WriteCommand(
                    principal: try #require(owner).id, session: .none, sequence: 0, policyIndex: LogIndex(0),
                    operations: [house]))
        }

        /// The ids of the answers that a search finds, and of those that were dropped, once there are so many.
        func log(dropped count: Int) async throws -> (found: Set<UInt64>, dropped: [UInt64]) {
            try await until("the frames are dropped") { world.disclosures.metrics.dropped >= count }
            let search = LogSearch(LogQuery(), in: try LogFolder(world.logFolder), showsAll: true, marked: nil)
            var (found, isLast): (Set<UInt64>, Bool) = ([], false)
            while !isLast {
                let step = search.step()
                isLast = step.isLast
                found.formUnion(step.rows.compactMap { $0["id"]?.string.flatMap { UInt64($0, radix: 16) } })
            }
            return (found, try world.lines().filter { $0.event == .dropped }.map(\.id))
        }
    }

    private let revocation: Command = .catalogue(
        .init(actor: PrincipalID(2), change: .init(verb: .revoke, kind: .agreement, document: ["code": "near-own"])))

    @Test(arguments: Kind.allCases) func aFrameWaitsForItsBarrier(kind: Kind) async throws {
        let scene = try await Scene(kind)
        let (stream, hasRead) = try await scene.askUnheard()
        #expect(hasRead)
        try await until("the line is durable") { scene.world.disclosures.metrics.records == 3 }
        try await scene.ping()
        #expect(!scene.asker.client.frames.contains { $0.stream == stream })
        scene.world.partners.delay(.nothing)
        let (answer, log) = (try await scene.answer(to: stream), try await scene.log(dropped: 0))
        #expect(answer.text.contains("OWNER-CANARY-0!"))
        #expect(log.found.count == 3 && log.found.contains(answer.id) && log.dropped.isEmpty)
        await scene.world.stop()
    }

    @Test(arguments: Kind.allCases) func aFrameWaitsForItsLine(kind: Kind) async throws {
        let disk = GatedDisk()
        let scene = try await Scene(kind, disk: disk)
        disk.set(.wait)
        let (stream, hasRead) = try await scene.askUnheard()
        scene.world.partners.delay(.nothing)
        try await scene.awaitRequests(0)
        try await scene.ping()
        #expect(hasRead && !scene.asker.client.frames.contains { $0.stream == stream })
        disk.set(.pass)
        _ = try await scene.answer(to: stream)
        await scene.world.stop()
    }

    @Test(arguments: Kind.allCases) func nothingIsShownOrFoundAfterARevocation(kind: Kind) async throws {
        let scene = try await Scene(kind)
        let (stream, hasRead) = try await scene.askUnheard(after: revocation)
        scene.world.partners.delay(.nothing)
        #expect(try await scene.asker.client.answer(stream).error?.code == .denied)
        let log = try await scene.log(dropped: 1)
        #expect(hasRead && log.found.count == 2 && log.dropped.count == 1)
        await scene.world.stop()
    }

    /// The state may have applied the write by the time that the barrier returns, or not.
    @Test(arguments: Kind.allCases, [true, false]) func aFrameIsJudgedByItsOwnSnapshot(kind: Kind, isApplied: Bool)
        async throws
    {
        let scene = try await Scene(kind)
        let world = scene.world
        let (stream, hasRead) = try await scene.askUnheard(after: try scene.put(0))
        let leader = try #require(world.partners.replica(world.replica.raftStatus.leader))
        let committed = await withCheckedContinuation { done in leader.status { done.resume(returning: $0) } }
        if isApplied {
            world.partners.delay(.readReplies)
            try await until("it is applied") { world.store.applied.position.index >= committed.raft.commitIndex }
        }
        world.partners.hold(!isApplied)
        world.partners.delay(.nothing)
        let dropped = try await scene.log(dropped: 1).dropped
        world.partners.hold(false)
        let answer = try await scene.answer(to: stream)
        #expect(hasRead && answer.text.contains("NEW"))
        #expect(try await scene.log(dropped: 1).found.subtracting(dropped).count == 3 && dropped != [answer.id])
        await world.stop()
    }

    /// Otherwise the answer's time would tell `near` which hidden record is written.
    @Test(arguments: ["own", "near"]) func anotherKeyIsSkippedOnlyIfAllKeysAreShown(name: String) async throws {
        let scene = try await Scene(.get, as: name)
        let (stream, hasRead) = try await scene.askUnheard(after: try scene.put(1))
        scene.world.partners.delay(.nothing)
        let id = try await scene.answer(to: stream).id
        let log = try await scene.log(dropped: name == "own" ? 0 : 1)
        #expect(hasRead && log.found.contains(id) && log.dropped.count == (name == "own" ? 0 : 1))
        await scene.world.stop()
    }

    @Test(arguments: [true, false]) func anAnswerThatIsNotWantedIsDropped(isClosed: Bool) async throws {
        let scene = try await Scene(.get)
        let (stream, hasRead) = try await scene.askUnheard()
        if isClosed {
            scene.asker.client.close()
            try await scene.awaitRequests(0)
        } else {
            try scene.asker.client.send(Cancel(), stream)
            try await scene.ping()
        }
        scene.world.partners.delay(.nothing)
        #expect(try await scene.log(dropped: 1).found.count == 2 && hasRead)
        await scene.world.stop()
    }

    // MARK: Conditions

    @Test func notAfterAWriteThatWasReceived() async throws {
        let scene = try await Scene(.get)
        let world = scene.world
        world.partners.hold(true)
        let (before, applied) = (await scene.speculated, world.store.applied.position.index)
        try await world.apply(try scene.put(1), on: world.partners.replica(NodeID(2)))
        let houses = try world.dataset("houses")
        try await until("it is received") { !world.replica.scopeOfReceived(snapshot: applied).permits(houses) }
        let stream = try scene.ask()
        try await scene.awaitRequests(1)
        #expect(await scene.speculated == before)
        world.partners.hold(false)
        _ = try await scene.answer(to: stream)
        await world.stop()
    }

    @Test func notSoonAfterADrop() async throws {
        let scene = try await Scene(.get)
        let stream = try await scene.askUnheard(after: try scene.put(0)).0
        scene.world.partners.delay(.nothing)
        _ = try await scene.answer(to: stream)
        #expect(try await !scene.askUnheard().1)
        scene.world.partners.delay(.nothing)
        await scene.world.stop()
    }

    @Test func notLongAfterTheLastBarrier() async throws {
        let scene = try await Scene(.get, freshMilliseconds: 1_000)
        #expect(try await !scene.askUnheard(isFresh: false).1)
        scene.world.partners.delay(.nothing)
        await scene.world.stop()
    }

    @Test func notWhileAnotherRequestWaits() async throws {
        let scene = try await Scene(.get)
        #expect(try await scene.askUnheard().1)
        try await until("the line is durable") { scene.world.disclosures.metrics.records == 3 }
        try await scene.ping()
        let before = await scene.speculated
        _ = try scene.ask()
        try await scene.awaitRequests(2)
        #expect(await scene.speculated == before)
        scene.world.partners.delay(.nothing)
        await scene.world.stop()
    }

    @Test func notInTheLastTenthOfALimit() async throws {
        try await awayFromMidnight()
        let scene = try await Scene(.get)
        try await scene.world.change(.agreement, ["code": "near-own", "recordsADay": 200])
        let before = await scene.speculated
        for _ in 0..<178 { _ = try await scene.answer(to: try scene.ask()) }
        let early = await scene.speculated
        for _ in 0..<20 { _ = try await scene.answer(to: try scene.ask()) }
        #expect(await scene.speculated == early && early > before)
        #expect(try await refusal { try await scene.answer(to: try scene.ask()) } == WireError.limitReached.number)
        await scene.world.stop()
    }
}
