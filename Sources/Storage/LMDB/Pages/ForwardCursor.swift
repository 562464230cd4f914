import CLMDB
import Core

/// A place in a named database, going forward through its entries in the order of the keys' bytes: for who looks at many. It reads the pages of its snapshot itself (`PageTree`), and so finds a page
/// that the disk has put in another's place, behind which LMDB's own cursor leaves entries out without a word. It has the next page fetched from memory meanwhile. Does not outlive its transaction.
@safe package struct ForwardCursor: ~Copyable, ~Escapable {
    /// A branch on the way to the leaf: which of its entries leads there.
    private struct Branch {
        let page: Int
        let entries: Int
        var entry: Int
    }

    private let tree: PageTree
    private var branches: [Branch] = []
    // The leaf, its entries, and which of them it stands on; the leaf after it, where the same branch leads to it, and as much of that as is fetched with each entry.
    private var leaf = 0, entries = 0, entry = 0
    private var following = -1, stretch = 0
    private var now = PageTree.Entry()
    /// Leaves entered since the last search: never more than there are pages, unless damaged ones lead in a circle.
    private var leaves = 0

    /// Before any entry.
    @_lifetime(immortal)
    init(_ tree: PageTree) { self.tree = tree }

    /// The key of the entry that the cursor stands on; borrowed until the cursor moves.
    package var key: RawSpan {
        @_lifetime(borrow self) get { unsafe _overrideLifetime(RawSpan(_unsafeStart: tree.address(now.key), byteCount: now.keyBytes), borrowing: self) }
    }

    /// The value of the entry that the cursor stands on; borrowed until the cursor moves.
    package var value: RawSpan {
        @_lifetime(borrow self) get { unsafe _overrideLifetime(RawSpan(_unsafeStart: tree.address(now.value), byteCount: now.valueBytes), borrowing: self) }
    }

    /// Goes to the first entry whose key is not below this one. False if there is none.
    package mutating func seek(_ key: borrowing RawSpan) throws(LMDBError) -> Bool {
        branches.removeAll(keepingCapacity: true)
        (entries, entry, leaves) = (0, 0, 0)
        guard let top = try tree.top else { return false }
        var page = top
        while branches.count < tree.depth - 1 {
            let entries = try tree.entries(page, isLeaf: false)
            // The last that is not above the key. The first stands for all that is below the second.
            let entry = try tree.first(of: page, 1..<entries, from: key, orAfter: true) - 1
            branches.append(Branch(page: page, entries: entries, entry: entry))
            page = try tree.child(page, entry)
        }
        try enter(page)
        entry = try tree.first(of: page, 0..<entries, from: key, orAfter: false)
        return try entry < entries ? look() : enterNextLeaf()
    }

    /// Goes to the entry after. False at the end.
    @inline(__always)
    package mutating func next() throws(LMDBError) -> Bool {
        entry &+= 1
        return try entry < entries ? look() : enterNextLeaf()
    }

    @inline(__always)
    private mutating func look() throws(LMDBError) -> Bool {
        if following >= 0 { tree.prefetch(following &+ entry &* stretch, stretch) }
        now = try tree.entry(leaf, entry)
        return true
    }

    private mutating func enterNextLeaf() throws(LMDBError) -> Bool {
        while let branch = branches.last {
            guard branch.entry + 1 < branch.entries else {
                branches.removeLast()
                continue
            }
            branches[branches.count - 1].entry += 1
            var page = try tree.child(branch.page, branch.entry + 1)
            while branches.count < tree.depth - 1 {
                branches.append(Branch(page: page, entries: try tree.entries(page, isLeaf: false), entry: 0))
                page = try tree.child(page, 0)
            }
            try enter(page)
            return try look()
        }
        (entries, entry) = (0, 0)
        return false
    }

    /// Stands on the leaf's first entry.
    private mutating func enter(_ page: Int) throws(LMDBError) {
        leaves += 1
        guard leaves <= tree.pages else { throw PageTree.damaged }
        (leaf, entries, entry) = (page, try tree.entries(page, isLeaf: true), 0)
        stretch = tree.pageBytes / entries
        following = -1
        // If that is damaged, whoever gets there is told.
        if let branch = branches.last, branch.entry + 1 < branch.entries { following = (try? tree.child(branch.page, branch.entry + 1)) ?? -1 }
    }
}

extension ReadTransaction {
    /// Whether `forwardCursor` may be used, and `fetch` does anything.
    package var readsPages: Bool { environment.readsPages }

    /// Before the first entry of the named database.
    @_lifetime(borrow self)
    package borrowing func forwardCursor(_ database: StaticString) throws(LMDBError) -> ForwardCursor {
        guard let tree = PageTree(of: database, self) else { throw LMDBError(code: MDB_INCOMPATIBLE, operation: "look for a tree of pages") }
        return unsafe _overrideLifetime(ForwardCursor(tree), borrowing: self)
    }
}
