import Core
import Records

/// How many digits the codes of a dataset have, if all are digits of one length: codes that are shorter have lost
/// zeros.
package struct CodeDigits: Equatable, Sendable {
    /// The length of the dataset's own keys; 0 if they have no one length.
    package var keys = 0
    /// The length of each part of the dataset's joined keys, in the key's order.
    package var parts: [Int] = []
    /// The length of the keys of a field's code list.
    package var lists: [FieldID: Int] = [:]
    /// The dataset has no records yet.
    package var isNew = false

    package init() {}

    func of(_ target: Reading.Target) -> Int {
        switch target {
        case .key: keys
        case let .field(field): lists[field.id] ?? 0
        case .none, .unknown: 0
        }
    }

    /// The one length of each part of these joined keys; empty unless all have equally many parts. 0 for a part without
    /// a leading zero: neighbouring keys share their first parts, so one length alone says little.
    package static func partLengths(_ keys: [[UInt8]]) -> [Int] {
        let split = keys.map(JoinedKey.parts)
        guard let count = split.first?.count, count > 1, split.allSatisfy({ $0.count == count }) else { return [] }
        return (0..<count).map { part in
            let codes = split.map { $0[part] }
            return codes.contains { $0.first == UInt8(ascii: "0") } ? commonLength(codes) : 0
        }
    }

    /// The one length of these keys; 0 if there is none.
    package static func commonLength(_ keys: some Sequence<[UInt8]>) -> Int {
        var length = 0
        for key in keys {
            guard key.allSatisfy({ $0 &- 0x30 < 10 }), length == 0 || key.count == length else { return 0 }
            length = key.count
        }
        return length
    }
}
