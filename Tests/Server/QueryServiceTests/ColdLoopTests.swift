import Core
import Records
import Synchronization
import Testing
import Wire

@testable import QueryService

/// Long steps pause on a loop that reads from the disk, and no answer shows it.
@Suite(.serialized) struct ColdLoopTests {
    /// The counter of reads, and a clock that only its readers move.
    private final class SlowDisk: Sendable {
        let isCold: Atomic<Bool> = Atomic(false)
        /// What each reading adds to the clock.
        let tick: Atomic<UInt64> = Atomic(0)
        let milliseconds: Atomic<UInt64> = Atomic(0)
        private let reads: Atomic<Int> = Atomic(0)

        func set(_ settings: inout QuerySettings) {
            let began: MonotonicTime = .now()
            settings.sharedMilliseconds = 0
            settings.diskReads = { [self] in
                reads.add(isCold.load(ordering: .relaxed) ? 1_000 : 0, ordering: .relaxed).newValue
            }
            settings.clock = { [self] in
                began.adding(milliseconds: milliseconds.add(tick.load(ordering: .relaxed), ordering: .relaxed).newValue)
            }
        }
    }

    private func pauses(_ world: World) async -> Int { await world.server.turns().reduce(0) { $0 + $1.pauses } }

    /// Asks on a warm loop and on a cold one.
    private func compare(
        _ what: Comment, _ world: World, _ disk: SlowDisk, _ ask: () async throws -> [Int]
    ) async throws {
        disk.isCold.store(false, ordering: .relaxed)
        // The first sample may still find reads.
        for _ in 0..<2 {
            disk.milliseconds.add(1_000, ordering: .relaxed)
            await world.server.sweep()
        }
        disk.tick.store(5, ordering: .relaxed)
        defer { disk.tick.store(0, ordering: .relaxed) }
        let before: Int = await pauses(world)
        let warm: [Int] = try await ask()
        #expect(!warm.isEmpty, what)
        #expect(await pauses(world) == before, what)
        disk.isCold.store(true, ordering: .relaxed)
        #expect(try await ask() == warm, what)
        #expect(await pauses(world) > before, what)
    }

    @Test func besideShortRequestsAScanPausesOnAWarmLoopToo() async throws {
        let disk = SlowDisk()
        let world = try await World.logged(houses: 900) {
            disk.set(&$0)
            $0.sharedMilliseconds = 600_000
            $0.stepMilliseconds = -1
        }
        // Its BIND is a short request.
        let near = try await Asker(world, as: "near")
        disk.tick.store(1, ordering: .relaxed)
        #expect(try await near.page(limit: 200).numbers == (0..<200).map { 3 * $0 })
        #expect(await pauses(world) > 0)
        await world.stop()
    }

    /// Every answer is late here, so it ends with its first whole step.
    @Test func aPauseEndsNoAnswer() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World.watched(houses: 0) {
            disk.set(&$0)
            ($0.examinedMax, $0.stepMilliseconds) = (600, -1)
        }
        try await world.change(
            .agreement, ["code": "near-own", "fields": ["name", "district"], "actions": ["scan", "count", "watch"]])
        let follower: Follower = try await Follower.whole(world, as: "near")
        try await world.fill(900)
        let near: Asker = follower.asker
        try await compare("count", world, disk) { [Int(try await near.count(Selection(prefix: [0x68])).records)] }
        try await compare("scan", world, disk) { try await near.page(limit: 150).numbers }
        for position in [follower.request.position, []] {
            try await compare("watch", world, disk) {
                follower.request.position = position
                return [try await follower.ask().rows.count]
            }
        }
        await world.stop()
    }

    @Test func stepsByAnIndexPause() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World.indexed([["name"]], houses: 400, settings: disk.set)
        let stat: Asker = try await Asker(world, as: "stat")
        try await compare("entries", world, disk) { [Int(try await stat.count("name > 'a'", by: "").records)] }
        try await compare("order", world, disk) { try await stat.page(order: "name DESC", limit: 200).numbers }
        try await compare("range", world, disk) { try await stat.page("name > 'house 2'", limit: 200).numbers }
        await world.stop()
    }

    @Test func aPauseDoesNotChangeWhomALineNames() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World.logged(houses: 0) {
            disk.set(&$0)
            $0.stepMilliseconds = .infinity
        }
        let (owner, people) = (try await world.client("own"), try world.dataset("people"))
        // Hidden records between p0 and p2, the two that the caller sees.
        _ = try await owner.batch(
            (0..<400).map { WriteOperation(kind: .put, dataset: people, key: Array("p1-\($0)".utf8), fields: []) })
        owner.close()
        let near: Asker = try await Asker(world, as: "near", about: "people")
        for from in ["p0", "p1"] {
            let selection: Selection = Selection(from: Array(from.utf8), filter: "illness = 'x'")
            try await compare("scan", world, disk) {
                try await near.scan(selection).batches.map(\.rows.count)
            }
        }
        #expect(try world.lines().map(\.persons.strings) == [[], [], ["p2"], ["p2"]])
        await world.stop()
    }

    @Test func aPoorIndexIsNotedAcrossPauses() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World.indexed([["district"]], houses: 450, settings: disk.set)
        let owner: Asker = try await Asker(world, as: "own")
        try await compare("count", world, disk) {
            [Int(try await owner.count("district = '220' AND capital = 1001", by: "").records)]
        }
        #expect(await world.server.costlyShapes().map(\.requests) == [2])
        await world.stop()
    }

    @Test func aPreparedLookupFindsTheSameRecords() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World.indexed([["district"]], settings: disk.set)
        let owner: Asker = try await Asker(world, as: "own")
        for isCold in [false, false, true] {
            disk.isCold.store(isCold, ordering: .relaxed)
            disk.milliseconds.add(100, ordering: .relaxed)
            #expect(try await owner.page("district = '219'").numbers == [0, 3, 6, 9])
        }
        #expect(await world.server.queries().reduce(0) { $0 + $1.preparedLookups } == 2)
        await world.stop()
    }

    @Test func aMultiGetOfSeveralBatchesEqualsItsGets() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World(settings: disk.set)
        try await world.fill(50)
        let stat: Asker = try await Asker(world, as: "stat")
        let keys: [[UInt8]] = (0..<65).map { World.key($0 * 7 % 60) }
        var expected: [[UInt8]?] = []
        for key in keys { expected.append(try await stat.get(key).record) }
        for isCold in [false, true] {
            disk.isCold.store(isCold, ordering: .relaxed)
            disk.milliseconds.add(100, ordering: .relaxed)
            #expect(try await stat.multiGet(keys).records == expected)
        }
        await world.stop()
    }

    @Test func aLoopCountsItsColdMinutes() async throws {
        let disk: SlowDisk = SlowDisk()
        let world: World = try await World(settings: disk.set)
        func minutes(after milliseconds: UInt64...) async -> [Int] {
            for step in milliseconds {
                disk.milliseconds.add(step, ordering: .relaxed)
                await world.server.sweep()
            }
            return await world.server.turns().map(\.coldMinutes)
        }
        disk.isCold.store(true, ordering: .relaxed)
        #expect(await minutes(after: 1_000, 1_000) == [0, 0])
        #expect(await minutes(after: 600_000) == [10, 10])
        disk.isCold.store(false, ordering: .relaxed)
        #expect(await minutes(after: 1_000, 1_000) == [0, 0])
        await world.stop()
    }
}
