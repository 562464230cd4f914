import CKhoPlatform

/// XXH3 with 128 bits and no seed (xxHash 0.8): some 0.2 µs for 512 bytes on a slow processor (2.0 GHz). Tells contents apart; no defence against intent.
package enum XXH3 {
    /// Of the first bytes followed by the second.
    package static func hash(_ first: borrowing RawSpan, _ second: borrowing RawSpan) -> UInt128 {
        var words: (UInt64, UInt64) = (0, 0)
        first.withUnsafeBytes { first in
            second.withUnsafeBytes { second in
                withUnsafeMutableBytes(of: &words) { words in
                    kho_xxh3(words.baseAddress?.assumingMemoryBound(to: UInt64.self), first.baseAddress, first.count, second.baseAddress, second.count)
                }
            }
        }
        return UInt128(words.0) << 64 | UInt128(words.1)
    }
}
