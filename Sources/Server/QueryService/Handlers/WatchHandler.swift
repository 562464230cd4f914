import Access
import Catalogue
import Core
import Reads
import Records
import Store
import Wire

extension Answering {
    /// One step. Rights are those of this snapshot, and the position is judged again by them.
    func step(_ watch: WatchState, isBrief: Bool, _ view: borrowing ReadView, _ plans: inout PlanCache) {
        let message = watch.message
        guard let plan = plan(message.preamble.dataset, for: [.watch, .scan], view, &plans) else { return }
        guard let dataset = view.catalogue.dataset(plan.dataset), dataset.keepsChanges else {
            return connection.fail(stream, .noChanges)
        }
        let seal = PositionSeal(
            key: view.catalogue.tokenKey, cluster: settings.clusterID, principal: principal, dataset: dataset.code,
            message)
        guard var feed = watch.feed.take() ?? opened(message, seal, plan) else { return }
        watch.prepare(&feed, for: plan)
        // A lease covers the dataset's records, not the index that another node has come to.
        if request.ground == .lease, let cursor = feed.position?.cursor, cursor.index > view.state.position.index {
            (watch.feed, request.wantsBarrier) = (feed, true)
            return again()
        }
        var read: LoggedRead?
        var refusal: Lookup?
        let end: Feed.End
        do throws(StoreError) {
            if try feed.beginAnewIfBroken(through: plan, view) { watch.dropRows(goingOnFrom: feed) }
            if let personal = plan.personal, personal.isShown(by: feed.fields) {
                // The request may be put off.
                watch.feed = feed
                read = beginLogged(.watch, plan, personal, asked: feed.fields, id: watch.receipt.id, view)
                guard let read, ask(watch, begins: feed.begins, in: read) else { return }
                watch.feed = nil
            }
            end = try addRows(to: watch, from: &feed, isBrief: isBrief, read, &refusal, plan, view)
        } catch { return connection.fail(stream, worker.found(error)) }
        (watch.feed, watch.hasTakenLongStep) = (feed, !isBrief)
        watch.receipt = receipt(of: read, after: watch.receipt)

        let isLong = end == .examined || isBrief && refusal == .tooLarge
        if isLong, isBrief || MonotonicTime.now().milliseconds(since: watch.began) <= settings.stepMilliseconds {
            return connection.submit(
                Request(stream: stream, caller: request.caller, body: .watch(watch, isBrief: false)))
        }
        if watch.rowCount == 0 {
            if let refusal { return refuse(refusal, frame: connection.out.count, watch.receipt) }
            if end == .whole, !feed.begins, settings.clock() < watch.waitEnd, connection.state.phase == .open {
                return wait(watch, by: plan)
            }
        }
        guard let position = feed.position else { return fail(.internal) }
        answer(watch, begins: feed.begins, isWhole: end == .whole, position: seal.seal(position), plan, view)
    }

    /// Nil after an error.
    private func opened(_ message: Watch, _ seal: PositionSeal, _ plan: AccessPlan) -> Feed? {
        var position: FeedPosition?
        switch seal.open(message.position, rightsNow: plan.rights) {
        case let .position(opened): position = opened
        case .nothing: break
        case .invalid:
            connection.fail(stream, .invalidPosition)
            return nil
        }
        return Feed(
            position: position, prefix: message.prefix, fields: message.preamble.fields, fromNow: message.fromNow)
    }

    /// A prefix of personal keys tells of a person even if no row comes. A new copy gets an `asked` line for it. Later
    /// requests get none, but are refused at a limit whether or not there is a change. False after that refusal.
    private func ask(_ watch: WatchState, begins: Bool, in read: LoggedRead) -> Bool {
        guard read.personal.hasKeys, !watch.message.prefix.isEmpty, !watch.isAsked, watch.rowCount == 0 else {
            return true
        }
        let lines = worker.turnLines
        guard begins ? lines.ask(Selection(prefix: watch.message.prefix), about: .none, in: read) : lines.mayAsk(read)
        else {
            connection.fail(stream, limitReached)
            return false
        }
        watch.isAsked = begins
        return true
    }

    /// - Parameter refusal: set to why a row was left out.
    private func addRows(
        to watch: WatchState, from feed: inout Feed, isBrief: Bool, _ read: LoggedRead?, _ refusal: inout Lookup?,
        _ plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) -> Feed.End {
        let (lines, fields) = (worker.turnLines, feed.fields)
        let most = watch.message.rows == 0 ? 512 : min(Int(watch.message.rows), Limits.scanBatchRecords)
        let soft = min(settings.batchBytes, connection.frameBytesMax / 2)
        let frame = connection.frameBytesMax - Limits.positionBytes - 64
        let hard = isBrief ? min(frame, WatchState.briefBytes) : frame
        var cause: Lookup?
        defer { refusal = cause }
        /// Of the row that was appended at `place`.
        func intake(at place: Int, isFound: Bool, log: () -> Bool) -> RowIntake {
            let fits = watch.rows.count <= hard
            // One that is too large gets its line with a later step, or here if it ends the request.
            let isAllowed = !fits && (isBrief || place > 0) || log()
            guard fits, isAllowed else {
                cause = isAllowed ? .tooLarge : .limitReached
                watch.rows.bytes.removeSubrange(place...)
                return .refused
            }
            if isFound { watch.counts.records += 1 } else { watch.counts.notFound += 1 }
            return watch.rowCount < most && watch.rows.count < soft ? .more : .last
        }
        func append(_ key: RawSpan) -> Int {
            let place = watch.rows.count
            watch.rows.write(UInt16(key.byteCount))
            watch.rows.write(raw: key)
            return place
        }
        let examinedMax = isBrief ? min(WatchState.briefExamined, settings.examinedMax) : settings.examinedInStep()
        return try feed.step(through: plan, view, examinedMax: examinedMax) { key, record in
            let place = append(key)
            watch.rows.write(found: record, fields: fields)
            return intake(at: place, isFound: true) {
                guard let read else { return true }
                return lines.show(record, key: key, in: read)
            }
        } removed: { key in
            let place = append(key)
            watch.rows.write(false)
            return intake(at: place, isFound: false) {
                guard let read else { return true }
                return lines.miss(key, in: read)
            }
        }
    }

    private func wait(_ watch: WatchState, by plan: AccessPlan) {
        if watch.placeOf == nil {
            guard worker.occupancy.beginWait(of: principal) else {
                return connection.fail(stream, WireError(.throttled, retryAfterMilliseconds: 1_000))
            }
            watch.placeOf = principal
        }
        let next = Request(stream: stream, caller: request.caller, body: .watch(watch, isBrief: true))
        worker.keep(LoopWorker.Item(connection: connection, request: next), watch, by: plan)
    }

    private func answer(
        _ watch: WatchState, begins: Bool, isWhole: Bool, position: [UInt8], _ plan: AccessPlan,
        _ view: borrowing ReadView
    ) {
        let start = connection.out.beginFrame(.changes, stream: stream, info(view, plan.schema.version))
        Changes.encode(
            begins: begins, rows: watch.rowCount, watch.rows.bytes, isWhole: isWhole, position: position,
            into: &connection.out)
        // Asking in vain is no sharing, and a new copy is one request, as a scan is.
        if begins || watch.rowCount > 0 && !watch.continuesCopy { watch.counts.requests = 1 }
        plan.counts += watch.counts
        worker.requests.scans.add(nanoseconds: MonotonicTime.now().nanoseconds(since: watch.began))
        end(frame: start, watch.receipt)
    }
}

extension WireError {
    fileprivate static let invalidPosition = WireError(
        .invalidToken,
        detail: "the position is damaged, or of another cluster, caller, dataset, prefix or choice of fields")
}
