import Catalogue
import Core
import Dispatch
import NIOPosix
import Records
import Store
import Synchronization
import TestSupport
import Testing
import Wire

@testable import QueryService

/// A pause begins between two steps of one answer, by the log's time alone.
///
/// `nobody` sees all 30 houses by the agreement `wide`, and the 20 of district 220 by `narrow`. The first house is in
/// district 219, so the first step always reads one that only `wide` shows.
@Suite struct PauseInABatchTests {
    enum Counting: CaseIterable { case records, indexEntries }

    @Test func aScanDropsWhatItsBatchHadReadByAnAgreementThatIsNowPaused() async throws {
        try await acrossThePause(of: .pauseAgreement, "wide", asking: Self.scan) { asker, stream in
            let (batches, error) = try await asker.batches(of: stream)
            #expect(batches.flatMap(\.numbers) == (0..<30).filter { $0 % 3 != 0 } && error == nil)
            #expect(!String(decoding: asker.client.received, as: UTF8.self).contains("CANARY-0!"))
        }
    }

    @Test func aSortBeginsAgainWithoutAnAgreementThatIsNowPaused() async throws {
        try await acrossThePause(of: .pauseAgreement, "wide") { asker in
            try asker.send(Scan(preamble: asker.preamble, selection: Selection(), limit: 3, order: "district"))
        } _: { asker, stream in
            let page: ScanBatch = try await asker.answer(to: stream)
            #expect(page.numbers == [1, 2, 4])
        }
    }

    @Test func aScanSendsNothingOfItsBatchOnceTheDatasetIsPaused() async throws {
        try await acrossThePause(of: .pauseDataset, "houses", asking: Self.scan) { asker, stream in
            let (batches, error) = try await asker.batches(of: stream)
            #expect(batches.isEmpty && error?.number == WireError.paused.number && !asker.hasCanary)
        }
    }

    @Test(arguments: Counting.allCases)
    func aCountBeginsAgainWithoutAnAgreementThatIsNowPaused(_ way: Counting) async throws {
        try await acrossThePause(of: .pauseAgreement, "wide", asking: Self.count(way)) { asker, stream in
            let counted: Counted = try await asker.answer(to: stream)
            #expect(counted.records == 20 && counted.token.isEmpty)
        }
    }

    @Test func aCountLeavesItsKeptSnapshotOnceTheDatasetIsPaused() async throws {
        try await acrossThePause(of: .pauseDataset, "houses", asking: Self.count(.indexEntries)) { asker, stream in
            let error = try await asker.client.answer(stream).error
            #expect(error?.number == WireError.paused.number)
        }
    }

    private static func scan(_ asker: Asker) throws -> UInt32 {
        try asker.send(Scan(preamble: asker.preamble, selection: Selection(), credit: .max))
    }

    private static func count(_ way: Counting) -> (Asker) throws -> UInt32 {
        let filter = way == .records ? "owner IS NOT NULL" : "capital > 0"
        return { try $0.send(Count(preamble: $0.preamble, selection: Selection(filter: filter))) }
    }

    /// Holds the request in its first step, and lets it go on when the pause has begun.
    private func acrossThePause(
        of verb: StewardVerb, _ code: Document, asking send: (Asker) throws -> UInt32,
        _ check: (Asker, UInt32) async throws -> Void
    ) async throws {
        let gate = StepGate()
        // Without shares, so that the step which is held reads records, and is the only one to ask for the day.
        let world = try await World.logged(houses: 30, level: .seven) {
            ($0.examinedMax, $0.stepMilliseconds) = (4, .infinity)
            gate.install(in: &$0)
        }
        defer { gate.open() }
        try await world.index([["capital"]])
        try await world.agree("narrow", "nobody/sys", on: "houses", where: "district = '220'")
        // With a daily limit, a logged step asks for the day.
        try await world.change(
            .agreement,
            [
                "code": "wide", "dataset": "houses", "consumer": "nobody/sys", "actions": ["scan", "count"],
                "fields": "*", "purpose": "test", "recordsADay": 1_000,
            ])
        let from = try await announce(verb, code, in: world)
        let policy = world.store.applied.policyIndex
        var hasBegun: Bool { world.store.applied.time.milliseconds >= from }
        do {
            let asker = try await Asker(world, as: "nobody")
            gate.close(over: world.store)
            let stream = try send(asker)
            // If the machine stalls until the leader writes an entry for the time, the pause begins first.
            try await until("the first step is held") { gate.isHolding || hasBegun }
            try await until("the pause is due") { WallClock.now() > from }
            while !hasBegun { try await world.write(world.house(29, in: "220")) }
            gate.open()
            try await check(asker, stream)
        }
        #expect(world.store.applied.policyIndex == policy)
        try await until("no snapshot is kept") { world.store.openReadViews == 0 }
        await world.stop()
    }

    /// Returns the beginning of a pause that is soon due, and that the log's time has not reached.
    private func announce(_ verb: StewardVerb, _ code: Document, in world: World) async throws -> Int64 {
        func act(_ document: Document) async throws {
            let outcome = try await world.apply(
                .act(StewardCommand(verb: verb, document: document), actor: PrincipalID(2)))
            guard case .catalogueChanged? = outcome else { throw InVain("the pause was refused") }
        }
        var notice: Int64 = 200
        while true {
            let from = WallClock.now() + notice
            try await act(
                ["code": code, "from": .string(TimestampText.write(from)), "until": "2099-12-31", "reason": "r"])
            if world.store.applied.time.milliseconds < from { return from }
            try await act(["code": code, "cancel": true])
            notice *= 2
        }
    }
}

/// Holds an event loop that reads a clock while a snapshot is open: in a logged step, and where a count of entries is
/// about to keep its snapshot.
private final class StepGate: Sendable {
    private let store = Mutex<StateStore?>(nil)
    private let held = Atomic(false)
    private let opened = DispatchSemaphore(value: 0)

    var isHolding: Bool { held.load(ordering: .sequentiallyConsistent) }

    func install(in settings: inout QuerySettings) {
        settings.clock = { [self] in
            pass()
            return MonotonicTime.now()
        }
        settings.wallClock = { [self] in
            pass()
            return WallClock.now()
        }
    }

    func close(over store: StateStore) { self.store.withLock { $0 = store } }

    func open() {
        store.withLock { $0 = nil }
        opened.signal()
    }

    private func pass() {
        guard MultiThreadedEventLoopGroup.currentEventLoop != nil, let store = store.withLock({ $0 }),
            store.openReadViews > 0
        else { return }
        held.store(true, ordering: .sequentiallyConsistent)
        opened.wait()
        opened.signal()
    }
}
