/// The parts of a ZIP container (PKWARE's APPNOTE 6.3.3) as its directory lists them. No size that it states is taken
/// for true: a part ends where its compression ends, and it has to fit between its neighbours.
struct ZIPContainer {
    struct Entry {
        /// The offset of its local header.
        var start: Int
        /// Where the next entry begins, or the directory.
        var limit: Int
        var compressedBytes: Int
        /// CRC-32.
        var checksum: UInt32
        var method: UInt16
        var flags: UInt16
    }

    let file: InputFile
    private var entries: [PartName: Entry] = [:]

    /// Reads the directory.
    init(_ file: InputFile) throws(FileRefusal) {
        self.file = file
        let directory = try ZIPDirectory(file)
        let bytes = try file.bytes(at: directory.start, count: directory.bytes)
        var starts: [(start: Int, end: Int)] = []
        var offset = 0
        for _ in 0..<directory.entries {
            guard let (name, entry, next) = Self.entry(bytes, at: offset), entry.compressedBytes <= directory.start,
                entry.start <= directory.start - entry.compressedBytes
            else { throw .damaged("its list of parts is broken") }
            // A local header has 30 bytes and the name.
            starts.append((entry.start, entry.start + 30 + name.count + entry.compressedBytes))
            offset = next
            if name.last == UInt8(ascii: "/") { continue }
            guard entries.updateValue(entry, forKey: PartName(name)) == nil else {
                throw .damaged("two of its parts have one name")
            }
        }
        try separate(starts, end: directory.start)
    }

    /// The part, whatever the case of its name.
    subscript(name: PartName) -> Entry? { entries[name] }

    /// Refuses parts that share bytes, as those of containers do that inflate to many times their size.
    private mutating func separate(_ starts: [(start: Int, end: Int)], end: Int) throws(FileRefusal) {
        let starts = starts.sorted { $0.start < $1.start }
        var limits: [Int: Int] = [:]
        for (offset, part) in starts.enumerated() {
            let limit = offset + 1 < starts.count ? starts[offset + 1].start : end
            guard part.end <= limit else { throw .damaged("its parts overlap") }
            limits[part.start] = limit
        }
        entries = entries.mapValues { entry in
            var entry = entry
            entry.limit = limits[entry.start] ?? end
            return entry
        }
    }

    /// The directory's entry there, and where the next one is.
    private static func entry(_ bytes: [UInt8], at offset: Int) -> (name: ArraySlice<UInt8>, Entry, next: Int)? {
        guard offset + 46 <= bytes.count, bytes.little(4, at: offset) == 0x0201_4B50 else { return nil }
        let nameEnd = offset + 46 + bytes.little(2, at: offset + 28)
        let extraEnd = nameEnd + bytes.little(2, at: offset + 30)
        let next = extraEnd + bytes.little(2, at: offset + 32)
        guard next <= bytes.count else { return nil }
        var entry = Entry(
            start: bytes.little(4, at: offset + 42), limit: 0, compressedBytes: bytes.little(4, at: offset + 20),
            checksum: UInt32(truncatingIfNeeded: bytes.little(4, at: offset + 16)),
            method: UInt16(truncatingIfNeeded: bytes.little(2, at: offset + 10)),
            flags: UInt16(truncatingIfNeeded: bytes.little(2, at: offset + 8)))
        guard entry.readLarge(bytes[nameEnd..<extraEnd], inflatedIsLarge: bytes.little(4, at: offset + 24) == .large)
        else { return nil }
        return (bytes[(offset + 46)..<nameEnd], entry, next)
    }
}

extension ZIPContainer.Entry {
    /// Takes from the extra field what does not fit 32 bits (ZIP64). It has only those numbers, in this order.
    fileprivate mutating func readLarge(_ extra: ArraySlice<UInt8>, inflatedIsLarge: Bool) -> Bool {
        guard inflatedIsLarge || compressedBytes == .large || start == .large else { return true }
        let bytes = Array(extra)
        var offset = 0
        while offset + 4 <= bytes.count {
            let end = offset + 4 + bytes.little(2, at: offset + 2)
            guard bytes.little(2, at: offset) == 1, end <= bytes.count else {
                offset = end
                continue
            }
            offset += 4
            func number() -> Int? {
                defer { offset += 8 }
                guard offset + 8 <= end else { return nil }
                let number = bytes.little(8, at: offset)
                return number < 0 ? nil : number
            }
            if inflatedIsLarge { _ = number() }
            if compressedBytes == .large {
                guard let value = number() else { return false }
                compressedBytes = value
            }
            if start == .large {
                guard let value = number() else { return false }
                start = value
            }
            return true
        }
        return false
    }
}
