import Core

/// What a set of records adds up to, whatever their order: the sum modulo 2¹²⁸ of XXH3 (128 bits, no seed) over each key in the database, dataset number included,
/// followed by the record. Some 0.2 µs a record on a slow processor (2.0 GHz).
///
/// It finds what rot, a fault or a bug has changed, each time but one in 2¹²⁸. It is no defence against somebody who makes records with the same hash; nobody gains by them, since
/// what is compared are states that came of the same log.
package struct RecordsDigest: Hashable, Sendable, CustomStringConvertible {
    package private(set) var sum: UInt128

    /// That of no records.
    package init() { sum = 0 }

    package init(sum: UInt128) { self.sum = sum }

    /// That of one record.
    package init(key: RawSpan, record: RawSpan) { sum = XXH3.hash(key, record) }

    /// Of the records of both.
    package static func &+ (a: RecordsDigest, b: RecordsDigest) -> RecordsDigest { RecordsDigest(sum: a.sum &+ b.sum) }

    /// Of those of `a` without those of `b`, which must be among them.
    package static func &- (a: RecordsDigest, b: RecordsDigest) -> RecordsDigest { RecordsDigest(sum: a.sum &- b.sum) }

    /// 32 hexadecimal digits.
    package var description: String {
        let digits = String(sum, radix: 16)
        return String(repeating: "0", count: 32 - digits.utf8.count) + digits
    }
}
