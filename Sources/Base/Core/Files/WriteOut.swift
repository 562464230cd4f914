import CKhoPlatform
import Glibc

/// Writing a file out beside others that are synced on the same disk.
///
/// What a disk is given lies in its cache first, and whoever syncs a file, however little of it, waits until that cache is empty. So who hands over much at once holds everybody up, and a
/// checkpoint has much: some ten thousand pages that lie scattered over its file. Here they go in stretches, and after each the cache is emptied: a sync waits for one stretch. Then the disk rests
/// three times as long as the stretch took, for writing takes processors too, those of a virtual machine's host among them, which others want meanwhile; only as long as it took, and not for ever,
/// once more waits to be written.
extension SystemFile {
    package func writeOut(haste: () -> Haste) throws(DiskError) {
        let cache = DiskCache(under: path)
        var pace = WriteOutPace(), writing: UInt64
        // Again and again: what is written to the file meanwhile is the next pass's, until one finds little.
        repeat {
            writing = 0
            let size = try size()
            var offset = 0
            while offset < size, !pace.isOver {
                let haste = haste()
                if haste == .great { return }
                let begin = MonotonicTime.now()
                let code = kho_write_out(descriptor, Int64(offset), Int64(pace.stretch))
                // A system that does not know of it, or a cage that does not allow it: the sync writes everything.
                if code == ENOSYS || code == EPERM { return }
                guard code == 0 else { throw DiskError("sync", path, code) }
                offset += pace.stretch
                if MonotonicTime.now().nanoseconds(since: begin) > WriteOutPace.nothing { try cache.empty() }
                let took = MonotonicTime.now().nanoseconds(since: begin)
                if took > WriteOutPace.nothing { writing += took }
                // Not a wait for anything: the rest itself. Who calls has a thread for it.
                usleep(UInt32(pace.rest(after: took, haste) / 1_000))
            }
        } while writing > Self.littleNanoseconds && !pace.isOver
    }

    /// For all that a pass wrote: as much is left to the file's own sync.
    private static let littleNanoseconds: UInt64 = 50_000_000
}

/// The cache of the disk that a file lies on. A sync empties it whatever file it is of; this one is of an empty file without a name beside the other, so that nothing else is written.
struct DiskCache: ~Copyable {
    private let path: String
    /// Negative where the file system has no files without names, or no room for one.
    private let descriptor: Int32

    init(under path: String) {
        self.path = path
        descriptor = kho_open_unnamed(String(decoding: path.utf8.prefix(upTo: path.utf8.lastIndex(of: UInt8(ascii: "/")) ?? path.utf8.startIndex), as: UTF8.self))
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    var canBeEmptied: Bool { descriptor >= 0 }

    /// Waits until the disk has written what it was given; does nothing where it cannot be asked to. After an error nothing is known of what it was given, as after any sync's.
    func empty() throws(DiskError) {
        guard descriptor >= 0, fdatasync(descriptor) != 0 else { return }
        // There is no cache to empty that the file system knows of.
        guard errno != EINVAL, errno != ENOSYS, errno != EOPNOTSUPP else { return }
        throw DiskError("sync", path, errno)
    }
}
