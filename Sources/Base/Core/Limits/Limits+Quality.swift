/// Inspections of quality.
extension Limits {
    /// Records that a node counts in one snapshot. A longer read keeps LMDB from reusing pages, and a thread of low
    /// priority may wait long for a processor.
    package static let questionRecords = 4_096
    /// Milliseconds after which a step of an inspection ends, so that its caller hears of the progress.
    package static let qualityStepMilliseconds = 250.0
    /// Inspections in progress on one node: each step takes a thread.
    package static let qualityJobs = 4
    /// Milliseconds without a request after which an inspection yields to a new one.
    package static let qualityIdleMilliseconds = 10_000.0
    /// Faults that `kho dataset check` lists, since a report is made in memory. More are only counted.
    package static let listedFaults = 100_000
    /// Codes for which `kho dataset check` remembers whether they are in their lists.
    package static let rememberedCodes = 200_000
}
