import Core

/// Narrows a scan to the keys that a file lacks, without naming the file's keys.
///
/// A key passes if its hash is in `range` and not among `hashes`. A file with more keys than one request takes is
/// divided into ranges.
///
///     first u64 | last u64 | count u32, hash u64 …
package struct KeyExceptions: Equatable, Sendable {
    package let range: ClosedRange<UInt64>
    /// Ascending, at most `Limits.exceptedKeys`.
    package let hashes: [UInt64]

    package init(range: ClosedRange<UInt64>, hashes: [UInt64]) {
        self.range = range
        self.hashes = hashes
    }

    /// Whether the key passes.
    package func admits(_ key: RawSpan) -> Bool {
        let hash = key.withUnsafeBytes { Self.hash($0) }
        return range.contains(hash) && !Self.has(hash, among: hashes)
    }

    /// Searches ascending hashes.
    package static func has(_ hash: UInt64, among hashes: [UInt64]) -> Bool {
        var low = 0
        var count = hashes.count
        while count > 1 {
            let half = count / 2
            if hashes[low + half] <= hash { low += half }
            count -= half
        }
        return count == 1 && hashes[low] == hash
    }

    /// Hashes by FNV-1a, then mixes as in MurmurHash3, so that keys which differ in their last digits lie apart.
    package static func hash(_ key: UnsafeRawBufferPointer, from offset: UInt64 = 0xCBF2_9CE4_8422_2325) -> UInt64 {
        var hash = offset
        for index in 0..<key.count { hash = (hash ^ UInt64(key[index])) &* 0x100_0000_01B3 }
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }

    package func encode(into out: inout ByteWriter) {
        out.write(range.lowerBound)
        out.write(range.upperBound)
        out.write(UInt32(hashes.count))
        for hash in hashes { out.write(hash) }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        let first = try reader.readUInt64()
        let last = try reader.readUInt64()
        let count = try reader.readCount32(minimumSize: 8)
        guard first <= last, count <= Limits.exceptedKeys else { throw .invalid(at: reader.position, "no exceptions") }
        var hashes: [UInt64] = []
        hashes.reserveCapacity(count)
        for _ in 0..<count {
            let hash = try reader.readUInt64()
            guard hash >= hashes.last ?? 0 else { throw .invalid(at: reader.position - 8, "hashes descend") }
            hashes.append(hash)
        }
        self.init(range: first...last, hashes: hashes)
    }
}
