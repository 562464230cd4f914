import Console
import Core
import NodeFiles
import Testing

@testable import Recovery

@Suite struct BackupReserveTests {
    private let root: TemporaryFolder

    init() throws { root = try TemporaryFolder(prefix: "kho-reserve") }

    private func node(_ settings: String = "") throws -> NodeConfiguration {
        let text = """
            role = "storage"\nname = "n1"\ndata = "data"\nadvertise.peer = "n1"\nstorage.low_space = "1 MiB"
            tls.certificate = "a"\ntls.key = "key"\ntls.ca = "c"\nbackup.key = "k"\n\(settings)
            """
        try FileAccess.replace(root.path + "/n1.toml", Array(text.utf8))
        return try NodeConfiguration.load(root.path + "/n1.toml")
    }

    /// `/proc` stands for another disk.
    @Test func theReserveIsThatOfWhatSharesTheDisk() throws {
        let plain = try node()
        let sending = try node("archive.folder = \"\(root.path)\"")
        let archiving = try node("archive.folder = \"\(root.path)\"\narchive.outbox = false")
        let mebibyte = 1 << 20
        #expect(BackupReserve(in: root.path, of: plain)?.bytes == 4 * mebibyte)
        #expect(BackupReserve(in: root.path, of: archiving)?.bytes == 7 * mebibyte)
        #expect(BackupReserve(in: root.path, of: sending)?.bytes == 6 * mebibyte)
        #expect(BackupReserve(in: "/proc", of: archiving)?.bytes == nil)
    }

    @Test func aBackupThatDoesNotFitDeletesWhatItMayAndIsRefused() throws {
        let plain = try node()
        let reserve = try #require(BackupReserve(in: root.path, of: plain))
        var calls = 0
        func freeSpace() -> Bool {
            calls += 1
            return calls < 3
        }
        try reserve.admit(1, freeSpace: freeSpace)
        #expect(calls == 0)
        var failure: CommandError?
        do throws(CommandError) { try reserve.admit(1 << 60, freeSpace: freeSpace) } catch { failure = error }
        #expect(failure?.status == .failure)
        #expect(calls == 3)
    }
}
