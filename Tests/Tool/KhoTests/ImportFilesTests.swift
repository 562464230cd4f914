import Console
import Core
import Imports
import Inference
import Testing

@testable import Transfer
@testable import kho

/// The list of rejects takes the place of an earlier file only when the import ends.
@Suite struct ImportFilesTests {
    private let folder: TemporaryFolder
    private let path: String
    private let statePath: String
    private let fresh = ImportState(dataset: "d", file: .init(size: 0, modified: 0, prefix: 0))

    init() throws {
        folder = try TemporaryFolder(prefix: "kho-rejects")
        (path, statePath) = (folder.path + "/rejects.csv", folder.path + "/state")
        try FileAccess.create(path, Self.list(7, 8, 9), mode: 0o644)
    }

    private static func reject(_ line: Int) -> Reject { Reject(line: line, rule: .cells, message: "m") }
    private static func list(_ lines: Int...) -> [UInt8] { RejectsFile.header + RejectsFile.lines(lines.map(reject)) }

    private func run(resuming: Bool = false, rejecting line: Int?, ends: Bool) throws {
        let state = resuming ? try ImportState(statePath, dataset: fresh.dataset, file: fresh.file) : fresh
        let files = try ImportFiles(state, at: statePath, rejects: path)
        if let line { try files.write([Self.reject(line)]) }
        try files.save(ImportProgress(), isLast: ends)
        if !ends { try files.write([Self.reject(99)]) }
    }

    /// - Parameter ends: with an error; otherwise it is killed.
    @Test(arguments: [true, false]) func anInterruptedListIsContinued(_ ends: Bool) throws {
        try run(rejecting: 2, ends: ends)
        #expect(try FileAccess.bytes(path) == (ends ? Self.list(2) : Self.list(7, 8, 9)))
        try run(resuming: true, rejecting: 3, ends: true)
        #expect(try FileAccess.bytes(path) == Self.list(2, 3))
        #expect(!FileAccess.exists(path + ".kho-part") && !FileAccess.exists(path + ".old"))
    }

    @Test(arguments: [true, false]) func anotherFileIsKept(_ resuming: Bool) throws {
        try run(rejecting: 2, ends: true)
        let records = Array(String(repeating: "key,name\n", count: 20).utf8)
        try FileAccess.replace(path, records)
        try run(resuming: resuming, rejecting: nil, ends: true)
        #expect(try FileAccess.bytes(path) == records)
        try run(resuming: resuming, rejecting: 3, ends: true)
        #expect(try [path, path + ".old"].map(FileAccess.bytes) == [Self.list(3), records])
    }

    @Test func theLastIndexIsNamedOnlyIfNoBatchIsInFlight() throws {
        let files = try ImportFiles(fresh, at: nil, rejects: nil)
        #expect(files.indexes.sentence(isComplete: true) == nil)
        var progress = ImportProgress()
        progress.noteWrite(at: LogIndex(1_200))
        progress.noteWrite(at: LogIndex(1_234))
        try files.save(progress, isLast: true)
        let complete = try #require(files.indexes.sentence(isComplete: true)).description
        let open = try #require(files.indexes.sentence(isComplete: false)).description
        #expect(complete.hasSuffix("1200 through 1234"))
        #expect(open.contains("1200"))
        #expect(!open.contains("1234"))
    }

    @Test func ordinaryWritesDoNotLookLikeAnUndo() {
        #expect(ResumptionCheck(written: 100, present: 3, intact: 3).looksUndone)
        #expect(ResumptionCheck(written: 100, present: 100, intact: 1).looksUndone)
        #expect(!ResumptionCheck(written: 100, present: 90, intact: 60).looksUndone)
        #expect(ResumptionCheck(written: 100, unchanged: 96, present: 100, intact: 96, older: 96).looksUndone)
        #expect(!ResumptionCheck(written: 100, unchanged: 96, present: 100, intact: 90, older: 86).looksUndone)
        #expect(!ResumptionCheck(written: 1, present: 1, intact: 0).looksUndone)
    }

    @Test func noProgressIsSavedAfterARejectIsLost() throws {
        let files = try ImportFiles(fresh, at: statePath, rejects: "/dev/full")
        #expect(throws: FileError.self) { try files.write([Self.reject(2)]) }
        #expect(throws: FileError.self) { try files.save(ImportProgress(), isLast: true) }
        #expect(files.failure?.message.description.contains("No space left") == true)
        #expect(!FileAccess.exists(statePath))
    }
}
