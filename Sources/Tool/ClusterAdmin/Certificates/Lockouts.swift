import AdminWire
import Console
import Core
import KhoClient
import Localization

/// Who would be locked out by a change of certificates. A pure value.
package struct Lockouts {
    /// A change of certificates that can lock somebody out.
    package enum Change {
        /// Certificates of another authority are replaced by those of this one.
        case renew(by: NodeDescription.Authority, includesNodes: Bool)
        /// All other authorities are removed. `successors`: its certificates in the folder, and when they were issued.
        case keepOnly(NodeDescription.Authority, successors: [(name: CertificateName, issuedAt: Int64)])
    }

    /// What speaks against the change, each with what to do.
    private(set) var reasons: [Message] = []
    /// What could not be found out about clients.
    private(set) var doubts: [Message] = []
    /// Whether a reason ends when a node reloads its files.
    private(set) var awaitsNodes = false

    /// - Parameter status: the cluster's status with its clients, or why no node answers.
    init(of change: Change, caller: CallerCertificate, status: Result<ClusterStatus, CommandError>) {
        switch change {
        case .renew(let authority, let includesNodes):
            if includesNodes { expectTrust(of: caller, in: authority) }
            guard let status = answer(status, to: caller, about: authority) else { return }
            expectTrust(of: status, in: authority)
        case .keepOnly(let authority, let successors):
            expectTrust(of: caller, in: authority)
            if caller.trusts(authority), caller.issuedBy != authority.fingerprint {
                reasons.append("your certificate \(caller.path) is of the old authority: copy the renewed one there")
            }
            guard let status = answer(status, to: caller, about: authority) else { return }
            expectNodes(of: status, issuedBy: authority)
            expectClients(of: status, issuedBy: authority, successors)
        }
    }

    /// What is said if the nodes were not asked.
    static func unasked(because reason: Message) -> Message {
        "could not ask the nodes whether this locks somebody out: \(reason)"
    }

    /// A node that refuses the handshake of a certificate of the new authority has answered the question too.
    private mutating func answer(
        _ status: Result<ClusterStatus, CommandError>, to caller: CallerCertificate,
        about authority: NodeDescription.Authority
    ) -> ClusterStatus? {
        guard case .failure(let error) = status else { return try? status.get() }
        let isRefused = error.details.contains { ErrorCause.Handshake(reason: $0.description) == .clientUntrusted }
        if isRefused, caller.issuedBy == authority.fingerprint {
            reasons.append("the nodes refuse your certificate of the new authority: copy ca.crt there")
            awaitsNodes = true
        } else {
            reasons.append(Self.unasked(because: error.headline))
        }
        return nil
    }

    private mutating func expectTrust(of caller: CallerCertificate, in authority: NodeDescription.Authority) {
        guard !caller.trusts(authority) else { return }
        reasons.append("your \(caller.authorityPath) lacks the new authority: copy ca.crt there")
    }

    private mutating func expectTrust(of status: ClusterStatus, in authority: NodeDescription.Authority) {
        let unaware = status.distrusting(authority)
        if !unaware.isEmpty {
            reasons.append(.relayed(ClusterStatus.unaware(unaware)))
            awaitsNodes = true
        }
        for node in status.nodes where node.answer == nil {
            reasons.append(
                "\(node.name) did not say which authorities it trusts: copy ca.crt there before its certificate")
        }
    }

    private mutating func expectNodes(of status: ClusterStatus, issuedBy authority: NodeDescription.Authority) {
        for node in status.nodes {
            switch node.identity?.isIssued(by: authority) {
            case false?:
                reasons.append("\(node.name) still uses a certificate of the old authority: copy its new files there")
                awaitsNodes = true
            case true? where !status.holders.clients.unasked.contains(node.name): break
            default: reasons.append("\(node.name) does not answer: copy its new files there and start khod")
            }
        }
    }

    /// A client that has not connected since its successor was issued may well have it. Its open connection is no
    /// reason either: it looks like that of a thief, whom the change is to cut off.
    private mutating func expectClients(
        of status: ClusterStatus, issuedBy authority: NodeDescription.Authority,
        _ successors: [(name: CertificateName, issuedAt: Int64)]
    ) {
        var unseen: [String] = []
        for client in status.holders.clients.active {
            guard let issuer = client.lastIssuedBy, issuer != authority.fingerprint else { continue }
            let issued = successors.filter { "\($0.name.agency)/\($0.name.system)" == client.principal }
            guard let renewed = issued.map(\.issuedAt).max() else {
                reasons.append(
                    "\(client.principal) has no new certificate in this directory: kho cert client issues one")
                continue
            }
            // A certificate has whole seconds.
            if client.seenTime >= renewed + 1_000 {
                reasons.append("\(client.principal) still connects with its old certificate: copy its new files there")
            } else {
                unseen.append(client.principal)
            }
        }
        guard !unseen.isEmpty else { return }
        let names = unseen.joined(separator: ", ")
        doubts.append("these clients last connected with a certificate of the old authority: \(names)")
        doubts.append("they are cut off when the nodes get this ca.crt: first copy their new certificates and keys")
    }
}
