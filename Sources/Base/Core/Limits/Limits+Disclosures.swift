/// The disclosure log.
extension Limits {
    /// Bytes of a line with several keys. More keys go into further lines.
    package static let disclosureLineBytes = 64 << 10
    /// Bytes of lines that wait for the disk, on all event loops together. Beyond them logged requests wait.
    package static let disclosureBacklogBytes = 16 << 20
    /// Bytes after which a file is closed, so that one is compressed or hashed again in seconds.
    package static let disclosureFileBytes = 256 << 20
    /// Milliseconds after which a write or a sync counts as failed.
    package static let disclosureHangMilliseconds: UInt64 = 10_000
    /// Milliseconds of the clock that one `counts` line covers at most, and so between two marks.
    package static let disclosureCountsMilliseconds: Int64 = 600_000
    /// Sums in one mark, so that it stays a small entry of the replicated log.
    package static let disclosureMarkSums = 1_000
}
