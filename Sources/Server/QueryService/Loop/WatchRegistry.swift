import Access
import Core
import NIOCore
import Reads
import Records
import Replica
import Store

/// The WATCH requests of one event loop that wait or have waited. It polls the local state, and wakes those that may
/// have something to hear. It answers none: they then wait for a barrier or a lease, like any read.
final class WatchRegistry {
    private enum Phase {
        /// By this plan the request has nothing to tell. It is a member of a group.
        case waiting(AccessPlan)
        /// Its next step is queued or running, and it may wait again.
        case woken
        /// It is answered, or its connection has closed. Its group drops it at the next poll.
        case ended
    }

    /// A request from its first wait until its answer. For that time it counts against its principal's quota.
    private final class Entry {
        let watch: WatchState
        let principal: PrincipalID
        /// The step to submit when it wakes.
        var next: WorkItem
        var phase: Phase = .woken

        init(_ watch: WatchState, of principal: PrincipalID, next: WorkItem) {
            (self.watch, self.principal, self.next) = (watch, principal, next)
        }

        var plan: AccessPlan? { if case let .waiting(plan) = phase { plan } else { nil } }
    }

    /// Requests with the same interest are told the same, so the changes are examined once for all of them.
    private struct Interest: Hashable {
        let dataset: DatasetID
        let rights: UInt64
        let prefix: [UInt8]
        let fields: FieldMask?
    }

    private final class Group {
        let interest: Interest
        /// Up to here, the changes hold nothing for a member after its own position.
        var cursor: ChangeCursor
        var members: [Entry] = []

        init(_ interest: Interest, cursor: ChangeCursor) { (self.interest, self.cursor) = (interest, cursor) }
    }

    private var groups: [Interest: Group] = [:]
    /// The groups, those first whose changes were examined longest ago.
    private var order: [Group] = []
    /// The end of the last poll's snapshot; nil while no poll is scheduled.
    private var polledThrough: ChangeCursor?
    /// `TurnMetrics.turns` at the last poll.
    private var turns = 0
    /// The entries by connection and stream.
    private var entries: [ObjectIdentifier: [UInt32: Entry]] = [:]
    private let loop: LoopContext
    private let connections: ConnectionSet

    private static let pollInterval = TimeAmount.milliseconds(100)
    /// A poll examines changes for so long. If some are left, the next one comes at once on an idle loop, and so late
    /// on a busy one that readers keep nine tenths of its time.
    private static let pollMilliseconds = 1.0
    private static let idleRest = TimeAmount.microseconds(100), busyRest = TimeAmount.milliseconds(9)
    /// Milliseconds without a successful barrier after which the node may be cut off, and its silence says nothing.
    private static let silenceMilliseconds: UInt64 = 1_000

    init(_ loop: LoopContext, _ connections: ConnectionSet) { (self.loop, self.connections) = (loop, connections) }

    /// Keeps a request that has come to the end of the changes. Returns false if too many wait already.
    func wait(_ watch: WatchState, at position: FeedPosition, by plan: AccessPlan, next: WorkItem) -> Bool {
        let (connection, stream) = (ObjectIdentifier(next.connection), next.request.stream)
        let known: Entry? = entries[connection]?[stream]
        guard known != nil || loop.occupancy.beginWait(of: plan.principal) else { return false }
        let entry: Entry = known ?? Entry(watch, of: plan.principal, next: next)
        (entry.next, entry.phase) = (next, .waiting(plan))
        entries[connection, default: [:]][stream] = entry

        let interest = Interest(
            dataset: plan.dataset, rights: position.rights, prefix: watch.message.prefix,
            fields: watch.message.preamble.fields)
        let group: Group = groups[interest] ?? Group(interest, cursor: position.cursor)
        if groups.updateValue(group, forKey: interest) == nil { order.append(group) }
        group.cursor = min(group.cursor, position.cursor)
        group.members.append(entry)
        if polledThrough == nil {
            polledThrough = position.cursor
            schedulePoll(in: Self.pollInterval)
        }
        return true
    }

    func isWaiting(_ stream: UInt32, of connection: ClientConnection) -> Bool {
        entries[ObjectIdentifier(connection)]?[stream]?.plan != nil
    }

    /// Forgets a request that is answered.
    func end(_ stream: UInt32, of connection: ClientConnection) {
        let key = ObjectIdentifier(connection)
        guard let entry = entries[key]?.removeValue(forKey: stream) else { return }
        if entries[key]?.isEmpty == true { entries[key] = nil }
        entry.phase = .ended
        loop.occupancy.endWait(of: entry.principal)
    }

    /// Forgets the requests of a connection that has closed.
    func endAll(of connection: ClientConnection) {
        for (stream, _) in entries[ObjectIdentifier(connection)] ?? [:] { end(stream, of: connection) }
    }

    /// Has the requests of a draining connection answered now.
    func wakeAll(of connection: ClientConnection) {
        for (_, entry) in entries[ObjectIdentifier(connection)] ?? [:] { wake(entry, after: nil) }
    }

    private func wake(_ entry: Entry, after cursor: ChangeCursor?) {
        guard case .waiting = entry.phase else { return }
        entry.phase = .woken
        if let cursor { entry.watch.feed?.skip(to: cursor) }
        entry.watch.began = .now()
        entry.next.connection.submit(entry.next.request)
    }

    // MARK: Polling

    private func schedulePoll(in delay: TimeAmount) {
        loop.eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in poll() }
    }

    private func poll() {
        var isBehind = false
        var isHeard = !loop.replica.isDamaged && loop.replica.stalenessMilliseconds ?? .max < Self.silenceMilliseconds
        if isHeard {
            do throws(StoreError) {
                try loop.store.withReadView { view throws(StoreError) in isBehind = try poll(view) }
            } catch {
                _ = loop.report(error)
                isHeard = false
            }
        }
        if !isHeard { for group in order { wakeAll(of: group) } }
        for group in order where group.members.isEmpty { groups[group.interest] = nil }
        order.removeAll { $0.members.isEmpty }
        guard !order.isEmpty else { return polledThrough = nil }
        let isIdle = turns == loop.turnMetrics.turns
        turns = loop.turnMetrics.turns
        schedulePoll(in: !isBehind ? Self.pollInterval : isIdle ? Self.idleRest : Self.busyRest)
    }

    /// - Returns: whether changes are left to examine.
    private func poll(_ view: borrowing ReadView) throws(StoreError) -> Bool {
        let (began, end) = (MonotonicTime.now(), ChangeCursor(endOf: view.state))
        connections.closeRevoked(view)
        let polled = polledThrough ?? end
        let changed = try view.changedDatasets(after: polled.index, rowsMax: loop.settings.examinedMax)
        polledThrough = end
        var (untouched, examined): ([Group], [Group]) = ([], [])
        var isBehind = false
        for group in order {
            // First, since the cursor must not pass a change of a member's rights.
            wakeEnded(of: group, view)
            if group.cursor >= polled, group.cursor.time.isKept(at: end.time),
                changed?.contains(group.interest.dataset) == false
            {
                group.cursor = max(group.cursor, end)
            }
            guard group.cursor < end, let plan = group.members.first?.plan else {
                untouched.append(group)
                continue
            }
            if examined.isEmpty || MonotonicTime.now().milliseconds(since: began) < Self.pollMilliseconds {
                try examine(group, through: plan, view)
                examined.append(group)
            } else {
                untouched.append(group)
            }
            if group.cursor < end, !group.members.isEmpty { isBehind = true }
        }
        order = untouched + examined
        return isBehind
    }

    /// Wakes the members whose wait, plan or handle has ended, and forgets those that wait no longer.
    private func wakeEnded(of group: Group, _ view: borrowing ReadView) {
        let now = loop.settings.clock()
        var members: [Entry] = []
        for entry in group.members {
            let caller: Caller = entry.next.request.caller
            if now < entry.watch.waitEnd,
                entry.plan?.holds(policyIndex: view.state.policyIndex, at: view.state.time) == true,
                caller.principal ?? entry.next.connection.identity.party(of: caller.handle, view).principal != nil
            {
                members.append(entry)
            } else {
                wake(entry, after: group.cursor)
            }
        }
        group.members = members
    }

    private func examine(
        _ group: Group, through plan: AccessPlan, _ view: borrowing ReadView
    ) throws(StoreError) {
        // The changes after the cursor may be gone, if the log's time has leapt.
        guard try view.canContinue(after: group.cursor, through: plan) else { return wakeAll(of: group) }
        var (cursor, isTold) = (group.cursor, false)
        _ = try view.changes(
            after: &cursor, prefix: group.interest.prefix, fields: group.interest.fields, through: plan,
            examinedMax: loop.settings.examinedMax
        ) { _, _ throws(StoreError) in
            isTold = true
            return .refused
        }
        group.cursor = cursor
        if isTold { wakeAll(of: group) }
    }

    private func wakeAll(of group: Group) {
        for entry in exchange(&group.members, with: []) { wake(entry, after: group.cursor) }
    }
}
