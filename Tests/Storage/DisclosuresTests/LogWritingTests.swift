import Core
import Glibc
import SimulatedDisk
import Synchronization
import Testing

@testable import Disclosures

/// Files, `counts` and retention on a disk that works.
@Suite struct LogWritingTests {
    private let disk = SharedDisk(seed: 2)

    @Test func withoutALineNothingIsOnTheDisk() throws {
        let rig = LogRig(disk), log = rig.open()
        #expect(try log.cuts() && log.condition == .ready && log.logThatLacksMarks == nil)
        try rig.tidy(log)
        log.stop()
        #expect(try disk.with { $0.list("/") } == [])
        #expect(try !log.shows("late"))
    }

    @Test func appendsThatWaitShareOneWriteAndOneSyncAndAreAnsweredInOrder() throws {
        let rig = LogRig(disk), log = rig.open(), answered = Mutex<[Int]>([])
        disk.holdsSyncs.store(true, ordering: .sequentiallyConsistent)
        for number in 0...500 {
            log.append([LogRig.read(["\(number)"])]) { done in answered.withLock { $0.append(done ? number : -1) } }
            try LogRig.wait("it syncs") { disk.isSyncHeld.load(ordering: .sequentiallyConsistent) }
        }
        let before = try disk.with { $0.syncs }
        disk.holdsSyncs.store(false, ordering: .sequentiallyConsistent)
        log.stop()
        #expect(answered.withLock { $0 } == Array(0...500))
        #expect(try disk.with { $0.syncs } == before + 2)
        #expect(try rig.keys() == (0...500).map(String.init) && rig.lines().allSatisfy { $0.node == "q1" })
        #expect(log.metrics.records == 501 && log.metrics.syncs.cumulative.last == 2)
    }

    /// As `sed -i` and editors do.
    @Test func noLineGoesIntoAFileThatWasReplacedWhileOpen() throws {
        let temporary = try TemporaryFolder(prefix: "kho-disclosures")
        let rig = LogRig(SystemDisk.shared, folder: temporary.path + "/disclosures"), log = rig.open()
        try log.shows("1")
        let copy = temporary.path + "/copy"
        try SystemDisk.shared.open(copy, .replace).write(try rig.bytes(of: rig.files[0]), at: 0)
        try SystemDisk.shared.rename(copy, to: rig.folder + "/" + rig.files[0].name)
        #expect(try log.shows("2") && rig.keys() == ["1", "2"] && log.metrics.wasBroken)
        log.stop()
    }

    @Test func filesAndTheirFolderAreTheOwnersAlone() throws {
        let temporary = try TemporaryFolder(prefix: "kho-disclosures")
        let rig = LogRig(SystemDisk.shared, folder: temporary.path + "/disclosures"), log = rig.open()
        // More than one piece, also when compressed.
        let keys = (0..<20).map { _ in Hex.encode(SystemRandom.bytes(25_000)) }
        for key in keys { try log.shows(key) }
        rig.pass(days: 1)
        try log.shows("2")
        try log.cuts()
        try rig.tidy(log)
        log.stop()
        func mode(_ path: String) -> mode_t {
            var status = stat()
            return stat(path, &status) == 0 ? status.st_mode & 0o777 : 0
        }
        #expect(try rig.files.map(\.isCompressed) == [true, false] && rig.keys() == keys + ["2"])
        #expect(mode(rig.folder) == 0o700 && rig.files.map { mode(rig.folder + "/" + $0.name) } == [0o600, 0o600])
        withExtendedLifetime(temporary) {}
    }

    @Test func countsAreWrittenEveryTenMinutesAndAtAStopUnderTheDayOfTheirReads() throws {
        let rig = LogRig(disk)
        rig.time.store(rig.today.end - 60_000, ordering: .sequentiallyConsistent)
        let log = rig.open(), eve = rig.today
        log.count(LogRig.reads(2))
        log.count(LogRig.reads(3))
        #expect(try log.shows("1") && log.shows("2"))
        try rig.propose(from: log)
        #expect(try rig.lines().count == 2 && log.logThatLacksMarks == nil)
        rig.pass(minutes: 1)
        try LogRig.wait("the timer cuts marks") { log.logThatLacksMarks != nil }
        log.count(LogRig.reads(4))
        log.stop()
        let counts = try rig.lines().filter { $0.event == .counts }
        #expect(counts.map(\.counts.requests) == [5, 4] && counts.map(\.day) == [eve, rig.today])
        #expect(rig.files.map(\.number) == [1, 2])
    }

    @Test func filesAreRemovedAfterTheirDaysAndTheLogGoesOn() throws {
        let rig = LogRig(disk), log = rig.open { $0.keepDays = 2 }
        for day in 0..<5 {
            #expect(try log.shows("\(day)") && log.cuts())
            try rig.propose(from: log)
            try rig.tidy(log)
            #expect(try rig.keys() == (max(0, day - 2)...day).map(String.init))
            rig.pass(days: 1)
        }
        log.stop()
        // A state from the first day, whose last mark is in a file that has expired.
        rig.marks.withLock { $0.removeLast(4) }
        let next = rig.open { $0.keepDays = 2 }
        try rig.propose(from: next)
        #expect(rig.marks.withLock { $0.map(\.position.file) } == [1, 3, 4, 5] && rig.breaks.withLock { $0.isEmpty })
        rig.pass(days: 2)
        try rig.tidy(next)
        #expect(rig.files.count == 3, "their marks were made again, and are young")
        rig.pass(days: 1)
        try rig.tidy(next)
        #expect(rig.files.isEmpty)
        next.stop()
    }

    @Test(arguments: [-2_000, 2_000] as [Int64])
    func aWrongClockNeitherShortensNorLengthensTheLifeOfFiles(_ days: Int64) throws {
        let rig = LogRig(disk)
        rig.skew.store(days * 86_400_000, ordering: .sequentiallyConsistent)
        let wrong = rig.open { $0.keepDays = 2 }
        try wrong.shows("0")
        wrong.stop()
        rig.skew.store(0, ordering: .sequentiallyConsistent)
        let log = rig.open { $0.keepDays = 2 }
        for day in 1..<6 {
            #expect(try log.shows("\(day)") && log.cuts())
            try rig.propose(from: log)
            try rig.tidy(log)
            #expect(try rig.keys() == ((day > 3 ? day - 2 : 0)...day).map(String.init))
            rig.pass(days: 1)
        }
        log.stop()
    }

    @Test(arguments: [false, true])
    func aFileStaysWhileALineLacksItsMark(_ hasFirstMark: Bool) throws {
        let rig = LogRig(disk), log = rig.open { $0.keepDays = 2 }
        #expect(try log.shows("1") && log.cuts())
        if hasFirstMark { try rig.propose(from: log) }
        try log.shows("2")
        rig.pass(days: 9)
        #expect(try log.shows("3") && log.cuts())
        try rig.tidy(log)
        #expect(try rig.keys() == ["1", "2", "3"])
        log.stop()
    }

    @Test(arguments: [0, 1, 2])
    func theChargesOfTodayOutliveARestartWhateverTheStateHas(_ marks: Int) throws {
        let rig = LogRig(disk), log = rig.open()
        #expect(try log.shows("yesterday") && log.cuts())
        rig.pass(days: 1)
        #expect(try log.shows("1", "2") && log.cuts())
        try rig.propose(from: log)
        var odd = LogRig.read([#"a"],"b\"#, "]", ","])
        odd.right = ["owner", "thue", DisclosureLine.right(ofAgreement: "owner")]
        (odd.purpose, odd.persons) = (#","keys":["x"#, TextList(["p", nil, "q"]))
        var (missed, asked, searched) = (LogRig.read(["n"]), LogRig.read([]), LogRig.read(["s"]))
        (missed.isNotFound, asked.event, searched.event) = (true, .asked, .searched)
        #expect(try log.answer { log.append([odd, missed, asked, searched], done: $0) })
        log.stop()
        rig.marks.withLock { $0.removeLast(2 - marks) }
        let next = rig.open()
        let expected = [("owner", 3), ("thue", 7)].map {
            DisclosureMark.AgreementUsage(day: rig.today, agreement: $0, records: $1)
        }
        #expect(next.chargedAtOpening == expected && next.numbers == log.numbers)
        next.stop()
    }

    @Test(arguments: [1, 200]) func aLookupIsReadBackWithTheChargeOfItsQuestion(_ keys: UInt64) throws {
        let rig = LogRig(disk), log = rig.open()
        var lookup: DisclosureLine = LogRig.read((0..<keys).map { String(repeating: "k", count: 500) + "\($0)" })
        (lookup.askedFields, lookup.selection) = (["name"], [.init("filter", "name = 'An'")])
        #expect(try log.answer { log.append([lookup], done: $0) })
        log.stop()
        #expect(Int(log.metrics.records) == Int(keys))
        let next: DisclosureLog = rig.open()
        #expect(next.chargedAtOpening.map(\.records) == [keys + 1])
        next.stop()
    }

    @Test(arguments: [1, 200]) func anAskedLineWithKeysIsReadBackAsOneCharge(_ keys: Int) throws {
        let rig = LogRig(disk), log = rig.open()
        var asked: DisclosureLine = LogRig.read((0..<keys).map { String(repeating: "k", count: 500) + "\($0)" })
        asked.event = .asked
        var bytes: [UInt8] = []
        asked.write(into: &bytes)
        #expect(bytes.split(separator: 0x0A).map { DisclosureLine(parsing: Array($0))?.charge } == [1])
        #expect(try log.answer { log.append([asked], done: $0) })
        log.stop()
        let next: DisclosureLog = rig.open()
        #expect(next.chargedAtOpening.map(\.records) == [1])
        next.stop()
    }
}
