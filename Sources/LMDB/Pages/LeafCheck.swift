import CLMDB
import Core

/// Checks that the leaves which a snapshot's cursor enters carry their own numbers. LMDB does not: behind a write that
/// the disk put in another place, a scan would leave records out. Also fetches each leaf from memory at once.
@safe package struct LeafCheck {
    /// The address of the map; nil where nothing is checked.
    private let map: Int?
    private let pageBytes: Int
    /// The address of the leaf that was entered last.
    private var leaf = 0

    package init(_ transaction: borrowing ReadTransaction) {
        let environment = transaction.environment
        map = environment.readsPages ? unsafe environment.mapStart.map { Int(bitPattern: $0) } : nil
        pageBytes = environment.pageBytes
    }

    /// Throws if the leaf in which a cursor's key lies is another page than it should be.
    package mutating func visit(_ key: RawSpan) throws(LMDBError) {
        let address = unsafe key.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } & ~(pageBytes &- 1)
        guard address != leaf, let map, let page = unsafe UnsafeRawPointer(bitPattern: address) else { return }
        leaf = address
        unsafe kho_prefetch(page, pageBytes)
        guard unsafe page.load(as: Int.self) &* pageBytes == address &- map else {
            throw LMDBError(code: MDB_CORRUPTED, operation: "read a page")
        }
    }
}
