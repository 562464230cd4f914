import AdminWire
import Catalogue
import Core
import Replica
import Store
import Wire

/// What administrators can ask of a node. Every act and every refusal leaves a line in the audit file.
struct AdminService: Sendable {
    let runtime: any AdministeredNode
    let restartReservation = RestartReservation()
    let disclosureJob = DisclosureJob()
    let qualityJobs = QualityJobs()
    let heldCatalogues: HeldCatalogues = HeldCatalogues()

    /// An error with the detail that an administrator may read.
    struct Failure: Error {
        var error: WireError
        init(_ code: ErrorCode, path: String = "", _ detail: String = "", retryAfterMilliseconds: UInt32 = 0) {
            error = WireError(code, retryAfterMilliseconds: retryAfterMilliseconds, path: path, detail: detail)
        }
        init(_ error: WireError) { self.error = error }
    }

    func welcome() -> Welcome {
        let identity = runtime.identity
        return Welcome(
            requestsInFlight: 64, node: identity.name, nodeVersion: Version.current, clusterName: identity.clusterName,
            clusterID: identity.place?.cluster ?? ClusterID(high: 0, low: 0), time: WallClock.now())
    }

    /// Whether a certificate may ask here at all: an administrator's, or a node's, which `carryOut` allows a few methods.
    func mayConnect(_ name: CertificateName, clusterName: String) -> Bool {
        guard name.cluster.utf8.elementsEqual(clusterName.utf8) else { return false }
        return name.role == "administrator" || name.role == "node"
    }

    func isOwn(_ name: CertificateName) -> Bool {
        name.role == "node" && name.system.utf8.elementsEqual(runtime.configuration.name.utf8)
    }

    // MARK: What the methods share

    /// Throws if the node is a member whose files cannot be opened for lack of space.
    func expectOpened() throws(Failure) {
        if let shortage = runtime.openingShortage { throw Failure(.unavailable, "\(shortage)") }
    }

    func stack() throws(Failure) -> any AdministeredStack {
        try expectOpened()
        guard let stack = runtime.stack else {
            throw Failure(.unavailable, "this node belongs to no cluster; if it had data, mount its disk and start khod again; if not, form a cluster with `kho init`, or add the node with `kho member add`")
        }
        return stack
    }

    /// Looks at the state for a caller who must be an active administrator of its catalogue, once there is one: the right is that of the moment
    /// of which the answer is.
    func authorised<T>(
        _ caller: AdminCaller, _ stack: any AdministeredStack, _ body: (borrowing ReadView) throws(StoreError) -> T
    ) throws(Failure) -> T {
        let found: Result<T, Failure> = try view(stack) { view throws(StoreError) in
            do throws(Failure) { try check(caller, view.catalogue, stack) } catch { return .failure(error) }
            return .success(try body(view))
        }
        switch found {
        case let .success(value): return value
        case let .failure(failure): throw failure
        }
    }

    /// The same where nothing else is read from the state.
    func authorise(_ caller: AdminCaller, _ stack: any AdministeredStack) throws(Failure) {
        try authorised(caller, stack) { _ throws(StoreError) in }
    }

    private func check(_ caller: AdminCaller, _ catalogue: Catalogue, _ stack: any AdministeredStack) throws(Failure) {
        guard !catalogue.agencies.isEmpty else {
            // A catalogue that is not there yet lets the first administrator in; one that is lost lets nobody in.
            guard stack.replica.damage == nil else { throw Failure(.unavailable, "the state of this node could not be opened and is being rebuilt; ask another node") }
            return
        }
        guard !isOwn(caller.name) else { return try expectInForce(caller, catalogue) }
        _ = try administrator(caller, catalogue)
    }

    private func expectInForce(_ caller: AdminCaller, _ catalogue: Catalogue) throws(Failure) {
        guard catalogue.isRevoked(caller.name, issuedAt: caller.issuedAt) else { return }
        throw Failure(.denied, "this certificate of \(caller.agency)/\(caller.system) was revoked; use the one that was issued later")
    }

    func administrator(_ caller: AdminCaller, _ catalogue: Catalogue) throws(Failure) -> Principal {
        guard !catalogue.agencies.isEmpty else { throw Failure(.refused, "the cluster has no administrator yet; repeat `kho init` to finish forming it") }
        try expectInForce(caller, catalogue)
        guard let principal = catalogue.principal(role: .administrator, agency: caller.agency, system: caller.system) else {
            throw Failure(.denied, "\(caller.agency)/\(caller.system) is not an active administrator of this cluster")
        }
        return principal
    }

    func view<T>(_ stack: any AdministeredStack, _ body: (borrowing ReadView) throws(StoreError) -> T) throws(Failure) -> T {
        do throws(StoreError) { return try stack.store.withReadView(body) } catch {
            guard error.isDamage, stack.replica.reportDamage("\(error)") else { throw Failure(.internal, "\(error)") }
            throw Failure(.unavailable, "this node's state is damaged and is being rebuilt: \(error)", retryAfterMilliseconds: 200)
        }
    }

    /// Waits until the state here is as new as this moment.
    func barrier(_ stack: any AdministeredStack) async throws(Failure) {
        try expectUnfenced(stack)
        let replica = stack.replica
        let barrier = await withCheckedContinuation { continuation in replica.readBarrier { continuation.resume(returning: $0) } }
        guard barrier == .passed else {
            if let damage = replica.damage { throw Failure(.unavailable, "this node's state is damaged and is being rebuilt: \(damage)", retryAfterMilliseconds: 200) }
            if let shortage = replica.shortage { throw Failure(.unavailable, "\(shortage)", retryAfterMilliseconds: 200) }
            throw Failure(.unavailable, "no quorum: this node reaches no leader with a majority of the voters", retryAfterMilliseconds: 200)
        }
    }

    /// The same before a change. A caller who has left meanwhile may have decided otherwise at another node.
    func barrier(_ stack: any AdministeredStack, for caller: AdminCaller) async throws(Failure) {
        try await barrier(stack)
        guard caller.isConnected() else { throw Failure(.cancelled) }
    }

    /// Waits the same way where there is a quorum, and not for long where there is none: for what must work without.
    func barrierIfPossible(_ stack: any AdministeredStack) async {
        _ = await stack.replica.passesBarrier(within: .milliseconds(Self.barrierPatienceMilliseconds))
    }

    /// Milliseconds: several times what a quorum takes to answer.
    private static let barrierPatienceMilliseconds: UInt64 = 500

    /// An entry that was applied here.
    struct Applied {
        var index: Int64
        /// What the catalogue says of the change; no members for another entry.
        var outcome: [Document.Member] = []

        /// The outcome with the index, as an answer.
        func answer<Answer: AdminObject>() throws(Failure) -> Answer {
            try AdminService.answer(from: .object(outcome + [.init("index", .int(index))]))
        }
    }

    /// An answer that a module below `Wire` has written as a document.
    static func answer<Answer: AdminObject>(from document: Document) throws(Failure) -> Answer {
        do throws(MalformedDocument) { return try Answer(document: document) } catch { throw Failure(.internal, "\(error)") }
    }

    /// Replicates a command.
    ///
    /// - Parameter positions: where in the request the changes stand that the command holds; nil if the request is not a list.
    func propose(_ command: Command, _ stack: any AdministeredStack, positions: [Int]? = nil) async throws(Failure) -> Applied {
        let replica = stack.replica
        let result = await withCheckedContinuation { continuation in
            replica.propose(command.encoded()) { continuation.resume(returning: $0) }
        }
        guard let positions, case let .applied(.rejected(rejection)?, _) = result, positions.indices.contains(rejection.operation) else {
            return try applied(result)
        }
        do throws(Failure) { return try applied(result) } catch {
            var error = error
            error.error.path = "changes[\(positions[rejection.operation])]" + (rejection.path.isEmpty ? "" : "." + rejection.path)
            throw error
        }
    }

    /// Replicates a membership.
    ///
    /// - Parameter isMarked: the member that leaves has just marked all lines of its disclosure log.
    func propose(
        _ membership: Membership, isMarked: Bool = false, _ stack: any AdministeredStack
    ) async throws(Failure) -> Applied {
        try await noteDepartures(for: membership, isMarked: isMarked, stack)
        let replica = stack.replica
        return try applied(await withCheckedContinuation { continuation in replica.propose(membership) { continuation.resume(returning: $0) } })
    }

    private func applied(_ result: ProposalResult) throws(Failure) -> Applied {
        switch result {
        case let .applied(.catalogueChanged(document)?, position): return Applied(index: Int64(position.index.rawValue), outcome: document.members ?? [])
        case let .applied(.rejected(rejection)?, _):
            switch rejection.reason {
            case .denied, .unauthenticated: throw Failure(.denied, rejection.text)
            case .loading:
                var failure = Failure(.throttled)
                failure.error = .loading
                failure.error.detail = rejection.text
                throw failure
            default: throw Failure(.refused, path: rejection.path, rejection.reason == .alreadyInitialised ? "the cluster has begun already" : rejection.text)
            }
        case let .applied(_, position): return Applied(index: Int64(position.index.rawValue))
        case let .refused(refusal): throw Failure(refusal: refusal)
        case .unknown: throw Failure(.outcomeUnknown, "the leader changed during the command; check the result before repeating it", retryAfterMilliseconds: 200)
        }
    }
}

extension AdminService.Failure {
    init(refusal: ProposalRefusal) {
        switch refusal {
        case .busy: self.init(.throttled, retryAfterMilliseconds: 50)
        case .membershipPending: self.init(.unavailable, "another change of the members is in progress", retryAfterMilliseconds: 200)
        case .membershipInvalid: self.init(.refused, "this change is not possible with the current members")
        case .learnerBehind:
            self.init(.unavailable, "the new voter does not answer, or has not caught up yet", retryAfterMilliseconds: 1_000)
        case .quorumAtRisk: self.init(.refused, "no majority of the future voters answers")
        case .targetUnfit: self.init(.refused, "the new leader must be a voter that answers and is not the leader already")
        case .transferFailed: self.init(.unavailable, "the leadership was not transferred in time", retryAfterMilliseconds: 1_000)
        case .stateDamaged:
            self.init(.unavailable, "the leader's data is damaged and must first be rebuilt from another member; until then no member can be removed", retryAfterMilliseconds: 1_000)
        case .diskFull: self.init(.lowSpace, "a member's disk or [storage] map_size is nearly full; kho cluster health names the member. A change that only takes rights away is accepted")
        case .tooLarge: self.init(.tooLarge)
        case .notLeader: self.init(.unavailable, "this node is not the leader, or knows no leader", retryAfterMilliseconds: 200)
        }
    }
}
