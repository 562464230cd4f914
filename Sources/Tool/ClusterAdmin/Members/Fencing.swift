import AdminWire
import Admission
import Console
import Core
import KhoClient
import Localization
import NodeFiles

/// Signs fences with the caller's key, and hands them to the members of the cluster that `administration` reaches.
package struct Fencing {
    private let administration: Administration

    package init(_ administration: Administration) { self.administration = administration }

    /// Fences the clusters whose data this one began with, unless this one may be a trial. To be called when a node has
    /// joined; only the first query node has an effect. Says what it does. A failure leaves the result incomplete,
    /// since the node is a member by then.
    package func fencePredecessors(afterAdding node: IdentifiedNode) async {
        guard node.role == "query", let members = try? await administration.call(.memberList),
            !members.contains(where: { $0.servesClients && $0.name != node.name }),
            let status = try? await ClusterStatus.take(administration)
        else { return }
        for predecessor in status.unfencedPredecessors {
            let id = predecessor.clusterID
            guard let cluster = ClusterID(id) else { continue }
            if await replaces(predecessor, at: members.map(\.admin)) {
                do throws(CommandError) {
                    _ = try await fence(cluster, by: status)
                    StandardStreams.note("the old cluster \(id) is fenced: its nodes stop serving when reached")
                    continue
                } catch { StandardStreams.doubt("the old cluster \(id) is not fenced: \(error.message)") }
            }
            StandardStreams.note("if it is no trial, stop the old nodes, and run kho cluster fence \(id)")
        }
    }

    /// Whether a cluster with these administration addresses is no trial. Says why if it may be one.
    ///
    /// An old cluster that does not answer may be lost, or only out of a trial's reach. But a trial leaves it its
    /// machines. Where the addresses do not tell, only a person can.
    private func replaces(_ predecessor: FenceStatus.Predecessor, at addresses: [String]) async -> Bool {
        let id = predecessor.clusterID
        if await hasLeader(predecessor) {
            StandardStreams.note("the old cluster \(id) still runs, so this one is a trial and stops nothing")
            return false
        }
        if addresses.contains(where: { predecessor.admin.contains($0) }) { return true }
        if Confirmation.agrees("is the old cluster \(id) lost, so that its nodes must never serve again") {
            return true
        }
        StandardStreams.note("this cluster has no address of the old cluster \(id), so it is a trial and stops nothing")
        return false
    }

    /// While nodes of it answer, the question outlasts an election.
    private func hasLeader(_ predecessor: FenceStatus.Predecessor) async -> Bool {
        let addresses = predecessor.admin.compactMap { Endpoint($0) }
        let end = MonotonicTime.now().adding(milliseconds: 5_000)
        while true {
            let answers = await administration.limited(to: administration.surveyLimit).askAll(addresses, .nodePosition)
            let nodes = answers.compactMap { try? $0.get() }.filter { $0.clusterID == predecessor.clusterID }
            if nodes.contains(where: \.hasLeader) { return true }
            guard !nodes.isEmpty, MonotonicTime.now() < end else { return false }
            try? await Task.sleep(for: .milliseconds(200))
        }
    }

    /// Has the members of `status` show a fence to the nodes of `cluster`. Returns the names of the voters that have
    /// it; they tell the others.
    package func fence(_ cluster: ClusterID, by status: ClusterStatus) async throws(CommandError) -> [String] {
        let own = try Self.id(status.clusterID)
        guard cluster != own else {
            throw .usage(
                "\(status.clusterID) is the cluster that answers at these addresses",
                remedy: "give the id of the old cluster, and --admin-endpoints of the new one")
        }
        let request = try signed(Fence(on: cluster, by: own, time: WallClock.now()))
        let nodes = status.voters.filter { $0.answer != nil }
        let answers = await administration.askAll(nodes.compactMap(\.endpoint), .nodeFence, request)
        let names = answers.compactMap { try? $0.get().name }
        guard names.isEmpty else { return names }
        if case .failure(let error)? = answers.first { throw CommandError(error) }
        throw status.explanation(of: CommandError(KhoError.timedOut))
    }

    /// Lifts the fences on the cluster of `status`. Members that do not answer hear of it from the others.
    package func lift(in status: ClusterStatus) async throws(CommandError) {
        let own = try Self.id(status.clusterID)
        let addresses = status.fencedNodes.compactMap(\.endpoint)
        for successor in status.successorsOfFences {
            let statement = Fence(on: own, by: try Self.id(successor.clusterID), time: successor.time, isLifted: true)
            for answer in await administration.askAll(addresses, .nodeFence, try signed(statement)) {
                if case .failure(let error) = answer { throw CommandError(error) }
            }
        }
    }

    /// Why the data of a stopped node must not begin a new cluster; nil unless the node is fenced.
    package static func obstacle(toRecovering directory: String, of cluster: ClusterID) -> CommandError? {
        guard let fence = (try? FenceLedger.open(in: directory))?.inForce(on: cluster).first else { return nil }
        let successor = fence.successor.description
        return CommandError(
            ErrorCode.refused.rawValue,
            "this cluster lacks all writes, revocations and erasures of cluster \(successor)",
            details: ["--force begins a new cluster regardless"],
            remedy: "use the data of that cluster, which has fenced this node")
    }

    private func signed(_ statement: Fence) throws(CommandError) -> FenceRequest {
        let tls = administration.tls
        let fence: Fence?
        do throws(FileError) {
            let certificate = try FileAccess.bytes(tls.certificate)
            fence = statement.signed(certificate: certificate, key: try FileAccess.bytes(tls.key))
        } catch { throw .file(error) }
        guard let fence else {
            throw .certificate(
                "\(tls.key) cannot sign a fence, which needs a P-256 or RSA key", remedy: "kho cert client")
        }
        return fence.request
    }

    /// Reads a cluster's id.
    package static func id(_ text: String) throws(CommandError) -> ClusterID {
        guard let id = ClusterID(text) else {
            throw .usage("a cluster id has 32 hexadecimal digits, unlike \"\(text)\"")
        }
        return id
    }
}
