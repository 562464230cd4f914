import Core
import Glibc
import Records
import Testing

@testable import Store

/// A disk in memory that is full at some point of LMDB's own writes, which lie below the seam of the crash rig.
@Suite struct FullDiskTests {
    /// A folder with a file system of so many bytes; nil where nobody may mount one.
    private final class Disk {
        let path: String

        init?(bytes: Int) {
            var template = Array("/tmp/kho-full-XXXXXX".utf8CString)
            guard mkdtemp(&template) != nil else { return nil }
            path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
            guard mount("tmpfs", path, "tmpfs", 0, "size=\(bytes)") == 0 else {
                rmdir(path)
                return nil
            }
        }

        /// Takes all free space, as another program would.
        func fill() throws {
            let file = try SystemFile(path + "/other", O_WRONLY | O_CREAT)
            try file.allocate(try file.size() + SystemDisk.shared.openFolder(path).freeBytes())
        }

        deinit {
            umount(path)
            rmdir(path)
        }
    }

    private struct Refused: Error {}

    static var canMount: Bool { Disk(bytes: 1 << 20) != nil }

    /// The other program takes every block that becomes free, and there is no reserve.
    @Test(.enabled(if: FullDiskTests.canMount, "no right to mount"))
    func smallWritesCheckpointsStartsAndReadersNeedNoFreeSpace() throws {
        let (world, disk) = (try Fixture(), try #require(Disk(bytes: 8 << 20)))
        try world.makeWorld()
        var options = StateStore.Options(mapBytes: 64 << 20)
        options.headroomBytes = 1 << 20
        func withStore(_ body: (StateStore) throws -> Void) throws {
            try body(try StateStore(directory: disk.path + "/state", cluster: world.cluster, options: options))
        }
        try withStore { store in
            _ = try store.apply(world.log)
            for _ in 0..<2 { try store.checkpoint() }
        }
        for number in 0..<40 {
            try disk.fill()
            _ = try world.write([try world.put("units", "u\(number)", [(1, .string("x"))])])
            try withStore { store in
                try disk.fill()
                _ = try store.apply(world.log.suffix(1))
                #expect(try store.checkpoint().index == world.log.last?.index)
            }
        }
        try withStore { store in
            try disk.fill()
            #expect(try (0..<400).map { _ in try store.exportSnapshot() }.count == 400)
            try store.markDamaged("a bit")
        }
        try withStore { #expect($0.damage != nil) }
    }

    @Test func aFailedSyncIsNotRepeated() {
        #expect(StoreError.file(operation: "write", path: "/x", errno: EDQUOT).shortage == .quota(path: "/x"))
        #expect(StoreError.file(operation: "write", path: "/x", errno: EIO).shortage == nil)
        #expect(StoreError.file(operation: "sync", path: "/x", errno: ENOSPC).shortage == nil)
    }

    /// Wherever the disk ends, also in the middle of a write of many pages, which LMDB calls an input/output error: the error names the file and says that the disk is full. As long as it is,
    /// each start finds the last checkpoint and fails at the same entry; with room everything is there.
    @Test(.enabled(if: FullDiskTests.canMount, "no right to mount, so there is no disk that could be filled"), arguments: [1_000, 9_000, 30_000, 100_000])
    func aFullDiskLosesNothingOfAState(textBytes: Int) throws {
        for extra in 0..<6 {
            let world = try Fixture()
            try world.makeWorld(nameBytes: 200_000)
            let bytes = (2 << 20) + extra * 4_096 * 3
            let disk = try #require(Disk(bytes: bytes))
            /// Opens the state on that disk and applies what it has not; the failure, if any, and where it is then.
            func start() throws -> (failure: StoreError?, checkpoint: LogIndex, figures: [DatasetStatistics]?) {
                let store = try StateStore(directory: disk.path + "/state", cluster: world.cluster, options: .init(mapBytes: 64 << 20))
                let from = store.checkpointed.index
                #expect(store.applied.position.index == from)
                for (place, entry) in world.log.enumerated() where entry.index > from {
                    do throws(StoreError) {
                        _ = try store.apply([entry])
                        if place % 20 == 19 { try store.checkpoint() }
                    } catch { return (error, store.checkpointed.index, nil) }
                }
                return (nil, store.checkpointed.index, try store.withReadView { view throws(StoreError) in try view.figures().map(\.figures) })
            }
            var number = 0
            func grow(_ count: Int) throws {
                for _ in 0..<count {
                    let put = try world.put("units", "u\(number)", [(1, .string("\(number) " + String(repeating: "x", count: textBytes)))])
                    guard case .written = try world.write([put]) else { throw Refused() }
                    number += 1
                }
                // Its pages may be used again.
                try world.store.checkpoint()
            }
            var end = try start()
            while end.failure == nil, number < 10_000 {
                try grow(20)
                end = try start()
            }
            for _ in 0..<3 {
                guard case let .file(_, path, code)? = end.failure else { return #expect(Bool(false), "\(String(describing: end.failure))") }
                #expect(path.hasPrefix(disk.path + "/state/") && code == ENOSPC, "\(path) \(code)")
                #expect(end.failure?.remedy.hasPrefix("free space") == true)
                let before = end.checkpoint
                end = try start()
                #expect(end.checkpoint >= before)
            }
            try #require(mount("tmpfs", disk.path, "tmpfs", UInt(MS_REMOUNT), "size=\(64 << 20)") == 0, "errno \(errno)")
            end = try start()
            #expect(end.failure == nil, "\(String(describing: end.failure))")
            let want = try world.store.withReadView { view throws(StoreError) in try view.figures().map(\.figures) }
            #expect(end.figures == want)
        }
    }
}
