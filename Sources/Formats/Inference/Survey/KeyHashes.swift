/// The keys of a file as numbers of 64 bits: 8 bytes each. Two keys seldom have the same one, so what it says is "perhaps".
package struct KeyHashes: Equatable, Sendable {
    private var hashes: [UInt64] = []
    private var isSorted = true

    package init() {}

    package var count: Int { hashes.count }

    package mutating func insert(_ key: some Sequence<UInt8>) {
        hashes.append(Self.hash(key))
        isSorted = false
    }

    /// To be called when all are there, before the keys are asked for.
    package mutating func sort() {
        hashes.sort()
        isSorted = true
    }

    package func contains(_ key: some Sequence<UInt8>) -> Bool {
        let hash = Self.hash(key)
        var (low, high) = (0, hashes.count)
        while low < high {
            let middle = (low + high) / 2
            if hashes[middle] < hash { low = middle + 1 } else { high = middle }
        }
        return low < hashes.count && hashes[low] == hash
    }

    /// Those that come more than once. Only when they are sorted.
    package var repeated: KeyHashes {
        var repeated = KeyHashes()
        for place in hashes.indices.dropFirst()
        where hashes[place] == hashes[place - 1] && repeated.hashes.last != hashes[place] {
            repeated.hashes.append(hashes[place])
        }
        return repeated
    }

    private static func hash(_ key: some Sequence<UInt8>) -> UInt64 { KeyDigest.hash(key, from: KeyDigest.offset) }
}

/// A key as 128 bits, for who cannot look at the file a second time: no two keys of a file have the same.
struct KeyDigest: Hashable, Sendable {
    private let first, second: UInt64

    fileprivate static let offset: UInt64 = 0xCBF2_9CE4_8422_2325

    init(_ key: [UInt8]) {
        first = Self.hash(key, from: Self.offset)
        second = Self.hash(key.reversed(), from: first)
    }

    /// By FNV-1a, then mixed as in MurmurHash3, so that keys which differ in their last digits lie apart.
    fileprivate static func hash(_ key: some Sequence<UInt8>, from offset: UInt64) -> UInt64 {
        var hash = key.reduce(offset) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }
}
