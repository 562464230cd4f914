import CLMDB
import Core
import Synchronization

/// A named database's tree of pages in the map, as one snapshot shows it: no writer changes these pages as long as the snapshot is looked at.
///
/// It knows how LMDB 0.9 lays out a page (`MDB_page`, `MDB_node`, `MDB_db` in its mdb.c). Every number that is read from a page is held against the bounds of the page or of the file before
/// it is used, and every page must say the number that it has, so that a damaged page leads nowhere else; and every place that is read lies within a page of the file.
@safe struct PageTree {
    // `MDB_db`: what LMDB keeps of a named database, as the value of its name.
    private static let recordBytes = 48, depthAt = 6, rootAt = 40
    // `MDB_page`: its number, 2 bytes, flags, where the list of its entries ends and where the entries begin; then the list: 2 bytes an entry, from the page's beginning.
    private static let flagsAt = 10, listEndAt = 12, listAt = 16
    private static let branch: UInt16 = 1, leaf: UInt16 = 2, overflow: UInt16 = 4
    // `MDB_node`: four bytes of the value's size, then flags; or six of a child's number. Bytes of the key; key; value.
    private static let keyBytesAt = 6, keyAt = 8, nodeFlagsAt = 4
    private static let isElsewhere: UInt16 = 1
    /// As a bound, should a page lead to itself.
    private static let depthMax = 32
    /// Of a branch: the list of some hundred and fifty entries, which is what a page of short keys has.
    private static let listBytes = 320
    /// Of an entry: its head and the first sixteen bytes of its key, which may lie in two cache lines.
    private static let comparedBytes = 24
    /// The most that is advised of one value, whose size may be damaged.
    private static let advisedBytesMax = 2 << 20

    private let map: UnsafeRawPointer
    let pages: UInt
    let pageBytes: Int
    private let root: UInt
    /// Pages on the way to an entry: 0 where there is none.
    let depth: Int

    /// So many pages, one behind the other.
    init(map: UnsafeRawPointer, pages: UInt, pageBytes: Int, root: UInt, depth: Int) {
        (self.pages, self.pageBytes, self.root, self.depth) = (pages, pageBytes, root, depth)
        unsafe self.map = unsafe map
    }

    /// Nil if there is no such database, or if it is not kept as is expected.
    init?(of name: StaticString, _ transaction: borrowing ReadTransaction) {
        var key = unsafe MDB_val(mv_size: name.utf8CodeUnitCount, mv_data: UnsafeMutableRawPointer(mutating: name.utf8Start))
        var value = unsafe MDB_val()
        var info = unsafe MDB_envinfo()
        // The last page is read after the snapshot's number, so that it is no older.
        atomicMemoryFence(ordering: .acquiring)
        guard unsafe mdb_get(transaction.pointer, Database.names.handle, &key, &value) == 0, unsafe mdb_env_info(transaction.environment.handle, &info) == 0,
            unsafe value.mv_size == Self.recordBytes, let record = unsafe UnsafeRawPointer(value.mv_data)
        else { return nil }
        pageBytes = transaction.environment.pageBytes
        pages = unsafe UInt(info.me_last_pgno) + 1
        // The record lies in a page, and a page says its number.
        let page = unsafe record - (Int(bitPattern: record) & (pageBytes - 1))
        let number = unsafe page.load(as: UInt.self)
        guard number < pages else { return nil }
        unsafe map = unsafe page - Int(number) * pageBytes
        // A false number would shift all others with it.
        if let start = unsafe transaction.environment.mapStart, unsafe start != map { return nil }
        root = unsafe record.loadUnaligned(fromByteOffset: Self.rootAt, as: UInt.self)
        depth = unsafe Int(record.loadUnaligned(fromByteOffset: Self.depthAt, as: UInt16.self))
    }

    // MARK: Bytes of the map

    @inline(__always) private func byte(_ at: Int) -> UInt8 { unsafe map.load(fromByteOffset: at, as: UInt8.self) }
    @inline(__always) private func two(_ at: Int) -> UInt16 { unsafe map.loadUnaligned(fromByteOffset: at, as: UInt16.self) }
    @inline(__always) private func four(_ at: Int) -> UInt32 { unsafe map.loadUnaligned(fromByteOffset: at, as: UInt32.self) }
    @inline(__always) private func eight(_ at: Int) -> UInt64 { unsafe map.loadUnaligned(fromByteOffset: at, as: UInt64.self) }
    @inline(__always) func prefetch(_ at: Int, _ bytes: Int) { unsafe kho_prefetch(map + at, bytes) }

    /// Where the page begins; −1 if the file has no such page.
    @inline(__always) private func page(_ number: UInt) -> Int { number < pages ? Int(number) * pageBytes : -1 }

    /// Where an entry of the page lies, at the most where a page's last can.
    @inline(__always) func node(_ page: Int, _ entry: Int) -> Int { page &+ min(Int(two(page &+ Self.listAt &+ (entry &<< 1))), pageBytes &- Self.keyAt) }

    /// Entries of the page; 0 if it is none of this kind, not the one that is wanted, or has none.
    @inline(__always) private func count(_ page: Int, isLeaf: Bool) -> Int {
        let flags = two(page &+ Self.flagsAt), count = (Int(two(page &+ Self.listEndAt)) &- Self.listAt) &>> 1
        let isWanted = flags & (Self.branch | Self.leaf) == (isLeaf ? Self.leaf : Self.branch) && saysItsNumber(page)
        return isWanted && count > 0 && Self.listAt &+ 2 &* count <= pageBytes ? count : 0
    }

    @inline(__always) private func saysItsNumber(_ page: Int) -> Bool { Int(truncatingIfNeeded: eight(page)) &* pageBytes == page }

    // MARK: The way down

    /// - Parameter cold: the monitor of a cold reader, whose pages are advised before they are touched.
    func fetch(_ walks: inout MutableSpan<Lookahead.Walk>, _ rest: Span<UInt8>, valueBytes: Int, cold: DiskMonitor?) {
        let top = (1...Self.depthMax).contains(depth) ? page(root) : -1
        for place in walks.indices { (walks[place].page, walks[place].value) = (top, -1) }
        for level in (0..<min(depth, Self.depthMax)).reversed() {
            if level == 0, let cold { adviseLeaves(of: walks.span, cold) }
            var most = 0
            for place in walks.indices { most = max(most, enter(&walks[place], isLeaf: level == 0)) }
            while most > 1 {
                unsafe walks.withUnsafeMutableBufferPointer { unsafe halve($0, rest) }
                most &-= most &>> 1
            }
            if level > 0 {
                for place in walks.indices { descend(&walks[place], toLeaf: level == 1) }
            } else {
                for place in walks.indices where !fetchValue(&walks[place], rest, valueBytes) { walks[place].page = -1 }
                if let cold { adviseValues(of: walks.span, cold) }
            }
        }
    }

    /// Looks at the page's head, and asks for the entry in the middle. All entries may be the one: so many.
    @inline(__always)
    private func enter(_ walk: inout Lookahead.Walk, isLeaf: Bool) -> Int {
        walk.left = 0
        guard walk.page >= 0 else { return 0 }
        let count = count(walk.page, isLeaf: isLeaf)
        guard count > 0 else {
            walk.page = -1
            return 0
        }
        (walk.list, walk.left) = (walk.page &+ Self.listAt, count)
        walk.node = node(walk.page, count &>> 1)
        prefetch(walk.node, Self.comparedBytes)
        return count
    }

    /// Halves the entries that are left of each walk, of which the last that is not above the key is looked for, and asks for the one that is then in the middle.
    ///
    /// The first is never looked at: in a branch it has no key and stands for all that is below the second, and a leaf's is compared at the end. Without a jump that depends on the comparison,
    /// which nobody could foretell: keys of a dataset mostly have as many bytes as each other. Most of the way down is spent here, so it reads memory itself.
    private func halve(_ walks: UnsafeMutableBufferPointer<Lookahead.Walk>, _ rest: Span<UInt8>) {
        guard var walk = walks.baseAddress else { return }
        let end = unsafe walk + walks.count, map = unsafe self.map, inPage = pageBytes &- 1
        while unsafe walk < end {
            let left = unsafe walk.pointee.left, half = left &>> 1, at = unsafe walk.pointee.node
            if left > 1 {
                let node = unsafe map + at, bytes = unsafe Int(node.loadUnaligned(fromByteOffset: Self.keyBytesAt, as: UInt16.self))
                // All bits where the entry in the middle is not above the key, or none.
                let notAbove: Int
                if unsafe bytes == walk.pointee.bytes, bytes <= 16, at & inPage <= inPage &- Self.keyAt &- 15 {
                    let head = unsafe UInt128(
                        _low: UInt64(bigEndian: node.loadUnaligned(fromByteOffset: Self.keyAt + 8, as: UInt64.self)),
                        _high: UInt64(bigEndian: node.loadUnaligned(fromByteOffset: Self.keyAt, as: UInt64.self)))
                    notAbove = unsafe head & walk.pointee.mask > walk.pointee.head ? 0 : -1
                } else {
                    notAbove = unsafe self.notAbove(walk.pointee, rest)
                }
                let list = unsafe walk.pointee.list &+ (half & notAbove) &<< 1, rest = left &- half
                unsafe (walk.pointee.list, walk.pointee.left) = (list, rest)
                let next = unsafe at & ~inPage &+ min(Int((map + list).loadUnaligned(fromByteOffset: rest & ~1, as: UInt16.self)), inPage &+ 1 &- Self.keyAt)
                unsafe walk.pointee.node = next
                unsafe kho_prefetch(map + next, Self.comparedBytes)
            }
            unsafe walk += 1
        }
    }

    /// Sixteen bytes as a big-endian number.
    @inline(__always)
    private func head(at key: Int) -> UInt128 { UInt128(_low: UInt64(bigEndian: eight(key &+ 8)), _high: UInt64(bigEndian: eight(key))) }

    /// 0 if the key of the entry that the walk is at is above the walk's, all bits if not.
    @inline(never)
    private func notAbove(_ walk: Lookahead.Walk, _ rest: Span<UInt8>) -> Int {
        order(walk.page, walk.node, walk.head, walk.bytes, rest, walk.restFrom) > 0 ? 0 : -1
    }

    /// How the entry's key stands to the walk's: above 0 if it is above, 0 if it is the same. Byte by byte after those, of sixteen at once, that both have.
    private func order(_ page: Int, _ node: Int, _ head: UInt128, _ bytes: Int, _ rest: Span<UInt8>, _ restFrom: Int) -> Int {
        let key = node &+ Self.keyAt
        // At the most up to the page's end.
        let other = min(Int(two(node &+ Self.keyBytesAt)), page &+ pageBytes &- key)
        let common = min(bytes, other)
        var place = 0
        if common > 0, key &- page <= pageBytes &- 16 {
            let otherHead = self.head(at: key)
            place = min(common, 16)
            if (otherHead ^ head).leadingZeroBitCount < 8 &* place { return otherHead > head ? 1 : -1 }
        }
        while place < common {
            let own = place < 16 ? UInt8(truncatingIfNeeded: head &>> UInt128(120 &- 8 &* place)) : rest[restFrom + place - 16]
            if own != byte(key &+ place) { return byte(key &+ place) > own ? 1 : -1 }
            place &+= 1
        }
        return other &- bytes
    }

    /// Goes to the child in which the key's place is, and asks for its head and, of a branch, for the list of its entries.
    @inline(__always)
    private func descend(_ walk: inout Lookahead.Walk, toLeaf: Bool) {
        guard walk.page >= 0 else { return }
        walk.page = page(UInt(four(walk.node)) | UInt(two(walk.node &+ Self.nodeFlagsAt)) &<< 32)
        if walk.page >= 0 { prefetch(walk.page, toLeaf ? 1 : Self.listBytes) }
    }

    /// Keeps where the value lies, if it lies in this page, and asks for it. False if the entry that was found is not the key's.
    @inline(__always)
    private func fetchValue(_ walk: inout Lookahead.Walk, _ rest: Span<UInt8>, _ valueBytes: Int) -> Bool {
        guard walk.page >= 0 else { return false }
        let node = walk.node
        guard order(walk.page, node, walk.head, walk.bytes, rest, walk.restFrom) == 0 else { return false }
        let value = node + Self.keyAt + walk.bytes, room = walk.page + pageBytes - value
        let bytes = Int(four(node)), flags = two(node + Self.nodeFlagsAt)
        if flags == 0, bytes <= room {
            (walk.value, walk.valueBytes) = (value, bytes)
            if bytes > 0 { prefetch(value, min(bytes, valueBytes)) }
        } else if flags == Self.isElsewhere, room >= 8 {
            let first = page(UInt(eight(value)))
            if first >= 0 { prefetch(first, min(Self.listAt + valueBytes, pageBytes)) }
        }
        return true
    }

    /// The leaf in which a walk has ended, and the last entry there that is not above its key, or else the first one.
    func position(of walk: Lookahead.Walk) -> (leaf: Int, entry: Int)? {
        let leaf = walk.list & ~(pageBytes - 1)
        return walk.left == 1 ? (leaf, (walk.list - leaf - Self.listAt) / 2) : nil
    }

    // MARK: One entry after the other

    /// Where an entry's key and its value lie in the map, and their bytes.
    struct Entry {
        var key = 0, keyBytes = 0, value = 0, valueBytes = 0
    }

    static let damaged = LMDBError(code: MDB_CORRUPTED, operation: "read a page")

    /// The page at the top; nil where there is no entry.
    var top: Int? {
        get throws(LMDBError) {
            guard depth > 0 else { return nil }
            guard depth <= Self.depthMax, page(root) >= 0 else { throw Self.damaged }
            return page(root)
        }
    }

    /// Entries of the page, one at the least. Throws if it is none of this kind.
    func entries(_ page: Int, isLeaf: Bool) throws(LMDBError) -> Int {
        let count = count(page, isLeaf: isLeaf)
        guard count > 0 else { throw Self.damaged }
        return count
    }

    /// The page that a branch's entry leads to.
    func child(_ page: Int, _ entry: Int) throws(LMDBError) -> Int {
        let node = node(page, entry)
        let child = self.page(UInt(four(node)) | UInt(two(node &+ Self.nodeFlagsAt)) &<< 32)
        guard child >= 0 else { throw Self.damaged }
        return child
    }

    /// The first of these entries whose key is not below the other, or above it; the end of them if there is none.
    func first(of page: Int, _ entries: Range<Int>, from key: borrowing RawSpan, orAfter isAfter: Bool) throws(LMDBError) -> Int {
        var (low, high) = (entries.lowerBound, entries.upperBound)
        while low < high {
            let middle = (low + high) / 2, node = node(page, middle)
            let bytes = Int(two(node &+ Self.keyBytesAt))
            guard node &+ Self.keyAt &+ bytes <= page &+ pageBytes else { throw Self.damaged }
            let order = unsafe RawSpan(_unsafeStart: map + node + Self.keyAt, byteCount: bytes).order(key)
            if order < 0 || isAfter && order == 0 { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// The leaf's entry, with its value wherever that lies.
    @inline(__always)
    func entry(_ page: Int, _ entry: Int) throws(LMDBError) -> Entry {
        let node = node(page, entry), key = node &+ Self.keyAt, keyBytes = Int(two(node &+ Self.keyBytesAt)), bytes = Int(four(node))
        let value = key &+ keyBytes, end = page &+ pageBytes
        if two(node &+ Self.nodeFlagsAt) == 0, value &+ bytes <= end { return Entry(key: key, keyBytes: keyBytes, value: value, valueBytes: bytes) }
        return Entry(key: key, keyBytes: keyBytes, value: try elsewhere(node, value, bytes, end: end), valueBytes: bytes)
    }

    /// Where a value lies that has pages of its own, of which its entry names the first.
    private func elsewhere(_ node: Int, _ value: Int, _ bytes: Int, end: Int) throws(LMDBError) -> Int {
        guard two(node &+ Self.nodeFlagsAt) == Self.isElsewhere, value &+ 8 <= end else { throw Self.damaged }
        let first = page(UInt(eight(value)))
        guard first >= 0, saysItsNumber(first), two(first &+ Self.flagsAt) & Self.overflow != 0, bytes <= Int(pages) &* pageBytes &- first &- Self.listAt else { throw Self.damaged }
        return first &+ Self.listAt
    }

    /// The part of the map that a node names as its overflow pages, which are not touched. Nil if it names none.
    func overflowBytes(of node: Int, in leaf: Int) -> Range<Int>? {
        let value = node + Self.keyAt + Int(two(node + Self.keyBytesAt))
        guard two(node + Self.nodeFlagsAt) == Self.isElsewhere, value + 8 <= leaf + pageBytes else { return nil }
        let first = page(UInt(eight(value))), bytes = min(Self.listAt + Int(four(node)), Self.advisedBytesMax)
        return first < 0 ? nil : first..<min(first + bytes, Int(pages) * pageBytes)
    }

    /// Where a place in the map that was read from it lies in memory.
    func address(_ at: Int) -> UnsafeRawPointer { unsafe map + at }
}
