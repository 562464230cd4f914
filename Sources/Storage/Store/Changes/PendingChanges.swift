import Core
import Glibc
import LMDB
import Records

/// The changes of the entry at hand (`StoredChange`), collected while its operations are judged: the old records are
/// still there then. Those of a refused batch are dropped by the next entry that has any. Keeps its memory.
struct PendingChanges {
    /// The index of the entry whose changes these are.
    private(set) var index = LogIndex(0)
    private var bytes: [UInt8] = []
    /// Each change's dataset, and where the change ends in `bytes`.
    private var ends: [(dataset: DatasetID, end: Int)] = []
    private var key = ByteWriter(capacity: 10), value = ByteWriter(capacity: ChangeRow.bytesMax)

    /// Adds a change unless all values stay as they are.
    ///
    /// - Parameters:
    ///   - old: a record whose structure was checked; empty if there is none. Likewise `new`.
    mutating func add(
        key: RawSpan, from old: RawSpan, to new: RawSpan, _ target: Applier.WriteTarget, at index: LogIndex
    ) {
        var what = (old.isEmpty ? 0 : StoredChange.wasThere) | (new.isEmpty ? 0 : StoredChange.isThere)
        var (bits, bitBytes) = (InlineArray<32, UInt8>(repeating: 0), 0)
        let deciding = target.deciding
        if !old.isEmpty, !new.isEmpty {
            let existing = target.schema.mask
            Self.forEachDifference(old, new) { number in
                let field = FieldID(rawValue: number)
                guard existing.contains(field) else { return }
                bitBytes = Int(number >> 3) + 1
                bits[bitBytes - 1] |= 1 &<< UInt8(number & 7)
                if deciding.contains(field) { what |= StoredChange.decidingDiffer }
            }
            guard bitBytes > 0 else { return }
        }
        if self.index != index {
            self.index = index
            bytes.removeAll(keepingCapacity: true)
            ends.removeAll(keepingCapacity: true)
        }
        // Deciding fields take less than their record.
        let most = 5 + bitBytes + key.byteCount + (deciding.isEmpty ? 0 : old.byteCount + new.byteCount)
        bytes.append(addingCapacity: most) { output in
            output.withUnsafeMutableBufferPointer { buffer, count in
                var out = Output(buffer: UnsafeMutableRawBufferPointer(buffer))
                out.write(what)
                out.write(UInt8(bitBytes))
                for position in 0..<bitBytes { out.write(bits[position]) }
                out.write(UInt16(key.byteCount))
                out.write(raw: key)
                if !old.isEmpty { out.write(deciding, of: old) }
                if old.isEmpty || what & StoredChange.decidingDiffer != 0 { out.write(deciding, of: new) }
                count = out.count
            }
        }
        ends.append((target.dataset, bytes.count))
    }

    /// The number of changes that the entry has so far.
    func count(at index: LogIndex) -> Int { self.index == index ? ends.count : 0 }

    /// Keeps only the first changes.
    mutating func truncate(to count: Int) {
        ends.removeLast(ends.count - count)
        bytes.removeLast(bytes.count - (ends.last?.end ?? 0))
    }

    /// Appends the changes to the database, and counts their rows into its statistics.
    ///
    /// - Returns: the number of rows.
    mutating func store(
        at time: LogTime, link: UInt32?, in database: Database, _ statistics: inout DatasetStatistics,
        _ transaction: inout WriteTransaction
    ) throws(LMDBError) -> Int {
        let headBytes: Int = ChangeRow.headBytes + (link == nil ? 0 : ChangeRow.linkBytes)
        var (start, part) = (0, UInt16(0))
        for position in ends.indices {
            let (dataset, end) = ends[position]
            if position + 1 < ends.count, ends[position + 1].dataset == dataset,
                headBytes + ends[position + 1].end - start <= ChangeRow.bytesMax
            {
                continue
            }
            ChangeRow.Position(index: index.rawValue, part: part).write(over: &key)
            let (key, bytes) = (key.bytes, bytes)
            ChangeRow.write(
                bytes.span.bytes.extracting(start..<end), key: key.span.bytes, time, dataset, link: link, over: &value)
            let value = value.bytes
            try transaction.put(database, key, value, appending: true)
            statistics.add(key: key.span.bytes, value: value.span.bytes)
            (start, part) = (end, part + 1)
        }
        return Int(part)
    }

    /// Calls with the number of each field that has another value, ascending.
    @inline(__always)
    private static func forEachDifference(_ old: RawSpan, _ new: RawSpan, _ body: (UInt16) -> Void) {
        var (a, b) = (Values(of: old), Values(of: new))
        while !a.isAtEnd || !b.isAtEnd {
            let field = min(a.field, b.field)
            if a.entry != b.entry || !isSame(old.extracting(a.content), new.extracting(b.content)) { body(field) }
            if a.field == field { a.advance(in: old) }
            if b.field == field { b.advance(in: new) }
        }
    }

    /// Compares two spans of equal length.
    @inline(__always)
    private static func isSame(_ a: RawSpan, _ b: RawSpan) -> Bool {
        a.withUnsafeBytes { a in
            b.withUnsafeBytes { b in
                guard let first = a.baseAddress, let second = b.baseAddress else { return true }
                return memcmp(first, second, a.count) == 0
            }
        }
    }
}

/// Steps through the fields of a record that have a value, so that null and missing are alike.
private struct Values {
    /// The field's entry in the table, as one number; `.max` at the end.
    private(set) var entry = UInt64.max
    private(set) var content: Range<Int>
    private var next = RecordLayout.headerBytes
    private let tableEnd: Int

    var isAtEnd: Bool { entry == .max }
    var field: UInt16 { UInt16(truncatingIfNeeded: entry >> 48) }

    @inline(__always)
    init(of record: RawSpan) {
        tableEnd = RecordLayout.headerBytes + Int(record.number(at: 2) as UInt16) * RecordLayout.entryBytes
        content = tableEnd..<tableEnd
        advance(in: record)
    }

    @inline(__always)
    mutating func advance(in record: RawSpan) {
        while next < tableEnd {
            entry = record.number(at: next)
            next &+= RecordLayout.entryBytes
            let length = Int(Int32(truncatingIfNeeded: entry))
            guard length >= 0 else { continue }
            content = content.upperBound..<content.upperBound &+ length
            return
        }
        entry = .max
    }
}

/// Writes into a buffer that is large enough.
private struct Output {
    let buffer: UnsafeMutableRawBufferPointer
    var count = 0

    @inline(__always)
    mutating func write<T: FixedWidthInteger & BitwiseCopyable>(_ number: T) {
        buffer.storeBytes(of: number.bigEndian, toByteOffset: count, as: T.self)
        count &+= MemoryLayout<T>.size
    }

    @inline(__always)
    mutating func write(raw bytes: RawSpan) {
        let rest = UnsafeMutableRawBufferPointer(rebasing: buffer[count...])
        bytes.withUnsafeBytes { rest.copyMemory(from: $0) }
        count &+= bytes.byteCount
    }

    /// The count of these fields that have a value, their entries, and their content.
    mutating func write(_ fields: FieldMask, of record: RawSpan) {
        let start = count
        write(UInt8(0))
        guard !fields.isEmpty else { return }
        var rest = fields.count
        var values = Values(of: record)
        while rest > 0, !values.isAtEnd {
            if fields.contains(FieldID(rawValue: values.field)) {
                write(values.entry)
                buffer[start] += 1
                rest -= 1
            }
            values.advance(in: record)
        }
        (rest, values) = (Int(buffer[start]), Values(of: record))
        while rest > 0 {
            if fields.contains(FieldID(rawValue: values.field)) {
                write(raw: record.extracting(values.content))
                rest -= 1
            }
            values.advance(in: record)
        }
    }
}
