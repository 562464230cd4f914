import Core
import Records
import Testing

@testable import Store

/// Command kind 8 and the database `usage`.
@Suite struct MarkTests {
    private func day(_ offset: Int32) -> LocalDay { LocalDay(rawValue: Fixture.today.rawValue + offset) }

    // MARK: Taking marks

    @Test func aMarkSentTwiceCountsOnce() throws {
        let world = try Fixture.world()
        #expect(
            try [1, 1, 3, 2, 1, 2].map { try world.take(Fixture.mark($0)) } == [true, false, false, true, false, false])
        var standing = Fixture.mark(3)
        standing.position = standing.previous
        #expect(try !world.take(standing))
        #expect(try world.usage().map(\.counts) == [ReadCounts(requests: 2, records: 4, notFound: 6, downloads: 8)])
        #expect(try world.charges() == [[7, 4]])
    }

    @Test func aLogWhoseOldestFilesAreGoneGoesOn() throws {
        let world = try Fixture.world()
        var first = Fixture.mark(40), later = Fixture.mark(90)
        (first.previous, later.previous) = (.zero, first.position)
        #expect(try world.take(first) && world.take(later))
    }

    @Test func marksAreReadBackByLog() throws {
        let world = try Fixture.world()
        var bare = Fixture.mark(1, log: .max)
        (bare.usage, bare.agreements) = ([], [])
        var long = Fixture.mark(3)
        long.usage[0].day = day(-1)
        let marks = [bare, Fixture.mark(1), Fixture.mark(2), long]
        for mark in marks { try world.take(mark) }
        let stored = marks.map { StoredMark($0, time: LogTime(milliseconds: Fixture.today.start)) }
        #expect(stored[0].days == nil && stored[3].days == day(-1)...day(0) && stored[3].mark.usage.isEmpty)
        #expect(stored[1].sumsHash == stored[2].sumsHash && stored[2].sumsHash != stored[3].sumsHash)
        let read = try world.store.withReadView { view throws(StoreError) in
            [
                try view.lastMarks(), try view.marks(ofLog: 7, after: .zero, max: 2),
                try view.marks(ofLog: 7, after: marks[2].position, max: 9),
                [try view.lastMark(ofLog: 7), try view.lastMark(ofLog: 8)].compactMap { $0 },
            ]
        }
        #expect(read == [[stored[3], stored[0]], [stored[1], stored[2]], [stored[3]], [stored[3]]])
    }

    @Test func sumsAreByMonthAndChargesByDayAndLog() throws {
        let world = try Fixture.world()
        for (number, offset) in [(1, -31), (2, -30), (3, -1), (4, 0), (5, 1)] as [(UInt32, Int32)] {
            try world.take(Fixture.mark(number, day: day(offset)), on: day(offset))
        }
        try world.take(Fixture.mark(1, log: 3), on: day(1))
        #expect(try world.usage().map { [$0.month, Int($0.counts.requests)] } == [[11, 1], [12, 4]])
        #expect(try world.usage(year: 2027).map(\.month) == [1])
        #expect(try world.charges() == [[3, 2], [7, 2]] && world.charges(on: day(1)) == [[7, 2]])
        #expect(try world.charges(on: day(-1)).isEmpty && world.charges("h").isEmpty)
        #expect(try world.rescanned() != nil)
    }

    @Test func aNodesWrongClockEndsNobodysDay() throws {
        let world = try Fixture.world()
        for (number, day) in [day(0), LocalDay(rawValue: .max), LocalDay(rawValue: .min), day(0)].enumerated() {
            #expect(try world.take(Fixture.mark(UInt32(number + 1), day: day)))
        }
        #expect(try world.charges() == [[7, 4]])
    }

    @Test func theLongestCodesFit() throws {
        let world = try Fixture.world()
        let code = String(repeating: "x", count: Limits.nameBytes)
        let keys = ["a", "b", "c"].map {
            UsageKey(owner: code, dataset: code, principal: "consumer/\(code)/\(code.dropLast())\($0)")
        }
        var mark = Fixture.mark(1)
        mark.usage = keys.map { .init(day: day(0), key: $0, counts: ReadCounts(requests: .max)) }
        mark.agreements[0].agreement = code
        #expect(try world.take(mark))
        #expect(try world.usage().map(\.key) == keys && world.charges(code) == [[7, 2]])
    }

    // MARK: What a mark leaves alone

    @Test func marksUnderLeasesMakeNoReadWait() throws {
        let world = try Fixture.world(), touched = TouchedRecords()
        _ = try world.write([world.put("units", "219", [(1, .string("Việt Yên"))])])
        let policy = world.store.applied.policyIndex, datasets = try world.rescanned()
        try world.take(Fixture.mark(1))
        touched.note(Array(world.log.suffix(1)))
        #expect(try touched.newest(world.dataset("units")) == LogIndex(0))
        #expect(try world.store.applied.policyIndex == policy && world.rescanned() == datasets)
    }

    /// Daily limits count what other nodes have marked.
    @Test func aMarkIsTakenWhileSpaceIsLow() {
        #expect(Command.need(Command.mark(Fixture.mark(1)).encoded()) == .urgent)
    }

    // MARK: The database among the others

    @Test func replicasAgreeHoweverMarksAreBatchedAndReplayed() throws {
        let world = try Fixture.world(), other = try Fixture()
        for number in 1...UInt32(6) {
            try world.take(Fixture.mark(number, day: day(Int32(number))), on: day(Int32(number)))
            if number == 3 { try world.store.checkpoint() }
        }
        _ = try other.store.apply(world.log)
        try world.reopen()
        try world.replay()
        #expect(try other.store.digest() == world.store.digest())
        #expect(try world.usage(year: 2027).map(\.counts.requests) == [6])
    }

    @Test func aReplicaWithOtherSumsHasAnotherDigest() throws {
        let world = try Fixture.world(), other = try Fixture.world()
        var mark = Fixture.mark(1)
        try world.take(mark)
        mark.usage[0].counts.records += 1
        try other.take(mark)
        #expect(try other.store.digest() != world.store.digest())
    }

    @Test func aRestoredClusterHasTheSumsAndTakesTheMissingMarks() throws {
        let world = try Fixture.world(), other = try Fixture()
        for number in 1...UInt32(2) { try world.take(Fixture.mark(number)) }
        let source = try world.store.exportSnapshot(), sink = try other.store.beginInstall(source.header)
        while let chunk = try source.nextChunk() { try sink.write(chunk) }
        try sink.prepare(founding: Founding(after: source.header, with: .empty, now: 0))
        try other.store.install(sink)
        for number in 1...UInt32(3) {
            let applied = other.store.applied
            let entry = LogEntry(
                index: applied.position.index.next, term: Term(2), kind: .command, time: applied.time,
                payload: Command.mark(Fixture.mark(number)).encoded())
            _ = try other.store.apply([entry])
        }
        #expect(try other.usage().map(\.counts.requests) == [3] && other.rescanned() != nil)
    }

    @Test func aSnapshotWithAChangedSumIsRefused() throws {
        let world = try Fixture.world(), other = try Fixture()
        try world.take(Fixture.mark(1))
        let source = try world.store.exportSnapshot(), sink = try other.store.beginInstall(source.header)
        var chunk = ByteWriter()
        chunk.write(raw: try #require(try source.nextChunk()))
        chunk.bytes[chunk.count - 1] ^= 1
        chunk.overwrite(CRC32C.of(Array(chunk.bytes[4...])), at: 0)
        try sink.write(chunk.bytes)
        #expect(throws: StoreError.badSnapshot("\(Self.damage)")) { try other.store.install(sink) }
    }

    @Test func rotIsFoundByARescanAndByTheSenderOfASnapshot() throws {
        let world = try Fixture.world()
        try world.take(Fixture.mark(1))
        #expect(try world.rot("canary") > 0)
        #expect(throws: Self.damage) { try world.rescanned() }
        #expect(throws: Self.damage) { try world.store.exportSnapshot().nextChunk() }
    }

    private static let damage = StoreError.corrupt(
        path: "usage", what: "the stored rows are not those that were written")
}
