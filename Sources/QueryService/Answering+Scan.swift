import Access
import Catalogue
import Core
import Records
import Store
import Wire

extension Answering {
    /// The client's filter over what the principal may see. Nil after an error, which is the same for a field that is hidden from the
    /// principal and one that there is not.
    private func filter(_ text: String, _ plan: AccessPlan) -> Condition?? {
        if text.isEmpty { return .some(nil) }
        var isUnknownField = false
        func field(named name: String) -> FieldDefinition? {
            let field = plan.schema.field(named: name)
            isUnknownField = field == nil
            return field
        }
        do throws(ConditionError) {
            return .some(try Condition.parse(filter: text, resolve: field))
        } catch {
            // An error repeats nothing of the request, and only this one of the parser's messages would.
            let reason = isUnknownField ? "the dataset has no such field, or the caller does not see it" : error.message
            connection.fail(stream, WireError(.invalidCondition, position: error.position, detail: reason))
            return nil
        }
    }

    /// Where to begin. Nil after an error.
    private func position(
        _ token: [UInt8], _ use: PageToken.Use, _ selection: Selection, _ fields: FieldMask?, _ plan: AccessPlan, _ view: borrowing ReadView
    ) -> PageToken.Position? {
        if token.isEmpty { return .at(selection.from) }
        let found = PageToken(
            token, key: view.catalogue.tokenKey, principal: principal, dataset: plan.dataset, selection: selection, fields: fields)
        guard let token = found, token.use == use, holds(token.rights, plan, view) else {
            fail(.invalidToken)
            return nil
        }
        return token.position
    }

    private func holds(_ rights: PageToken.Rights, _ plan: AccessPlan, _ view: borrowing ReadView) -> Bool {
        switch rights {
        case let .policy(index): index == view.state.policyIndex
        case let .plan(rights): rights == plan.rights
        }
    }

    private func token(
        _ position: PageToken.Position, _ use: PageToken.Use, _ selection: Selection, _ fields: FieldMask?, _ plan: AccessPlan,
        _ view: borrowing ReadView
    ) -> [UInt8] {
        // Nodes of release 0.1.0 go on with no other tokens than their own; above the first level there is none.
        let rights = view.catalogue.level == .first ? PageToken.Rights.policy(view.state.policyIndex) : .plan(plan.rights)
        return PageToken(use: use, principal: principal, dataset: plan.dataset, rights: rights, position: position)
            .sealed(key: view.catalogue.tokenKey, selection: selection, fields: fields)
    }

    /// Writes the `asked` line of a request that selects by personal data, once. False if a limit refuses the request.
    private func ask(_ selection: Selection, _ filter: Condition?, in read: LoggedRead) -> Bool {
        let fields = (filter?.fields ?? .none).intersection(read.personal.fields)
        if worker.turnLines.ask(selection, about: fields, in: read) { return true }
        connection.fail(stream, limitReached)
        return false
    }

    // MARK: Counting

    /// - Parameter receipt: of a count that begins again.
    func count(_ message: Count, receipt: Receipt = Receipt(), _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard let plan = plan(message.preamble.dataset, for: .count, view, &plans),
            let position = position(message.token, .count, message.selection, nil, plan, view)
        else { return }
        let state = CountState(
            message: message, position: position, policyIndex: view.state.policyIndex, began: MonotonicTime.now(), receipt: receipt)
        stepCount(state, view, &plans)
    }

    func stepCount(_ state: CountState, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        var state = state
        let message = state.message
        // A total of two policies would be nobody's.
        guard state.policyIndex == view.state.policyIndex else { return count(message, receipt: state.receipt, view, &plans) }
        guard let plan = plan(message.preamble.dataset, for: .count, view, &plans), let filter = filter(message.selection.filter, plan) else { return }
        if state.receipt.id == 0, let personal = plan.personal, personal.isAsked(by: message.selection, filter) {
            guard let read = beginLogged(.count, plan, personal, asked: filter?.fields, view), ask(message.selection, filter, in: read)
            else { return }
            state.receipt = receipt(of: read)
        }
        do throws(StoreError) {
            state.basis = basis.older(of: state.basis)
            let end = try view.scan(
                from: ReadView.Start(state.position), to: message.selection.to, prefix: message.selection.prefix, through: plan, for: .count,
                examinedMax: settings.examinedInStep()
            ) { _, record in
                if filter.map({ record.fulfils($0) }) ?? true { state.total += 1 }
                return true
            }
            var token: [UInt8] = []
            if !end.isComplete, let last = end.lastKey {
                state.position = .after(last)
                guard isTimeOver(since: state.began, state.basis) else {
                    return connection.submit(
                        Request(stream: stream, caller: request.caller, body: .countStep(state), mustBeNewest: basis.isNewest))
                }
                token = self.token(state.position, .count, message.selection, nil, plan, view)
            }
            let info = info(view, plan.schema.version, with: state.basis)
            if message.token.isEmpty { plan.counts.requests += 1 }
            let start = connection.out.beginFrame(.counted, stream: stream)
            Counted(info: info, records: state.total, token: token).encode(into: &connection.out)
            self.end(frame: start, state.receipt)
        } catch { damaged(error) }
    }

    /// Whether what has begun is answered as it is: only after a stretch of time, or when its first part is as old as the request allows.
    private func isTimeOver(since began: MonotonicTime, _ oldest: Basis?) -> Bool {
        if MonotonicTime.now().milliseconds(since: began) > settings.stepMilliseconds { return true }
        return basis.isNewest ? false : request.maxAgeMilliseconds.map { basis.older(of: oldest).milliseconds() > $0 } ?? false
    }

    // MARK: Scanning

    func beginScan(_ message: Scan, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard let plan = plan(message.preamble.dataset, for: .scan, view, &plans),
            let position = position(message.token, .scan, message.selection, message.preamble.fields, plan, view)
        else { return }
        connection.scans[stream]?.position = position
        stepScan(view, &plans)
    }

    /// One batch. Rights are those of this snapshot: a right that has gone since the batch before ends the scan here.
    func stepScan(_ view: borrowing ReadView, _ plans: inout PlanCache) {
        guard var scan = connection.scans[stream] else { return }
        let message = scan.message
        guard let plan = plan(message.preamble.dataset, for: .scan, view, &plans), let filter = filter(message.selection.filter, plan) else { return }
        if let partial = scan.partial, partial.policyIndex != view.state.policyIndex, partial.loggedRights != plan.rights {
            scan.position = partial.start
            scan.partial = nil
        }
        var read: LoggedRead?
        let fields = message.preamble.fields?.union(filter?.fields ?? .none)
        if let personal = plan.personal, personal.isShown(by: fields) {
            guard let logged = beginLogged(.scan, plan, personal, asked: fields, id: scan.receipt.id, view) else { return }
            if !scan.isAsked, personal.isAsked(by: message.selection, filter) {
                guard ask(message.selection, filter, in: logged) else { return }
                scan.isAsked = true
            }
            read = logged
        }
        let partial = scan.partial
        let began = partial?.began ?? MonotonicTime.now()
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
        // The key of a record that the batch has to leave out, and why.
        var overflow: [UInt8]?
        var cause = Lookup.tooLarge
        let (connection, lines) = (connection, worker.turnLines)
        let end: ReadView.ScanEnd
        do throws(StoreError) {
            end = try view.scan(
                from: ReadView.Start(scan.position), to: message.selection.to, prefix: message.selection.prefix, through: plan,
                examinedMax: settings.examinedInStep()
            ) { key, record in
                guard filter.map({ record.fulfils($0) }) ?? true else { return true }
                let place = connection.out.count
                writer.append(key: key, into: &connection.out) { record.write(into: &$0, requested: message.preamble.fields) }
                let isTooLarge = connection.out.count - start > hard
                // One that is too large gets its line with the next batch, or here if it ends the scan.
                var isAllowed = true
                if let read, !isTooLarge || writer.rows == 1 { isAllowed = lines.show(record, key: key, in: read) }
                if isTooLarge || !isAllowed {
                    cause = isAllowed ? .tooLarge : .limitReached
                    connection.out.bytes.removeSubrange(place...)
                    overflow = key.withUnsafeBytes { [UInt8]($0) }
                    writer.removedLast()
                    return false
                }
                return writer.rows < most && connection.out.count - start < soft
            }
        } catch { return damaged(error, frame: start) }
        scan.receipt = receipt(of: read, after: scan.receipt)
        if overflow != nil && writer.rows == 0 { return refuse(cause, frame: start, scan.receipt) }
        if let overflow { scan.position = .at(overflow) } else if let last = end.lastKey { scan.position = .after(last) }
        let isFull = overflow != nil || writer.rows >= most || connection.out.count - start >= soft
        if !isFull, !end.isComplete, !isTimeOver(since: began, partial?.basis) {
            scan.partial = PartialBatch(
                rows: writer.rows, bytes: Array(connection.out.bytes[rowsPlace...]), start: partial?.start ?? from,
                policyIndex: view.state.policyIndex, loggedRights: scan.receipt.id == 0 ? nil : plan.rights, began: began,
                basis: basis.older(of: partial?.basis))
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
        let token = isComplete ? [] : token(scan.position, .scan, scan.message.selection, scan.message.preamble.fields, plan, view)
        writer.end(progress: progress, token: token, into: &connection.out)
        worker.requests.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: scan.askedAt))
        guard progress == .more else { return end(frame: start, scan.receipt) }
        guard send(frame: start, scan.receipt) else { return }
        connection.scans[stream] = scan
        connection.continueScan(stream)
    }

    private func damaged(_ error: StoreError) { connection.fail(stream, worker.found(error)) }
}

extension PersonalData {
    /// Whether the selection itself tells of a person: by a filter on a personal field, or by personal keys.
    fileprivate func isAsked(by selection: Selection, _ filter: Condition?) -> Bool {
        hasKeys && selection.hasKeys || filter?.fields.intersection(fields).isEmpty == false
    }
}

extension ReadView.Start {
    init(_ position: PageToken.Position) {
        switch position {
        case let .at(key): self = .at(key)
        case let .after(key): self = .after(key)
        }
    }
}
