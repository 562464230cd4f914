import Core
import KhoClient
import Wire

/// A caller's scan, batch by batch. Belongs to one task, and ends at the node with its last copy.
///
/// With a condition or an order, a node may read far more than it returns. Each batch of such a scan passes the
/// caller's gate, if it has one, and nothing is read ahead.
struct CallerScan {
    let caller: Caller
    let dataset: DatasetID
    let selection: Selection
    /// The order; empty for key order.
    var order = ""
    /// The records that may still come; nil for all.
    var limit: Int?
    let batchRecords: Int
    let options: ReadOptions
    /// The token that continues after the last batch. Empty at the beginning and at the end.
    var token: [UInt8] = []
    /// Whether the scan fails when the caller's rights change, as `KhoScan.steadyBatches` does. A scan through a gate
    /// always does.
    var isSteady = true
    var isDownload = false
    /// Nil if each batch has the newest records.
    var moment: ScanMoment?
    /// Whether an earlier step of the same answer has passed the gate.
    var hasBegun = false
    /// What the node said about the last batch; nil before the first.
    var info: ReplyInfo?
    /// The iterator that reads ahead. Nil before the first batch, and for a scan through a gate.
    var stream: KhoScan.Batches.Iterator?

    /// The next batch; nil at the end. It is empty where the node has looked for a while and found nothing.
    mutating func next() async throws(KhoError) -> [ScanBatch.Row]? {
        guard limit != 0, info == nil || !token.isEmpty else { return nil }
        let rows: [ScanBatch.Row]?
        if let gate = caller.gate, !selection.filter.isEmpty || !order.isEmpty {
            let step = scan(limit: min(limit ?? .max, batchRecords)).singleBatches(behind: token)
            (rows, token, info) = try await gate.pass(hasBegun: hasBegun) { () throws(KhoError) in
                var batches = step.makeAsyncIterator()
                let rows = try await batches.next()
                return (rows, batches.token, batches.info)
            }
        } else {
            var batches = stream ?? openStream()
            stream = batches
            rows = try await batches.next()
            (token, info) = (batches.token, batches.info)
        }
        hasBegun = true
        limit? -= rows?.count ?? 0
        return rows
    }

    private func openStream() -> KhoScan.Batches.Iterator {
        let all = scan(limit: limit)
        return (isSteady ? all.steadyBatches(behind: token) : all.batches(behind: token)).makeAsyncIterator()
    }

    private func scan(limit: Int?) -> KhoScan {
        caller.client.scan(
            dataset, selection, order: order, limit: limit.map { UInt32($0) }, batchRecords: UInt16(batchRecords),
            options
        ).asDownload(isDownload).at(moment)
    }
}

extension Caller {
    /// One step of a count. It passes the caller's gate, if it has one.
    ///
    /// - Parameter hasBegun: as `QueryLimiter.pass` takes it.
    func countStep(
        _ dataset: DatasetID, _ selection: Selection, group: String, _ token: [UInt8], _ options: ReadOptions,
        hasBegun: Bool = false
    ) async throws(KhoError) -> Counted {
        func step() async throws(KhoError) -> Counted {
            try await client.countStep(dataset, selection, group: group, token, options)
        }
        guard let gate else { return try await step() }
        return try await gate.pass(hasBegun: hasBegun, step)
    }
}
