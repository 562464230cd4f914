import Access
import Core
import Records
import Store

/// How far a consumer's copy has come.
package struct FeedPosition: Equatable, Sendable {
    /// `AccessPlan.rights` of everything that the copy was told.
    package var rights: UInt64
    /// The changes up to here are in the copy, or will be with the records that it still lacks.
    package var cursor: ChangeCursor
    /// Where a new copy goes on through the records; nil when it has been through all.
    package var records: ReadView.Start?
    /// The newest snapshot that the copy has rows of, which may be far after the cursor. A stored position may lack it.
    package var history: HistoryFingerprint?

    /// The index that a node must have applied to judge the position.
    package var newestIndex: LogIndex { max(cursor.index, history?.index ?? cursor.index) }

    package init(rights: UInt64, cursor: ChangeCursor, records: ReadView.Start?) {
        (self.rights, self.cursor, self.records) = (rights, cursor, records)
    }
}

/// The rows of one answer to WATCH, found in steps. Each step may have a snapshot of its own.
///
/// A new copy notes the log's index, goes through the records, and then through the changes since that index. A record
/// is always told as the step's snapshot has it. So a copy that has reached the end of a snapshot's changes equals a
/// SCAN of that snapshot: whatever changed after a record was told has a later change.
package struct Feed: Sendable {
    /// Why a step has ended.
    package enum End: Sendable {
        /// The copy equals the snapshot.
        case whole
        /// The reader takes no more.
        case full
        /// The step has examined as much as it may.
        case examined
    }

    package let prefix: [UInt8]
    package let fields: FieldMask?
    private let fromNow: Bool
    /// The position after the rows so far. It is nil until `beginAnewIfBroken`, if the consumer has none.
    package private(set) var position: FeedPosition?
    /// The answer starts a new copy.
    package private(set) var begins = false
    /// The keys that changes have put into this answer, each with the index of the snapshot that it was read in.
    private var told: [[UInt8]: LogIndex] = [:]

    package init(position: FeedPosition?, prefix: [UInt8] = [], fields: FieldMask? = nil, fromNow: Bool = false) {
        (self.position, self.prefix, self.fields, self.fromNow) = (position, prefix, fields, fromNow)
    }

    /// Starts a new copy unless the position is good in this snapshot. To be called before each step.
    ///
    /// - Returns: whether it did so. Then the rows of earlier steps must be dropped.
    package mutating func beginAnewIfBroken(
        through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> Bool {
        let (rights, end) = (plan.rights, ChangeCursor(endOf: view.state))
        let history = try HistoryFingerprint(of: view, for: plan.dataset)
        defer { position?.history = history }
        // Times of stored changes count only without a fingerprint: a recovery may have set the log's time back.
        if let position, position.rights == rights, position.cursor <= end, position.cursor.time <= end.time,
            try position.history?.isAncestor(of: view, for: plan.dataset) != false,
            try view.hasPassed(position.cursor) || position.history != nil,
            try view.canContinue(after: position.cursor, through: plan)
        {
            return false
        }
        position = FeedPosition(rights: rights, cursor: end, records: fromNow ? nil : .at([]))
        (begins, told) = (true, [:])
        return true
    }

    /// Skips the changes up to the cursor, which were found to hold nothing for this consumer.
    package mutating func skip(to cursor: ChangeCursor) {
        if let own = position?.cursor, own < cursor { position?.cursor = cursor }
    }

    /// Offers the next rows: each a record that the plan shows, or the key of one that it no longer shows.
    package mutating func step(
        through plan: AccessPlan, _ view: borrowing ReadView, examinedMax: Int,
        record: (_ key: RawSpan, borrowing MaskedRecord) -> RowIntake, removed: (_ key: RawSpan) -> RowIntake
    ) throws(StoreError) -> End {
        guard var position else { return .examined }
        defer { self.position = position }
        var intake = RowIntake.more
        if let start = position.records {
            let end = try view.scan(from: start, prefix: prefix, through: plan, examinedMax: examinedMax) {
                key, found in
                intake = record(key, found)
                return intake == .more
            }
            guard end.isComplete else {
                if let last = end.lastKey { position.records = intake == .refused ? .at(last) : .after(last) }
                return intake == .more ? .examined : .full
            }
            position.records = nil
        }
        var told: [[UInt8]: LogIndex] = [:]
        swap(&told, &self.told)
        defer { self.told = told }
        let now = view.state.position.index
        let isWhole = try view.changes(
            after: &position.cursor, prefix: prefix, fields: fields, through: plan, examinedMax: examinedMax
        ) { key, index throws(StoreError) in
            let copy = key.withUnsafeBytes { [UInt8]($0) }
            if let read = told[copy], index <= read { return .more }
            let shown = try view.get(key, through: plan, for: .scan) { record(key, $0) }
            if let shown { intake = shown } else { intake = removed(key) }
            if intake != .refused { told[copy] = now }
            return intake
        }
        return isWhole ? .whole : intake == .more ? .examined : .full
    }
}
