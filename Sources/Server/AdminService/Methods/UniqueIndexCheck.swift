import Catalogue
import Core
import Records
import Store

/// Finds the times in which a change of a dataset's indexes would let duplicates in.
struct UniqueIndexCheck {
    /// The dataset before the change.
    let old: Dataset
    /// The numbers of its indexes that are built.
    let built: [UInt32]
    /// Whether a new index takes more than the step that the change itself makes.
    private let takesSteps: Bool

    init(_ old: Dataset, _ view: borrowing ReadView) throws(StoreError) {
        var built: [UInt32] = []
        for index in old.indexes where try view.status(of: index).isBuilt { built.append(index.id) }
        let records: UInt64 = try view.figures(of: old.id).records
        (self.old, self.built, takesSteps) = (old, built, records > Limits.indexStepRecords)
    }

    /// What the administrator is warned of. Throws if only a deleted field keeps a replaced index from staying.
    func warnings(for new: Dataset, isDryRun: Bool) throws(CatalogueError) -> [String] {
        let complete: [IndexDefinition] = new.indexes.filter { built.contains($0.id) }
        func isEnforced(_ index: IndexDefinition) -> Bool { complete.contains { $0.isAsStrict(as: index) } }
        let pending: [IndexDefinition] = new.listedIndexes.filter { $0.uniqueColumns > 0 && !isEnforced($0) }
        var warnings: [String] = []
        if !isDryRun, pending.contains(where: { !old.hasIndex($0.id) }) {
            warnings.append("a new unique index of \(new.code) accepts duplicates until it is built")
        }
        for index in new.indexes where index.isReplaced && !old.indexes.contains(index) {
            if old.indexes.contains(where: { $0.isTwin(of: index) }) { continue }
            warnings.append("the replaced index \(new.text(of: index)) stays in force until its successor is built")
        }
        for index in old.indexes where takesSteps && !new.hasIndex(index.id) && !isEnforced(index) {
            guard index.uniqueFields.isSubset(of: new.schema.mask), pending.contains(where: { $0.succeeds(index) })
            else { continue }
            throw CatalogueError(
                path: "removed",
                message: "the index \(old.text(of: index)) needs its fields until its successor is built; "
                    + "replace the index first, and delete the field when kho index list no longer shows it")
        }
        return warnings
    }
}
