import Backup
import ClusterAdmin
import Console
import Core
import Glibc
import Recovery
import Testing
import Threads
import Transfer

/// No change of a key file loses a line.
@Suite struct BackupKeyFileTests {
    private let folder: TemporaryFolder
    private let first: BackupKey
    private let path: String

    init() throws {
        folder = try TemporaryFolder(prefix: "kho-keys")
        path = folder.path + "/key"
        first = try BackupKeyFile(path).create()
    }

    @Test func ownerModeAndLinkStayAndAKilledCommandsPartGoes() throws {
        let owner: uid_t = chown(path, 4_321, 4_321) == 0 ? 4_321 : geteuid(), new: BackupKey = .init()
        chmod(path, 0o440)
        symlink("key", folder.path + "/link")
        try FileAccess.replace(path + ".kho-part", [1])
        _ = try BackupKeyFile(folder.path + "/link").add(new)
        var status: stat = .init()
        stat(path, &status)
        #expect(status.st_uid == owner)
        #expect(status.st_mode & 0o777 == 0o440)
        #expect(try FileAccess.bytes(path) == new.text + first.text)
        #expect(try SystemDisk.shared.names(in: folder.path) == ["key", "link"])
    }

    @Test func concurrentRotationsAllCountAndNoOutputReplacesTheFile() async throws {
        await withTaskGroup(of: Void.self) { [path] group in
            for _ in 0..<4 {
                group.addTask {
                    await Blocking.run { for _ in 0..<5 { _ = try? BackupKeyFile(path).add(BackupKey()) } }
                }
            }
        }
        #expect(try Set(BackupKey(path: path).fingerprints).count == 21)
        #expect(throws: CommandError.self) { try ProtectedFiles.check(path) }
    }

    @Test func aLinkedHalfCopiedOrMissingFileIsLeftAlone() throws {
        link(path, path + "2")
        try FileAccess.replace(path + "3", first.text + first.text.prefix(9))
        for path in [path, path + "3", path + "4"] {
            let before: [UInt8]? = try? FileAccess.bytes(path)
            #expect(throws: CommandError.self) { try BackupKeyFile(path).add(BackupKey()) }
            #expect((try? FileAccess.bytes(path)) == before)
        }
    }
}
