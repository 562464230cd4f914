import AdminWire
import Core
import QueryService
import Raft
import Reads
import Replica
import Store

/// What a node says of itself. It needs no quorum for that.
extension AdminService {
    func identify(_: NoBody, _ caller: AdminCaller) -> NodeDescription {
        let (identity, configuration, tls) = (runtime.identity, runtime.configuration, runtime.tls.current)
        var own = NodeDescription()
        own.name = identity.name
        own.role = configuration.role.rawValue
        own.version = Version.current
        own.clusterName = identity.clusterName
        own.incarnation = identity.incarnation.description
        own.peer = configuration.advertise.peer
        own.admin = configuration.advertise.admin
        own.client = configuration.advertise.client ?? ""
        own.knownLevel = Int64(configuration.knownLevel.rawValue)
        own.starts = Int64(clamping: identity.starts)
        own.certificateEnd = tls.notAfter * 1_000
        own.certificateStart = tls.notBefore * 1_000
        own.authorityEnd = tls.authorityEnd * 1_000
        own.authorities = Int64(tls.authorities)
        own.authorityStart = tls.authorityStart * 1_000
        describeTrust(in: &own)
        own.certificateFault = runtime.certificates.fault
        own.level = runtime.stack.map { Int64($0.store.level.rawValue) }
        own.place = identity.place.map { .init(clusterID: $0.cluster.description, number: Int64($0.node.rawValue)) }
        return own
    }

    func status(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> NodeStatus {
        guard let stack = runtime.stack else { return NodeStatus(identity: identify(NoBody(), caller)) }
        let identity = identify(NoBody(), caller)
        if let damage = stack.replica.damage,
            try view(stack, { view throws(StoreError) in view.catalogue.agencies.isEmpty })
        {
            // Without a catalogue the caller's right cannot be checked. Any administrator may know this much.
            return NodeStatus(identity: identity, lostState: .init(damage: damage, alarms: ["DAMAGED"]))
        }
        try authorise(caller, stack)
        let figures = await NodeMetrics.take(stack, runtime, monitor)
        var replica = NodeStatus.Replica(figures)
        replica.space = space(stack)
        replica.disclosures = stack.disclosureStatus(runtime.configuration)
        replica.backups = backupStatus(stack)
        replica.sendsClientsAway = monitor.sendsClientsAway.load(ordering: .relaxed)
        replica.isAboutToRestart = restartReservation.isHeld(at: .now())
        replica.hasReadLease = stack.replica.beginLeaseRead() != nil
        if let query = stack.query { replica.count(await query.requests(), await query.turns()) }
        replica.refusedTokens = (stack.queryAudit?.refusedTokens ?? []).map {
            .init(
                issuer: $0.issuer, rule: Int64($0.rule.rawValue), name: "\($0.rule)", count: Int64($0.count),
                isAlarm: $0.isAlarm)
        }
        replica.endingCertificates = Self.endingCertificates(stack)
        replica.endingKeys = try view(stack) { view throws(StoreError) in
            Self.endingKeys(view.catalogue, at: view.state.time)
        }
        // A state that cannot be read is reported as damage.
        replica.indexes = IndexSummary((try? view(stack) { view throws(StoreError) in try view.indexFigures() }) ?? [])
        replica.peers = Self.peers(stack)
        let copied = stack.adapter.copiedMembers.map { Int64($0.rawValue) }
        replica.copiedMembers = copied.isEmpty ? nil : copied
        return NodeStatus(identity: identity, replica: replica)
    }

    private func space(_ stack: ReplicaStack) -> NodeStatus.Space {
        let disk = DiskSpace(at: runtime.configuration.data)
        return NodeStatus.Space(
            stateBytes: Int64(stack.store.filledBytes), stateLimitBytes: Int64(runtime.configuration.bounds.mapBytes),
            diskFreeBytes: disk.map { Int64($0.freeBytes) }, diskBytes: disk.map { Int64($0.bytes) })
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
    /// With the members that the node's figures hold.
    fileprivate init(_ figures: NodeMetrics) {
        let status = figures.status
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
        connections = Int64(figures.connections)
        alarms = figures.alarms.filter(\.isRaised).map(\.name)
        members = status.membership.listed
        followers = status.followers.map {
            NodeStatus.Follower(
                node: Int64($0.id.rawValue), matchIndex: Int64($0.matchIndex.rawValue), state: $0.state,
                isActive: $0.isActive,
                isDeaf: figures.deaf.contains($0.id))
        }
    }

    /// Adds what a query node has answered since it started.
    fileprivate mutating func count(_ answered: RequestMetrics, _ turns: [TurnMetrics]) {
        func successes(_ operations: [RequestMetrics.Operation]) -> Int64 {
            operations.reduce(0) { $0 + Int64(answered.successes($1)) }
        }
        func sum(_ figure: (TurnMetrics) -> Int64) -> Int64 { turns.reduce(0) { $0 + figure($1) } }
        requests = .init(
            reads: successes([.get, .multiGet, .scan, .count, .watch]),
            writes: successes([.put, .update, .delete, .batch]))
        reads = .init(leased: sum { Int64($0.leased) }, behindBarrier: sum { Int64($0.behindBarrier) })
        largeWritesHeld = sum { Int64($0.largeWritesHeld) }
    }
}
