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
    private let watch: ImportWatch = ImportWatch(dataset: "d")

    init() throws {
        folder = try TemporaryFolder(prefix: "kho-rejects")
        path = folder.path + "/rejects.csv"
        try FileAccess.create(path, Self.list(7, 8, 9), mode: 0o644)
    }

    private static func reject(_ line: Int) -> Reject { Reject(line: line, rule: .cells, message: "m") }
    private static func list(_ lines: Int...) -> [UInt8] { RejectsFile.header() + RejectsFile.lines(lines.map(reject)) }

    private func run(rejecting line: Int?, ends: Bool) throws {
        let files = ImportFiles(rejects: path, watch)
        if let line { try files.write([Self.reject(line)]) }
        if ends { try files.finish() }
    }

    /// - Parameter ends: with an error; otherwise it is killed.
    @Test(arguments: [true, false]) func aRepeatedImportHasItsOwnList(_ ends: Bool) throws {
        try run(rejecting: 2, ends: ends)
        #expect(try FileAccess.bytes(path) == (ends ? Self.list(2) : Self.list(7, 8, 9)))
        try run(rejecting: 3, ends: true)
        #expect(try FileAccess.bytes(path) == Self.list(3))
        #expect(!FileAccess.exists(path + ".kho-part") && !FileAccess.exists(path + ".old"))
    }

    @Test func anotherFileIsKept() throws {
        let records = Array(String(repeating: "key,name\n", count: 20).utf8)
        try FileAccess.replace(path, records)
        try run(rejecting: nil, ends: true)
        #expect(try FileAccess.bytes(path) == records)
        try run(rejecting: 3, ends: true)
        #expect(try [path, path + ".old"].map(FileAccess.bytes) == [Self.list(3), records])
    }

    @Test func anInterruptedLoadSaysWhatIsWritten() {
        var progress = ImportProgress()
        progress.load = LogIndex(77)
        func told(_ effect: ImportProgress.Effect) -> [String] {
            progress.effect = effect
            ImportFiles(rejects: nil, watch).note(progress)
            return watch.sentences(isComplete: false).map(\.description)
        }
        #expect(told(.none) == ["nothing was written"])
        #expect(
            told(.unknown) == ["load 77 is written wholly or not at all", "kho dataset outcome d 77 shows its outcome"])
        #expect(told(.committed).first?.hasPrefix("load 77 is committed") == true)
    }

    @Test func withoutALoadTheLastIndexIsNamedOnlyIfNoBatchIsInFlight() throws {
        var progress = ImportProgress()
        progress.effect = .batches
        progress.noteWrite(at: LogIndex(1_200))
        progress.noteWrite(at: LogIndex(1_234))
        ImportFiles(rejects: nil, watch).note(progress)
        let complete = try #require(watch.sentences(isComplete: true).last).description
        let open = try #require(watch.sentences(isComplete: false).last).description
        #expect(complete.hasSuffix("1200 through 1234"))
        #expect(open.contains("1200"))
        #expect(!open.contains("1234"))
    }

    @Test func aLostRejectStopsTheImport() throws {
        let files = ImportFiles(rejects: "/dev/full", watch)
        #expect(throws: FileError.self) { try files.write([Self.reject(2)]) }
        #expect(files.failure?.message.description.contains("No space left") == true)
    }
}
