import Core

/// The writing of the log.
extension Limits {
    /// Milliseconds between two checks of the folder and its free space.
    static let disclosureCheckMilliseconds: UInt64 = 1_000
    /// Bytes of lines after which the free space is checked sooner.
    static let disclosureCheckBytes = 1 << 20
    /// Free bytes below which `counts` wait in memory, so that they do not fail the log on a full disk.
    static let disclosureCountsFreeBytes = 4 << 20
    /// Bytes of a `LineJournal`, some 600 lookups, and of the largest batch that goes into it.
    package static let disclosureJournalBytes: Int = 256 << 10, disclosureJournalBatchBytes: Int = 8 << 10
    /// Marks that wait in memory, some 100 KB each at most. Older ones are made again from the files.
    static let disclosureHeldMarks = 16
    /// Bytes of a buffer of lines that are kept after a large batch.
    static let disclosureBufferBytes = 1 << 20
    /// Milliseconds by which two clocks may differ and agree: well above the 5 s by which an idle log's time lags.
    static let disclosureClockToleranceMilliseconds: UInt64 = 60_000
    /// Milliseconds after which a jump that the only voter's clock shares is taken for a correction.
    static let disclosureClockHoldMilliseconds: Int64 = 3_600_000
}

/// The summaries of closed files.
extension Limits {
    /// Bytes of lines that are compressed together, and that a search reads for one of them: about 2 ms.
    package static let disclosureBlockBytes: Int = 1 << 20
    /// Milliseconds in which `tidy` begins further summaries, before it looks for files to compress again.
    static let summaryRoundMilliseconds: Double = 4_000
    /// Rows of the sums that one question about readers may have, some 200 bytes each.
    package static let readerRows: Int = 2_000_000
    /// Bytes of such sums that are inflated.
    static let readerSumsBytes: Int = 512 << 20
}
