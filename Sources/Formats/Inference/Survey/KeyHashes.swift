/// The keys of a file as 64-bit hashes. Two keys may collide, so a match means "perhaps".
package struct KeyHashes: Equatable, Sendable {
    private var hashes: [UInt64] = []
    private var isSorted = true

    package init() {}

    package var count: Int { hashes.count }

    package mutating func insert(_ key: some Sequence<UInt8>) {
        hashes.append(Self.hash(key))
        isSorted = false
    }

    /// Sorts the hashes. Call it after the last key is added and before any lookup.
    package mutating func sort() {
        hashes.sort()
        isSorted = true
    }

    /// Not generic, since another module would then hash byte by byte through a protocol.
    package func contains(_ key: [UInt8]) -> Bool { contains(key[...]) }

    package func contains(_ key: some Sequence<UInt8>) -> Bool {
        let hash = Self.hash(key)
        var (low, high) = (0, hashes.count)
        while low < high {
            let middle = (low + high) / 2
            if hashes[middle] < hash { low = middle + 1 } else { high = middle }
        }
        return low < hashes.count && hashes[low] == hash
    }

    /// The hashes that occur more than once. Needs `sort` first.
    package var repeated: KeyHashes {
        var repeated = KeyHashes()
        for index in hashes.indices.dropFirst()
        where hashes[index] == hashes[index - 1] && repeated.hashes.last != hashes[index] {
            repeated.hashes.append(hashes[index])
        }
        return repeated
    }

    static func hash(_ key: some Sequence<UInt8>) -> UInt64 { KeyDigest.hash(key, from: KeyDigest.offset) }
}

/// A key as 128 bits, for a caller that cannot read the file twice. No two keys of a file have the same digest.
struct KeyDigest: Hashable, Sendable {
    private let first, second: UInt64

    fileprivate static let offset: UInt64 = 0xCBF2_9CE4_8422_2325

    init(_ key: [UInt8]) {
        first = Self.hash(key, from: Self.offset)
        second = Self.hash(key.reversed(), from: first)
    }

    /// Hashes by FNV-1a, then mixes as in MurmurHash3, so that keys which differ in their last digits lie apart.
    fileprivate static func hash(_ key: some Sequence<UInt8>, from offset: UInt64) -> UInt64 {
        var hash = key.reduce(offset) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }
}
