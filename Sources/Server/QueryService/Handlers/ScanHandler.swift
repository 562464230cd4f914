import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// SCAN, batch by batch.
extension Answering {
    /// What a brief step may read by an index: ranges, entries out of key order, records, and bytes of rows.
    private static let brief = (ranges: 16, entries: 1_024, records: 128, bytes: 64 << 10)

    func beginScan(_ message: Scan, isBrief: Bool = false, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        // Another one has turned out to be long since it came. Brief steps that end in a partial batch must be few.
        if isBrief, !connection.expectsLookups {
            return connection.submit(
                Request(stream: stream, caller: request.caller, body: .scan(message), mustBeNewest: request.mustBeNewest))
        }
        guard let plan = plan(message.preamble.dataset, for: .scan, view, &plans),
            let position = position(message.token, of: message.paging, plan, view)
        else { return }
        connection.scans[stream]?.position = position
        if isBrief { worker.figures.briefScans += 1 }
        stepScan(isBrief: isBrief, view, &plans)
    }

    /// One batch. Rights are those of this snapshot: a right that has gone since the batch before ends the scan here.
    func stepScan(isBrief: Bool = false, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard var scan = connection.scans[stream] else { return }
        let message = scan.message
        guard let plan = plan(message.preamble.dataset, for: .scan, view, &plans),
            let question = question(message.paging, plan, view, &plans),
            var search = search(question, plan, scan.progress, view)
        else { return }
        let stepBegan = MonotonicTime.now()
        guard !search.lacksIndex else {
            note(search, of: message.selection, plan, &scan.progress, since: stepBegan, view)
            return connection.fail(stream, .noIndex)
        }
        if let partial = scan.partial, !partial.holds(in: view.state), partial.loggedRights != plan.rights {
            scan.position = partial.start
            scan.partial = nil
        }
        var read: LoggedRead?
        let fields = message.preamble.fields?.union(question.fields)
        if let personal = plan.personal, personal.isShown(by: fields) {
            guard let logged = beginLogged(.scan, plan, personal, asked: fields, id: scan.receipt.id, view) else { return }
            if !scan.isAsked, personal.isAsked(by: message.selection, question) {
                guard ask(message.paging, question, in: logged) else { return }
                scan.isAsked = true
            }
            read = logged
        }
        let partial = scan.partial
        let began = partial?.began ?? stepBegan
        let from = scan.position
        let asked = message.batchRecords == 0 ? 512 : min(Int(message.batchRecords), Limits.scanBatchRecords)
        let most = min(asked, scan.remaining ?? .max)
        let start = connection.out.beginFrame(.scanBatch, stream: stream)
        scan.mustBeNewest = basis.isNewest
        var writer = ScanBatchWriter(info: info(view, plan.schema.version, with: partial?.basis), into: &connection.out)
        let rowsPlace = connection.out.count
        if let partial { writer.append(rows: partial.rows, bytes: partial.bytes, into: &connection.out) }
        let soft = min(settings.batchBytes, connection.frameBytesMax / 2)
        let hard = connection.frameBytesMax - Limits.pageTokenBytes - 64
        // Why the batch has to leave out the last record that was found.
        var overflow: Lookup?
        let (connection, lines, selection) = (connection, worker.turnLines, message.selection)
        let hasFewRanges = search.paths.allSatisfy { $0.rangeCount <= Self.brief.ranges }
        var (examinedMax, bytesMax) = (isBrief ? settings.examinedMax : settings.examinedInStep(), soft)
        search.wantedRecords = most - (partial?.rows ?? 0)
        if isBrief {
            (search.raceEntries, search.readsDataset) = (Self.brief.entries, false)
            examinedMax = min(examinedMax, Self.brief.records * QueryPlan.recordCost + Self.brief.entries / 4)
            bytesMax = min(soft, Self.brief.bytes)
        }
        let end: ReadView.ScanEnd
        do throws(StoreError) {
            end = try view.find(
                &search, from: ReadView.Start(scan.position), keys: (selection.from, selection.to, selection.prefix),
                examinedMax: examinedMax
            ) { key, record in
                let place = connection.out.count
                writer.append(key: key, into: &connection.out) { record.write(into: &$0, requested: message.preamble.fields) }
                let isTooLarge = connection.out.count - start > hard
                // One that is too large gets its line with the next batch, or here if it ends the scan.
                var isAllowed = true
                if let read, !isTooLarge || writer.rows == 1 { isAllowed = lines.show(record, key: key, in: read) }
                if isTooLarge || !isAllowed {
                    overflow = isAllowed ? .tooLarge : .limitReached
                    connection.out.bytes.removeSubrange(place...)
                    writer.removedLast()
                    return false
                }
                return writer.rows < most && connection.out.count - start < bytesMax
            }
        } catch { return damaged(error, frame: start) }
        scan.receipt = receipt(of: read, after: scan.receipt)
        // A brief step that found no index says nothing of a long one.
        if !isBrief || search.effort.index != nil {
            note(search, of: selection, plan, &scan.progress, since: stepBegan, view)
        }
        if let overflow, writer.rows == 0 { return refuse(overflow, frame: start, scan.receipt) }
        if let last = end.lastKey { scan.position = overflow == nil ? .after(last) : .at(last) }
        let isFull = overflow != nil || writer.rows >= most || connection.out.count - start >= soft
        if request.beginsScan, message.mayBeLookup {
            connection.expectsLookups =
                search.effort.index != nil && (isFull || end.isComplete) && hasFewRanges
                && search.effort.entries <= Self.brief.entries && search.effort.records <= Self.brief.records
                && connection.out.count - start < Self.brief.bytes
        }
        if !isFull, !end.isComplete, !isTimeOver(since: began, partial?.basis) {
            scan.partial = PartialBatch(
                rows: writer.rows, bytes: Array(connection.out.bytes[rowsPlace...]), start: partial?.start ?? from,
                policyIndex: view.state.policyIndex, validUntil: plan.validUntil,
                loggedRights: scan.receipt.id == 0 ? nil : plan.rights, began: began, basis: basis.older(of: partial?.basis))
            connection.out.cancelFrame(at: start)
            connection.scans[stream] = scan
            return connection.submit(
                Request(
                    stream: stream, caller: request.caller, body: .scanStep(isPartial: true, message.preamble.consistency),
                    mustBeNewest: basis.isNewest))
        }
        scan.partial = nil
        scan.remaining = scan.remaining.map { $0 - writer.rows }
        scan.credit -= 1
        scan.isStepping = false
        plan.counts += scan.count(rows: writer.rows)
        finish(scan, writer, frame: start, isComplete: end.isComplete, plan, view)
    }

    private func finish(
        _ scan: ScanState, _ writer: ScanBatchWriter, frame start: Int, isComplete: Bool, _ plan: AccessPlan, _ view: borrowing ReadView
    ) {
        let progress: ScanProgress = isComplete ? .complete : scan.remaining == 0 ? .paused : .more
        let token = isComplete ? [] : token(scan.position, of: scan.message.paging, plan, view)
        writer.end(progress: progress, token: token, into: &connection.out)
        worker.requests.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: scan.askedAt))
        guard progress == .more else { return end(frame: start, scan.receipt) }
        guard send(frame: start, scan.receipt) else { return }
        connection.scans[stream] = scan
        connection.continueScan(stream)
    }
}

extension Scan {
    /// It has a question that is quickly parsed and planned.
    var mayBeLookup: Bool { !(selection.filter.isEmpty && order.isEmpty) && selection.filter.utf8.count <= 256 }
}

extension Request {
    fileprivate var beginsScan: Bool { if case .scanStep = body { false } else { true } }
}
