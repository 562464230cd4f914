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
    /// Ranges of an index that one request reads.
    package static let indexRanges = 1_024
    /// Groups in one answer to COUNT.
    package static let countGroups = 16_384
}
