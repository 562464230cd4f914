import AdminWire
import Core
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
        try expectOpened()
        guard let stack = runtime.stack else { return NodeStatus(identity: identify(NoBody(), caller)) }
        let identity = identify(NoBody(), caller)
        let hasCatalogue = try? view(stack) { view throws(StoreError) in !view.catalogue.agencies.isEmpty }
        if let damage = stack.replica.damage, hasCatalogue != true {
            // Without a catalogue the caller's right cannot be checked. Any administrator may know this much.
            return NodeStatus(identity: identity, lostState: .init(damage: damage, alarms: ["DAMAGED"]))
        }
        try authorise(caller, stack)
        guard var replica = await runtime.replicaStatus() else { return NodeStatus(identity: identity) }
        replica.backups = await backupStatus(stack)
        replica.isAboutToRestart = restartReservation.isHeld(at: .now())
        replica.endingKeys = try view(stack) { view throws(StoreError) in
            Self.endingKeys(view.catalogue, at: view.state.time)
        }
        replica.closed = try view(stack) { view throws(StoreError) in ClosedStatus(of: view.catalogue) }
        let counts = try view(stack) { view throws(StoreError) in view.catalogue.countsNearLimits }
        if !counts.isEmpty {
            replica.nearLimits = counts.map { .init(kind: $0.kind, count: $0.count, limit: $0.limit) }
        }
        // A state that cannot be read is reported as damage.
        replica.indexes = IndexSummary(
            (try? view(stack) { view throws(StoreError) in try view.indexStatistics() }) ?? [])
        if replica.indexes.building != 0, !stack.store.level.buildsLocally, stack.store.isHeldByReader {
            replica.indexes.waitsForReader = true
        }
        return NodeStatus(identity: identity, replica: replica)
    }
}
