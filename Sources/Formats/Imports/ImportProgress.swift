import Core
import Inference
import KhoClient
import Tabular

/// How far an import has come. Every record up to and including `line` is acknowledged or rejected.
package struct ImportProgress: Equatable, Sendable {
    /// What the import has done to the dataset, as far as it knows.
    package enum Effect: Sendable {
        /// Nothing: it has sent no write, or its load is not committed.
        case none
        /// The commit of its load has had no answer.
        case unknown
        /// Its load is committed, and takes effect whatever becomes of the import.
        case committed
        /// It has no load, so each batch has taken effect by itself.
        case batches
    }

    package var effect: Effect = .none
    /// The number of its load; nil if it has none.
    package var load: LogIndex?
    package var line = 0
    package var read = 0
    package var written = 0
    /// Those of `written` that had the file's values already.
    package var unchanged: Int = 0
    package var rejected = 0
    /// Those of `rejected` whose other edits were written although some conflict.
    package var partlyWritten: Int = 0
    /// The log index of the last write.
    package var index: UInt64 = 0
    /// The log index of the first write; nil before it.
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
    /// Erased keys that the owner brings back.
    package var readmitted: [[UInt8]] = []
    /// False for writes that are no import. They are sent as ordinary batches.
    package var isLoad: Bool = true
    /// The load that has begun before a query, or before a mirror's scan. It commits only if no other load of the writer
    /// has since, so that older rows never replace newer ones.
    package var begunLoad: RunningLoad?
    /// Gives each record's write, for a caller that has decided its kind and condition. No record is read then.
    package var plannedWrite: (@Sendable (MappedRecord) -> WriteOperation)?

    package init() {}
}

/// Is told the rejected lines and the progress of an import.
package protocol ImportJournal: AnyObject {
    func write(_ rejects: [Reject]) throws(FileError)
    func note(_ progress: ImportProgress)
}

/// What an import did.
package struct ImportSummary: Sendable {
    package var progress: ImportProgress
    package var milliseconds: Double
    package var rejects: RejectGroups
    /// The first records of a dry run that are not rejected.
    package var sample: [MappedRecord] = []
    /// Records that it rejected because others have their unique values.
    package var duplicates = 0
    /// The records that a mirror has removed; nil if it has removed none because a row's key is not readable.
    package var removed: Int?
    /// Whether a rejected row has no readable key, so that a mirror removes nothing.
    package var hasUnreadableKey: Bool = false
    /// The records of a mirror's surplus that have changed meanwhile, and stay.
    package var spared: [MirrorPlan.Surplus] = []
    /// See `ImportOptions.isPlan`. That of an import which writes has only the new rows of a file with versions.
    package var plan: ImportPlan = ImportPlan()

    package var recordsPerSecond: Double { milliseconds > 0 ? Double(progress.written) * 1_000 / milliseconds : 0 }
}

/// Why an import ended before the end of the file.
package enum ImportFailure: Error {
    case client(KhoError)
    case journal(FileError)
    case file(FileRefusal)

    /// How often an import of a file is tried while its load is outdated.
    package static let attemptsMax: Int = 5

    /// Whether nothing was written, and the import should begin again with a new description.
    package var isOutdatedLoad: Bool {
        if case .client(let error) = self { error.isNode(.loadOutdated) } else { false }
    }
}

/// Rejects counted by column and cause: one mistake is often made in every line.
package struct RejectGroups: Equatable, Sendable {
    package struct Group: Equatable, Sendable {
        package var column: String?
        package var message: String
        package var records: Int
        package var firstLine: Int
        /// `Reject.key` of that line.
        package var firstKey: String?
    }

    /// The groups, in order of first occurrence.
    package private(set) var groups: [Group] = []
    /// Rejects that were too many to be counted by their cause.
    package private(set) var others = 0
    /// Whether any has the rule `conflict`.
    package private(set) var hasConflicts: Bool = false
    /// Whether any has the rule `erased`.
    package private(set) var hasErased: Bool = false

    private static let groupsMax = 100

    package init() {}

    package mutating func add(_ reject: Reject) {
        if reject.rule == .conflict { hasConflicts = true }
        if reject.rule == .erased { hasErased = true }
        // The one message that speaks of another line.
        let message = reject.rule == .duplicateKey ? "an earlier line has the same key" : reject.message
        let position = groups.firstIndex { $0.message == message && $0.column == reject.column }
        if let position {
            groups[position].records += 1
        } else if groups.count < Self.groupsMax {
            groups.append(
                Group(column: reject.column, message: message, records: 1, firstLine: reject.line, firstKey: reject.key)
            )
        } else {
            others += 1
        }
    }
}
