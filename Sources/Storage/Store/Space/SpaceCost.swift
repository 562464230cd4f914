/// Upper bounds on the space that applying one or more commands takes in a state's file.
package struct SpaceCost: Equatable, Sendable {
    /// New records, index entries and changes, in pages that are only partly filled.
    package var addedBytes: Int
    /// Pages that split. After a sorted import or a snapshot all leaves are full, and every insertion splits one.
    package var splitBytes: Int
    /// Pages that are copied on write. The originals are free after the next checkpoint.
    package var copiedBytes: Int

    /// What any transaction may copy besides: `meta`, the list of free pages, and expiring sessions and changes.
    private static let transactionBytes: Int = 256 << 10

    package init(addedBytes: Int = 0, splitBytes: Int = 0, copiedBytes: Int = 0) {
        (self.addedBytes, self.splitBytes, self.copiedBytes) = (addedBytes, splitBytes, copiedBytes)
    }

    /// The bytes that stay in use in a state with so much data. A page that has split is half empty.
    package func growth(ofData dataBytes: Int) -> Int { addedBytes + min(splitBytes, dataBytes) }

    /// The free bytes that one transaction needs. It copies no page twice.
    package func peak(ofData dataBytes: Int) -> Int {
        growth(ofData: dataBytes) + min(copiedBytes, dataBytes) + Self.transactionBytes
    }

    /// Wraps around, as `-` does: only the differences of running totals have a meaning.
    package static func + (a: SpaceCost, b: SpaceCost) -> SpaceCost {
        SpaceCost(
            addedBytes: a.addedBytes &+ b.addedBytes, splitBytes: a.splitBytes &+ b.splitBytes,
            copiedBytes: a.copiedBytes &+ b.copiedBytes)
    }

    package static func - (a: SpaceCost, b: SpaceCost) -> SpaceCost {
        SpaceCost(
            addedBytes: a.addedBytes &- b.addedBytes, splitBytes: a.splitBytes &- b.splitBytes,
            copiedBytes: a.copiedBytes &- b.copiedBytes)
    }
}
