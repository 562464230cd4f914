/// Secondary indexes, orders and groups.
extension Limits {
    /// Indexes of one dataset: each makes its writes slower.
    package static let indexesPerDataset = 8
    /// Columns of one index.
    package static let indexColumns = 3
    /// Bytes of a text by which an index orders. Longer ones are told apart by their hash.
    package static let indexTextBytes = 96
    /// Bytes of a key in a dataset with indexes, so that an entry with three long texts is a key of LMDB.
    package static let indexedKeyBytes = 160
    /// Records, and their bytes, that one step of a build indexes.
    package static let indexStepRecords = 512, indexStepBytes = 1 << 20
    /// Steps that the leader proposes together. Two such rounds are in flight at most.
    package static let indexRoundSteps: Int = 8
    /// Ranges of an index that one request reads.
    package static let indexRanges = 1_024
    /// Groups in one answer to COUNT.
    package static let countGroups = 16_384
    /// Values beside null in one answer to COUNT by a field without a code list.
    package static let valueGroups: Int = 1_000
    /// Bytes of those values, which a node holds between the steps of the count.
    package static let valueGroupBytes: Int = 1 << 20
    /// Visible records that a batch of an ordered scan reads without an index. Each batch reads them all again.
    package static let sortedRecords: Int = 100_000
    /// The time that an event loop spends on such a batch. It bounds hidden records and reads from the disk.
    package static let sortMilliseconds: Int = 2_000
    /// Bytes of an index's longest column: a marker, the text, another marker and a hash.
    package static let indexColumnBytes: Int = indexTextBytes + 18
    /// Bytes of a key that a page token holds beside such a column.
    package static let sortedKeyBytes: Int = recordKeyBytes - indexColumnBytes
}
