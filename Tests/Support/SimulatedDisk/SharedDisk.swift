import Core
import Glibc
import Synchronization

/// A simulated disk for several threads, whose syncs of files can be held up.
package final class SharedDisk: Disk {
    private let disk: Mutex<SimulatedDisk>
    package let holdsSyncs = Atomic(false)
    package let isSyncHeld = Atomic(false)

    package init(seed: UInt64) { disk = Mutex(SimulatedDisk(seed: seed)) }

    package func with<T>(_ body: (SimulatedDisk) throws(DiskError) -> T) throws(DiskError) -> T {
        var result: T?
        try disk.withLock { disk throws(DiskError) in result = try body(disk) }
        guard let result else { unreachable("the body has run") }
        return result
    }

    private final class File: OpenFile {
        let file: any OpenFile
        let disk: SharedDisk

        init(_ file: any OpenFile, _ disk: SharedDisk) { (self.file, self.disk) = (file, disk) }

        var path: String { file.path }
        func size() throws(DiskError) -> Int { try disk.with { _ throws(DiskError) in try file.size() } }
        func read(_ count: Int, at offset: Int) throws(DiskError) -> [UInt8] {
            try disk.with { _ throws(DiskError) in try file.read(count, at: offset) }
        }
        func write(_ bytes: [UInt8], at offset: Int) throws(DiskError) {
            try disk.with { _ throws(DiskError) in try file.write(bytes, at: offset) }
        }
        func allocate(_ bytes: Int) throws(DiskError) {
            try disk.with { _ throws(DiskError) in try file.allocate(bytes) }
        }
        func syncData() throws(DiskError) {
            while disk.holdsSyncs.load(ordering: .sequentiallyConsistent) {
                disk.isSyncHeld.store(true, ordering: .sequentiallyConsistent)
                usleep(200)
            }
            try disk.with { _ throws(DiskError) in try file.syncData() }
        }
    }

    private final class Folder: OpenFolder {
        var folder: (any OpenFolder)?
        let disk: SharedDisk
        let path: String

        init(_ folder: any OpenFolder, _ disk: SharedDisk) {
            (self.folder, self.disk, path) = (folder, disk, folder.path)
        }
        deinit { try? disk.with { _ in folder = nil } }

        func lock() throws(DiskError) { try disk.with { _ throws(DiskError) in try folder?.lock() ?? () } }
        func sync() throws(DiskError) { try disk.with { _ throws(DiskError) in try folder?.sync() ?? () } }
        func freeBytes() throws(DiskError) -> Int {
            try disk.with { _ throws(DiskError) in try folder?.freeBytes() ?? 0 }
        }
    }

    package func open(_ path: String, _ mode: OpenMode) throws(DiskError) -> any OpenFile {
        File(try with { disk throws(DiskError) in try disk.open(path, mode) }, self)
    }
    package func openFolder(_ path: String) throws(DiskError) -> any OpenFolder {
        Folder(try with { disk throws(DiskError) in try disk.openFolder(path) }, self)
    }
    package func borrow(descriptor: Int32, path: String) -> any OpenFile { unreachable("a log borrows no descriptor") }
    package func makeFolder(_ path: String) throws(DiskError) -> Bool {
        try with { disk throws(DiskError) in try disk.makeFolder(path) }
    }
    package func removeFolder(_ path: String) throws(DiskError) {
        try with { disk throws(DiskError) in try disk.removeFolder(path) }
    }
    package func rename(_ old: String, to new: String) throws(DiskError) { unreachable("a log renames nothing") }
    package func remove(_ path: String) throws(DiskError) {
        try with { disk throws(DiskError) in try disk.remove(path) }
    }
    package func exists(_ path: String) throws(DiskError) -> Bool {
        try with { disk throws(DiskError) in try disk.exists(path) }
    }
    package func names(in folder: String) throws(DiskError) -> [String] {
        try with { disk throws(DiskError) in try disk.names(in: folder) }
    }
}
