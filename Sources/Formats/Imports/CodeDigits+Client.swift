import Inference
import KhoClient

extension CodeDigits {
    /// Asks how long the keys of the dataset and of its code lists are.
    /// Each code list needs its own request, which can delay the first batch by the client's deadline (10 s).
    ///
    /// - Parameter dataset: with its `importTerms`.
    package init(of dataset: DatasetDescription, by client: KhoClient, context: RequestContext = RequestContext()) async
    {
        self.init()
        let terms = await Self.terms(of: dataset, client, context)
        keys = terms.digits.whole
        parts = terms.digits.parts
        isNew = terms.isEmpty
        for (field, list) in dataset.schema.codeLists where list != dataset.id {
            guard let described = try? await client.describeForImport(list) else { continue }
            lists[field] = await Self.terms(of: described, client, context).digits.whole
        }
    }

    /// Nodes before release 0.7.0 tell none, so the first keys are read from them.
    private static func terms(of dataset: DatasetDescription, _ client: KhoClient, _ context: RequestContext) async
        -> ImportTerms
    {
        if let terms = dataset.importTerms { return terms }
        var (terms, keys) = (ImportTerms(), [[UInt8]]())
        guard dataset.actions.contains(.scan) else { return terms }
        let records = client.scan(dataset.id, Selection(), limit: 1_000, ReadOptions(fields: [], context: context))
        do { for try await record in records { keys.append(record.key) } } catch { return terms }
        (terms.digits, terms.isEmpty) = (KeyDigits(of: keys), keys.isEmpty)
        return terms
    }
}
