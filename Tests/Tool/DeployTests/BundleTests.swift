import Core
import Testing

@testable import Deploy

/// A bundle reaches its script whole, by the system's tar and bash.
@Suite struct BundleTests {
    @Test func argumentsAndFilesArriveAsTheyAre() throws {
        let folder = try TemporaryFolder(prefix: "kho-bundle")
        defer { folder.remove() }
        let texts = ["", String(repeating: "x", count: 512), "Việt\n"]
        let bundle = Bundle(
            ["look", "$(id); 'a b'"], for: "n1", files: texts.map { Bundle.File("/a", $0, owner: "kho") })
        let tar = try Program(["tar", "-xmf", "-", "-C", folder.path])
        tar.finishInput(with: bundle.archive)
        #expect(tar.wait() == 0, "\(tar.lastErrors)")
        #expect(try (0..<3).map { try FileAccess.text("\(folder.path)/file-\($0)") } == texts)
        #expect(try FileAccess.text(folder.path + "/arguments").hasSuffix("\nn1\nlook\n$(id); 'a b'\n"))
        #expect(try Program(["bash", "-n", folder.path + "/apply"]).wait() == 0)
    }

    @Test func aProgramThatNeitherReadsNorEndsHasADeadline() throws {
        let program = try Program(["sleep", "600"], seconds: 1)
        program.finishInput(with: [UInt8](repeating: 0, count: 8 << 20))
        #expect(program.wait() == Program.timedOut)
    }

    @Test func aFolderThatIsNotThereIsNoStore() throws {
        let program = try Connections.runHere(Bundle(["reach", "/nonexistent", ""], for: "n1"))
        #expect(program.status == 0)
        #expect(MachineReport(program.output).has("store", "failed"))
    }
}
