import Compression
import Core
import JSON
import Records

/// How much was read, by day, dataset, system, officer and purpose.
///
/// A row's *key* is its day in four bytes, and then its five texts as the lines have them, each before a line feed. So
/// adding and merging decode nothing. Rows are in the order in which they first came.
package struct ReaderSums: Equatable, Sendable {
    /// What rows can be told apart by.
    package struct Parts: OptionSet, Sendable {
        package let rawValue: UInt8

        package init(rawValue: UInt8) { self.rawValue = rawValue }

        package static let dataset: Parts = Parts(rawValue: 1), principal: Parts = Parts(rawValue: 2)
        package static let officer: Parts = Parts(rawValue: 4), purpose: Parts = Parts(rawValue: 8)
        package static let day: Parts = Parts(rawValue: 32)
        package static let all: Parts = [.dataset, .principal, .officer, .purpose, .day]
    }

    /// One row. A part that was left out is empty, and so is an officer or a purpose that nobody stated.
    package struct Row: Equatable, Sendable {
        package let day: LocalDay
        package let dataset: String, principal: String, officer: String, purpose: String
        /// Records that showed personal data. One that was shown twice counts twice.
        package let persons: UInt64
        /// Questions by personal data, and personal keys that were not found.
        package let questions: UInt64
    }

    private struct Entry: Equatable {
        let start: Int, end: Int
        var persons: UInt64 = 0, questions: UInt64 = 0
    }

    private static let dayBytes: Int = 4, texts: Int = 5
    /// A time up to its hour: `2027-01-08T03`.
    private static let hourBytes: Int = 13

    private var keys: [UInt8] = []
    private var entries: [Entry] = []
    /// The index of an entry by the hash of its key, or by the next free number after that. Empty after decoding.
    private var indices: [NumberKey: Int] = [:]
    /// The key at hand; kept for its memory.
    private var key: [UInt8] = []
    private var lastHour: (text: [UInt8], day: LocalDay) = ([], LocalDay(rawValue: 0))

    package init() {}

    /// The number of rows.
    package var count: Int { entries.count }

    package static func == (a: ReaderSums, b: ReaderSums) -> Bool { a.keys == b.keys && a.entries == b.entries }

    // MARK: Adding

    /// Counts a line. Returns false if its time cannot be read.
    mutating func add(_ line: RawLine) -> Bool {
        let hour = UnsafeRawBufferPointer(rebasing: line.time.prefix(Self.hourBytes))
        if !lastHour.text.withUnsafeBytes(hour.hasSameBytes) || hour.isEmpty {
            guard let time = TimestampText.parse(String(decoding: line.time, as: UTF8.self)) else { return false }
            lastHour = (Array(hour), LocalDay(at: time))
        }
        // A count's second line, which names its only record, has no right.
        let isQuestion = line.isLookup || line.event.equals("asked") && !line.right.isEmpty
        let persons = line.isRead ? line.keyCount : 0
        let questions = line.isNotFound ? line.keyCount : isQuestion ? 1 : 0
        guard persons + questions > 0 else { return true }
        let bytesMax = line.dataset.count + line.principal.count + line.endUser.count + line.purpose.count
        key.removeAll(keepingCapacity: true)
        key.append(bytesMax: Self.dayBytes + bytesMax + line.node.count + Self.texts) { [day = lastHour.day] end in
            withUnsafeBytes(of: day.rawValue.bigEndian) { end.put($0) }
            end.put(line: line.dataset)
            end.put(line: line.principal)
            end.put(line: line.endUser)
            end.put(line: UnsafeRawBufferPointer(rebasing: line.purpose.prefix(line.isUnstated ? 0 : .max)))
            end.put(line: line.node)
        }
        addToKey(persons: UInt64(persons), questions: UInt64(questions))
        return true
    }

    /// Adds the rows of other sums, and leaves out their other parts.
    package mutating func add(_ other: ReaderSums, by parts: Parts = .all) { add(other, by: parts) { _, _, _ in true } }

    /// The same for the rows that are chosen by their day, dataset and node.
    mutating func add(
        _ other: ReaderSums, by parts: Parts,
        where isChosen: (LocalDay, _ dataset: UnsafeRawBufferPointer, _ node: UnsafeRawBufferPointer) -> Bool
    ) {
        other.keys.withUnsafeBytes { keys in
            for entry in other.entries {
                let day = Self.day(of: entry, in: keys)
                let ends = Self.ends(of: entry, in: keys)
                func text(_ index: Int) -> UnsafeRawBufferPointer {
                    UnsafeRawBufferPointer(rebasing: keys[ends[index] + 1..<ends[index + 1]])
                }
                guard isChosen(day, text(0), text(4)) else { continue }
                key.removeAll(keepingCapacity: true)
                key.append(bytesMax: entry.end - entry.start) { end in
                    withUnsafeBytes(of: parts.contains(.day) ? day.rawValue.bigEndian : 0) { end.put($0) }
                    for index in 0..<Self.texts {
                        if parts.rawValue >> index & 1 == 1 { end.put(text(index)) }
                        end.put(json: "\n")
                    }
                }
                addToKey(persons: entry.persons, questions: entry.questions)
            }
        }
    }

    private mutating func addToKey(persons: UInt64, questions: UInt64) {
        invariant(indices.count == entries.count, "decoded sums are only read")
        var number = key.withUnsafeBytes(\.hash64)
        while let index = indices[NumberKey(number)] {
            let range = entries[index].start..<entries[index].end
            if keys[range].withUnsafeBytes({ key.withUnsafeBytes($0.hasSameBytes) }) {
                entries[index].persons &+= persons
                entries[index].questions &+= questions
                return
            }
            number &+= 1
        }
        indices[NumberKey(number)] = entries.count
        entries.append(Entry(start: keys.count, end: keys.count + key.count, persons: persons, questions: questions))
        keys += key
    }

    // MARK: Reading

    /// The rows with most persons or questions, largest first. Equal ones are in the order of their keys.
    package func largest(_ most: Int = .max) -> [Row] {
        guard most > 0, !entries.isEmpty else { return [] }
        func size(_ entry: Entry) -> UInt64 { max(entry.persons, entry.questions) }
        let least = entries.map(size).sorted(by: >)[min(most, count) - 1]
        return keys.withUnsafeBytes { keys in
            let sorted = entries.filter { size($0) >= least }.sorted { a, b in
                guard size(a) == size(b) else { return size(a) > size(b) }
                return keys[a.start..<a.end].lexicographicallyPrecedes(keys[b.start..<b.end])
            }
            return sorted.prefix(most).map { entry in
                let ends = Self.ends(of: entry, in: keys)
                func text(_ index: Int) -> String {
                    let raw = keys[ends[index] + 1..<ends[index + 1]]
                    guard raw.contains(UInt8(ascii: "\\")) else { return String(decoding: raw, as: UTF8.self) }
                    return (try? JSONReader.document([0x22] + raw + [0x22], file: ""))?.string ?? ""
                }
                return Row(
                    day: Self.day(of: entry, in: keys), dataset: text(0), principal: text(1), officer: text(2),
                    purpose: text(3), persons: entry.persons, questions: entry.questions)
            }
        }
    }

    private static func day(of entry: Entry, in keys: UnsafeRawBufferPointer) -> LocalDay {
        LocalDay(rawValue: keys.loadUnaligned(fromByteOffset: entry.start, as: Int32.self).bigEndian)
    }

    /// The offset before the first text, and those of the line feeds. The key must have `texts` of them.
    private static func ends(of entry: Entry, in keys: UnsafeRawBufferPointer) -> SIMD8<Int> {
        var ends = SIMD8<Int>(repeating: entry.start + dayBytes - 1)
        var index = 1
        for offset in entry.start + dayBytes..<entry.end where keys[offset] == 0x0A {
            ends[index] = offset
            index += 1
        }
        return ends
    }

    // MARK: Bytes

    /// One member of gzip with, for each row: key bytes32 | persons u64 | questions u64.
    package func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: keys.count + 20 * count)
        for entry in entries {
            out.write(UInt32(entry.end - entry.start))
            out.write(raw: keys.span.bytes.extracting(entry.start..<entry.end))
            out.write(entry.persons)
            out.write(entry.questions)
        }
        var deflater = GzipDeflater(level: 1)
        return deflater.write(out.bytes, isLast: true)
    }

    /// Returns nil for damaged bytes. Nothing can be added to the result.
    package init?(decoding compressed: [UInt8]) {
        var stream = ZlibStream(inflating: .gzip)
        var rest = compressed[...]
        var outcome = ZlibStream.Outcome.progressed
        while outcome == .progressed, keys.count < Limits.readerSumsBytes {
            outcome = stream.step(&rest, appendingTo: &keys, bytesMax: 1 << 18).outcome
        }
        guard outcome == .ended, rest.isEmpty else { return nil }
        let bytes = exchange(&keys, with: [])
        keys.reserveCapacity(bytes.count)
        var reader = ByteReader(bytes.span.bytes)
        while !reader.isAtEnd {
            guard let length = try? reader.readCount32(minimumSize: 1), length >= Self.dayBytes else { return nil }
            let key = bytes[reader.position..<reader.position + length]
            do { _ = try reader.readSpan(length) } catch { return nil }
            guard key.dropFirst(Self.dayBytes).count(where: { $0 == 0x0A }) == Self.texts,
                let persons = try? reader.readUInt64(), let questions = try? reader.readUInt64()
            else { return nil }
            entries.append(Entry(start: keys.count, end: keys.count + length, persons: persons, questions: questions))
            keys += key
        }
    }
}

extension UnsafeRawBufferPointer {
    /// A hash for tables that compare the bytes too.
    var hash64: UInt64 { UInt64(truncatingIfNeeded: XXH3.hash(RawSpan(_unsafeBytes: self), RawSpan())) }
}

extension UnsafeMutablePointer<UInt8> {
    fileprivate mutating func put(_ bytes: UnsafeRawBufferPointer) {
        if let base = bytes.baseAddress { UnsafeMutableRawPointer(self).copyMemory(from: base, byteCount: bytes.count) }
        self += bytes.count
    }

    fileprivate mutating func put(line bytes: UnsafeRawBufferPointer) {
        put(bytes)
        put(json: "\n")
    }
}
