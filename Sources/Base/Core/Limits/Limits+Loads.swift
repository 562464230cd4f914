extension Limits {
    /// Bytes that one principal's uncommitted loads may have staged: in its own agency's datasets, and in others.
    package static let ownersStagedBytes: UInt64 = 64 << 30, stagedBytes: UInt64 = 1 << 30
    /// Uncommitted loads of one principal. A further one ends the one that has been idle for longest.
    package static let stagingLoads: Int = 16
    /// Log time without a batch after which an uncommitted load is abandoned.
    package static let loadIdleMilliseconds: Int64 = 3_600_000
    /// Log time for which a load's outcome is kept.
    package static let loadOutcomeMilliseconds: Int64 = 86_400_000
    /// Rows and bytes of a load that the entry of its commit applies, so that it needs no steps.
    package static let smallLoadRows: UInt64 = 2_048, smallLoadBytes: UInt64 = 1 << 20
    /// Erased keys that one load may bring back.
    package static let readmittedKeys: Int = 100
    /// Rejects in one answer to LOAD.
    package static let loadRejectsPage: Int = 1_000
    /// Log time for which no load brings an erased key back: a yearly file, with a month to spare.
    package static let erasedKeyMilliseconds: Int64 = 400 * 86_400_000
    /// Digests of keys in one SCAN. They take half a frame.
    package static let exceptedKeys: Int = 1 << 19
}
