import Wire

extension KhoError {
    /// Whether no index that the caller may use serves the scan's order, and the node cannot sort the selection
    /// (`NO_INDEX`). `DatasetSummary.orders` lists the orders that an index serves without a filter.
    public var isNoIndex: Bool {
        if case .node(let error) = self { error.number == WireError.noIndex.number } else { false }
    }

    /// Whether a write was refused because another record has its unique values (`DUPLICATE`). The node's error names
    /// the operation and the field. Nothing was written.
    public var isDuplicate: Bool {
        if case .node(let error) = self { error.number == WireError.duplicate.number } else { false }
    }

    /// The error of an ordered scan that cannot go on by its token. No key says where it is.
    static let orderedScanEnded = KhoError.node(
        WireError(
            .invalidToken,
            detail: "the dataset's fields or the caller's rights changed during an ordered scan: begin it again"))
}
