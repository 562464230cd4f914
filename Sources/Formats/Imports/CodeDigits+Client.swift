import Inference
import KhoClient

extension CodeDigits {
    private static let keysMax: UInt32 = 1_000

    /// Reads the first keys of the dataset and of its fields' code lists. Keys that the caller may not see are ignored.
    package init(of dataset: DatasetDescription, by client: KhoClient, context: RequestContext = RequestContext()) async
    {
        self.init()
        let keys = await Self.keys(of: dataset, client, context)
        self.keys = Self.commonLength(keys ?? [])
        parts = Self.partLengths(keys ?? [])
        isNew = keys?.isEmpty ?? false
        for field in dataset.schema.fields {
            guard let list = field.codeList, list != dataset.id, let described = try? await client.describe(list) else {
                continue
            }
            lists[field.id] = Self.commonLength(await Self.keys(of: described, client, context) ?? [])
        }
    }

    private static func keys(
        of dataset: DatasetDescription, _ client: KhoClient, _ context: RequestContext
    ) async -> [[UInt8]]? {
        guard dataset.actions.contains(.scan) else { return nil }
        var keys: [[UInt8]] = []
        let options = ReadOptions(fields: [], context: context)
        do {
            for try await record in client.scan(dataset.id, Selection(), limit: keysMax, options) {
                keys.append(record.key)
            }
        } catch { return nil }
        return keys
    }
}
