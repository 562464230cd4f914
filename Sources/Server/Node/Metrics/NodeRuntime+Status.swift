import AdminService
import AdminWire
import Core
import NodeFiles
import QueryService
import Raft
import Reads
import Replica
import Store

/// The part of `node.status` that is gathered from all services of the node.
extension NodeRuntime {
    func replicaStatus() async -> NodeStatus.Replica? {
        guard let stack else { return nil }
        let metrics = await NodeMetrics.take(stack, self)
        var replica = NodeStatus.Replica(metrics)
        replica.space = space(stack)
        replica.encryption = encryption.current.status
        replica.disclosures = stack.disclosureStatus(configuration)
        replica.archive = metrics.archive?.status
        let isDrained = monitor.sendsClientsAway.load(ordering: .relaxed)
        replica.sendsClientsAway = isDrained || (stack.query != nil && stack.fences.isFenced)
        replica.fences = stack.fences.status
        replica.hasReadLease = stack.replica.hasReadLease
        if let query = stack.query { replica.count(await query.requests(), await query.turns()) }
        replica.refusedTokens = (stack.queryAudit?.refusedTokens ?? []).map {
            .init(
                issuer: $0.issuer, rule: Int64($0.rule.rawValue), name: "\($0.rule)", count: Int64($0.count),
                isAlarm: $0.isAlarm)
        }
        replica.rewrite = rewriteStatus(stack)
        replica.peers = Self.peers(stack)
        let lookups = stack.peers.lookupTroubles
        replica.lookups = lookups.isEmpty ? nil : lookups
        replica.rootFiles = stack.rootFiles.warning
        replica.offVolumes = stack.volumeWarnings.isEmpty ? nil : stack.volumeWarnings
        let copied = stack.adapter.copiedMembers.map { Int64($0.rawValue) }
        replica.copiedMembers = copied.isEmpty ? nil : copied
        return replica
    }

    private func rewriteStatus(_ stack: ReplicaStack) -> RewriteStatus {
        var status: RewriteStatus = stack.rewrites.status
        status.obstacle = stack.rewrites.obstacle?.description
        let lost: String = configuration.data + "/lost"
        status.lostFolder = FileAccess.exists(lost) ? lost : nil
        Leftovers(in: stack.store).describe(in: &status)
        return status
    }

    private func space(_ stack: ReplicaStack) -> NodeStatus.Space {
        let disk = DiskSpace(at: configuration.data)
        var space = NodeStatus.Space(
            stateBytes: Int64(stack.store.filledBytes), stateLimitBytes: Int64(configuration.bounds.mapBytes),
            diskFreeBytes: disk.map { Int64($0.freeBytes) }, diskBytes: disk.map { Int64($0.bytes) })
        try? stack.store.withReadView { view throws(StoreError) in
            space.changeBytes = Int64(try view.changeBytes())
            space.loadBytes = Int64(try view.loadBytes())
            space.indexBytes = Int64(try view.indexBytes())
        }
        return space
    }

    static func peers(_ stack: ReplicaStack) -> NodeStatus.Peers {
        let counters = stack.peers.counters
        var peers = NodeStatus.Peers()
        peers.sent = Int64(clamping: counters.sent)
        peers.received = Int64(clamping: counters.received)
        peers.dropped = Int64(clamping: counters.dropped)
        peers.misbehaved = Int64(clamping: counters.misbehaved)
        peers.silent = Int64(clamping: counters.silent)
        peers.ended = Int64(clamping: counters.ended)
        peers.unreadable = Int64(stack.adapter.unreadableMessages)
        peers.refused = counters.refused.sorted { $0.key.rawValue < $1.key.rawValue }.map {
            NodeStatus.RefusedPeers(reason: "\($0.key)", count: Int64(clamping: $0.value))
        }
        return peers
    }
}

extension NodeStatus.Replica {
    /// Fills in the members that the node's metrics hold.
    fileprivate init(_ metrics: NodeMetrics) {
        let status = metrics.status
        self.init()
        raftRole = "\(status.raft.role)"
        term = Int64(status.raft.term.rawValue)
        lastTerm = Int64(status.raft.lastTerm.rawValue)
        leader = Int64(status.raft.leader.rawValue)
        lastIndex = Int64(status.raft.lastIndex.rawValue)
        commitIndex = Int64(status.raft.commitIndex.rawValue)
        appliedIndex = Int64(status.applied.position.index.rawValue)
        policyIndex = Int64(status.applied.policyIndex.rawValue)
        checkpointIndex = Int64(status.checkpointed.index.rawValue)
        logTime = status.applied.time.milliseconds
        logBytes = Int64(status.logBytes)
        dataBytes = Int64(status.dataBytes)
        syncMicroseconds99 = status.syncMicroseconds99.map { Int64($0) }
        stalenessMilliseconds = status.stalenessMilliseconds.map { Int64($0) }
        isDraining = status.isDraining
        readMode = status.membership.readMode.text
        snapshotsInstalled = Int64(clamping: status.snapshotsInstalled)
        damage = status.damage
        spaceShortage = status.shortage?.description
        slowness = (status.impairment?.slowness ?? status.slowDisk)?.description
        let isHung = status.pendingSyncMilliseconds >= Limits.hungSyncMilliseconds
        hungSyncMilliseconds = isHung ? status.pendingSyncMilliseconds : nil
        connections = Int64(metrics.connections)
        alarms = metrics.alarms.filter(\.isRaised).map(\.name)
        members = status.membership.listed
        followers = status.followers.map {
            NodeStatus.Follower(
                node: Int64($0.id.rawValue), matchIndex: Int64($0.matchIndex.rawValue), state: $0.state,
                isActive: $0.isActive,
                isDeaf: metrics.deaf.contains($0.id), lagMilliseconds: status.standbyLags[$0.id].map(Int64.init))
        }
    }

    /// Adds what a query node has answered since it started.
    fileprivate mutating func count(_ answered: RequestMetrics, _ turns: [TurnMetrics]) {
        func successes(_ operations: [RequestMetrics.Operation]) -> Int64 {
            operations.reduce(0) { $0 + Int64(answered.successes($1)) }
        }
        func sum(_ metric: (TurnMetrics) -> Int64) -> Int64 { turns.reduce(0) { $0 + metric($1) } }
        requests = .init(
            reads: successes([.get, .multiGet, .scan, .count, .watch]),
            writes: successes([.put, .update, .delete, .batch]))
        let failures = RequestMetrics.Failure.allCases.filter { $0 != .cancelled }
        requests?.errors = RequestMetrics.Operation.allCases.reduce(0) { sum, operation in
            failures.reduce(sum) { $0 + Int64(answered.failures(operation, $1)) }
        }
        var times = answered.reads
        times.add(answered.writes)
        times.add(answered.scans)
        requests?.latencies = times.cumulative.map { Int64(clamping: $0) }
        reads = .init(leased: sum { Int64($0.leased) }, behindBarrier: sum { Int64($0.behindBarrier) })
        largeWritesHeld = sum { Int64($0.largeWritesHeld) }
        coldMinutes = turns.map { Int64($0.coldMinutes) }.filter { $0 > 0 }.max()
    }
}
