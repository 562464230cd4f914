/// A dictionary's key that is hashed by one multiplication, where SipHash takes 150 instructions.
///
/// Only for numbers that the node has chosen, such as handles and ids. A client could choose numbers that collide.
@usableFromInline package struct NumberKey: Hashable, Sendable {
    @usableFromInline let number: UInt64

    /// Creates the key of a number.
    @inlinable package init(_ number: some UnsignedInteger) { self.number = UInt64(number) }

    /// `Dictionary` calls this in place of `hash(into:)`, and takes the lowest bits.
    // swift-format-ignore: NoLeadingUnderscores
    @inlinable package func _rawHashValue(seed: Int) -> Int {
        let product = (number ^ UInt64(truncatingIfNeeded: seed)).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
        return Int(truncatingIfNeeded: product.high ^ product.low)
    }

    @inlinable package static func == (a: NumberKey, b: NumberKey) -> Bool { a.number == b.number }
}
