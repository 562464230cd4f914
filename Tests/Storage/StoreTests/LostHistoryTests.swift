import Core
import Reads
import Testing

@testable import Store

/// Two stores with the same past, cluster id, terms and indexes, as before and after all folders were put back.
@Suite struct LostHistoryTests {
    private static let levels: [Level] = [.three, .four]
    private let day: Int64 = 86_400_000

    private func twins(at level: Level) throws -> (lost: Fixture, kept: Fixture) {
        let worlds = [try Fixture.withChanges(at: level), try Fixture.withChanges(at: level)]
        for world in worlds { try world.send(world.firm("1", "Sen", "219"), world.firm("2", "Mai", "219")) }
        return (worlds[0], worlds[1])
    }

    @Test(arguments: levels) func aLostPositionNeverGoesOnAndOneOfTheSharedPastDoes(level: Level) throws {
        let (lost, kept) = try twins(at: level)
        let shared = try lost.position()
        try lost.send(lost.firm("lost", "Sen", "219"))
        let position = try lost.position(after: shared)
        for key in ["3", "4", "5"] {
            #expect(try kept.beginsAnew(position))
            #expect(try !kept.beginsAnew(shared))
            try kept.send(kept.firm(key, "Sen", "219"))
        }
        try lost.reopen()
        try lost.replay()
        #expect(try !lost.beginsAnew(position))
    }

    @Test(arguments: levels) func aChangeInOnlyOneHistoryIsEnough(level: Level) throws {
        let (busy, idle) = (try Fixture.withChanges(at: level), try Fixture.withChanges(at: level))
        try busy.send(busy.firm("1", "Sen", "219"))
        try idle.pass(to: 0)
        #expect(try idle.beginsAnew(busy.position()))
        #expect(try busy.beginsAnew(idle.position()))
    }

    @Test(arguments: levels) func aFirstCopyThatBeganInTheSharedPastHasLostRecordsToo(level: Level) throws {
        let (lost, kept) = try twins(at: level)
        let begun = try lost.position(intake: .last)
        try lost.send(lost.firm("11", "Lan", "219"))
        let continued = try lost.position(after: begun, intake: .last)
        #expect(continued.cursor == begun.cursor)
        #expect(try kept.beginsAnew(continued))
        try kept.send(kept.firm("3", "Lan", "219"))
        #expect(try kept.beginsAnew(continued))
        #expect(try !kept.beginsAnew(begun))
    }

    @Test func otherValuesAreFoundAlsoWhereKeysAndTimesRepeat() throws {
        let (lost, kept) = try twins(at: .four)
        for (world, name) in [(lost, "Lan"), (kept, "Hoa")] {
            try world.send(world.firm("1", name, "219"))
            try world.send(world.removal("2"))
        }
        #expect(try kept.beginsAnew(lost.position()))
    }

    @Test func recordsFromBeforeChangesWereTurnedOnCount() throws {
        let (lost, kept) = try twins(at: .four)
        for (world, key) in [(lost, "3"), (kept, "4")] {
            try world.edit(.dataset, ["code": "firms", "changes": false])
            try world.send(world.firm(key, "Lan", "219"))
            try world.edit(.dataset, ["code": "firms", "changes": true])
        }
        #expect(try kept.beginsAnew(lost.position()))
        let batched = try Fixture()
        _ = try batched.store.apply(kept.log)
        #expect(try batched.store.digest() == kept.store.digest())
    }

    @Test func aLostChangeCountsAfterItsExpiry() throws {
        let (lost, kept) = try twins(at: .four)
        try lost.send(lost.removal("1"))
        try kept.pass(to: 0)
        for world in [lost, kept] { try world.pass(to: 40 * day) }
        #expect(try lost.changeRows == 0)
        #expect(try kept.beginsAnew(lost.position()))
    }

    @Test(arguments: 0..<5) func aPositionOutlivesTheUpgradeAndTheExpiryOfEarlierChanges(upgradeAt step: Int) throws {
        let world = try twins(at: .three).kept
        var position = try world.position()
        for round in 0..<5 {
            if round == step { try world.apply(.level(.four, actor: Fixture.admin)) }
            try world.pass(to: Int64(round + 1) * 20 * day)
            if round == 2 { try world.send(world.removal("1")) }
            #expect(try !world.beginsAnew(position), "round \(round)")
            #expect(try world.told(after: position.cursor) == (round == 2 ? ["1"] : []))
            position = try world.position(after: position)
        }
    }

    @Test(arguments: levels) func aNewCopyGoesOnAfterTheTimeWasSetBack(level: Level) throws {
        let (ahead, rewound) = (try Fixture.withChanges(at: level), try Fixture())
        try ahead.send(ahead.firm("1", "Sen", "219"), time: 400 * day)
        let source = try ahead.store.exportSnapshot(), sink = try rewound.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        var header: SnapshotHeader = source.header
        header.time = LogTime(milliseconds: day)
        try sink.prepare(founding: Founding(after: header, with: .empty, now: day))
        try rewound.store.install(sink)
        #expect(try !rewound.beginsAnew(rewound.position()))
    }

    @Test(arguments: levels) func aPositionWithoutAFingerprintIsJudgedByItsTime(level: Level) throws {
        let (lost, kept) = try twins(at: level)
        try lost.send(lost.removal("1"), time: 2_000)
        var position = try lost.position()
        position.history = nil
        for world in [lost, kept] { try world.send(world.removal("2"), time: 3_000) }
        #expect(try kept.beginsAnew(position))
        #expect(try !lost.beginsAnew(position))
    }
}

extension Fixture {
    /// The position after one answer.
    fileprivate func position(after old: FeedPosition? = nil, intake: RowIntake = .more) throws -> FeedPosition {
        var feed = Feed(position: old)
        try following { view, plan throws(StoreError) in
            _ = try feed.beginAnewIfBroken(through: plan, view)
            _ = try feed.step(
                through: plan, view, examinedMax: 100, record: { _, _ in intake }, removed: { _ in intake })
        }
        return try #require(feed.position)
    }

    fileprivate func beginsAnew(_ position: FeedPosition) throws -> Bool {
        var feed = Feed(position: position)
        return try following { view, plan throws(StoreError) in try feed.beginAnewIfBroken(through: plan, view) }
    }
}
