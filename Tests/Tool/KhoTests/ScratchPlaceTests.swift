import Backup
import Console
import Core
import Glibc
import NodeFiles
import Replay
import TestArchive
import Testing
import Volumes

@testable import ClusterAdmin
@testable import Recovery

/// Where commands decrypt. `/proc` stands for a volume that is encrypted on no machine.
@Suite struct ScratchPlaceTests {
    private let root: TemporaryFolder
    private var node: NodeConfiguration

    init() throws {
        root = try TemporaryFolder(prefix: "kho-scratch")
        let text: String = """
            role = "storage"\nname = "n1"\ndata = "data"\nadvertise.peer = "n1"\nstorage.low_space = "1 MiB"
            tls.certificate = "a"\ntls.key = "key"\ntls.ca = "c"
            """
        try FileAccess.create(root.path + "/n1.toml", Array(text.utf8), mode: 0o600)
        node = try NodeConfiguration.load(root.path + "/n1.toml")
        try FileAccess.makeFolders(node.data + "/state")
    }

    @Test func aLockedFolderIsToBeUnlocked() {
        let error: CommandError = .file(FileError(operation: "make folder", path: root.path, code: ENOKEY))
        #expect(String(describing: error.remedy).contains("fscrypt unlock"))
    }

    @Test mutating func aPlainTemporaryFolderComesLast() throws {
        var machine: ScratchDefaults = .init()
        node.encryption = .required
        (machine.chosen, machine.temporary, machine.node) = (nil, "/proc", node)
        machine.memoryBytes = 1 << 30
        #expect(machine.folder { 0 } == root.path + "/scratch")
        #expect(machine.folder { .max } == "/proc")
        let error: CommandError? = #expect(throws: CommandError.self) { try ScratchPlace(nil, on: machine) { .max } }
        #expect(error?.status == .configuration)
        machine.node = nil
        if Volume(of: "/dev/shm").isInMemory, DiskSpace(at: "/dev/shm")?.freeBytes ?? 0 > 2 << 30 {
            #expect(machine.folder { 0 } == "/dev/shm")
        }
        machine.chosen = "/chosen"
        #expect(machine.folder { 0 } == "/chosen")
    }

    @Test(.enabled(if: Volume(of: "/dev/shm").isInMemory && DiskSpace(at: "/dev/shm")?.freeBytes ?? 0 > 2 << 30))
    func aCopyInMemoryIsBoundedByTheFreeMemory() throws {
        var machine: ScratchDefaults = .init()
        (machine.chosen, machine.temporary, machine.node, machine.memoryBytes) = (nil, "/proc", nil, 512 << 20)
        #expect(machine.folder { 32 << 20 } == "/proc")
        // As if the copy had outgrown its estimate, by more than other tests can free meanwhile.
        (machine.temporary, machine.memoryBytes) = ("/dev/shm", -(1 << 50))
        let folder: ScratchFolder = try ScratchPlace(nil, on: machine) { 0 }.makeFolder()
        let shortage: ScratchShortage? = withExtendedLifetime(folder) { ScratchSpace(in: folder.path).shortage }
        #expect(shortage.map { CommandError($0).message.description.contains("free memory") } == true)
    }

    @Test func theFreeMemoryIsThatOfTheTightestControlGroup() throws {
        func bytes(with name: String, in folder: String, _ text: String) throws -> Int {
            try FileAccess.makeFolders(root.path + folder)
            try FileAccess.replace(root.path + folder + "/" + name, Array(text.utf8))
            return AvailableMemory(root: root.path).bytes
        }
        #expect(try bytes(with: "cgroup", in: "/proc/self", "4:memory:/old\n0::/a/b\n") == 0)
        #expect(try bytes(with: "meminfo", in: "/proc", "MemTotal:  99 kB\nMemAvailable:   8 kB\n") == 8_192)
        #expect(try bytes(with: "memory.max", in: "/sys/fs/cgroup/a/b", "max\n") == 8_192)
        #expect(try bytes(with: "memory.max", in: "/sys/fs/cgroup/a", "5000\n") == 5_000)
        #expect(try bytes(with: "memory.stat", in: "/sys/fs/cgroup/a", "anon 900\nfile 4000\nshmem 100\n") == 4_000)
        #expect(try bytes(with: "memory.limit_in_bytes", in: "/sys/fs/cgroup/memory", "700\n") == 700)
    }

    @Test mutating func aTemporaryFolderOnTheNodesDiskLeavesTheReserve() throws {
        var machine: ScratchDefaults = .init()
        node.bounds.lowSpaceBytes = 1 << 50
        (machine.chosen, machine.temporary, machine.node) = (nil, root.path, node)
        let folder: ScratchFolder = try ScratchPlace(nil, on: machine) { .max }.makeFolder()
        let shortage: ScratchShortage? = withExtendedLifetime(folder) { ScratchSpace(in: folder.path).shortage }
        #expect(shortage == .reserve(path: root.path, bytes: 4 << 50))
    }

    @Test func copiesAndARewriteExcludeEachOther() throws {
        let rewrite: Int32 = open(node.data + "/state", O_RDONLY | O_CLOEXEC)
        defer { close(rewrite) }
        try withExtendedLifetime([ScratchPlace(nil, of: node), ScratchPlace(nil, of: node)]) {
            #expect(!FileLock.lockUnlessTaken(rewrite))
        }
        #expect(FileLock.lockUnlessTaken(rewrite))
        #expect(throws: CommandError.self) { try RewriteExclusion(node: "n1", data: node.data, waitSeconds: 0) }
    }

    @Test mutating func neitherAVerificationNorAReplayTakesTheReserve() throws {
        let archive: TestArchive = try TestArchive()
        let file: BackupFile = try BackupFile(path: archive.backUp())
        node.bounds.lowSpaceBytes = 1 << 50
        let folder: ScratchFolder = try ScratchPlace(nil, of: node).makeFolder()
        let expected: ScratchShortage = .reserve(path: root.path + "/scratch", bytes: 4 << 50)
        let verifying: RestoreError? = #expect(throws: RestoreError.self) {
            try BackupContent.verify(file, key: archive.key, in: folder.path + "/state")
        }
        #expect(verifying?.description == expected.description)
        let replaying: ReplayError? = #expect(throws: ReplayError.self) {
            try ArchiveReplay(archive.archived(), toward: archive.last, in: folder.path)
        }
        #expect(replaying.map { CommandError($0).message.description } == expected.description)
    }

    @Test func aSmallBackupHasASmallMap() {
        #expect(ScratchSpace.mapBytes(sealedBytes: 16 << 10) == 128 << 20)
    }
}
