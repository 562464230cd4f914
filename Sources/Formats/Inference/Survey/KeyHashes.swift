import Core
import Records

/// The keys of a file as 64-bit hashes. Two keys may collide, so a match means "perhaps".
package struct KeyHashes: Equatable, Sendable {
    private var hashes: [UInt64] = []
    private var isSorted = true

    package init() {}

    package var count: Int { hashes.count }

    package mutating func insert(_ key: [UInt8]) { key.withUnsafeBytes { insert($0) } }

    package mutating func insert(_ key: UnsafeRawBufferPointer) {
        hashes.append(KeyExceptions.hash(key))
        isSorted = false
    }

    /// Sorts the hashes. Call it after the last key is added and before any lookup.
    package mutating func sort() {
        hashes.sort()
        isSorted = true
    }

    package func contains(_ key: [UInt8]) -> Bool { !hashes.isEmpty && key.withUnsafeBytes { contains($0) } }

    package func contains(_ key: UnsafeRawBufferPointer) -> Bool {
        KeyExceptions.has(KeyExceptions.hash(key), among: hashes)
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

    /// The parts that together let a scan leave out exactly these keys. Needs `sort` first.
    package func exceptions(of most: Int = Limits.exceptedKeys) -> [KeyExceptions] {
        var parts: [KeyExceptions] = []
        var rest = hashes[...]
        var first: UInt64 = 0
        while rest.count > most, case let last = rest[rest.startIndex + most - 1], last < .max {
            parts.append(KeyExceptions(range: first...last, hashes: Array(rest.prefix(most))))
            rest = rest.dropFirst(most).drop { $0 == last }
            first = last + 1
        }
        return parts + [KeyExceptions(range: first...UInt64.max, hashes: Array(rest.prefix(most)))]
    }
}

/// A key as 128 bits, for a caller that cannot read the file twice. No two keys of a file have the same digest.
struct KeyDigest: Hashable, Sendable {
    private let first, second: UInt64

    init(_ key: [UInt8]) {
        let first = key.withUnsafeBytes { KeyExceptions.hash($0) }
        self.first = first
        second = key.withUnsafeBytes { KeyExceptions.hash($0, from: first) }
    }
}
