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
}
