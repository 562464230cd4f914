import Core
import Glibc
import Synchronization
import Testing

@testable import Disclosures

/// What the log does when other programs move its files or put copies back. On the system's disk.
@Suite final class LogRotationTests {
    private let temporary: TemporaryFolder
    private let rig: LogRig
    private let disk: SystemDisk = .shared

    init() throws {
        temporary = try TemporaryFolder(prefix: "kho-rotation")
        rig = LogRig(disk, folder: temporary.path + "/disclosures")
    }

    private func path(_ file: LogFile) -> String { rig.folder + "/" + file.name }
    private func read(_ path: String) throws -> [UInt8] { try disk.open(path, .read).read(1 << 20, at: 0) }
    private func write(_ bytes: [UInt8], to path: String) throws { try disk.open(path, .replace).write(bytes, at: 0) }

    private func settle(_ log: DisclosureLog) throws {
        #expect(try log.cuts())
        try rig.propose(from: log)
        try rig.tidy(log)
    }

    /// A stopped log with one compressed file of the keys 1 and 2. Returns its plain name and its lines.
    private func closedFile() throws -> (file: LogFile, first: [UInt8], whole: [UInt8]) {
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        try log.shows("1")
        let (file, first) = (rig.files[0], try rig.bytes(of: rig.files[0]))
        try log.shows("2")
        rig.pass(days: 1)
        try settle(log)
        return (file, first, try rig.bytes(of: file))
    }

    enum Rotation: CaseIterable { case rename, renameAndCreate, truncate, moveFolder, swapFolder }

    @Test(arguments: Rotation.allCases)
    func theNextLineIsFoundAndTheAlarmLastsUntilTheFileIsBack(_ rotation: Rotation) throws {
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        try log.shows("1")
        let (first, bytes) = (path(rig.files[0]), try rig.bytes(of: rig.files[0]))
        switch rotation {
        case .rename, .renameAndCreate: try disk.rename(first, to: first + ".1")
        case .moveFolder, .swapFolder: try disk.rename(rig.folder, to: rig.folder + ".1")
        case .truncate: break
        }
        if rotation == .renameAndCreate || rotation == .truncate { try write([], to: first) }
        if rotation == .swapFolder { _ = try disk.makeFolder(rig.folder) }
        #expect(try log.shows("2"))
        #expect(try rig.keys() == ["2"])
        #expect(log.metrics.wasBroken)
        #expect(throws: DiskError.self) { try self.disk.openFolder(self.rig.folder).lock() }
        try settle(log)
        #expect(try rig.check(log) == [1])
        try write(bytes, to: first)
        #expect(try rig.check(log) == [])
        #expect(!log.metrics.wasBroken)
        #expect(rig.breaks.withLock { $0.count } == 1)
        try rig.expectMarksEqualLines()
    }

    @Test(arguments: [true, false])
    func aRotationBetweenTheCheckAndTheWriteIsNoticed(_ truncates: Bool) throws {
        let path: String = temporary.path + "/open"
        var file: OpenLogFile = try OpenLogFile(path, day: rig.today, on: disk)
        _ = try file.write(Array("1\n".utf8))
        file.confirm()
        if truncates { try write([], to: path) } else { try disk.rename(path, to: path + ".1") }
        _ = try file.write(Array("2\n".utf8))
        #expect(try file.displacement() == (truncates ? .resized : .removed))
        file.retract()
        #expect(try read(truncates ? path : path + ".1").count == 2)
    }

    @Test(arguments: [true, false])
    func aClosedFileIsMissedUntilItsLossIsRecordedOrItExpires(_ isEmptied: Bool) throws {
        let file: LogFile = try closedFile().file
        if isEmptied { try write([], to: path(file.compressed)) } else { FileAccess.removeTree(rig.folder) }
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        #expect(try rig.check(log) == [1])
        #expect(try rig.check(log, lost: [1]) == [])
        #expect(!log.metrics.wasBroken)
        rig.pass(days: 400)
        #expect(try rig.check(log) == [1])
        #expect(log.metrics.wasBroken)
        rig.pass(days: 1)
        #expect(try rig.check(log) == [])
    }

    enum Copy: CaseIterable { case shortPlain, tornPlain, emptyPlain, unfinishedCompressed }

    @Test(arguments: Copy.allCases, [true, false])
    func ofTwoFormsTheLongerStays(_ copy: Copy, _ isMarked: Bool) throws {
        let (file, first, whole) = try closedFile()
        if !isMarked { rig.marks.withLock { $0 = [] } }
        switch copy {
        case .shortPlain: try write(first, to: path(file))
        case .tornPlain: try write(whole.dropLast(9), to: path(file))
        case .emptyPlain: try write([], to: path(file))
        case .unfinishedCompressed:
            try write(whole, to: path(file))
            try write(read(path(file.compressed)).dropLast(30), to: path(file.compressed))
        }
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        try settle(log)
        #expect(rig.files == [file.compressed])
        #expect(try rig.keys() == ["1", "2"])
        #expect(try rig.check(log) == [])
        #expect(!log.metrics.wasBroken)
        try rig.expectMarksEqualLines()
    }

    @Test func formsThatDifferBothStay() throws {
        let (file, first, whole) = try closedFile()
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        try settle(log)
        try write(first + first + first, to: path(file))
        try rig.tidy(log)
        #expect(try rig.bytes(of: file.compressed) == whole)
        #expect(try rig.keys() == ["1", "1", "1"])
        #expect(log.metrics.wasBroken)
    }

    @Test func aFileThatIsShorterThanItsMarksIsNotCompressed() throws {
        let (file, first, _) = try closedFile()
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        try rig.replace(file.compressed, by: first)
        try rig.tidy(log)
        #expect(rig.files == [file])
    }

    @Test(arguments: [true, false])
    func aCopyWithTheNameOfTheNextFileIsNotOverwritten(_ isCompressed: Bool) throws {
        let (file, _, whole) = try closedFile()
        let log: DisclosureLog = rig.open()
        defer { log.stop() }
        let next: LogFile = LogFile(log: file.log, number: 2, isCompressed: isCompressed)
        try write(isCompressed ? read(path(file.compressed)) : whole, to: path(next))
        #expect(try log.shows("3"))
        try settle(log)
        #expect(try rig.keys() == ["1", "2", "1", "2", "3"])
        try rig.expectMarksEqualLines()
    }
}
