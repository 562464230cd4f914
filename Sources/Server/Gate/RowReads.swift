import Access
import Core
import Reads
import Records
import Store
import Wire

/// SCAN and WATCH, which fill a `RowBatch` in one or more steps and then send it.
extension GatedRead {
    /// Throws if the batch is empty because its first row was left out.
    package func checkProgress(of batch: RowBatch) throws(ReadRefusal) {
        if batch.count == 0, let omission = batch.omission {
            batch.awaitsShare = false
            throw refusal(omission, batch.receipt, pausedUntil: batch.pauseAtLimit)
        }
    }

    // MARK: SCAN

    /// Adds the records that `search` finds from `start` on.
    ///
    /// - Parameter examinedMax: evaluated after the query is logged, so it may begin a step that pauses. A pause in the
    ///   search for the `QuerySubject` would name the wrong person, or none.
    /// - Parameter moment: has the records, if the view does not.
    package func fill(
        _ batch: RowBatch, for message: Scan, by search: inout QueryPlan, from start: ReadView.Start,
        limits: BatchLimits, examinedMax: @autoclosure () -> Int, at moment: ExportMoment? = nil,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) -> ReadView.ScanEnd {
        let (query, selection, fields) = (search.query, message.selection, message.preamble.fields)
        let exceptions = search.plan.isOwner && moment == nil ? message.exceptions : nil
        let read: LoggedRead? = try beginStep(of: batch, query, fields: fields, through: search.plan, view)
        defer { endStep(of: batch, read) }
        if let read { try logQuestion(message.paging, query, of: batch, isMirror: exceptions != nil, in: read, view) }
        (batch.omission, batch.pauseAtLimit) = (nil, read?.pauseAtLimit)
        func take(_ key: RawSpan, _ record: borrowing MaskedRecord) -> Bool {
            addRow(key, record, fields: fields, to: batch, limits, read)
        }
        let keys = (selection.from, selection.to, selection.prefix)
        do throws(StoreError) {
            if let exceptions {
                return try view.find(&search, from: start, keys: keys, examinedMax: examinedMax()) { key, record in
                    exceptions.admits(key) ? take(key, record) : true
                }
            }
            guard let moment else {
                return try view.find(&search, from: start, keys: keys, examinedMax: examinedMax(), take)
            }
            return try moment.find(&search, from: start, keys: keys, examinedMax: examinedMax(), beside: view, take)
        } catch { throw .store(error) }
    }

    /// Begins a step of a scan or a lookup. `endStep` must follow, also after an error, so that no row is ever in a
    /// batch without its ticket.
    @inline(__always)
    func beginStep(
        of batch: RowBatch, _ query: borrowing Query, fields: FieldMask?, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) -> LoggedRead? {
        try batch.beginStep(of: request, under: plan)
        guard !exchange(&batch.awaitsShare, with: false) else { throw gate.noShare }
        let named: FieldMask = query.fields
        let read: LoggedRead? = try admit(.scan, plan, asked: fields?.union(named), id: batch.receipt.id, view)
        if batch.rows.bytes.capacity == 0 { swap(&batch.rows, &gate.spareRows) }
        return read
    }

    @inline(__always)
    func endStep(of batch: RowBatch, _ read: LoggedRead?) {
        batch.receipt = gate.receipt(of: read, after: batch.receipt)
        holdErrors(for: batch.receipt)
        if batch.omission == .limitReached { batch.awaitsShare = gate.batch.limits.lacksShare }
    }

    /// Adds the request's `asked` line, if it needs one and has none yet.
    func logQuestion(
        _ paging: Paging, _ query: Query, of batch: RowBatch, isMirror: Bool = false, in read: LoggedRead,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        guard !batch.isQueryLogged else { return }
        let isAsked: Bool = read.personal.isAsked(by: paging.selection, query)
        guard isAsked || isMirror else { return }
        if !isAsked, let receipt = try logMirror(in: read, through: read.plan, view) {
            batch.receipt = receipt
        } else {
            try logQuery(paging, query, in: read, view)
        }
        batch.isQueryLogged = true
    }

    /// Adds and logs a row of a scan or a lookup. Returns whether the batch takes another.
    @inline(__always)
    func addRow(
        _ key: RawSpan, _ record: borrowing MaskedRecord, fields: FieldMask?, to batch: RowBatch, _ limits: BatchLimits,
        _ read: LoggedRead?
    ) -> Bool {
        let offset: Int = batch.appendScanRow(key, record, fields: fields)
        let intake: RowIntake = batch.endRow(at: offset, isFound: true, limits) {
            guard let read else { return true }
            return gate.batch.logRead(record, key: key, in: read)
        }
        return intake == .more
    }

    /// Sends the rows as a SCAN_BATCH, and empties the batch. Unless the scan is complete, `next` is sealed as its
    /// token, which is returned.
    @discardableResult
    package func send(
        _ batch: RowBatch, by paging: Paging, progress: ScanProgress, next: ReadView.Start, info: ReplyInfo,
        through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(ReadRefusal) -> [UInt8] {
        try batch.check(belongsTo: request)
        let token: [UInt8] = progress == .complete ? [] : paging.token(for: next, plan, view)
        let start: Int = outbox.frames.beginFrame(.scanBatch, stream: stream)
        var writer = ScanBatchWriter(info: info, into: &outbox.frames)
        writer.append(rows: batch.count, bytes: batch.rows.bytes, into: &outbox.frames)
        writer.end(progress: progress, token: token, into: &outbox.frames)
        if batch.rows.bytes.capacity <= 2 << 20 {
            batch.rows.bytes.removeAll(keepingCapacity: true)
            swap(&batch.rows, &gate.spareRows)
        }
        batch.removeAll()
        try endFrame(at: start, batch.receipt)
        if progress != .more, batch.isLogged { outbox.errorTickets[stream] = nil }
        return token
    }

    // MARK: WATCH

    /// Adds the feed's next rows. After `ReadRefusal.backlog` the feed is unchanged.
    package func fill(
        _ batch: RowBatch, from feed: inout Feed, limits: BatchLimits, examinedMax: Int, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) -> Feed.End {
        try batch.beginStep(of: request, under: plan)
        guard !exchange(&batch.awaitsShare, with: false) else { throw gate.noShare }
        let fields: FieldMask? = feed.fields
        let read: LoggedRead? = try admit(.watch, plan, asked: fields, id: batch.receipt.id, view)
        defer {
            batch.receipt = gate.receipt(of: read, after: batch.receipt)
            batch.awaitsShare = batch.omission == .limitReached && gate.batch.limits.lacksShare
        }
        if let read { try logPrefix(of: feed, batch, in: read) }
        (batch.omission, batch.pauseAtLimit) = (nil, read?.pauseAtLimit)
        do throws(StoreError) {
            return try feed.step(through: plan, view, examinedMax: examinedMax) { key, record in
                let offset: Int = batch.beginRow(key)
                batch.rows.write(found: record, fields: fields)
                return batch.endRow(at: offset, isFound: true, limits) {
                    guard let read else { return true }
                    return gate.batch.logRead(record, key: key, in: read)
                }
            } removed: { key in
                let offset: Int = batch.beginRow(key)
                batch.rows.write(false)
                return batch.endRow(at: offset, isFound: false, limits) {
                    guard let read else { return true }
                    return gate.batch.logMiss(key, in: read)
                }
            }
        } catch { throw .store(error) }
    }

    /// A prefix of personal keys tells of a person even if no row comes. A new copy gets an `asked` line for it. Later
    /// requests get none, but are refused at a limit whether or not there is a change.
    private func logPrefix(of feed: Feed, _ batch: RowBatch, in read: LoggedRead) throws(ReadRefusal) {
        guard read.personal.hasKeys, !feed.prefix.isEmpty, !batch.isQueryLogged, batch.count == 0 else { return }
        let isAllowed: Bool =
            feed.begins
            ? gate.batch.logQuery(Selection(prefix: feed.prefix), about: .none, in: read) : gate.batch.mayQuery(read)
        guard isAllowed else { throw gate.refusalOfCharge(pausedUntil: read.pauseAtLimit) }
        batch.isQueryLogged = feed.begins
    }

    /// Sends the rows as CHANGES, with the feed's position under the seal, and empties the batch.
    package func send(_ batch: RowBatch, of feed: Feed, isWhole: Bool, seal: PositionSeal, info: ReplyInfo)
        throws(ReadRefusal)
    {
        try batch.check(belongsTo: request)
        guard let position = feed.position else { throw .error(WireError(.internal)) }
        let start: Int = outbox.frames.beginFrame(.changes, stream: stream, info)
        Changes.encode(
            begins: feed.begins, rows: batch.count, batch.rows.bytes, isWhole: isWhole, position: seal.seal(position),
            into: &outbox.frames)
        batch.removeAll()
        try endFrame(at: start, batch.receipt)
    }
}
