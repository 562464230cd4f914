import Core
import KhoClient
import Records

/// Certificates that end: without new ones their holders are cut off.
extension ClusterLook {
    /// Days before an end from which it is a warning, and from which it is a failed check: what somebody needs who was away.
    private static let warningDays: Int64 = 30, urgentDays: Int64 = 7

    func certificates(now: Int64 = WallClock.now()) -> Check {
        // Older nodes do not say.
        func ends(_ end: (NodeDescription) -> Int64?) -> [(name: String, days: Int64)] {
            nodes.compactMap { node in
                node.identity.flatMap(end).map { (node.name, days: ($0 - now) / 86_400_000) }
            }.filter { $0.days < Self.warningDays }
        }
        let own = ends(\.certificateEnd), authorities = ends(\.authorityEnd)
        let faults = nodes.compactMap { node in
            node.identity?.certificateFault.map { "\(node.name) does not use its new files: \($0)" }
        }
        func list(_ ends: [(name: String, days: Int64)]) -> String {
            ends.map { $0.days < 0 ? "\($0.name) has ended" : "\($0.name) in \(Self.counted(Int($0.days), "day"))" }
                .joined(separator: ", ")
        }
        var findings = faults + authorityChange
        if !own.isEmpty { findings.append("nodes' certificates end: \(list(own)); kho cert renew") }
        if !authorities.isEmpty { findings.append("the authority ends: \(list(authorities)); kho cert ca --next") }
        let clients = endingClients(now: now)
        if !clients.isEmpty { findings.append("clients' certificates end: \(list(clients)); kho cert renew") }
        guard !findings.isEmpty else {
            return Check(name: "certificates", holds: true, finding: "none ends within \(Self.warningDays) days")
        }
        // A client that is late harms itself alone.
        let isUrgent = !faults.isEmpty || (own + authorities).contains { $0.days < Self.urgentDays }
        return Check(
            name: "certificates", holds: !isUrgent, warns: !isUrgent, finding: findings.joined(separator: "; "))
    }

    /// The members that are known not to trust the authority that begins at this time. A node says when its newest
    /// authority begins, and whether it has others.
    func distrusting(authorityFrom start: Int64) -> [Node] {
        nodes.filter { node in
            guard let newest = node.identity?.authorityStart else { return false }
            return start > newest || start < newest && node.identity?.authorities == 1
        }
    }

    /// What is left to do while the cluster goes over to another authority.
    private var authorityChange: [String] {
        guard let newest = nodes.compactMap({ $0.identity?.authorityStart }).max() else { return [] }
        func nodesBefore(_ start: (NodeDescription) -> Int64?) -> [Node] {
            nodes.filter { $0.identity.flatMap(start).map { $0 < newest } == true }
        }
        let unaware = nodesBefore(\.authorityStart)
        guard unaware.isEmpty else {
            let names = unaware.map(\.name).joined(separator: ", ")
            return [
                "\(names) \(unaware.count == 1 ? "does" : "do") not believe the new authority yet: copy ca.crt there"
            ]
        }
        // Whoever issues has no certificate begin before the authority.
        let behind = nodesBefore(\.certificateStart)
        guard !behind.isEmpty else { return oldAuthority }
        let names = behind.map(\.name).joined(separator: ", ")
        return ["\(names) \(behind.count == 1 ? "has" : "have") a certificate of the old authority: kho cert renew"]
    }

    /// The change is at its end, and some nodes lack the last step.
    private var oldAuthority: [String] {
        guard nodes.contains(where: { $0.identity?.authorities == 1 }) else { return [] }
        let names = nodes.filter { $0.identity?.authorities.map { $0 > 1 } == true }.map(\.name)
        guard !names.isEmpty else { return [] }
        let verb = names.count == 1 ? "believes" : "believe"
        return ["\(names.joined(separator: ", ")) still \(verb) the old authority too: copy ca.crt there"]
    }

    /// By the newest certificate that any query node has seen.
    private func endingClients(now: Int64) -> [(name: String, days: Int64)] {
        var ends: [String: Int64] = [:]
        for row in nodes.flatMap({ $0.replica?.endingCertificates ?? [] }) {
            guard let end = TimestampText.parse(row.end) else { continue }
            ends[row.principal] = max(end, ends[row.principal] ?? .min)
        }
        return ends.sorted { $0.key < $1.key }.map { ($0.key, days: ($0.value - now) / 86_400_000) }
    }
}
