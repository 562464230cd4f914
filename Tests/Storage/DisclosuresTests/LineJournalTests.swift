import Core
import Glibc
import Testing

@testable import Disclosures

/// Lines that are durable only in the journal. The crash rig ends a log with one at each call of its disk.
@Suite final class LineJournalTests {
    private let temporary: TemporaryFolder
    private let rig: LogRig
    private let disk: SystemDisk = .shared
    private let keys: [String] = (0..<6).map { "\($0)" }

    init() throws {
        temporary = try TemporaryFolder(prefix: "kho-journal")
        rig = LogRig(disk, folder: temporary.path + "/disclosures")
    }

    private func read(_ path: String) throws -> [UInt8] { try disk.open(path, .read).read(1 << 20, at: 0) }
    private func write(_ bytes: [UInt8], to path: String) throws { try disk.open(path, .replace).write(bytes, at: 0) }

    private func written() throws -> (log: DisclosureLog, path: String) {
        let log = rig.open { $0.batchesBeforeJournal = 2 }
        for key in keys { try #require(try log.shows(key)) }
        return (log, rig.folder + "/" + rig.files[0].name)
    }

    @Test func theOpenFileHasEveryLineAndAStopLeavesNoJournal() throws {
        let (log, path) = try written()
        #expect(try rig.lines(read(path)).count == 6 && !read(path).contains(0))
        #expect(try JournalLines.of(path, on: disk).map { rig.lines($0.bytes).count } == 4)
        log.stop()
        #expect(try disk.names(in: rig.folder).count == 1)
    }

    @Test(arguments: [false, true]) func afterAPowerCutReadersAndTheNextStartFindEveryLine(leavesZeros: Bool) throws {
        let (log, path) = try written()
        let (whole, journal) = (try read(path), try read(LineJournal.path(of: path)))
        log.stop()
        let kept = JournalLines(parsing: journal).start + 10
        try write(Array(whole[..<kept]) + [UInt8](repeating: 0, count: leavesZeros ? 200 : 0), to: path)
        try write(journal, to: LineJournal.path(of: path))
        #expect(try rig.keys() == keys)
        rig.open().stop()
        #expect(try read(path) == whole && disk.names(in: rig.folder).count == 1)
    }

    @Test func aJournalThatIsRemovedIsMadeAgainAfterASyncOfTheFile() throws {
        let (log, path) = try written()
        defer { log.stop() }
        try disk.remove(LineJournal.path(of: path))
        for key in ["a", "b", "c"] { try #require(try log.shows(key)) }
        #expect(try JournalLines.of(path, on: disk).map { rig.lines($0.bytes).flatMap(\.keys.texts) } == ["c"])
    }

    @Test func aFileThatIsRotatedLeavesNoJournal() throws {
        let (log, path) = try written()
        defer { log.stop() }
        try disk.rename(path, to: path + ".1")
        #expect(try log.shows("a") && !disk.exists(LineJournal.path(of: path)))
        try disk.rename(path + ".1", to: path)
        #expect(try rig.keys() == keys + ["a"])
    }

    @Test func anOlderCopyGetsNoHoleAndATornRecordEndsTheJournal() throws {
        let (log, path) = try written()
        var journal = try read(LineJournal.path(of: path))
        log.stop()
        try write([], to: path)
        try write(journal, to: LineJournal.path(of: path))
        try JournalLines.complete(path, on: disk)
        #expect(try read(path).isEmpty && disk.exists(LineJournal.path(of: path)))
        journal[try #require(journal.lastIndex(of: 0x0A))] = 0
        #expect(rig.lines(JournalLines(parsing: journal).bytes).count == 3)
    }
}
