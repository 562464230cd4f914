import Inference
import KhoClient

extension CodeDigits {
    /// Asks how long the keys of the dataset and of its code lists are.
    /// Each code list needs its own request, which can delay the first batch by the client's deadline (10 s).
    ///
    /// - Parameter dataset: with its `importTerms`.
    package init(of dataset: DatasetDescription, by client: KhoClient) async {
        self.init()
        let terms = dataset.importTerms ?? ImportTerms()
        keys = terms.digits.whole
        parts = terms.digits.parts
        isNew = terms.isEmpty
        for (field, list) in dataset.schema.codeLists where list != dataset.id {
            lists[field] = try? await client.describeForImport(list).importTerms?.digits.whole
        }
    }
}
