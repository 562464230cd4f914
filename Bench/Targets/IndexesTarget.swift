/// The target `kho` with one storage node and one query node, whose indexes are built on request.
@Conductor package final class IndexesTarget {
    /// The target, to be started, loaded and stopped like any other.
    package var target: any Target { kho }
    private let kho: KhoTarget

    /// - Parameter programs: the folder of `kho` and `khod`.
    package init(programs: String) throws { kho = try KhoTarget(programs: programs, storageNodes: 1, queryNodes: 1) }

    /// Whether the owner's loads go to a second dataset, which has the same fields and no index.
    package var loadsTwin: Bool {
        get { kho.loadsTwin }
        set { kho.loadsTwin = newValue }
    }

    /// Declares the first `count` indexes, and does not wait for them.
    package func declareIndexes(_ count: Int) async throws { try await kho.declareIndexes(count) }

    /// How many indexes the query node can use.
    package func readyIndexes() async throws -> Int { try await kho.readyIndexes() }
}
