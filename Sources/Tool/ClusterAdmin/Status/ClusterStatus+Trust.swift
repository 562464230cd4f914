import AdminWire
import KhoClient

extension NodeDescription {
    /// Whether the node trusts the authority.
    func trusts(_ authority: Authority) -> Bool { trusted.contains { $0.fingerprint == authority.fingerprint } }

    /// Whether its certificate is of this authority.
    func isIssued(by authority: Authority) -> Bool { issuedBy == authority.fingerprint }
}

/// Which authorities the nodes and the caller trust.
extension ClusterStatus {
    /// The members that are known not to trust the authority.
    package func distrusting(_ authority: NodeDescription.Authority) -> [Node] {
        nodes.filter { $0.identity?.trusts(authority) == false }
    }

    /// The authorities that the caller or a node trusts, each once, the newest first.
    package var authorities: [NodeDescription.Authority] {
        var known: Set<String> = []
        return (callersAuthorities + nodes.flatMap { $0.identity?.trusted ?? [] })
            .filter { known.insert($0.fingerprint).inserted }.sorted { $0.start > $1.start }
    }

    private var callersAuthorities: [NodeDescription.Authority] {
        (holders.caller?.trusted ?? []).filter { $0.end > clusterTime }
    }

    /// The next step of a change of the authority; nil if all trust the same one alone.
    var authorityChange: (finding: String, isRenewal: Bool)? {
        guard let newest = authorities.first else { return nil }
        let unaware = distrusting(newest)
        guard unaware.isEmpty else { return (Self.unaware(unaware), false) }
        if holders.caller?.trusts(newest) == false {
            return ("your ca.crt lacks the new authority of the nodes: copy the current ca.crt here", false)
        }
        let behind = nodes.filter { $0.identity?.isIssued(by: newest) == false }
        guard behind.isEmpty else {
            let subject = Self.subject(behind, "has", "have")
            return ("\(subject) a certificate of the old authority; when all clients have ca.crt: kho cert renew", true)
        }
        let counts = nodes.map { $0.identity?.trusted.count ?? 0 }
        let both = zip(nodes, counts).filter { $0.1 > 1 }.map(\.0)
        guard !both.isEmpty else {
            guard counts.contains(1), callersAuthorities.contains(where: { $0 != newest }) else { return nil }
            return ("your ca.crt still holds the old authority: copy the current ca.crt here", false)
        }
        let subject = Self.subject(both, "still trusts", "still trust")
        let isRemoved = counts.contains(1) || callersAuthorities == [newest]
        return isRemoved
            ? ("\(subject) the old authority too: copy ca.crt there", false)
            : ("\(subject) the old authority too: kho cert ca --only-new", false)
    }

    /// The finding about nodes that lack the new authority.
    static func unaware(_ nodes: [Node]) -> String {
        "\(subject(nodes, "does", "do")) not trust the new authority yet: copy ca.crt there"
    }

    private static func subject(_ nodes: [Node], _ singular: String, _ plural: String) -> String {
        "\(nodes.map(\.name).joined(separator: ", ")) \(nodes.count == 1 ? singular : plural)"
    }
}
