import Console
import Core
import Glibc
import Testing

@testable import Transfer
@testable import kho

@Suite struct OutputFileTests {
    private let folder: TemporaryFolder
    private let path: String
    private let question = ExportFile.Query(dataset: "d", format: "csv", filter: "", fields: "a")

    init() throws {
        folder = try TemporaryFolder(prefix: "kho-output")
        path = folder.path + "/out.csv"
        try FileAccess.create(path, Array("earlier\n".utf8), mode: 0o604)
    }

    private func mode(_ path: String) -> mode_t {
        var status = stat()
        lstat(path, &status)
        return status.st_mode
    }

    private func write(_ text: String, to path: String, isPrivate: Bool = false) throws {
        let file = try OutputFile(path, isPrivate: isPrivate)
        try file.write(Array(text.utf8))
        try file.finish()
    }

    /// Writes one record, and ends as an export that fails.
    private func interrupt(saving: Bool) throws {
        var file = try ExportFile.open(path, question, resuming: false)
        file.pending = Array("one\n".utf8)
        try file.wrote(key: [1])
        if saving { try file.save() }
    }

    private func resume() throws {
        var file = try ExportFile.open(path, question, resuming: true)
        file.pending = Array("two\n".utf8)
        try file.finish()
    }

    @Test func anInterruptedExportLeavesTheEarlierFileAndIsResumed() throws {
        try interrupt(saving: true)
        #expect(try FileAccess.text(path) == "earlier\n")
        try resume()
        #expect(try FileAccess.text(path) == "one\ntwo\n")
        #expect(mode(path) & 0o777 == 0o604)
        #expect(!FileAccess.exists(path + ".kho-part") && !FileAccess.exists(path + ".kho-export"))
    }

    @Test func aNewExportForgetsTheProgressOfAnEarlierOne() throws {
        try interrupt(saving: true)
        try interrupt(saving: false)
        #expect(throws: CommandError.self) { try resume() }
        #expect(try FileAccess.text(path) == "earlier\n")
        #expect(!FileAccess.exists(path + ".kho-part"))
    }

    @Test func twoCommandsDoNotWriteOneFile() throws {
        let first = try OutputFile(path)
        try first.write(Array("first".utf8))
        #expect(throws: CommandError.self) { try write("second", to: path) }
        try first.finish()
        #expect(try FileAccess.text(path) == "first")
    }

    @Test func aPartThatSomebodyElseHasReplacedIsLeftAlone() throws {
        let first = try OutputFile(path)
        try first.write(Array("first".utf8))
        try FileAccess.replace(path + ".kho-part", Array("half".utf8))
        try first.finish()
        #expect(try FileAccess.text(path) == "first" && FileAccess.text(path + ".kho-part") == "half")
    }

    @Test func everyNameOfAFileHasTheNewRecords() throws {
        try #require(link(path, path + ".second") == 0)
        try write("new", to: path)
        #expect(try FileAccess.text(path + ".second") == "new" && !FileAccess.exists(path + ".kho-part"))
    }

    @Test(arguments: ["out.csv", "missing.csv"])
    func aLinkStaysALink(to name: String) throws {
        let link = folder.path + "/link"
        try #require(symlink(name, link) == 0)
        try write("new", to: link, isPrivate: true)
        #expect(mode(link) & S_IFMT == S_IFLNK && mode(folder.path + "/" + name) & 0o777 == 0o600)
        #expect(try FileAccess.text(folder.path + "/" + name) == "new")
    }

    /// The name leaves no room for a suffix, which stops root too, unlike a folder that is not writable.
    @Test func aFileWithoutAPlaceBesideItIsCopiedOverAtTheEnd() throws {
        let long = folder.path + "/" + String(repeating: "x", count: 255)
        try write("earlier", to: long)
        let file = try OutputFile(long)
        try file.write(Array("new".utf8))
        #expect(try FileAccess.text(long) == "earlier")
        try file.finish()
        #expect(try FileAccess.text(long) == "new")
    }

    @Test func aPipeAndAnInheritedDescriptorAreWrittenDirectly() throws {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        let appending = open(path, O_WRONLY | O_APPEND)
        defer { for file in ends + [appending] { close(file) } }
        for file in [ends[1], appending] { try write("new", to: "/dev/fd/\(file)") }
        var bytes = [UInt8](repeating: 0, count: 3)
        let count = read(ends[0], &bytes, 3)
        #expect(count == 3 && bytes == Array("new".utf8))
        #expect(try FileAccess.text(path) == "earlier\nnew")
    }

    @Test func anInputIsProtectedUnderEveryName() throws {
        try #require(symlink(path, path + ".soft") == 0 && link(path, path + ".hard") == 0)
        for name in [path, path + ".soft", path + ".hard"] {
            #expect(throws: CommandError.self) { try ProtectedFiles.check(name, inputs: [path]) }
            try ProtectedFiles.check(name, inputs: [folder.path + "/other"])
        }
    }

    @Test(arguments: ["KHOBACK1\u{1}", "-----BEGIN PRIVATE KEY-----\n", String(repeating: "0a", count: 32) + "\n"])
    func backupsAndKeysAreProtectedByTheirContent(_ text: String) throws {
        try write(text, to: path)
        #expect(throws: CommandError.self) { try ProtectedFiles.check(path) }
    }

    @Test func aRemedyNamesNoFileThatExists() throws {
        #expect(Paths.unusedName(folder.path + "/out", ".csv") == folder.path + "/out-2.csv")
        let command = try TokenCommand.Make.parse(["--signing-key", path, "--issuer", "i", "--expires", "1h"])
        let error = try #require(throws: CommandError.self) { try command.run() }
        #expect(error.description.contains("-out system") && !error.description.contains("-out \(path)"))
    }
}
