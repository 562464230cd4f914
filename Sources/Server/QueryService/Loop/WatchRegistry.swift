import Access
import Core
import NIOCore
import Reads
import Records
import Replica
import Store

/// The WATCH requests of an event loop that have nothing to tell yet.
struct WaitingWatches {
    /// Requests with the same interest are told the same, so the changes are examined once for all of them.
    fileprivate struct Interest: Hashable {
        let dataset: DatasetID
        let rights: UInt64
        let prefix: [UInt8]
        let fields: FieldMask?
    }

    fileprivate final class Group {
        let interest: Interest
        /// Up to here, the changes hold nothing for a member after its own position.
        var cursor: ChangeCursor
        var members: [(item: LoopWorker.Item, watch: WatchState)] = []

        init(_ interest: Interest, cursor: ChangeCursor) { (self.interest, self.cursor) = (interest, cursor) }
    }

    fileprivate var groups: [Interest: Group] = [:]
    /// The same, those first whose changes were examined longest ago.
    fileprivate var order: [Group] = []
    /// The end of the last look's snapshot; nil while no look is scheduled.
    fileprivate var looked: ChangeCursor?
    /// `TurnMetrics.turns` at the last look.
    fileprivate var turns = 0
}

/// A look at the local state finds the waiting requests that may have something to hear. It only wakes them: they are
/// answered after a barrier or by a lease, like any read.
extension LoopWorker {
    private static let lookInterval = TimeAmount.milliseconds(100)
    /// A look examines changes for so long. If some are left, the next one comes at once on an idle loop, and so late on
    /// a busy one that readers keep nine tenths of its time.
    private static let lookMilliseconds = 1.0
    private static let idleRest = TimeAmount.microseconds(100), busyRest = TimeAmount.milliseconds(9)
    /// Milliseconds without a successful barrier after which the node may be cut off, and its silence says nothing.
    private static let silenceMilliseconds: UInt64 = 1_000

    /// Keeps a request that has come to the end of the changes.
    func keep(_ item: Item, _ watch: WatchState, by plan: AccessPlan) {
        guard let feed = watch.feed, let position = feed.position else { return }
        let interest = WaitingWatches.Interest(
            dataset: plan.dataset, rights: position.rights, prefix: feed.prefix, fields: feed.fields)
        let group = watches.groups[interest] ?? WaitingWatches.Group(interest, cursor: position.cursor)
        if watches.groups.updateValue(group, forKey: interest) == nil { watches.order.append(group) }
        group.cursor = min(group.cursor, position.cursor)
        group.members.append((item, watch))
        watch.waitsBy = plan
        item.connection.watches[item.request.stream] = (watch, item.request)
        guard watches.looked == nil else { return }
        watches.looked = position.cursor
        scheduleLook(in: Self.lookInterval)
    }

    /// Lets a waiting request go on. Nothing if it waits no longer.
    func wake(_ item: Item, _ watch: WatchState, after cursor: ChangeCursor? = nil) {
        guard watch.waitsBy.take() != nil, item.connection.isOpen else { return }
        if let cursor { watch.feed?.skip(to: cursor) }
        watch.began = .now()
        item.connection.submit(item.request)
    }

    private func scheduleLook(in delay: TimeAmount) {
        eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in look() }
    }

    private func look() {
        var isBehind = false
        var isHeard = !replica.isDamaged && replica.stalenessMilliseconds ?? .max < Self.silenceMilliseconds
        if isHeard {
            do throws(StoreError) {
                try store.withReadView { view throws(StoreError) in isBehind = try look(at: view) }
            } catch {
                _ = found(error)
                isHeard = false
            }
        }
        if !isHeard { for group in watches.order { wakeAll(of: group) } }
        for group in watches.order where group.members.isEmpty { watches.groups[group.interest] = nil }
        watches.order.removeAll { $0.members.isEmpty }
        guard !watches.order.isEmpty else { return watches.looked = nil }
        let isIdle = watches.turns == figures.turns
        watches.turns = figures.turns
        scheduleLook(in: !isBehind ? Self.lookInterval : isIdle ? Self.idleRest : Self.busyRest)
    }

    /// - Returns: whether changes are left to examine.
    private func look(at view: borrowing ReadView) throws(StoreError) -> Bool {
        let (began, end) = (MonotonicTime.now(), ChangeCursor(endOf: view.state))
        if view.state.policyIndex != judgedBy { judge(view) }
        let looked = watches.looked ?? end
        let changed = try view.changedDatasets(after: looked.index, rowsMax: settings.examinedMax)
        watches.looked = end
        var (untouched, examined): ([WaitingWatches.Group], [WaitingWatches.Group]) = ([], [])
        var isBehind = false
        for group in watches.order {
            // First, since the cursor must not pass a change of a member's rights.
            wakeEnded(of: group, view)
            if group.cursor >= looked, group.cursor.time.isKept(at: end.time),
                changed?.contains(group.interest.dataset) == false
            {
                group.cursor = max(group.cursor, end)
            }
            guard group.cursor < end, let plan = group.members.first?.watch.waitsBy else {
                untouched.append(group)
                continue
            }
            if examined.isEmpty || MonotonicTime.now().milliseconds(since: began) < Self.lookMilliseconds {
                try examine(group, through: plan, view)
                examined.append(group)
            } else {
                untouched.append(group)
            }
            if group.cursor < end, !group.members.isEmpty { isBehind = true }
        }
        watches.order = untouched + examined
        return isBehind
    }

    /// Wakes the members whose wait, plan or handle has ended, and forgets those that wait no longer.
    private func wakeEnded(of group: WaitingWatches.Group, _ view: borrowing ReadView) {
        let now = settings.clock()
        var members: [(item: Item, watch: WatchState)] = []
        for (item, watch) in group.members {
            let caller = item.request.caller
            if now < watch.waitEnd,
                watch.waitsBy?.holds(policyIndex: view.state.policyIndex, at: view.state.time) == true,
                caller.principal ?? item.connection.party(of: caller.handle, view).principal != nil
            {
                members.append((item, watch))
            } else {
                wake(item, watch, after: group.cursor)
            }
        }
        group.members = members
    }

    private func examine(
        _ group: WaitingWatches.Group, through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) {
        // The changes after the cursor may be gone, if the log's time has leapt.
        guard try view.canContinue(after: group.cursor, through: plan) else { return wakeAll(of: group) }
        var (cursor, isTold) = (group.cursor, false)
        _ = try view.changes(
            after: &cursor, prefix: group.interest.prefix, fields: group.interest.fields, through: plan,
            examinedMax: settings.examinedMax
        ) { _, _ throws(StoreError) in
            isTold = true
            return .refused
        }
        group.cursor = cursor
        if isTold { wakeAll(of: group) }
    }

    private func wakeAll(of group: WaitingWatches.Group) {
        var members: [(item: Item, watch: WatchState)] = []
        swap(&members, &group.members)
        for (item, watch) in members { wake(item, watch, after: group.cursor) }
    }
}

extension ClientConnection {
    /// The stream's WATCH is answered, or nobody waits for the answer any more.
    func watchEnded(on stream: UInt32) {
        guard let watch = watches.removeValue(forKey: stream)?.watch else { return }
        watch.waitsBy = nil
        if let principal = watch.placeOf.take() { worker.occupancy.endWait(of: principal) }
    }

    /// The connection drains, so its waiting requests are answered now.
    func endWaits() {
        for (watch, request) in Array(watches.values) {
            worker.wake(LoopWorker.Item(connection: self, request: request), watch)
        }
    }
}
