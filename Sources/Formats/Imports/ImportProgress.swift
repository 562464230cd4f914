import Core
import Inference
import KhoClient
import Tabular

/// How far an import has come. Every record up to and including `line` is acknowledged or rejected.
package struct ImportProgress: Equatable, Sendable {
    package var line = 0
    package var read = 0
    package var written = 0
    /// Those of `written` that had the file's values already, perhaps from an interrupted attempt.
    package var unchanged: Int = 0
    package var rejected = 0
    /// Those of `rejected` whose other edits were written although some conflict.
    package var partlyWritten: Int = 0
    /// The log index of the last write.
    package var index: UInt64 = 0
    /// The log index of the first write; nil before it, and 0 if an interrupted run has not saved it.
    package var firstIndex: UInt64?

    package init() {}

    /// Widens the range of indexes by an acknowledged write.
    package mutating func noteWrite(at written: LogIndex) {
        firstIndex = min(firstIndex ?? .max, written.rawValue)
        index = max(index, written.rawValue)
    }
}

/// How a file is imported.
package struct ImportOptions: Sendable {
    /// Records that are written together; fewer where they are large.
    package var batchRecords = 512
    /// The most batches in flight.
    package var concurrency = 8
    /// The import fails after this time without an acknowledgement.
    package var timeout = Duration.seconds(60)
    /// Nothing is written, and only the rules that need no node are checked.
    package var isDryRun = false
    /// With `isDryRun`: each row is compared with its record, and the summary has the plan.
    package var isPlan: Bool = false
    /// A comparison ignores what a spreadsheet may lose of a value, as it always does with versions.
    package var isFromSpreadsheet: Bool = false
    /// An edited cell is written even if its value has changed since the download.
    package var overwrites: Bool = false
    /// Whether rows with a version have only their edited values, so that they cannot bring a record back.
    package var hasOnlyEdits: Bool = false
    /// `RowVersion.key` of all versions in the file.
    var downloadedKeys: Set<UInt32> = []
    /// Whether planned records are those of a file that also has unchanged rows.
    package var omitsRows: Bool = true
    /// The name of a code stands for that code.
    package var takesNames: Bool = false
    /// The keys of the file, which are codes too in a list that names itself.
    package var fileKeys: KeyHashes?
    /// A field that the file does not name becomes null, instead of staying as it is.
    package var isWhole = false
    /// For whom and why the import runs, for the disclosure log.
    package var context = RequestContext()
    /// Gives each record's write, for a caller that has decided its kind and condition. No record is read then.
    package var plannedWrite: (@Sendable (MappedRecord) -> WriteOperation)?

    package init() {}
}

/// Stores the rejected lines and the progress of an import.
package protocol ImportJournal: AnyObject {
    func write(_ rejects: [Reject]) throws(FileError)
    /// - Parameter isLast: nothing comes after it.
    func save(_ progress: ImportProgress, isLast: Bool) throws(FileError)
}

/// What an import did, including the interrupted runs that it resumes.
package struct ImportSummary: Sendable {
    package var progress: ImportProgress
    package var milliseconds: Double
    /// Records that this run wrote.
    package var writtenNow: Int
    package var rejects: RejectGroups
    /// The first records of a dry run that are not rejected.
    package var sample: [MappedRecord] = []
    /// Records that this run rejected because others have their unique values.
    package var duplicates = 0
    /// How many records at the start of a mirror's surplus are removed already.
    package var removed = 0
    /// See `ImportOptions.isPlan`. That of an import which writes has only the new rows of a file with versions.
    package var plan: ImportPlan = ImportPlan()

    package var recordsPerSecond: Double { milliseconds > 0 ? Double(writtenNow) * 1_000 / milliseconds : 0 }
}

/// Why an import ended before the end of the file.
package enum ImportFailure: Error {
    case client(KhoError)
    case journal(FileError)
    case file(FileRefusal)
}

/// Rejects counted by column and cause: one mistake is often made in every line.
package struct RejectGroups: Equatable, Sendable {
    package struct Group: Equatable, Sendable {
        package var column: String?
        package var message: String
        package var records: Int
        package var firstLine: Int
    }

    /// The groups, in order of first occurrence.
    package private(set) var groups: [Group] = []
    /// Rejects that were too many to be counted by their cause.
    package private(set) var others = 0
    /// Whether any has the rule `conflict`.
    package private(set) var hasConflicts: Bool = false

    private static let groupsMax = 100

    package init() {}

    package mutating func add(_ reject: Reject) {
        if reject.rule == .conflict { hasConflicts = true }
        // The one message that speaks of another line.
        let message = reject.rule == .duplicateKey ? "an earlier line has the same key" : reject.message
        let position = groups.firstIndex { $0.message == message && $0.column == reject.column }
        if let position {
            groups[position].records += 1
        } else if groups.count < Self.groupsMax {
            groups.append(Group(column: reject.column, message: message, records: 1, firstLine: reject.line))
        } else {
            others += 1
        }
    }
}
