import Core

/// Finds the numbers of objects without a search of the catalogue. It is derived from the objects, and is not stored.
struct ObjectIndex: Sendable {
    /// What objects are looked up by.
    enum Key: Hashable, Sendable {
        /// The code of an agency, a dataset or an agreement, as bytes.
        case code(ObjectKind, [UInt8])
        /// The code of a principal in its agency.
        case system(AgencyID, [UInt8])
        /// The principals of an agency.
        case principals(AgencyID)
        /// The agreements about a dataset.
        case agreements(DatasetID)
        /// Those of them with one consumer.
        case parties(DatasetID, Agreement.Consumer)
    }

    private var numbers: [Key: [UInt32]] = [:]

    /// The numbers of the objects with this key, ascending.
    subscript(key: Key) -> [UInt32] { numbers[key] ?? [] }

    /// Notes that an object was made, changed or removed.
    mutating func replace<Object: CatalogueObject>(_ old: Object?, by new: Object?) {
        guard let number = (old ?? new)?.number else { return }
        let (before, after) = (old?.lookupKeys ?? [], new?.lookupKeys ?? [])
        for key in before where !after.contains(key) {
            numbers[key]?.removeAll { $0 == number }
            if self[key].isEmpty { numbers[key] = nil }
        }
        for key in after where !before.contains(key) {
            let position = self[key].lastIndex { $0 < number }.map { $0 + 1 } ?? 0
            numbers[key, default: []].insert(number, at: position)
        }
    }
}

extension CatalogueObject {
    var lookupKeys: [ObjectIndex.Key] { [] }
}

extension Agency {
    var lookupKeys: [ObjectIndex.Key] { [.code(.agency, Array(code.utf8))] }
}

extension Principal {
    var lookupKeys: [ObjectIndex.Key] { [.system(agency, Array(code.utf8)), .principals(agency)] }
}

extension Dataset {
    var lookupKeys: [ObjectIndex.Key] { [.code(.dataset, Array(code.utf8))] }
}

extension Agreement {
    var lookupKeys: [ObjectIndex.Key] {
        [.code(.agreement, Array(code.utf8)), .agreements(dataset), .parties(dataset, consumer)]
    }
}
