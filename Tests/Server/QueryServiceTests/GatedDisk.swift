import Core
import Glibc
import Synchronization

/// The machine's file system, whose syncs a test can stop or fail and whose free space it sets.
final class GatedDisk: Disk {
    enum Syncs { case pass, wait, fail }

    let syncs = Mutex(Syncs.pass)
    /// Syncs that wait now.
    let waiting = Atomic(0)
    let freeBytes = Atomic(1 << 40)

    private final class File: OpenFile {
        let file: any OpenFile
        let disk: GatedDisk

        init(_ file: any OpenFile, _ disk: GatedDisk) { (self.file, self.disk) = (file, disk) }

        var path: String { file.path }
        func size() throws(DiskError) -> Int { try file.size() }
        func read(_ count: Int, at offset: Int) throws(DiskError) -> [UInt8] { try file.read(count, at: offset) }
        func write(_ bytes: [UInt8], at offset: Int) throws(DiskError) { try file.write(bytes, at: offset) }
        func allocate(_ bytes: Int) throws(DiskError) { try file.allocate(bytes) }

        func syncData() throws(DiskError) {
            disk.waiting.add(1, ordering: .sequentiallyConsistent)
            defer { disk.waiting.subtract(1, ordering: .sequentiallyConsistent) }
            while disk.syncs.withLock({ $0 == .wait }) { usleep(1_000) }
            if disk.syncs.withLock({ $0 == .fail }) { throw DiskError("sync", path, EIO) }
            try file.syncData()
        }
    }

    private final class Folder: OpenFolder {
        let folder: any OpenFolder
        let disk: GatedDisk

        init(_ folder: any OpenFolder, _ disk: GatedDisk) { (self.folder, self.disk) = (folder, disk) }

        var path: String { folder.path }
        func lock() throws(DiskError) { try folder.lock() }
        func sync() throws(DiskError) { try folder.sync() }
        func freeBytes() throws(DiskError) -> Int { disk.freeBytes.load(ordering: .sequentiallyConsistent) }
    }

    private let system = SystemDisk.shared

    func set(_ new: Syncs) { syncs.withLock { $0 = new } }
    var isSyncing: Bool { waiting.load(ordering: .sequentiallyConsistent) > 0 }

    func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any OpenFile {
        File(try system.open(path, mode), self)
    }
    func openFolder(_ path: String) throws(DiskError) -> any OpenFolder { Folder(try system.openFolder(path), self) }
    func borrow(descriptor: Int32, path: String) -> any OpenFile { system.borrow(descriptor: descriptor, path: path) }
    func makeFolder(_ path: String) throws(DiskError) -> Bool { try system.makeFolder(path) }
    func removeFolder(_ path: String) throws(DiskError) { try system.removeFolder(path) }
    func rename(_ old: String, to new: String) throws(DiskError) { try system.rename(old, to: new) }
    func remove(_ path: String) throws(DiskError) { try system.remove(path) }
    func exists(_ path: String) throws(DiskError) -> Bool { try system.exists(path) }
    func names(in folder: String) throws(DiskError) -> [String] { try system.names(in: folder) }
}
