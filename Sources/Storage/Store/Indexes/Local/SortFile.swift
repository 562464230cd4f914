import Core

/// The unnamed file in which a `LocalBuild` keeps index entries. It disappears with the build, and needs no sync.
///
///     block  (length u16 | entry)…      the highest bit of a length marks a removal
final class SortFile {
    /// Where a block is, and its CRC-32C.
    struct Block {
        let offset: Int
        let count: Int
        let checksum: UInt32
    }

    /// The rows of one block, and the position of the next one that is read.
    struct Rows {
        private static let removal: UInt16 = 1 << 15

        private(set) var bytes: [UInt8] = []
        private var position: Int = 0

        init(_ bytes: [UInt8] = []) { self.bytes = bytes }

        /// A merge holds one block of each run.
        var isFull: Bool { bytes.count >= 16 << 10 }

        mutating func append(_ entry: RawSpan, isRemoval: Bool = false) {
            let length = UInt16(entry.byteCount) | (isRemoval ? Self.removal : 0)
            bytes.append(UInt8(length >> 8))
            bytes.append(UInt8(length & 0xFF))
            entry.withUnsafeBytes { bytes.append(contentsOf: $0) }
        }

        /// Where the next entry is in `bytes`; nil after the last.
        mutating func next() -> (entry: Range<Int>, isRemoval: Bool)? {
            guard position < bytes.count else { return nil }
            let length: UInt16 = bytes.span.bytes.number(at: position)
            let start = position + 2
            position = start + Int(length & ~Self.removal)
            return (start..<position, length & Self.removal != 0)
        }
    }

    private let files: DurableFiles
    private var file: any OpenFile
    private var end: Int = 0

    /// - Parameter folder: a generation's, so that a name which a crash has left is removed with it.
    init(in folder: String, _ files: DurableFiles) throws(StoreError) {
        self.files = files
        file = try Self.open(folder + "/sort", files)
    }

    private static func open(_ path: String, _ files: DurableFiles) throws(StoreError) -> any OpenFile {
        let file = try files.calling { () throws(DiskError) in try files.disk.open(path, .replace) }
        try files.remove(path)
        return file
    }

    /// Discards all blocks, which may have keys that were erased since.
    func clear() throws(StoreError) {
        guard end > 0 else { return }
        file = try Self.open(file.path, files)
        end = 0
    }

    /// Writes the rows, and empties them.
    func write(_ rows: inout Rows) throws(StoreError) -> Block {
        let bytes = exchange(&rows, with: Rows()).bytes
        try files.calling { () throws(DiskError) in try file.write(bytes, at: end) }
        defer { end += bytes.count }
        return Block(offset: end, count: bytes.count, checksum: CRC32C.of(bytes))
    }

    func read(_ block: Block) throws(StoreError) -> Rows {
        let bytes = try files.calling { () throws(DiskError) in try file.read(block.count, at: block.offset) }
        guard CRC32C.of(bytes) == block.checksum else {
            throw .corrupt(path: file.path, what: "a block of index entries does not fit its checksum")
        }
        return Rows(bytes)
    }
}
