import Core

/// Decides whether this node is impaired: slow in absolute terms, while a member that could take its place is clearly
/// better. A pure value, whose times are milliseconds of a monotonic clock.
///
/// *Trouble* lasts while such a member is known. It becomes an impairment when the slowness is observed again well
/// after the trouble began, and the better member has finished a sync meanwhile. So an outlier moves nothing, and
/// neither does a disk that all nodes share.
struct ImpairmentJudge {
    /// What the node knows of itself.
    struct Own {
        var log: SyncMeter.Reading = SyncMeter.Reading()
        var disclosures: SyncMeter.Reading = SyncMeter.Reading()
        /// The times for which the process stood still.
        var pauses: SyncMeter.Reading = SyncMeter.Reading()
        /// The age of the apply lane's step in progress.
        var pendingApply: Int64 = 0
        /// The last leader that it knew.
        var leader: NodeID = .none
        var isQueryNode: Bool = false

        /// The standstill of applying that delays requests. Nobody waits for a voter's state, and a shorter step is
        /// usual in an import.
        var applyDelay: Int64 { isQueryNode && pendingApply >= 1_000 ? pendingApply : 0 }
    }

    /// A clearly better member has at most this part of the delay.
    private static let betterDivisor: Int64 = 4
    private static let troubleMilliseconds: Int64 = 800
    /// For how long an impairment outlasts its cause.
    private static let recoveryMilliseconds: Int64 = 5_000
    /// After a start, nodes take up to a second to dial each other.
    private static let dialMilliseconds: Int64 = 3_000
    /// A voter with a longer sync is of no use for a handover: reads would wait for the new term.
    private static let voteMillisecondsMax: Int64 = 500

    private let node: NodeID
    private let startedAt: Int64
    private var confirmedAt: Int64 = 0
    /// In the order of their first reports.
    private(set) var peers: [PeerVitals] = []
    private(set) var troubleSince: Int64?
    private(set) var impairment: Impairment?
    /// The best member to take this node's place; nil unless the node is impaired now.
    private(set) var replacement: NodeID?

    init(of node: NodeID, at now: Int64) {
        self.node = node
        startedAt = now
    }

    func peer(_ id: NodeID) -> PeerVitals? { peers.first { $0.id == id } }

    mutating func hear(_ report: VitalsReport, from id: NodeID, at now: Int64) {
        let index = peers.firstIndex { $0.id == id } ?? peers.count
        if index == peers.count { peers.append(PeerVitals(id: id)) }
        peers[index].hear(report, at: now)
    }

    mutating func forget(where isGone: (NodeID) -> Bool) { peers.removeAll { isGone($0.id) } }

    /// Renews `impairment` and `replacement`.
    mutating func judge(_ own: Own, in membership: Membership, at now: Int64) {
        replacement = nil
        impairment?.isReplaceable = false
        impairment?.isStalled = false
        if now - confirmedAt >= Self.recoveryMilliseconds { impairment = nil }

        let links = linkDelay(own, in: membership, at: now, \.lastingRoundTrip)
        let slowness = slowness(own, links: links, in: membership, at: now)
        let better = slowness.map { betterPeers(than: $0, own, in: membership, at: now) } ?? []
        troubleSince = better.isEmpty ? nil : troubleSince ?? now
        // A query node that the leader does not hear cannot have it make the others sync.
        let needsSync = !own.isQueryNode || slowness?.cause != .links
        guard let slowness, let since = troubleSince, now - slowness.age >= since + Self.troubleMilliseconds,
            let best = better.filter({ !needsSync || $0.hasSynced(since: since) })
                .min(by: { $0.report.delay < $1.report.delay }),
            own.isQueryNode || canElect(own, in: membership, since: since, at: now)
        else { return }
        confirmedAt = now
        replacement = best.id
        let standstill = max(own.log.lasting, links, own.applyDelay >= Limits.hungSyncMilliseconds ? own.applyDelay : 0)
        let isStalled = own.isQueryNode && standstill >= Limits.stalledNodeMilliseconds
        impairment = Impairment(slowness: slowness, isReplaceable: true, isStalled: isStalled)
    }

    /// The part of a report that the judge knows, for any receiver.
    func report(_ own: Own, in membership: Membership, at now: Int64) -> VitalsReport {
        let links = linkDelay(own, in: membership, at: now, \.latestRoundTrip)
        return VitalsReport(
            sentAt: now, delay: max(own.log.latest, own.disclosures.latest, own.pauses.latest, own.applyDelay, links),
            sync: own.log.latest, troubleAge: troubleSince.map { now - $0 }, isQueryNode: own.isQueryNode,
            reachesQueryNode: queryNodes(at: now).contains { now - $0.reachedSince >= Self.dialMilliseconds })
    }

    /// What a majority of the voters takes to answer with a sync; 0 unless a majority reports.
    func quorumDelay(_ own: Own, in membership: Membership, at now: Int64) -> Int64 {
        quickestMajority(of: membership, own: own.log.latest, at: now) { $0.lastingRoundTrip + $0.report.sync }
    }

    /// The longest delay that matters.
    private func slowness(_ own: Own, links: Int64, in membership: Membership, at now: Int64) -> Slowness? {
        var all = [
            Slowness(own.log), Slowness(own.disclosures), Slowness(cause: .links, milliseconds: links),
            Slowness(cause: .pauses, milliseconds: own.pauses.lasting, age: own.pauses.age),
            Slowness(cause: .pendingApply, milliseconds: own.applyDelay),
        ]
        if !own.isQueryNode, now - startedAt >= Self.dialMilliseconds, queryNodes(at: now).isEmpty,
            peers.contains(where: { membership.isVoter($0.id) && $0.isFresh(at: now) && $0.report.reachesQueryNode })
        {
            // No call ends before its usual deadline.
            all.append(Slowness(cause: .noQueryNode, milliseconds: 10_000))
        }
        return all.filter(\.matters).max { $0.milliseconds < $1.milliseconds }
    }

    private func betterPeers(than slow: Slowness, _ own: Own, in membership: Membership, at now: Int64) -> [PeerVitals]
    {
        let needsQueryNode = slow.cause == .noQueryNode || !queryNodes(at: now).isEmpty
        return peers.filter { peer in
            let report = peer.report
            guard peer.isFresh(at: now), report.isAvailable, report.delay <= slow.milliseconds / Self.betterDivisor
            else { return false }
            guard !own.isQueryNode else { return report.isQueryNode }
            let isVoter = membership.isVoter(node) && membership.voters.contains(peer.id)
            return isVoter && (report.reachesQueryNode || !needsQueryNode)
        }
    }

    /// Whether a majority's disks are known to work, without which a new term would stop all reads.
    private func canElect(_ own: Own, in membership: Membership, since: Int64, at now: Int64) -> Bool {
        membership.isQuorum { voter in
            guard voter != node else { return own.log.latest < Self.voteMillisecondsMax }
            guard let peer = peer(voter), peer.isFresh(at: now) else { return false }
            return peer.hasSynced(since: since) && peer.report.sync < Self.voteMillisecondsMax
        }
    }

    private func queryNodes(at now: Int64) -> [PeerVitals] {
        peers.filter { $0.report.isQueryNode && $0.isReached(at: now) }
    }

    /// What this node's links add to a request, as a query node or as the leader.
    private func linkDelay(
        _ own: Own, in membership: Membership, at now: Int64, _ roundTrip: (PeerVitals) -> Int64
    ) -> Int64 {
        guard !own.isQueryNode else {
            return peer(own.leader).map { max(roundTrip($0), $0.pendingRoundTrip(at: now)) } ?? 0
        }
        let toQueryNode = queryNodes(at: now).map(roundTrip).min() ?? 0
        return quickestMajority(of: membership, own: 0, at: now, roundTrip) + toQueryNode
    }

    private func quickestMajority(
        of membership: Membership, own: Int64, at now: Int64, _ delay: (PeerVitals) -> Int64
    ) -> Int64 {
        let others = peers.filter { membership.voters.contains($0.id) && $0.isFresh(at: now) }.map(delay)
        let all = (membership.voters.contains(node) ? others + [own] : others).sorted()
        return all.dropFirst(membership.voters.count / 2).first ?? 0
    }
}

extension Slowness {
    init(_ syncs: SyncMeter.Reading) {
        self.init(
            cause: syncs.pending == syncs.lasting ? .pendingSync : .syncs, milliseconds: syncs.lasting, age: syncs.age)
    }
}
