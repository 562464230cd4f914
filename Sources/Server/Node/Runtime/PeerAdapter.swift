import AdminService
import Admission
import Catalogue
import Core
import Dispatch
import Peers
import Replica
import Synchronization
import Transport

/// Between the replica, which thinks in messages, and the peer network, which thinks in connections.
final class PeerAdapter: PeerDelegate, ReplicaTransport {
    private struct Ends {
        var network: PeerNetwork?
        var replica: Replica?
        var rewrites: RewriteKeeper?
        var terms: TermsPoll?
        var logs: LogPoll?
    }

    private let ends = Mutex(Ends())
    private let admission: Mutex<PeerAdmission>
    private let fences: FenceKeeper
    /// Held while the network is told whom to dial: what one thread has read must not come after what another has.
    private let dialling = Mutex(())
    private let unreadable = Atomic<Int>(0)
    /// What `refusals` was when this node last reached another.
    private let pastRefusals = Atomic<UInt64>(0)
    /// Certificates of these nodes count if they were issued then or later, in milliseconds since 1970.
    private let revoked = Mutex<[String: Int64]>([:])
    /// When the newest certificate begins that each node was admitted with, in seconds since 1970.
    private let certificateStarts = Mutex<[String: Int64]>([:])
    /// The level of this node's state.
    private let level: @Sendable () -> Level
    private let refused: @Sendable (PeerIdentity, String, String) -> Void
    private let save: @Sendable (MetStarts) -> Void
    /// Writes one after the other, off the event loops.
    private let disk = DispatchQueue(label: "kho-met")
    private let isKeeping = Atomic(false)
    private let isNewcomer = Atomic(true)
    private let endAsCopy: @Sendable () -> Void

    /// - Parameters:
    ///   - save: writes the starts that were met, and blocks for the disk. A start that was met in the moment before a crash may be missing.
    ///   - endAsCopy: marks the data directory and ends the node. It blocks for the disk.
    ///   - refused: a node's handshake was refused: who it said it was, its certificate's name, why.
    init(
        _ admission: PeerAdmission, fences: FenceKeeper, level: @escaping @Sendable () -> Level, save: @escaping @Sendable (MetStarts) -> Void,
        endAsCopy: @escaping @Sendable () -> Void, refused: @escaping @Sendable (PeerIdentity, String, String) -> Void
    ) {
        self.admission = Mutex(admission)
        self.fences = fences
        self.level = level
        self.save = save
        self.endAsCopy = endAsCopy
        self.refused = refused
    }

    func connect(network: PeerNetwork, replica: Replica, rewrites: RewriteKeeper, terms: TermsPoll, logs: LogPoll) {
        ends.withLock { $0 = Ends(network: network, replica: replica, rewrites: rewrites, terms: terms, logs: logs) }
        dial()
    }

    /// Breaks the ring of references.
    func disconnect() { ends.withLock { $0 = Ends() } }

    private func dial() {
        dialling.withLock { _ in
            let (addresses, voters) = admission.withLock { ($0.addresses, $0.membership.voters) }
            ends.withLock { $0.network }?.setPeers(addresses, asked: voters)
        }
    }

    // MARK: ReplicaTransport

    func send(_ bytes: [UInt8], to node: NodeID, bulk: Bool) -> Bool {
        ends.withLock { $0.network }?.send(bytes, to: node, lane: bulk ? .bulk : .consensus) ?? false
    }

    func send(_ bytes: [UInt8], to node: NodeID, reads lane: Int) -> Bool {
        guard let lane = PeerLane.reads(lane) else { return false }
        return ends.withLock { $0.network }?.send(bytes, to: node, lane: lane) ?? false
    }

    /// Sends a message to all nodes that are connected.
    func sendToAll(_ bytes: [UInt8]) {
        guard let network = ends.withLock({ $0.network }) else { return }
        for node in Set(admission.withLock { $0.addresses.map { $0.node } }) where network.address(of: node) != nil {
            _ = network.send(bytes, to: node, lane: .consensus)
        }
    }

    /// Shows the fenced predecessors their fences, once.
    func callPredecessors() {
        guard let network = ends.withLock({ $0.network }) else { return }
        let members = admission.withLock { $0.membership.members.map(\.peerAddress) }
        for call in fences.calls(sparing: members) { network.show(call) }
    }

    func membershipChanged(_ new: Membership, at index: LogIndex) {
        admission.withLock { $0.change(to: new, at: index) }
        dial()
    }

    func standsIn(_ node: NodeID) -> Bool { admission.withLock { $0.standsIn(node) } }

    // MARK: PeerDelegate

    func received(_ bytes: [UInt8], from node: NodeID, lane: PeerLane) {
        if bytes.first == FenceLedger.messageKind { return fences.take(told: bytes) }
        // To its cluster a fenced node is cut off. So a fenced majority stops even the nodes that know no fences.
        if fences.isFenced { return }
        if bytes.first == TermsPoll.kind {
            ends.withLock { $0.terms }?.receive(bytes, from: node)
            return
        }
        if bytes.first == LogPoll.kind {
            ends.withLock { $0.logs }?.receive(bytes, from: node)
            return
        }
        if let claim = RewriteTurns.Claim(message: bytes) {
            ends.withLock { $0.rewrites }?.hear(claim, from: node)
            return
        }
        if ends.withLock({ $0.replica })?.receive(bytes, from: node) == false { unreadable.add(1, ordering: .relaxed) }
    }

    /// Messages of admitted nodes that could not be read, spoke in another's name, or were for another: a newer version's, or a fault.
    var unreadableMessages: Int { unreadable.load(ordering: .relaxed) }

    /// Writes what was met, and what is met until then with it.
    private func keep() {
        guard !isKeeping.exchange(true, ordering: .acquiringAndReleasing) else { return }
        disk.async { [self] in
            isKeeping.store(false, ordering: .sequentiallyConsistent)
            save(admission.withLock { $0.met })
        }
    }

    /// Which level a node's build knows, as it said when it was met last.
    func levelKnown(by node: NodeID) -> Level? { admission.withLock { $0.levelKnown(by: node) } }

    /// Where a node says that it is reached, if it was met there; otherwise nil.
    func provenAddresses(of node: NodeID, own: NodeID) -> Membership.Addresses? {
        let (told, isProven) = admission.withLock { ($0.addressesAdvertised(by: node), $0.isReachedAsAdvertised) }
        guard let told else { return nil }
        if node == own { return isProven ? told : nil }
        return ends.withLock { $0.network }?.address(of: node)?.utf8.elementsEqual(told.peer.utf8) == true ? told : nil
    }

    /// Members that are refused for good, because their data directories were copied or put back.
    var copiedMembers: [NodeID] { admission.withLock { $0.membership.members.filter($0.met.isCondemned).map(\.id) } }

    func refusal(of hello: PeerIdentity) -> PeerRefusal { copiedMembers.contains(hello.node) ? .copied : .notAdmitted }

    func name(of node: NodeID) -> String { admission.withLock { $0.membership.member(node)?.name } ?? node.numbered }

    /// Whether other nodes have refused this one since it last reached one.
    var isRefused: Bool { refusals > pastRefusals.load(ordering: .relaxed) }

    private var refusals: UInt64 { ends.withLock { $0.network }?.counters.refused[.byPeer] ?? 0 }

    func firstStart(before hello: PeerIdentity, standing: PeerStanding, certificate: TLSPeer) -> PeerIdentity? {
        guard !isRevoked(certificate) else { return nil }
        return admission.withLock { $0.firstStart(before: hello, standing, certificateName: certificate.name.system) }
    }

    func refuseSecondStart(_ hello: PeerIdentity, standing: PeerStanding, certificate: TLSPeer) -> PeerRefusal {
        if admission.withLock({ $0.refuseSecondStart(hello, standing) }) {
            keep()
            dial()
        }
        let refusal: PeerRefusal = standing.isNewcomer ? .secondStart : .copied
        refused(hello, certificate.name.system, refusal.description)
        return refusal
    }

    func wasFoundToBeCopy() {
        // At once, since another member may admit it before the mark is on the disk.
        disconnect()
        disk.async(execute: endAsCopy)
    }

    func connected(_ node: NodeID) {
        isNewcomer.store(false, ordering: .relaxed)
        pastRefusals.store(refusals, ordering: .relaxed)
        if let message = fences.message { _ = send(message, to: node, bulk: false) }
        fences.noteAttempt(at: node, isReached: true)
    }

    func missed(_ node: NodeID) { fences.noteAttempt(at: node, isReached: false) }
    func disconnected(_ node: NodeID) { ends.withLock { $0.replica }?.disconnected(node) }

    var standing: PeerStanding {
        var standing = admission.withLock { $0.standing }
        standing.isFenced = fences.isFenced
        standing.isNewcomer = isNewcomer.load(ordering: .relaxed)
        return standing
    }

    func fence(for caller: PeerIdentity, standing: PeerStanding, certificate: TLSPeer) -> [UInt8]? {
        fences.fence(for: certificate.name.system, of: caller.cluster, isFenced: standing.isFenced)
    }

    func wasShown(fence: [UInt8]) { fences.take(shown: fence) }

    /// When the certificate begins that a node uses; nil of one that was not met.
    func certificateStart(of name: String) -> Int64? { certificateStarts.withLock { $0[name] } }

    /// The revocations of nodes' certificates, from now on. Connections that are open are judged again.
    func take(_ revocations: [Revocation]) {
        let new = Dictionary(revocations.filter { $0.name.role == "node" }.map { ($0.name.system, $0.before) }) { max($0, $1) }
        let isNews = revoked.withLock { old in
            defer { old = new }
            return old != new
        }
        if isNews { dial() }
    }

    private func isRevoked(_ certificate: TLSPeer) -> Bool {
        certificate.notBefore * 1_000 < revoked.withLock { $0[certificate.name.system] } ?? .min
    }

    func admits(
        _ hello: PeerIdentity, standing: PeerStanding, certificate: TLSPeer, begun: MonotonicTime
    ) -> PeerVerdict {
        let certificateName = certificate.name.system
        if isRevoked(certificate) {
            refused(hello, certificateName, "its certificate was revoked")
            return .refuse("the certificate of \(certificateName) was revoked; copy the newer one and its key to that node, then run systemctl reload khod")
        }
        let level = level()
        let (verdict, isToBeDialled, isToBeKept, isPast) = admission.withLock { admission in
            admission.level = level
            let verdict = admission.judge(hello, standing, certificateName: certificateName)
            guard verdict == .admit else {
                let isPast = admission.isPast(hello, begun: begun)
                return (verdict, false, admission.condemn(hello, standing, certificateName: certificateName, begun: begun), isPast)
            }
            let isElsewhere = admission.note(hello, standing)
            return (verdict, admission.welcome(hello, standing) || isElsewhere, admission.meet(hello), false)
        }
        if isToBeKept { keep() }
        if verdict == .admit {
            certificateStarts.withLock { $0[certificateName] = max(certificate.notBefore, $0[certificateName] ?? .min) }
        }
        // Connections that are open are judged again: what is known now may speak against them.
        if isToBeDialled || isToBeKept { dial() }
        if case let .refuse(reason) = verdict, !isPast { refused(hello, certificateName, reason) }
        return verdict
    }
}
