import Access
import Catalogue
import Core
import LMDB
import Records

/// One import as a transaction. Its rows are staged where no reader sees them, and applied after its commit.
///
///     staging ─▶ committed ─▶ applying ─▶ [indexing ─▶ weeding] ─▶ done
///        └─────▶ abandoned ─▶ aborted
///
/// Invariants: no record changes before `committed`, and from there the load reaches `done` whatever its writer does.
/// A load has pieces only until it ends. At most one load of a dataset is between `applying` and `weeding`.
package struct Load: Equatable, Sendable {
    package enum Phase: UInt8, Sendable {
        case staging
        /// It waits for its first step.
        case committed
        case applying
        /// The rows of an exclusive load are written, and the nodes build its indexes.
        case indexing
        /// The rows of an exclusive load that repeat a unique value are removed again.
        case weeding
        case done
        /// Its pieces are being removed.
        case abandoned
        case aborted
    }

    /// The log index of its beginning.
    package let number: LogIndex
    package let principal: PrincipalID
    package let dataset: DatasetID
    package internal(set) var phase: Phase = .staging
    /// Whether the writer has the owner's rights. Only then do readers wait for it.
    let isOwners: Bool
    /// Another load of this dataset has committed since this one began: of this writer, or of the owner as this one is.
    var isOvertaken: Bool = false
    var omitsRows: Bool = false
    /// It fills an empty dataset whose indexes are built afterwards. Nobody else reads or writes there meanwhile.
    var isExclusive: Bool = false
    /// Whether all its rows are deletions, so that it is taken where space is low.
    package internal(set) var onlyDeletes: Bool = true
    /// The log time of its last batch, or of its end.
    var touchedAt: LogTime
    /// `AccessPlan.encodedGrants` and `Dataset.shape` at its beginning. The commit needs the same.
    let grants: [UInt8], shape: [UInt8]
    /// `ErasedKeys.row` of the keys that it may bring back. They stay barred, so that an undo restores the bar.
    var readmitted: [[UInt8]] = []
    /// The rows and bytes that were staged, and the rows that steps have passed.
    package internal(set) var rows: UInt64 = 0, bytes: UInt64 = 0, appliedRows: UInt64 = 0
    /// See `LoadVerb.Commit.sum`.
    var sum: UInt64 = 0
    /// The rows and bytes in `LoadKey.Section.waiting`.
    var waitingRows: UInt64 = 0, waitingBytes: UInt64 = 0
    package internal(set) var rejected: UInt32 = 0
    /// The log indexes of its commit, of its first step and of its last; 0 before them.
    package internal(set) var committedAt: LogIndex = LogIndex(0), startedAt: LogIndex = LogIndex(0)
    package internal(set) var endedAt: LogIndex = LogIndex(0)

    init(beginningAt entry: LogEntry, by plan: AccessPlan, in dataset: Dataset) {
        number = entry.index
        principal = plan.principal
        self.dataset = dataset.id
        isOwners = plan.isOwner
        touchedAt = entry.time
        grants = plan.encodedGrants
        shape = dataset.shape
    }

    var isActive: Bool { phase != .done && phase != .aborted }
    /// Whether it is committed and not done.
    var isRunning: Bool { phase == .committed || isStarted }
    /// Whether it may have changed records, and is not done.
    var isStarted: Bool { phase == .applying || phase == .indexing || phase == .weeding }
    var isSmall: Bool { Self.isSmall(rows: rows, bytes: bytes) }

    static func isSmall(rows: UInt64, bytes: UInt64) -> Bool {
        rows <= Limits.smallLoadRows && bytes <= Limits.smallLoadBytes
    }

    // MARK: Storage

    static let damage: StoreError = .corrupt(path: "loads", what: "a row of a load cannot be read")

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: 256)
        out.write(number.rawValue)
        out.write(principal.rawValue)
        out.write(dataset.rawValue)
        out.write(phase.rawValue)
        for flag in [isOwners, isOvertaken, omitsRows, isExclusive, onlyDeletes] { out.write(flag) }
        out.write(touchedAt.milliseconds)
        for count in [rows, bytes, appliedRows, sum, waitingRows, waitingBytes] { out.write(count) }
        out.write(rejected)
        for index in [committedAt, startedAt, endedAt] { out.write(index.rawValue) }
        // Conditions may name persons, and nothing needs them after the end.
        for part in [grants, shape] { out.write32(isActive ? part : []) }
        for row in readmitted where isActive { out.write16(row) }
        return out.bytes
    }

    private init(from reader: inout ByteReader) throws(DecodingError) {
        number = LogIndex(try reader.readUInt64())
        principal = PrincipalID(try reader.readUInt32())
        dataset = DatasetID(try reader.readUInt32())
        guard let phase = Phase(rawValue: try reader.readUInt8()) else { throw .invalid(at: 16, "unknown phase") }
        self.phase = phase
        isOwners = try reader.readBool()
        isOvertaken = try reader.readBool()
        omitsRows = try reader.readBool()
        isExclusive = try reader.readBool()
        onlyDeletes = try reader.readBool()
        touchedAt = LogTime(milliseconds: try reader.readInt64())
        rows = try reader.readUInt64()
        bytes = try reader.readUInt64()
        appliedRows = try reader.readUInt64()
        sum = try reader.readUInt64()
        waitingRows = try reader.readUInt64()
        waitingBytes = try reader.readUInt64()
        rejected = try reader.readUInt32()
        committedAt = LogIndex(try reader.readUInt64())
        startedAt = LogIndex(try reader.readUInt64())
        endedAt = LogIndex(try reader.readUInt64())
        grants = try reader.copiedBytes32()
        shape = try reader.copiedBytes32()
        while !reader.isAtEnd { readmitted.append(try reader.copiedBytes16()) }
    }

    init(decoding bytes: [UInt8]) throws(StoreError) {
        guard let load = try? bytes.reading({ reader throws(DecodingError) in try Load(from: &reader) }) else {
            throw Self.damage
        }
        self = load
    }

    /// Nil if there is no such load, or its outcome has expired.
    static func read(
        _ number: LogIndex, _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> Load? {
        for isActive in [true, false] {
            guard let bytes = try databases.loads.value(of: LoadKey.head(number, isActive: isActive), transaction)
            else { continue }
            return try Load(decoding: bytes)
        }
        return nil
    }

    /// The loads that have not ended, by number.
    static func active(
        _ transaction: borrowing some ReadableTransaction & ~Copyable, _ databases: Databases
    ) throws(StoreError) -> [Load] {
        try databases.loads.rows(LoadKey.active, transaction).map { row throws(StoreError) in
            try Load(decoding: row.value)
        }
    }
}

extension Dataset {
    /// All of the dataset that decides whether a row is taken, and what it becomes.
    var shape: [UInt8] {
        var out = ByteWriter()
        for field in schema.fields {
            out.write(field.id.rawValue)
            out.write(raw: [field.kind.rawValue, field.scale, field.required ? 1 : 0])
            out.write(field.codeList?.rawValue ?? 0)
            out.write(UInt32(field.maxBytes ?? 0))
        }
        for field in keyParts { out.write(field.rawValue) }
        return out.bytes
    }
}
