import Catalogue
import Core
import LMDB
import Synchronization

/// The one writer of a generation. Entries go into a transaction that stays open until `commit`: a page that many of them change is written once, and nobody sees any of it before.
///
/// `@unchecked Sendable` because only the apply thread uses it, to which LMDB binds the transaction, and an installation waits for it.
final class StateWriter: @unchecked Sendable {
    private let generation: Generation
    private let knownLevel: Level
    private var applier: Applier
    private var transaction: WriteTransaction?
    /// What readers see: where an error leads back to.
    private(set) var catalogue: KeptCatalogue
    private var state: AppliedState
    /// What readers take instead of decoding it. Any thread may use these two.
    let published: PublishedCatalogues
    let months: MonthTotals = MonthTotals()
    /// How far the `LocalBuild` is, for any thread.
    let progress: Mutex<(index: UInt32, records: UInt64)?> = Mutex(nil)

    /// What a commit has made visible.
    struct Commit {
        let state: AppliedState
        let level: Level
        /// The number of its transaction.
        let transaction: UInt64
        /// The steps of indexes among its entries.
        let indexSteps: Int
    }

    init(_ generation: Generation, catalogue: Catalogue, state: AppliedState, knownLevel: Level) {
        self.generation = generation
        self.knownLevel = knownLevel
        applier = Applier(catalogue: catalogue, state: state, in: generation, knownLevel: knownLevel)
        self.state = state
        let kept = KeptCatalogue(catalogue)
        self.catalogue = kept
        published = PublishedCatalogues(kept)
    }

    /// Applies entries that follow the last one. An outcome for each; nil for those without one. After an error nothing that was applied since the last commit is left.
    func apply(_ entries: [LogEntry], reportingLoadedRows: Bool = false) throws(StoreError) -> [CommandOutcome?] {
        try stage { applier, transaction throws(StoreError) in
            applier.reportsLoadedRows = reportingLoadedRows
            return try applier.apply(entries, &transaction)
        }
    }

    /// Runs the body in the open transaction, or in a new one.
    func stage<T>(_ body: (Applier, inout WriteTransaction) throws(StoreError) -> T) throws(StoreError) -> T {
        do throws(StoreError) {
            if transaction == nil {
                transaction = try lmdb { () throws(LMDBError) in try generation.environment.beginWrite() }
                applier.begin()
            }
            return try body(applier, &transaction!)
        } catch {
            abandon()
            throw error
        }
    }

    /// See `StateStore.stagedIndexEntries`.
    var stagedIndexEntries: Int { transaction == nil ? 0 : applier.stagedEntries }

    /// See `StateStore.hasIndexWork` and `preparedIndex`.
    var hasLocalWork: Bool { applier.hasLocalWork }
    var preparedIndex: UInt32? { applier.localBuild?.isPrepared == true ? applier.localBuild?.layout.index.id : nil }
    var isBuilding: Bool { applier.localBuild != nil }

    func endLocalWork() { applier.hasLocalWork = false }

    func publishProgress() {
        let now = applier.localBuild.map { (index: $0.layout.index.id, records: $0.progress) }
        progress.withLock { $0 = now }
    }

    /// Shows readers what was applied; nil if that was nothing. After an error nothing of it is left.
    func commit() throws(StoreError) -> Commit? {
        guard transaction != nil else { return nil }
        do throws(StoreError) {
            try applier.finish(&transaction!)
            var open: WriteTransaction?
            swap(&open, &transaction)
            guard let open else { return nil }
            let number = open.id
            // A checkpoint reads the two meta pages, of which this writes one.
            generation.writer.lock()
            defer { generation.writer.unlock() }
            let changed = applier.state.policyIndex == state.policyIndex ? nil : KeptCatalogue(applier.catalogue)
            if let changed { published.publish(changed) }
            months.forget(applier.addedMonths, at: applier.state.position.index)
            do throws(LMDBError) { try open.commit() } catch {
                if let changed { published.withdraw(changed) }
                throw .environment(error)
            }
            catalogue = changed ?? catalogue
            state = applier.state
            return Commit(
                state: state, level: catalogue.value.level, transaction: number, indexSteps: applier.stagedSteps)
        } catch {
            abandon()
            throw error
        }
    }

    /// Forgets what was applied since the last commit.
    private func abandon() {
        transaction = nil
        // A new one, as at a start: the same entries may come again, and no cache may remember them.
        applier = Applier(catalogue: catalogue.value, state: state, in: generation, knownLevel: knownLevel)
    }
}
