import AdminWire
import Store

/// What the live state still has of deleted data. A rewrite copies that.
struct Leftovers {
    private let store: StateStore

    /// A state that cannot be read shows none: it is reported as damage, and no rewrite of it succeeds.
    init(in store: StateStore) { self.store = store }

    /// Whether steps in the log are removing some.
    var areBeingRemoved: Bool {
        (try? store.withReadView { view throws(StoreError) in try view.isSweeping }) == true
    }

    func describe(in status: inout RewriteStatus) {
        try? store.withReadView { view throws(StoreError) in
            status.storesChanges = try view.changeBytes() > 0
            status.removals = try view.unfinishedRemovals().map {
                RewriteStatus.Removal(dataset: $0.dataset, percent: Int64($0.percent))
            }
        }
    }
}
