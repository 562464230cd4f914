import Core
import Glibc
import Harness
import Testing

/// `kho start` on a disk that another program keeps full.
@Suite struct FullFolderTests {
    @Test(.enabled(if: Mounting.isPossible, "no right to mount"))
    func itStartsReadsAndTakesRightsAway() throws {
        let user = try StartedFolder()
        let disk: String = user.home.path + "/disk"
        try FileAccess.makeFolders(disk)
        try #require(mount("tmpfs", disk, "tmpfs", 0, "size=400m") == 0)
        defer { withExtendedLifetime(user) { _ = umount2(disk, Int32(MNT_DETACH)) } }
        user.path = disk + "/data"
        let other = try SystemFile(disk + "/other", O_WRONLY | O_CREAT)
        func onTheFullDisk(_ command: @autoclosure () throws -> CommandResult) throws -> CommandResult {
            let (size, free) = (try other.size(), try SystemDisk.shared.openFolder(disk).freeBytes())
            try? other.allocate(size + max(0, free - (4 << 20)))
            try? other.write([UInt8](repeating: 0, count: 8 << 20), at: try other.size())
            return try command()
        }
        try user.startWithWorkbook()
        try user.expect(onTheFullDisk(user.run("stop", user.path)))
        try user.expect(onTheFullDisk(user.start()))
        try user.expect(onTheFullDisk(user.run("count", "example", "--context", "owner")))
        #expect(try onTheFullDisk(user.run("cluster", "health")).output.contains("n1 LOW_SPACE"))
        #expect(try onTheFullDisk(user.run("node", "rebuild", "q1", "--yes")).errors.contains("q1 needs"))
        try user.expect(onTheFullDisk(user.run("principal", "deactivate", "my-agency/owner")))
        #expect(try user.run("count", "example", "--context", "owner").status != 0)
        try user.expect(user.run("stop", user.path))
    }
}
