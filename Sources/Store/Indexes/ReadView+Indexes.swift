import Access
import Catalogue
import Core
import LMDB

/// Records that share the values of an index's unique columns: one portion of them, in the index's order.
package struct DuplicateKeys: Equatable, Sendable {
    package struct Pair: Equatable, Sendable {
        /// A record's key, and that of the record before it in the index, which has the same values.
        package let key: [UInt8], other: [UInt8]
    }

    /// All portions together have `IndexStatus.duplicates` pairs.
    package var pairs: [Pair] = []
    /// Where the next portion begins; nil after the last. It holds a record's values and key.
    package var position: [UInt8]?
}

extension ReadView {
    /// The status of an index. One that this snapshot does not have is neither built nor usable.
    package func status(of index: IndexDefinition) throws(StoreError) -> IndexStatus {
        try IndexStatus.read(index.id, reader.transaction, databases) ?? IndexStatus(phase: .dropped)
    }

    /// The index that the next `Command.indexStep` is for: a dropped one that still has entries, else the oldest that
    /// is not built. Nil if there is nothing to do.
    ///
    /// - Parameter isLowOnSpace: the disk is, or the map is not `Fullness.roomy`. Building waits then. This is the only
    ///   place that holds it back, since a step's bytes do not say whether it builds or clears.
    package func nextIndexWork(isLowOnSpace: Bool) throws(StoreError) -> UInt32? {
        let all = try IndexStatus.readAll(reader.transaction, databases)
        if let dropped = all.first(where: { $0.status.phase == .dropped }) { return dropped.index }
        return isLowOnSpace ? nil : all.first { $0.status.phase == .building }?.index
    }

    /// Calls with the key of each entry from `low` on and below `high`, until `body` says false. Each is verified by
    /// its checksum. Entries pass no mask: the caller answers for the range.
    ///
    /// - Parameters:
    ///   - low: begins with an index's `IndexKey.prefix`. Neither bound need be an entry's key.
    ///   - backwards: from the last entry of the range to the first.
    /// - Returns: whether `body` took all entries of the range.
    @discardableResult
    func walkEntries(
        from low: [UInt8], to high: [UInt8], backwards: Bool = false,
        _ body: (_ key: RawSpan) throws(StoreError) -> Bool
    ) throws(StoreError) -> Bool {
        try IndexEntries.walk(
            from: low.span.bytes, to: high.span.bytes, backwards: backwards, reader.transaction, databases, body)
    }

    /// The records that share unique values, among the next `examinedMax` entries. Nil unless the index is one of the
    /// plan's dataset, and the plan hides nothing of that.
    ///
    /// - Parameter position: of the portion before; empty for the first.
    package func duplicateKeys(
        in index: IndexDefinition, after position: [UInt8] = [], through plan: AccessPlan, examinedMax: Int
    ) throws(StoreError) -> DuplicateKeys? {
        Self.check(plan, state.policyIndex)
        guard plan.hidesNothing, let dataset = catalogue.dataset(plan.dataset), dataset.indexes.contains(index) else {
            return nil
        }
        let (layout, prefix) = (IndexKey(index, dataset.schema), IndexKey.prefix(of: index.id))
        var (found, last, examined) = (DuplicateKeys(), [UInt8](), 0)
        // From the position itself, which the next entry may be a duplicate of.
        let low = position.starts(with: prefix) ? position : prefix
        let isWhole = try walkEntries(from: low, to: IndexKey.end(ofPrefix: prefix)) { key throws(StoreError) in
            let (entry, unique) = (key.withUnsafeBytes { [UInt8]($0) }, try layout.uniqueBytes(of: key))
            if unique > 0, last.starts(with: entry[..<unique]) {
                let (own, other) = (try layout.parts(of: key).key, try layout.parts(of: last.span.bytes).key)
                found.pairs.append(.init(key: Array(entry[own]), other: Array(last[other])))
            }
            (last, examined) = (entry, examined + 1)
            return examined <= max(1, examinedMax)
        }
        found.position = isWhole ? nil : last
        return found
    }
}
