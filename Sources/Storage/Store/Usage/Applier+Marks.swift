import Core
import LMDB
import Records

extension Applier {
    /// Takes a mark if it continues its log's last one, so that a mark which is sent twice counts once.
    ///
    /// It may pass over files: a node whose oldest files are gone goes on from the last mark of a restored state, or
    /// from `Position.zero`, with the first file that it has.
    func take(
        _ mark: DisclosureMark, at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        // Releases of the earlier levels stop at such an entry.
        guard catalogue.level.logsDisclosures else { throw .unknownCommand(entry.index) }
        let lastKey = UsageRows.lastPositionKey(log: mark.log)
        var last = DisclosureMark.Position.zero
        if let value = try UsageRows.value(of: lastKey, transaction, databases) {
            last = try UsageRows.position(decoding: value)
        }
        guard mark.previous == last, mark.position > last else { return .catalogueChanged(["taken": false]) }

        var position = ByteWriter(capacity: 12)
        position.write(mark.position)
        try set(lastKey, to: position.bytes, in: .usage, &transaction)
        let stored = StoredMark(mark, time: entry.time)
        try set(UsageRows.markKey(log: mark.log, mark.position), to: stored.encoded(), in: .usage, &transaction)
        for sum in mark.usage { try add(sum, &transaction) }
        for sum in mark.agreements { try add(sum, ofLog: mark.log, &transaction) }
        if let newest = mark.agreements.map(\.day).max() {
            // By the earlier of two clocks, so that one which runs ahead does not end everybody's day.
            try forget([.charge], beforeEveOf: min(newest, LocalDay(at: entry.time.milliseconds)), &transaction)
        }
        return .catalogueChanged(["taken": true])
    }

    /// Stores gaps. One that is sent twice is stored once.
    func take(
        _ gaps: [KnownGap], at entry: LogEntry, _ transaction: inout WriteTransaction
    ) throws(StoreError) -> CommandOutcome {
        guard catalogue.level.knowsLogGaps else { throw .unknownCommand(entry.index) }
        for gap in gaps {
            let key: [UInt8] = UsageRows.key(.gap) { $0.write(gap.id) }
            let old: KnownGap? = try UsageRows.value(of: key, transaction, databases).map(UsageRows.gap)
            try set(key, to: gap.replacing(old).encoded(), in: .usage, &transaction)
        }
        return .written(entry.index)
    }

    private func add(_ sum: DisclosureMark.Usage, _ transaction: inout WriteTransaction) throws(StoreError) {
        let date = CalendarDate(day: sum.day.rawValue).components
        let key = UsageRows.monthKey(year: date.year, month: date.month, sum.key)
        let month = MonthTotals.number(year: date.year, month: date.month)
        if !addedMonths.contains(month) { addedMonths.append(month) }
        var counts = sum.counts
        if let old = try UsageRows.value(of: key, transaction, databases) {
            counts += try UsageRows.month(decoding: old).counts
        }
        try set(key, to: UsageRows.month(sum.key, counts), in: .usage, &transaction)
    }

    private func add(
        _ sum: DisclosureMark.AgreementUsage, ofLog log: UInt64, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        let key = UsageRows.chargeKey(day: sum.day, agreement: sum.agreement, log: log)
        var records = sum.records
        if let old = try UsageRows.value(of: key, transaction, databases) {
            records &+= try UsageRows.charge(decoding: old).records
        }
        try set(key, to: UsageRows.charge(sum.agreement, records), in: .usage, &transaction)
    }

    /// Removes rows whose keys begin with a day. Yesterday's stay, for a node whose midnight comes a little later.
    func forget(
        _ kinds: [UsageRows.Kind], beforeEveOf day: LocalDay, most: Int = .max, _ transaction: inout WriteTransaction
    ) throws(StoreError) {
        let eve = Int32(clamping: Int64(day.rawValue) - 1)
        for kind in kinds {
            let end = UsageRows.key(kind) { $0.write(eve ^ .min) }
            for row in try UsageRows.rows(UsageRows.key(kind), to: end, max: most, transaction, databases) {
                try set(row.key, to: nil, in: .usage, &transaction)
            }
        }
    }
}
