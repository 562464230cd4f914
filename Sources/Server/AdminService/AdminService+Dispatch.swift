import AdminWire
import Core
import Store
import Wire

extension AdminService {
    /// A request that was carried out.
    struct Served {
        var reply: AdminReply
        var isAudited: Bool
    }

    /// Carries out a request and writes its audit line.
    func answer(_ name: String, _ body: Document, caller: AdminCaller, remote: String) async -> Result<
        AdminReply, WireError
    > {
        let result: Result<Served, Failure>
        var terms: [Document] = []
        do throws(Failure) { result = .success(try await carryOut(name, body, caller, terms: &terms)) } catch {
            result = .failure(error)
            if error.error.code != .outcomeUnknown { terms = [] }
        }
        do throws(FileError) { try await audit(name, body, caller, remote, result, terms: terms) } catch {
            // What was done stands, but nobody could prove it after a power cut. A refusal stays one.
            if case .success = result {
                let detail = "the command was carried out, but its line in the audit file is not on the disk: \(error)"
                return .failure(WireError(.internal, detail: detail))
            }
        }
        return result.map(\.reply).mapError(\.error)
    }

    /// - Parameter terms: set to what the request decides, for its audit line.
    private func carryOut(_ name: String, _ body: Document, _ caller: AdminCaller, terms: inout [Document])
        async throws(Failure) -> Served
    {
        let method = AdminMethod(rawValue: name)
        // Some handlers ask for nothing but a certificate that may connect.
        let allowsNode = method.map { $0.allowsPeerCertificate || $0.allowsNodeCertificate && isOwn(caller.name) }
        guard caller.name.role != "node" || allowsNode == true else {
            throw Failure(.unauthenticated, "a node's certificate allows backups of the node alone")
        }
        guard let method else { throw Failure(.unsupported, "no such method: \(name)") }
        if !Self.methodsOfEveryLevel.contains(method) { try await expectServedLevel() }
        return try await dispatch(method, Incoming(service: self, body: body, caller: caller), terms: &terms)
    }

    /// What an administrator needs to bring a cluster to a level that is served. None of these methods proposes a
    /// command that an old level does not know.
    static let methodsOfEveryLevel: Set<AdminMethod> = [
        // Status and verification.
        .nodeIdentify, .nodeStatus, .nodeCertificates, .clusterFigures, .clusterRescan,
        // Backup, and what a restoration asks of the former cluster.
        .nodeBackup, .nodeBackupPiece, .nodeBackupEnd, .nodePosition, .nodeFence,
        // Forming and members. A member is asked for its marks before it leaves.
        .clusterForm, .clusterGenesis, .memberList, .memberAdd, .memberPromote, .memberRemove, .memberReplace,
        .memberTransfer, .disclosureMark,
        // Rebuild and restart.
        .nodeRebuild, .nodeDrain, .nodeRestart,
        // The upgrade, and the list that it and the forming read first.
        .clusterUpgrade, .catalogueList,
    ]

    /// Throws below `Level.oldestServed`.
    func expectServedLevel() async throws(Failure) {
        guard let stack = runtime.stack, !stack.store.level.isServed else { return }
        // A state that still catches up, or that stands in for a damaged one, does not show the cluster's level.
        try await barrier(stack)
        let level = stack.store.level
        guard !level.isServed else { return }
        throw Failure(
            .refused,
            "the cluster is at level \(level), and this needs level \(Level.oldestServed); run `kho cluster upgrade`")
    }

    /// The first three methods need the certificate alone. Every other handler checks the caller's right in the state
    /// that it answers from, unless `serve` has done so for a method that needs the leader.
    private func dispatch(_ method: AdminMethod, _ incoming: Incoming, terms: inout [Document]) async throws(Failure)
        -> Served
    {
        switch method {
        case .nodeIdentify: return try await incoming.serve(.nodeIdentify, by: identify)
        case .clusterForm: return try await incoming.serve(.clusterForm, by: form)
        case .clusterGenesis: return try await incoming.serve(.clusterGenesis, by: genesis)
        case .nodeStatus: return try await incoming.serve(.nodeStatus, by: status)
        case .nodeCertificates: return try await incoming.serve(.nodeCertificates, by: clientCertificates)
        case .nodeAudit: return try await incoming.serve(.nodeAudit, by: acts)
        case .nodeRequests: return try await incoming.serve(.nodeRequests, by: requests)
        case .nodeDrain: return try await incoming.serve(.nodeDrain, by: drain)
        case .nodeRestart: return try await incoming.serve(.nodeRestart, by: restart)
        case .nodeRebuild: return try await incoming.serve(.nodeRebuild, by: rebuild)
        case .nodeRewrite: return try await incoming.serve(.nodeRewrite, by: rewrite)
        case .nodeBackup: return try await incoming.serve(.nodeBackup, by: beginBackup)
        case .nodeBackupEnd: return try await incoming.serve(.nodeBackupEnd, by: endBackup)
        case .nodePosition: return try await incoming.serve(.nodePosition, by: position)
        case .nodeFence: return try await incoming.serve(.nodeFence, by: fence)
        case .clusterFigures: return try await incoming.serve(.clusterFigures, by: digests)
        case .clusterRescan: return try await incoming.serve(.clusterRescan, by: rescan)
        case .clusterConfigure: return try await incoming.serve(.clusterConfigure, by: configure)
        case .clusterOpen: return try await incoming.serve(.clusterOpen, by: openCluster)
        case .clusterUpgrade: return try await incoming.serve(.clusterUpgrade, by: upgrade)
        case .memberList: return try await incoming.serve(.memberList, by: members)
        case .memberAdd: return try await incoming.serve(.memberAdd, by: addMember)
        case .memberPromote: return try await incoming.serve(.memberPromote, by: promoteMember)
        case .memberRemove: return try await incoming.serve(.memberRemove, by: removeMember)
        case .memberReplace: return try await incoming.serve(.memberReplace, by: replaceMember)
        case .memberTransfer: return try await incoming.serve(.memberTransfer, by: transferLeadership)
        case .catalogueList: return try await incoming.serve(.cataloguePage, by: list)
        case .catalogueShow: return try await incoming.serve(.catalogueShow, by: show)
        case .catalogueApply: return try await incoming.serve(.catalogueApply, by: apply, terms: &terms)
        case .catalogueChange: return try await incoming.serve(.catalogueChange, by: change, terms: &terms)
        case .stewardship: return try await incoming.serve(.stewardship, by: steward, terms: &terms)
        case .accessExplain: return try await incoming.serve(.accessExplain, by: explain)
        case .tokenCheck: return try await incoming.serve(.tokenCheck, by: checkToken)
        case .indexList: return try await incoming.serve(.indexList, by: listIndexes)
        case .indexExplain: return try await incoming.serve(.indexExplain, by: explainQuery)
        case .indexAdvise: return try await incoming.serve(.indexAdvise, by: costlyQueries)
        case .datasetQuality: return try await incoming.serve(.datasetQuality, by: quality)
        case .disclosureSearch: return try await incoming.serve(.disclosureSearch, by: searchLog)
        case .disclosureUsage: return try await incoming.serve(.disclosureUsage, by: usage)
        case .disclosureMarks: return try await incoming.serve(.disclosureMarks, by: marks)
        case .disclosureVerify: return try await incoming.serve(.disclosureVerify, by: verifyLog)
        case .disclosureMark: return try await incoming.serve(.disclosureMark, by: markNow)
        case .disclosureRecord: return try await incoming.serve(.disclosureRecord, by: recordLoss, terms: &terms)
        case .nodeBackupPiece:
            let (piece, bytes) = try await backupPiece(try incoming.request(of: .nodeBackupPiece), incoming.caller)
            // One line for a backup, when it is complete.
            let reply = AdminReply(body: piece.document, attachment: bytes)
            return Served(reply: reply, isAudited: method.isAudited && piece.whole != nil)
        }
    }

    /// A request whose body is not decoded yet.
    private struct Incoming {
        let service: AdminService
        let body: Document
        let caller: AdminCaller

        func request<Request, Answer>(of call: AdminCall<Request, Answer>) throws(Failure) -> Request {
            do throws(MalformedDocument) { return try Request(document: body) } catch {
                throw Failure(.invalidRequest, path: error.path, error.detail)
            }
        }

        /// Serves a method whose audit line has the terms that it decides.
        func serve<Request, Answer>(
            _ call: AdminCall<Request, Answer>,
            by handler: (Request, AdminCaller, inout [Document]) async throws(Failure) -> Answer,
            terms: inout [Document]
        ) async throws(Failure) -> Served {
            try await serve(call) { request, caller async throws(Failure) in try await handler(request, caller, &terms)
            }
        }

        func serve<Request, Answer>(
            _ call: AdminCall<Request, Answer>, by handler: (Request, AdminCaller) async throws(Failure) -> Answer
        ) async throws(Failure) -> Served {
            let request = try request(of: call)
            if call.method.needsLeader {
                // These methods decide by the newest membership. Raft refuses the change itself on a node that does
                // not lead, so any node can answer a request that changes nothing or is invalid.
                let stack = try service.stack()
                try await service.barrier(stack)
                try service.authorise(caller, stack)
            }
            let answer = try await handler(request, caller)
            return Served(
                reply: AdminReply(body: answer.document), isAudited: call.method.isAudited && !request.isReadOnly)
        }
    }
}
