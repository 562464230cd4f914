import AdminWire
import Core
import NodeFiles
import Replica
import Store
import Threads

extension AdminService {
    // MARK: Forming a cluster

    /// Gives the node its place in a cluster. The members are those that it must answer.
    func form(_ request: FormRequest, _ caller: AdminCaller) async throws(Failure) -> NodeDescription {
        guard let cluster = ClusterID(request.clusterID) else { throw Failure(.invalidRequest, path: "clusterID", "expected 32 hexadecimal digits") }
        guard let node = UInt32(exactly: request.node), node > 0 else {
            throw Failure(.invalidRequest, path: "node", "expected a node's number")
        }
        var members: [Membership.Member] = []
        var voters: [NodeID] = []
        for (place, given) in request.members.enumerated() {
            guard let member = Membership.Member(given) else { throw Failure(.invalidRequest, path: "members[\(place)]", "not a member") }
            members.append(member)
            if given.isVoter != false { voters.append(member.id) }
        }
        guard !voters.isEmpty else { throw Failure(.invalidRequest, path: "members", "a cluster has at least one voter") }
        let membership = Membership(members: members, voters: voters)
        if membership.member(NodeID(node))?.incarnation != runtime.identity.incarnation {
            throw Failure(.refused, "the membership does not name this node's data directory")
        }
        do throws(JoinError) {
            try await runtime.join(NodeIdentity.Place(cluster: cluster, node: NodeID(node), firstMembership: membership))
        } catch {
            switch error {
            case let .alreadyMember(old): throw Failure(.refused, "this node is already #\(old.node.rawValue) of cluster \(old.cluster)")
            case .busy: throw Failure(.unavailable, "the node is joining a cluster at this moment", retryAfterMilliseconds: 200)
            case let .failed(error): throw Failure(error.shortage == nil ? .internal : .refused, "\(error)")
            }
        }
        try expectOpened()
        return identify(NoBody(), caller)
    }

    /// Begins the catalogue, with the caller as its first administrator.
    func genesis(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> GenesisAnswer {
        let stack = try stack()
        return try await propose(
            .genesis(
                .init(
                    clusterName: runtime.identity.clusterName, tokenKey: SystemRandom.bytes(32), agency: caller.agency, system: caller.system)),
            stack).answer()
    }

    // MARK: Members

    /// Adds a learner, or adds one again whose data directory is new.
    func addMember(_ request: AddMemberRequest, _ caller: AdminCaller) async throws(Failure) -> AddMemberAnswer {
        let stack = try stack()
        let name = request.name
        let old = stack.replica.membership
        let known = old.members.first { $0.name.utf8.elementsEqual(name.utf8) }
        if let known, old.isVoter(known.id) { throw Failure(.refused, path: "name", "\(name) is a voter") }
        let id = known?.id ?? old.nextID
        guard old.members.count < Limits.members || known != nil else { throw Failure(.refused, "a cluster has at most \(Limits.members) members") }
        guard CertificateName.isPart(name), let incarnation = Incarnation(hex: request.incarnation) else {
            throw Failure(.invalidRequest, path: "incarnation", "expected 16 hexadecimal digits")
        }
        let knownLevel = Level(rawValue: UInt16(clamping: request.knownLevel))
        guard knownLevel >= stack.store.level else {
            throw Failure(.refused, path: "level", Self.tooOld(name, known: knownLevel, for: stack.store.level))
        }
        let member = Membership.Member(
            id: id, name: name, peerAddress: request.peer, adminAddress: request.admin, clientAddress: request.client ?? "", incarnation: incarnation)
        let review = RightsReview(directory: runtime.configuration.data)
        let isReviewDue: Bool = await Blocking.run { review.isDue }
        // Lost revocations can be repeated only at a level that is served.
        if isReviewDue { try await expectServedLevel() }
        guard !isReviewDue || request.areRightsReviewed else {
            throw Failure(
                .refused, path: "rightsReviewed",
                "the cluster may have lost erasures and revocations at its restoration, and its rights are not reviewed")
        }
        let index = known == member ? nil : try await propose(old.adding(learner: member), stack).index
        // Last, so that a refused request leaves the files. After a failure here the request can be repeated.
        if isReviewDue, case .failure(let error) = await Blocking.run({ Result { try review.end() } }) {
            throw Failure(.refused, "\(error)")
        }
        return AddMemberAnswer(
            clusterID: stack.place.cluster.description, node: Int64(id.rawValue), name: name, members: stack.replica.membership.listed, index: index)
    }

    /// The members as this node knows them. Works without a quorum.
    func members(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> [ClusterMember] {
        let stack = try stack()
        await barrierIfPossible(stack)
        try authorise(caller, stack)
        return stack.replica.membership.listed
    }

    // MARK: Digests

    /// Every dataset's number of records and digest, with the index they are of: digests are compared at equal indexes. `marks`: the same of indexes before, which are
    /// the same everywhere, however quickly the log grows; none yet after a start or a new state, and few of a node that has just caught up. Works without a quorum.
    func digests(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> NodeDigests {
        let stack = try stack()
        await barrierIfPossible(stack)
        let marks = stack.store.figuresAtMarks
        return try authorised(caller, stack) { view throws(StoreError) in
            let catalogue = view.catalogue
            func row(_ dataset: DatasetID, _ figures: DatasetStatistics) -> Digests.Dataset {
                .init(code: catalogue.dataset(dataset)?.code ?? "\(dataset)", records: Int64(figures.records), digest: figures.digest.description)
            }
            var now = Digests(appliedIndex: Int64(view.state.position.index.rawValue), datasets: [])
            do throws(StoreError) {
                now.datasets = try view.figures().map { row($0.dataset, $0.figures) }
                now.state = try view.stateDigest()
            } catch {
                guard error.isDamage else { throw error }
                // After an error the caller would ask again, and see only the rebuilt state.
                stack.replica.reportDamage("\(error)")
                return NodeDigests(now: now, marks: nil, damage: "\(error)")
            }
            let before = marks.map { mark in
                Digests(appliedIndex: Int64(mark.index.rawValue), datasets: mark.figures.map { row($0.dataset, $0.figures) }, state: mark.stateDigest)
            }
            return NodeDigests(now: now, marks: before)
        }
    }
}

extension Membership.Member {
    /// Nil if the number or the incarnation is not valid.
    init?(_ given: FormRequest.Member) {
        guard let node = UInt32(exactly: given.node), node > 0, let incarnation = Incarnation(hex: given.incarnation) else { return nil }
        self.init(id: NodeID(node), name: given.name, peerAddress: given.peer, adminAddress: given.admin, clientAddress: given.client, incarnation: incarnation)
    }
}

extension Membership {
    /// The members as administrators are told them.
    package var listed: [ClusterMember] {
        members.map {
            ClusterMember(
                node: Int64($0.id.rawValue), name: $0.name, isVoter: isVoter($0.id), peer: $0.peerAddress, admin: $0.adminAddress, client: $0.clientAddress,
                incarnation: $0.incarnation.description)
        }
    }
}

extension Incarnation {
    /// From 16 hexadecimal digits.
    init?(hex: String) {
        guard let bytes = Hex.decode(hex), bytes.count == 8 else { return nil }
        self.init(bytes.reduce(0) { $0 << 8 | UInt64($1) })
    }
}
