import Core
import Records

/// What becomes of existing objects in the entry that raises the level.
extension Catalogue {
    /// Replaces each index of folding 1 by its twin, in the entry that raises the level to 4.
    package mutating func addTwins(at index: LogIndex) -> [CatalogueResult] {
        var results: [CatalogueResult] = []
        for old in datasets where old.indexes.contains(where: \.hasFirstFolding) {
            var dataset: Dataset = old
            dataset.indexes.removeAll(where: \.hasFirstFolding)
            dataset.indexes += zip(old.indexes.filter(\.hasFirstFolding), nextID...).map { $0.twin(id: $1) }
            guard let all = try? IndexSuccession.indexes(of: dataset, replacing: old) else {
                unreachable("dataset \(old.id) had replaced indexes below level 4")
            }
            dataset.indexes = all
            results.append(update(dataset, at: index))
        }
        return results
    }

    /// Notes which agreements allow whole records, when level 7 begins. Returns what the store must write.
    package mutating func noteWholeAgreements() -> [CatalogueResult] {
        var results: [CatalogueResult] = []
        for var agreement in agreements where agreement.state != .revoked && agreement.actions.contains(.write) {
            guard let dataset = dataset(agreement.dataset), agreement.allowsWriting(dataset.schema.mask, of: dataset)
            else { continue }
            agreement.wasWhole = true
            put(agreement)
            results.append(Self.stored(agreement, isNew: false, code: agreement.code))
        }
        return results
    }

    /// Protects the keys of all datasets, when level 8 begins. Returns what the store must write.
    package mutating func protectKeys() -> [CatalogueResult] {
        var results: [CatalogueResult] = []
        for var dataset in datasets where dataset.keySensitivity < dataset.leastKeySensitivity {
            dataset.protectKeys()
            put(dataset)
            results.append(Self.stored(dataset, isNew: false, code: dataset.code))
        }
        return results
    }
}
