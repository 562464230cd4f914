import Core

extension DisclosureLog {
    package struct Options: Sendable {
        package var folder: String
        package var node: String
        /// The disk. It is called by the log's thread, and by those that call `tidy` and `missingMarks`.
        package var disk: any Disk = SystemDisk.shared
        /// Returns the time in milliseconds since 1970.
        package var wallClock: @Sendable () -> Int64 = { WallClock.now() }
        /// The clock by which a write counts as hanging.
        package var clock: @Sendable () -> MonotonicTime = { MonotonicTime.now() }
        /// With fewer free bytes on the folder's disk the condition is `lowSpace`.
        package var freeBytesMin = 0
        /// A file stays for so many days after its own.
        package var keepDays = 400
        package var fileBytesMax = Limits.disclosureFileBytes
        /// The bytes of lines in one member of a compressed file.
        package var blockBytes: @Sendable () -> Int = { Limits.disclosureBlockBytes }
        package var markSumsMax = Limits.disclosureMarkSums
        /// The size of a `LineJournal`. A file gets it, or another try, after each so many batches.
        package var journalBytes: Int = Limits.disclosureJournalBytes, batchesBeforeJournal: Int = 100
        /// The day of the node's state by the log time; nil without a state.
        package var stateDay: LocalDay?
        /// Asked, at the opening, what the node's state has of the log in the folder. It may be out of date.
        package var marked: @Sendable (_ log: UInt64, _ days: [LocalDay]) -> Marked = { _, _ in Marked() }
        /// Whether a log's last mark is of another node that is still a member. The folder then has a copy of that
        /// node's log, which is not continued.
        package var isOfOtherMember: @Sendable (DisclosureMark) -> Bool = { _ in false }
        /// Told that files of a log are not what was written, with a sentence that says how. Must not block.
        package var broken: @Sendable (_ log: UInt64, _ what: String) -> Void = { _, _ in }
        /// Told the file's new length after each durable batch, on the log's thread.
        package var wrote: @Sendable (_ file: LogFile, _ bytes: UInt64, _ time: Int64) -> Void = { _, _, _ in }

        package init(folder: String, node: String) { (self.folder, self.node) = (folder, node) }
    }

    /// What one snapshot of the state has of a log.
    package struct Marked: Sendable {
        package var last: DisclosureMark?
        /// What its marks have charged on the days that were asked for.
        package var charges: [DisclosureMark.AgreementUsage] = []

        package init() {}
    }

    /// Whether lines can be written.
    package enum Condition: UInt8, Sendable {
        case ready
        /// The disk has too little free space. Lines that were accepted are still written.
        case lowSpace
        /// A write or a sync has failed or hangs, or the folder is locked or cannot be written. The log tries again
        /// every second.
        case failed
    }

    /// Why the condition is not `ready`.
    package enum Trouble: Equatable, Sendable {
        case lowSpace
        case unwritable(DiskError)
        case inUse
        case failed(DiskError)
        case hangs
    }

    /// What the log reports for a node's status and metrics.
    package struct Metrics: Sendable {
        package var trouble: Trouble?
        /// The free space of the folder's disk, at most a second ago.
        package var freeBytes: Int?
        /// Keys of `read` lines since the opening, without those that were not found.
        package var records: UInt64 = 0
        /// `dropped` lines since the opening.
        package var dropped: UInt64 = 0
        package var syncs = TimeHistogram()
        /// Since when lines have had no mark in the cluster, in milliseconds since 1970.
        package var unmarkedSince: Int64?
        /// Whether files are missing, or were found changed in the last 24 hours.
        package var wasBroken = false
        /// The marked files that `checkFiles` has found absent or too short.
        package var missing: [LogFile] = []

        package init() {}
    }
}
