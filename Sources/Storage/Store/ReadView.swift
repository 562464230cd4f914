import Access
import Catalogue
import Core
import Glibc
import LMDB
import Records

/// A snapshot of the state: rights and records of one moment. Lives inside `StateStore.withReadView` and no longer.
package struct ReadView: ~Copyable {
    let reader: Reader
    let databases: Databases
    /// How far the log was applied in this snapshot.
    package let state: AppliedState
    let kept: KeptCatalogue
    let months: MonthTotals

    /// The catalogue of this snapshot.
    package var catalogue: Catalogue { kept.value }
    /// Its level. A caller in another module would copy the whole catalogue to read that.
    package var level: Level { kept.value.level }

    /// Looks a record up and calls with what the plan shows of it. Nil if there is none or the plan hides it: the same
    /// answer. About a microsecond.
    ///
    /// - Parameter place: where this record was found, for who looked for several together.
    package func get<T>(
        _ key: RawSpan, at place: RecordLocation = .unknown, through plan: AccessPlan, for action: Actions = .get, _ body: (borrowing MaskedRecord) -> T
    ) throws(StoreError) -> T? {
        Self.check(plan, state.policyIndex)
        guard plan.actions.contains(action) else { return nil }
        return try Self.get(reader.transaction, databases, key, place, through: plan, for: action, body)
    }

    /// The same for a key that is an array.
    package func get<T>(
        _ key: [UInt8], through plan: AccessPlan, for action: Actions = .get, _ body: (borrowing MaskedRecord) -> T
    ) throws(StoreError) -> T? {
        try get(key.span.bytes, through: plan, for: action, body)
    }

    // The transaction is a parameter, so that what is read from it is borrowed for the whole call.
    private static func get<T>(
        _ transaction: borrowing ReadTransaction, _ databases: Databases, _ key: RawSpan, _ place: RecordLocation, through plan: AccessPlan,
        for action: Actions,
        _ body: (borrowing MaskedRecord) -> T
    ) throws(StoreError) -> T? {
        // No key that is longer was ever written.
        guard key.byteCount <= Limits.recordKeyBytes else { return nil }
        do {
            guard let bytes = try transaction.get(databases.records, plan.dataset.rawValue, key, at: place.found) else { return nil }
            let view = try RecordView(bytes)
            try view.verify(key: key)
            guard let record = MaskedRecord(view, key: key, through: plan, for: action) else { return nil }
            return body(record)
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: plan.dataset) }
    }

    static func check(_ plan: AccessPlan, _ policyIndex: LogIndex) {
        invariant(plan.policyIndex == policyIndex, "a plan of policy \(plan.policyIndex) meets data of \(policyIndex)")
    }

    /// Where a scan begins: at a key or after it.
    package enum Start: Equatable, Sendable {
        case at([UInt8])
        case after([UInt8])
    }

    /// How a scan ended.
    package struct ScanEnd: Sendable {
        /// The last key examined, shown or not; nil if none was.
        package var lastKey: [UInt8]?
        /// Nothing is left in the range.
        package var isComplete: Bool
        /// The records that a scan of the dataset has passed, shown or not.
        var examined: Int = 0
    }

    /// Goes through a dataset's records in the order of their keys and calls with each that the plan shows, until `body` says
    /// false, the range ends, so many records were examined, or the step pauses (`StepPacer`).
    ///
    /// - Parameters:
    ///   - end: the first key no longer in the range; nil for the end of the dataset.
    ///   - prefix: only keys that begin so.
    package func scan(
        from start: Start, to end: [UInt8]? = nil, prefix: [UInt8] = [], through plan: AccessPlan, for action: Actions = .scan,
        examinedMax: Int, _ body: (_ key: RawSpan, _ record: borrowing MaskedRecord) -> Bool
    ) throws(StoreError) -> ScanEnd {
        Self.check(plan, state.policyIndex)
        guard plan.actions.contains(action) else { return ScanEnd(lastKey: nil, isComplete: true) }
        let dataset = Applier.key(plan.dataset, [])
        let low: [UInt8] =
            switch start {
            case let .at(key): key
            // The next possible key.
            case let .after(key): key + [0]
            }
        let first = dataset + (low.lexicographicallyPrecedes(prefix) ? prefix : low)
        var last: [UInt8]?
        if let end { last = dataset + end }
        return try Self.scan(
            reader.transaction, databases.records, from: first, to: last, prefix: dataset + prefix, through: plan, for: action, examinedMax: examinedMax,
            PauseCheck(self, isScan: true), body)
    }

    private static func scan(
        _ transaction: borrowing ReadTransaction, _ records: Database, from first: [UInt8], to last: [UInt8]?, prefix: [UInt8], through plan: AccessPlan, for action: Actions, examinedMax: Int,
        _ pause: PauseCheck, _ body: (_ key: RawSpan, _ record: borrowing MaskedRecord) -> Bool
    ) throws(StoreError) -> ScanEnd {
        var lastKey: [UInt8]?
        var examined = 0
        var pause = pause
        @inline(__always) func ended(isComplete: Bool) -> ScanEnd {
            ScanEnd(lastKey: lastKey, isComplete: isComplete, examined: examined)
        }
        /// Nil to go on.
        @inline(__always) func examine(_ whole: RawSpan, _ value: RawSpan) throws(RecordError) -> ScanEnd? {
            guard whole.starts(with: prefix), last.map({ whole.precedes($0) }) ?? true else { return ended(isComplete: true) }
            guard examined < examinedMax else { return ended(isComplete: false) }
            examined += 1
            let key = whole.extracting(4..<whole.byteCount)
            let view = try RecordView(value)
            try view.verify(key: key)
            var goOn = true
            if let record = MaskedRecord(view, key: key, through: plan, for: action) { goOn = body(key, record) }
            // Each page of a large record counts.
            if goOn, pause.isDue(after: 1 &+ value.byteCount >> 12, leaving: examinedMax &- examined) { goOn = false }
            if !goOn || examined == examinedMax { lastKey = key.withUnsafeBytes { [UInt8]($0) } }
            return goOn ? nil : ended(isComplete: false)
        }
        do {
            if transaction.readsPages {
                var cursor = try transaction.forwardCursor(Databases.recordsName)
                var more = try cursor.seek(first.span.bytes)
                while more {
                    if let end = try examine(cursor.key, cursor.value) { return end }
                    more = try cursor.next()
                }
            } else {
                let cursor = try transaction.cursor(records)
                var more = try cursor.seek(first.span.bytes)
                while more {
                    if let end = try examine(cursor.key, cursor.value) { return end }
                    more = try cursor.next()
                }
            }
            return ended(isComplete: true)
        } catch let error as LMDBError { throw .environment(error) } catch { throw .corruptRecord(dataset: plan.dataset) }
    }

    /// What administrators are told of a principal's access to a record, without its values.
    package func explain(principal: PrincipalID, dataset: DatasetID, key: [UInt8]?) throws(StoreError) -> Document? {
        guard let who = catalogue.principal(principal), let what = catalogue.dataset(dataset) else { return nil }
        let plan = AccessPlan.compile(for: who, dataset: what, in: catalogue, at: state.time)
        guard let key else { return Explanation.document(of: plan, dataset: what, catalogue: catalogue, record: nil, key: nil) }
        let whole = Applier.key(dataset, key)
        let bytes = try lmdbBorrowing(reader.transaction) { [databases] transaction throws(LMDBError) in
            try transaction.copied(databases.records, whole)
        }
        guard let bytes else { return Explanation.document(of: plan, dataset: what, catalogue: catalogue, record: nil, key: key) }
        do throws(RecordError) {
            let view = try RecordView(bytes.span.bytes)
            try view.verify(key: key.span.bytes)
            return Explanation.document(of: plan, dataset: what, catalogue: catalogue, record: view, key: key)
        } catch { throw .corruptRecord(dataset: dataset) }
    }

    /// Every dataset's number of records and digest, as kept with the data.
    package func figures() throws(StoreError) -> [(dataset: DatasetID, figures: DatasetStatistics)] {
        try DatasetStatistics.readAll(reader.transaction, databases).map { (dataset: $0.0, figures: $0.1) }
    }

    /// Those of one dataset.
    package func figures(of dataset: DatasetID) throws(StoreError) -> DatasetStatistics {
        try DatasetStatistics.read(reader.transaction, databases, dataset)
    }

    /// The membership in force as applied.
    package func membership() throws(StoreError) -> Membership {
        try AppliedState.readMembership(reader.transaction, databases)
    }
}

extension RawSpan {
    func starts(with prefix: [UInt8]) -> Bool {
        withUnsafeBytes { bytes in
            guard bytes.count >= prefix.count, !prefix.isEmpty, let base = bytes.baseAddress else { return prefix.isEmpty }
            return prefix.withUnsafeBytes { memcmp(base, $0.baseAddress!, $0.count) == 0 }
        }
    }

    func precedes(_ other: [UInt8]) -> Bool { withUnsafeBytes { $0.lexicographicallyPrecedes(other) } }
}
