import Inference
import KhoClient

extension CodeDigits {
    /// Asks how long the keys of the dataset's code lists are. It reads no record.
    ///
    /// - Parameter dataset: with its `importTerms`.
    package init(of dataset: DatasetDescription, by client: KhoClient) async {
        self.init()
        guard let terms = dataset.importTerms else { return }
        keys = terms.digits.whole
        parts = terms.digits.parts
        isNew = terms.isEmpty
        for (field, list) in dataset.schema.codeLists where list != dataset.id {
            lists[field] = (try? await client.describeForImport(list))?.importTerms?.digits.whole
        }
    }
}
