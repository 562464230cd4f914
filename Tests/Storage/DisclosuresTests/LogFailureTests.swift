import Core
import CrashRig
import Glibc
import SimulatedDisk
import Synchronization
import TestTraits
import Testing

@testable import Disclosures

/// What the log does when its process, its disk or the power fails.
@Suite struct LogFailureTests {
    private let disk = SharedDisk(seed: 1)

    @Test(.slow, arguments: [SimulatedDisk.Fault.kill, .fail(EIO)])
    func stoppedAtEveryCallOfTheDiskEachConfirmedLineStaysAndMarksEqualTheLines(_ fault: SimulatedDisk.Fault) {
        let figures = DisclosureRig(seed: 1, cuts: 1).run([fault])
        #expect(figures.violations.isEmpty, "\(figures.violations.prefix(5))")
        #expect(figures.points > 100 && figures.confirmedLines > figures.images, "\(figures)")
    }

    @Test func aTornLineIsCutOffAtTheStart() throws {
        let rig = LogRig(disk), first = rig.open()
        try first.shows("1")
        first.stop()
        let whole = try rig.bytes(of: rig.files[0])
        try rig.replace(rig.files[0], by: whole + whole.prefix(40))
        let log = rig.open()
        #expect(try rig.bytes(of: rig.files[0]) == whole)
        #expect(try log.shows("2") && rig.keys() == ["1", "2"])
        log.stop()
    }

    @Test func lowSpaceEndsByItselfAndCountsWaitForRoom() throws {
        let rig = LogRig(disk)
        try disk.with { $0.capacityBytes = 100 }
        let log = rig.open { $0.freeBytesMin = 3 << 20 }
        #expect(log.condition == .lowSpace && log.metrics.trouble == .lowSpace && log.metrics.freeBytes == 100)
        log.count(LogRig.reads(7))
        #expect(try !log.cuts() && rig.files.isEmpty)
        try disk.with { $0.capacityBytes = 4 << 20 }
        try LogRig.wait("there is room") { log.condition == .ready }
        #expect(try log.cuts() && rig.lines().map(\.counts.requests) == [7])
        // Much writing is noticed without the timer, also if that has looked just before the room ended.
        let long = String(repeating: "k", count: 60_000)
        for _ in 0..<40 { #expect(try log.shows(long)) }
        #expect(log.condition == .lowSpace)
        log.stop()
    }

    @Test func aFullDiskFailsTheLogUntilThereIsSpace() throws {
        let rig = LogRig(disk), log = rig.open()
        #expect(try log.shows("1"))
        let size = try rig.bytes(of: rig.files[0]).count
        try disk.with { $0.capacityBytes = size + 20 }
        #expect(try !log.shows("2") && log.condition == .failed)
        rig.pass(days: 1)
        #expect(try !log.shows("3") && !log.cuts() && log.condition == .failed)
        #expect(log.metrics.trouble == .failed(DiskError("write", rig.folder + "/" + rig.files[0].name, ENOSPC)))
        try disk.with { $0.capacityBytes = .max }
        try LogRig.wait("it tries again without a request") { log.condition == .ready }
        #expect(try log.shows("4"))
        #expect(try log.cuts())
        try rig.propose(from: log)
        log.stop()
        #expect(log.metrics.trouble == nil)
        #expect(try rig.keys() == ["1", "2", "3", "4"])
        #expect(try rig.files.map { Set(rig.lines(try rig.bytes(of: $0)).map(\.time)).count } == [1, 1])
        try rig.expectMarksEqualLines()
    }

    /// The gate releases the answers of earlier lines when a later one is durable.
    @Test func afterAnErrorAtAnyCallADurableLineHasAllEarlierOnesOnTheDisk() throws {
        let keys: [String] = (0..<4).map { String(repeating: "\($0)", count: 1_500) }
        for call in 1... {
            let disk = SharedDisk(seed: UInt64(call)), rig = LogRig(disk)
            try disk.with { $0.plan(.fail(EIO), atCall: call) }
            let log = rig.open()
            defer { log.stop() }
            for key in keys.dropLast() { try log.shows(key) }
            guard try disk.with({ $0.faulted != nil }) else { return #expect(call > 20) }
            #expect(try log.shows(keys[3]), "call \(call)")
            #expect(try log.cuts())
            #expect(log.condition == .ready)
            try rig.propose(from: log)
            try disk.with { $0.cutPower() }
            #expect(try rig.keys() == keys, "call \(call)")
            try rig.expectMarksEqualLines("call \(call)")
        }
    }

    @Test func aFolderThatIsLockedAtTheStartIsContinuedLaterWithItsCharges() throws {
        let rig = LogRig(disk), first = rig.open()
        try first.shows("1", "2")
        let second = rig.open()
        #expect(second.metrics.trouble == .inUse)
        first.stop()
        #expect(try second.cuts())
        #expect(second.condition == .ready)
        #expect(second.chargedAtOpening.map(\.records) == [2])
        second.stop()
    }

    @Test func aSyncThatHangsForTenSecondsFailsTheLogUntilItEndsAndDoesNotHoldUpItsStop() throws {
        let rig = LogRig(disk), log = rig.open(), answers = Mutex<[Bool]>([])
        disk.holdsSyncs.store(true, ordering: .sequentiallyConsistent)
        log.append([LogRig.read(["1"])]) { done in answers.withLock { $0.append(done) } }
        try LogRig.wait("it syncs") { disk.isSyncHeld.load(ordering: .sequentiallyConsistent) }
        rig.nanoseconds.store(10_000_000_000, ordering: .sequentiallyConsistent)
        #expect(log.condition == .ready)
        rig.nanoseconds.add(1, ordering: .sequentiallyConsistent)
        #expect(log.condition == .failed && log.metrics.trouble == .hangs)
        log.stop()
        #expect(answers.withLock { $0.isEmpty })
        disk.holdsSyncs.store(false, ordering: .sequentiallyConsistent)
        try LogRig.wait("it answers") { answers.withLock { $0 == [true] } }
        #expect(log.condition == .ready)
    }

    @Test func aNoteOfTheLogsEndThatHangsFailsTheLog() throws {
        let rig = LogRig(disk), phase = Mutex<Int>(0)
        let log: DisclosureLog = rig.open {
            $0.wrote = { _, _, _ in
                phase.withLock { $0 = 1 }
                try? LogRig.wait("it is released") { phase.withLock { $0 == 2 } }
            }
        }
        #expect(try log.shows("1"))
        try LogRig.wait("it hangs") { phase.withLock { $0 == 1 } }
        rig.nanoseconds.store(11_000_000_000, ordering: .sequentiallyConsistent)
        #expect(log.condition == .failed)
        phase.withLock { $0 = 2 }
        try LogRig.wait("it works again") { log.condition == .ready }
        log.stop()
    }

    @Test(arguments: [true, false])
    func aSecondNodeInTheFolderWritesNothing(_ startsEarly: Bool) throws {
        let rig = LogRig(disk), first = rig.open()
        let early = startsEarly ? rig.open() : nil
        #expect(try first.shows("1"))
        let second = early ?? rig.open()
        #expect(try !second.shows("2") && second.metrics.trouble == .inUse)
        #expect(try first.shows("3") && rig.keys() == ["1", "3"])
        for log in [second, first] { log.stop() }
    }

    @Test func aFolderThatCannotBeMadeFailsTheLogUntilItCan() throws {
        let temporary = try TemporaryFolder(prefix: "kho-disclosures")
        try FileAccess.create(temporary.path + "/file", [], mode: 0o600)
        let rig = LogRig(SystemDisk.shared, folder: temporary.path + "/file/disclosures"), log = rig.open()
        #expect(
            log.condition == .failed && log.metrics.trouble == .unwritable(DiskError("examine", rig.folder, ENOTDIR)))
        FileAccess.removeTree(temporary.path + "/file")
        #expect(try log.cuts() && log.condition == .ready && log.shows("1"))
        log.stop()
        withExtendedLifetime(temporary) {}
    }

    @Test func aFileThatIsRemovedWhileOpenIsReportedAndKeepsItsMark() throws {
        let rig = LogRig(disk), log = rig.open()
        try log.shows("1")
        let name = rig.files[0].name
        try disk.remove(rig.folder + "/" + name)
        try disk.removeFolder(rig.folder)
        #expect(try log.cuts() && log.shows("2") && log.cuts() && rig.keys() == ["2"])
        try rig.propose(from: log)
        #expect(rig.breaks.withLock { $0 } == ["\(name) was removed while open"] && log.metrics.wasBroken)
        #expect(rig.marks.withLock { $0.map(\.position.file) } == [1, 2])
        log.stop()
    }
}
