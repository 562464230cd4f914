/// How many digits a dataset's keys have, if all are digits of one length. A shorter code in a file has lost zeros.
package struct KeyDigits: Equatable, Sendable {
    /// The length of the keys; 0 if they have no one length.
    package var whole: Int = 0
    /// The same for each part of joined keys; empty unless all have equally many. 0 for a part without a leading zero:
    /// neighbouring keys share their first parts, so one length alone says little.
    package var parts: [Int] = []

    /// The lengths of a sample.
    package init(of keys: [[UInt8]] = []) {
        whole = Self.commonLength(keys)
        let split = keys.lazy.map(KeyJoining.parts)
        guard let count = split.first?.count, count > 1 else { return }
        let all = Array(split)
        guard all.allSatisfy({ $0.count == count }) else { return }
        parts = (0..<count).map { part in
            let codes = all.map { $0[part] }
            return codes.contains { $0.first == UInt8(ascii: "0") } ? Self.commonLength(codes) : 0
        }
    }

    private static func commonLength(_ keys: [[UInt8]]) -> Int {
        let length = keys.first?.count ?? 0
        return keys.allSatisfy { $0.count == length && $0.allSatisfy { $0 &- 0x30 < 10 } } ? length : 0
    }
}
