import Core
import SimulatedDisk
import Synchronization
import Testing

@testable import Disclosures

/// The marks that a log offers, whatever its cluster has.
@Suite struct LogMarkingTests {
    private let disk = SharedDisk(seed: 3)

    /// A stopped log of three files, one a day, with three marks in each.
    private func marked() throws -> LogRig {
        let rig = LogRig(disk), log = rig.open()
        for step in 0..<6 {
            if step == 2 || step == 4 { rig.pass(days: 1) }
            #expect(try log.shows("k\(step)"))
            log.count(LogRig.reads(10))
            #expect(try log.cuts())
        }
        try rig.propose(from: log)
        try rig.tidy(log)
        log.stop()
        return rig
    }

    private func requests(_ rig: LogRig) -> UInt64 {
        rig.marks.withLock { $0.flatMap(\.usage).reduce(0) { $0 + $1.counts.requests } }
    }

    @Test func aRunningLogMarksFromMemoryAndAMarkThatIsLostOrSentTwiceCountsOnce() throws {
        let rig = LogRig(disk), log = rig.open(), number = log.numbers[0]
        #expect(try log.shows("1") && log.cuts() && log.metrics.unmarkedSince != nil)
        let lost = try log.missingMarks(ofLog: number, after: nil)
        #expect(try lost.count == 1 && log.missingMarks(ofLog: number, after: nil) == lost)
        #expect(rig.take(lost[0]) && !rig.take(lost[0]))
        // A marker that read the file would find it changed.
        let bytes = try rig.bytes(of: rig.files[0])
        let path = rig.folder + "/" + rig.files[0].name
        #expect(try disk.with { $0.flip(path, byte: 9, bit: 0) })
        log.count(LogRig.reads(10))
        #expect(try log.shows("2") && log.cuts())
        try rig.propose(from: log)
        #expect(requests(rig) == 10 && log.metrics.unmarkedSince == nil && rig.breaks.withLock { $0.isEmpty })
        log.stop()
        try rig.replace(rig.files[0], by: bytes + rig.bytes(of: rig.files[0])[bytes.count...])
        try rig.expectMarksEqualLines()
    }

    @Test func theFirstLineOfEachFileGetsAMarkAtOnce() throws {
        let rig = LogRig(disk), log = rig.open()
        for day in 1...2 {
            #expect(try log.shows("first") && log.shows("second") && log.shows("third"))
            try rig.propose(from: log)
            let last = try #require(rig.marks.withLock { $0.last })
            #expect(last.position.file == UInt32(day) && last.agreements.map(\.records) == [1])
            rig.pass(days: 1)
        }
        log.stop()
    }

    @Test(arguments: [true, false], [true, false])
    func aLogIsContinuedUnlessAnotherMemberWritesIt(_ isMember: Bool, _ isStateCurrent: Bool) throws {
        let rig = try marked(), old = rig.files[0].log
        func open(knowing: Bool) -> DisclosureLog {
            rig.open { options in
                options.node = "q5"
                options.isOfOtherMember = { isMember && $0.node == "q1" }
                if !knowing { options.marked = { _, _ in .init() } }
            }
        }
        let log = open(knowing: isStateCurrent)
        try rig.propose(from: log)
        #expect(try log.shows("after") && log.cuts())
        try rig.propose(from: log)
        log.stop()
        #expect(rig.marks(of: old).count == (isMember ? 9 : 10) && rig.marks.withLock { $0.count } == 10)
        #expect(log.numbers.contains(old) == !isMember, "another member's charges count as those of others")
        let next = open(knowing: true)
        #expect(next.numbers == log.numbers && !next.metrics.wasBroken && rig.breaks.withLock { $0.isEmpty })
        next.stop()
    }

    @Test func withoutAQuorumFewMarksWaitInMemoryAndTheOthersComeFromTheFiles() throws {
        let rig = LogRig(disk), log = rig.open { $0.markSumsMax = 2 }
        for step in 0..<100 {
            if step == 50 { rig.pass(days: 1) }
            log.count(LogRig.reads(1, of: "d\(step)"))
            #expect(try log.shows("\(step)") && log.cuts())
        }
        #expect(log.progress.withLock { $0.queue.held.count } == Limits.disclosureHeldMarks)
        try rig.propose(from: log)
        log.stop()
        #expect(requests(rig) == 100)
        try rig.expectMarksEqualLines()
    }

    @Test func manySumsGoIntoSeveralMarks() throws {
        let rig = LogRig(disk), log = rig.open()
        for dataset in 0..<2_500 { log.count(LogRig.reads(1, of: "d\(dataset)")) }
        try log.cuts()
        try rig.propose(from: log)
        log.stop()
        #expect(rig.marks.withLock { $0.map(\.usage.count) } == [1_000, 1_000, 500])
        try rig.expectMarksEqualLines()
    }

    @Test(arguments: 0...9)
    func aRestoredClusterGetsTheMarksThatItLacksAndItsSumsEqualTheLines(_ kept: Int) throws {
        let rig = try marked()
        rig.marks.withLock { $0.removeLast(9 - kept) }
        let log = rig.open()
        #expect(try log.shows("after") && log.cuts())
        try rig.propose(from: log)
        log.stop()
        #expect(requests(rig) == 60 && rig.breaks.withLock { $0.isEmpty } && rig.files.map(\.number) == [1, 2, 3, 4])
        try rig.expectMarksEqualLines()
    }

    enum Damage: CaseIterable { case changed, shortened, lineAdded, fileRemoved, fileSwapped }

    @Test(arguments: Damage.allCases, [true, false])
    func filesThatDoNotFitTheLastMarkAreReportedAndANewLogBegins(_ damage: Damage, _ isStateCurrent: Bool) throws {
        let rig = try marked(), file = rig.files[2]
        var bytes = try rig.bytes(of: file)
        switch damage {
        case .changed: bytes[60] ^= 1
        case .shortened: bytes.removeLast()
        case .lineAdded: bytes = bytes.prefix { $0 != 0x0A } + [0x0A] + bytes
        case .fileRemoved: break
        case .fileSwapped: bytes = try rig.bytes(of: rig.files[1])
        }
        if damage == .fileRemoved {
            try disk.remove(rig.folder + "/" + file.name)
        } else {
            try rig.replace(file, by: bytes)
        }
        let log = rig.open { if !isStateCurrent { $0.marked = { _, _ in .init() } } }
        #expect(rig.breaks.withLock { $0.count } == (isStateCurrent ? 1 : 0))
        try rig.propose(from: log)
        #expect(try log.shows("after") && log.cuts() && log.condition == .ready && log.metrics.wasBroken)
        try rig.propose(from: log)
        log.stop()
        let new = try #require(rig.files.last)
        #expect(new.log != file.log && new.number == 1 && log.numbers.last == new.log)
        try rig.expectMarksEqualLines { $0.log == new.log }

        // The alarm lasts for a day, also over a restart.
        let next = rig.open()
        #expect(next.numbers == [new.log] && next.metrics.wasBroken && rig.breaks.withLock { $0.count } == 1)
        rig.pass(days: 1)
        #expect(!next.metrics.wasBroken)
        next.stop()
    }
}
