import Access
import Core
import Records
import Store
import Wire

/// When a batch of SCAN or WATCH is full. Bytes are those of its rows.
package struct BatchLimits {
    /// The batch ends with the row that reaches this number.
    package var rows: Int
    /// The batch ends with the row that reaches these bytes.
    package var softBytes: Int
    /// A row that would exceed these bytes is left out.
    private(set) var hardBytes: Int
    /// Whether a later step may have a larger `hardBytes`.
    private(set) var isProvisional: Bool = false

    /// - Parameters:
    ///   - rows: as the request has it; 0 for the default.
    ///   - headBytes: the bytes before the rows that count towards both limits.
    ///   - tailBytes: the bytes of the token or position after the rows.
    package init(rows: Int, batchBytes: Int, frameBytes: Int, headBytes: Int = 0, tailBytes: Int) {
        self.rows = rows == 0 ? 512 : min(rows, Limits.scanBatchRecords)
        softBytes = min(batchBytes, frameBytes / 2) - headBytes
        hardBytes = frameBytes - tailBytes - 64 - headBytes
    }

    /// Leaves the rows beyond these bytes to a later step.
    package mutating func deferRows(beyondBytes bytes: Int) {
        (hardBytes, isProvisional) = (min(hardBytes, bytes), true)
    }
}

/// The rows that a SCAN or a WATCH has collected for its next frame, with the receipt of their lines. Only `GatedRead`
/// fills and sends it. Owned by its request.
///
/// The rows are collected here and not in the outbox, so that no frame is open while a handler runs.
package final class RowBatch {
    // Nothing calls back while these change, so exclusivity is not checked for each row.
    @exclusivity(unchecked) var rows: ByteWriter = ByteWriter(capacity: 0)
    /// The rows with a record, and those with a key alone.
    @exclusivity(unchecked) package private(set) var counts: ReadCounts = ReadCounts()
    /// Why the last step left out the last row that it found; nil if it did not.
    @exclusivity(unchecked) package internal(set) var omission: Omission?
    /// Whether that row only needs a larger share of its limit, so that a later step can add it.
    @exclusivity(unchecked) package internal(set) var awaitsShare: Bool = false
    /// `LoggedRead.pauseAtLimit` of the last step.
    @exclusivity(unchecked) var pauseAtLimit: LogTime?
    @exclusivity(unchecked) var receipt: Receipt = Receipt()
    /// Whether the request has its `asked` line.
    @exclusivity(unchecked) var isQueryLogged: Bool = false
    /// The request that the rows were read for, and what was personal then.
    @exclusivity(unchecked) private var request: GatedRead.RequestID?
    @exclusivity(unchecked) private var personal: (fields: FieldMask, hasKeys: Bool) = (.none, false)

    /// Creates the empty batch of a new request.
    package init() {}

    /// The number of rows.
    package var count: Int { Int(counts.records + counts.notFound) }
    /// Bytes of the rows.
    package var bytes: Int { rows.count }
    /// Whether the request has lines in the log.
    package var isLogged: Bool { receipt.id != 0 }

    /// Whether the batch takes no more rows.
    package func isFull(by limits: BatchLimits) -> Bool { count >= limits.rows || bytes >= limits.softBytes }

    /// Whether other data is personal by this plan than when the rows were logged. They must be read again then.
    package func lacksLines(under plan: AccessPlan) -> Bool { count > 0 && personal != Self.personal(in: plan) }

    /// Returns where a scan continues whose last step has ended at this key.
    package func position(at key: [UInt8]) -> ReadView.Start { omission == nil ? .after(key) : .at(key) }

    /// Makes it the empty batch of a new request.
    func reset() {
        if bytes > 0 { removeAll() }
        (omission, awaitsShare, pauseAtLimit) = (nil, false, nil)
        (receipt, isQueryLogged, request) = (Receipt(), false, nil)
    }

    /// Begins a step. Throws if the lines of the rows so far do not cover this request and plan.
    func beginStep(of request: GatedRead.RequestID, under plan: AccessPlan) throws(ReadRefusal) {
        try check(belongsTo: request)
        guard !lacksLines(under: plan) else { throw .error(WireError(.internal)) }
        (self.request, personal) = (request, Self.personal(in: plan))
    }

    /// Throws if the batch was filled for another request.
    func check(belongsTo request: GatedRead.RequestID) throws(ReadRefusal) {
        guard self.request == nil || self.request == request else { throw .error(WireError(.internal)) }
    }

    private static func personal(in plan: AccessPlan) -> (fields: FieldMask, hasKeys: Bool) {
        (plan.personal?.fields ?? .none, plan.personal?.hasKeys ?? false)
    }

    /// Drops the rows. Their lines stay.
    package func removeAll() { (rows, counts) = (ByteWriter(capacity: 0), ReadCounts()) }

    /// Drops the rows, and lets the request have another `asked` line.
    package func restart() {
        removeAll()
        isQueryLogged = false
    }

    /// Appends a row's key, and returns the row's offset.
    func beginRow(_ key: RawSpan) -> Int {
        let offset: Int = rows.count
        rows.write(UInt16(key.byteCount))
        rows.write(raw: key)
        return offset
    }

    /// Appends a row of a SCAN, and returns its offset.
    @inline(__always)
    func appendScanRow(_ key: RawSpan, _ record: borrowing MaskedRecord, fields: FieldMask?) -> Int {
        let offset: Int = beginRow(key)
        rows.write32 { record.write(into: &$0, requested: fields) }
        return offset
    }

    /// Keeps the row at `offset` if it fits and `log` accepts it.
    @inline(__always)
    func endRow(at offset: Int, isFound: Bool, _ limits: BatchLimits, log: () -> Bool) -> RowIntake {
        let fits: Bool = rows.count <= limits.hardBytes
        // A row that is too large gets its line with a later step, or here if it ends the request.
        let isAllowed: Bool = !fits && (limits.isProvisional || offset > 0) || log()
        guard fits, isAllowed else {
            omission = isAllowed ? .tooLarge : .limitReached
            rows.bytes.removeSubrange(offset...)
            return .refused
        }
        if isFound { counts.records += 1 } else { counts.notFound += 1 }
        return isFull(by: limits) ? .last : .more
    }
}
