import Catalogue
import Core
import LMDB

extension Applier {
    /// Counts a new description or schema as a change of the dataset, from level 3 on: portals harvest a dataset and
    /// its files again only when that time moves.
    ///
    /// - Parameter results: of the changes that `catalogue` has just taken.
    func noteChangedDatasets(_ results: [CatalogueResult], _ transaction: borrowing WriteTransaction) throws(StoreError)
    {
        guard catalogue.level >= .three else { return }
        for result in results where result.kind == .dataset && result.stored != nil {
            // The same entry may have deleted it again.
            guard let dataset = catalogue.dataset(code: result.code), catalogue.isToldOf(dataset.id) else { continue }
            try adjust(dataset.id, transaction) { _ in }
        }
    }
}
