import Glibc

extension RawSpan {
    /// Below zero, zero or above it: how these bytes stand to the others, byte by byte and the shorter first, which is the order of keys.
    package func order(_ other: borrowing RawSpan) -> Int {
        withUnsafeBytes { a in
            other.withUnsafeBytes { b in
                guard let one = a.baseAddress, let two = b.baseAddress else { return a.count - b.count }
                let order = memcmp(one, two, min(a.count, b.count))
                return order != 0 ? Int(order) : a.count - b.count
            }
        }
    }
}
