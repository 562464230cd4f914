import Core
import Glibc

/// The file `lock.mdb`. LMDB would map it without blocks, and on a full disk the first reader whose slot is in a new
/// page would end the process with SIGBUS. Nothing in it is durable, so it does not go through `DurableFiles`.
enum ReaderTable {
    /// The sizes of `MDB_txninfo` without its slots, and of `MDB_reader`.
    private static let headerBytes: Int = 128, slotBytes: Int = 64

    /// Replaces the table by an allocated, empty one. On a full disk the old file stays, and LMDB clears it.
    static func prepare(in folder: String, readers: Int) throws(StoreError) {
        let path: String = folder + "/lock.mdb", bytes: Int = headerBytes + readers * slotBytes
        do throws(DiskError) {
            try allocate(bytes, at: path + ".new")
            return try SystemDisk.shared.rename(path + ".new", to: path)
        } catch {
            unlink(path + ".new")
            guard StoreError(error).shortage != nil else { throw StoreError(error) }
        }
        do throws(DiskError) { try allocate(bytes, at: path) } catch { throw StoreError(error) }
    }

    private static func allocate(_ bytes: Int, at path: String) throws(DiskError) {
        let file = try SystemFile(path, O_RDWR | O_CREAT)
        var status = stat()
        // XFS asks for free space even to allocate what is allocated.
        if fstat(file.descriptor, &status) == 0, status.st_blocks * 512 >= bytes { return }
        file.disableCopyOnWrite()
        try file.allocate(bytes)
    }
}
