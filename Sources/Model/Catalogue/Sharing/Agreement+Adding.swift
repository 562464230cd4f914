import Core
import Records

/// The action `add`, which an agreement has by its own word, or because it once covered every field.
extension Agreement {
    /// The actions that it grants on its dataset. One that was whole has `add` while it needs that and can use it.
    package func actions(on dataset: Dataset) -> Actions {
        guard wasWhole, !allowsWriting(dataset.schema.mask, of: dataset),
            allowsWriting(dataset.requiredFields, of: dataset)
        else { return actions }
        return actions.union(.add)
    }

    /// Whether it alone lets its consumer write these fields, unique ones too.
    package func allowsWriting(_ written: FieldMask, of dataset: Dataset) -> Bool {
        guard actions.contains(.write), written.isSubset(of: fields) else { return false }
        let tellsOfValues =
            actions.contains(.probe) || (condition == nil && !actions.isDisjoint(with: [.scan, .count]))
        return dataset.indexes.map(\.uniqueFields).allSatisfy { unique in
            unique.intersection(written).isEmpty || (tellsOfValues && unique.isSubset(of: fields))
        }
    }

    /// Stays whole unless it loses a field or `write`. An `add` that only repeats what was shown is no change.
    mutating func keepAdding(of old: Agreement, on dataset: Dataset) {
        wasWhole =
            old.wasWhole && actions.contains(.write)
            && old.fields.intersection(dataset.schema.mask).isSubset(of: fields)
        if wasWhole, old.actions(on: dataset) != old.actions { actions.remove(.add) }
    }
}

extension Dataset {
    /// The fields that every record has.
    package var requiredFields: FieldMask { FieldMask(schema.fields.lazy.filter(\.required).map(\.id)) }
}

extension Actions {
    func expectScanForWatch() throws(CatalogueError) {
        guard contains(.watch), !contains(.scan) else { return }
        throw CatalogueError(path: "actions", message: "watch needs scan; grant both, or leave out watch")
    }

    func expectWriteForAdd() throws(CatalogueError) {
        guard contains(.add), !contains(.write) else { return }
        throw CatalogueError(path: "actions", message: "add needs write; grant both, or leave out add")
    }
}
