import Authority
import Core
import KhoClient

/// Certificates that expire: without new ones their holders are cut off.
extension ClusterStatus {
    /// The certificates besides those of the nodes.
    package struct Holders: Sendable {
        /// The certificate that this command connects with.
        package var caller: CallerCertificate?
        /// The certificates that the nodes have seen.
        package var clients = ClientCertificates()
    }

    /// Days before an expiry from which it is a warning, and from which it is a failed check: what somebody needs who
    /// was away.
    package static let warningDays: Int64 = 30, urgentDays: Int64 = 7

    /// The same status with the caller's files and the clients that the nodes have seen.
    package func withHolders(_ administration: Administration) async -> ClusterStatus {
        var status = self
        status.holders.caller = CallerCertificate(administration.tls)
        status.holders.clients = await ClientCertificates.ask(self, administration)
        return status
    }

    /// The median of the nodes' clocks, in milliseconds since 1970.
    package var clusterTime: Int64 {
        let clocks = nodes.compactMap { $0.identity?.time }.sorted()
        return clocks.isEmpty ? WallClock.now() : clocks[clocks.count / 2]
    }

    /// Whether the nodes' clocks are within this time.
    package func isValid(from start: Int64, until end: Int64) -> Bool { start <= clusterTime && clusterTime < end }

    /// Whole days by the nodes' clocks; below 0 once the time has passed.
    package func days(until end: Int64) -> Int64 { CertificateInfo.days(until: end, from: clusterTime) }

    /// The check of `kho cluster health`.
    package func certificates() -> Check {
        let own = expiring(nodes.map { ($0.name, $0.identity?.certificateEnd) })
        let authorities = expiring(nodes.map { ($0.name, $0.identity?.authorityEnd) })
        let faults = nodes.compactMap { node in
            node.identity?.certificateFault.map { "\(node.name) does not use its new files: \($0)" }
        }
        let change = authorityChange, others = expiringHolders
        var findings = faults
        if let change { findings.append(change.finding) }
        let isDeployed = holders.caller?.isDeployed == true
        if !own.isEmpty {
            findings.append("nodes' certificates expire: \(Self.list(own))")
            findings.append(isDeployed ? "kho deploy" : "kho cert renew")
        }
        if !authorities.isEmpty {
            findings.append("the authority expires: \(Self.list(authorities)); kho cert ca --next")
        }
        findings += others
        // The directory in which they are renewed may be on another machine.
        if isDeployed, change != nil || !others.isEmpty {
            findings.append("kho deploy gives the nodes and kho-http their files")
        }
        if !isDeployed && (change?.isRenewal == true || !own.isEmpty) || !others.isEmpty {
            findings.append("copy the new files if they are renewed already")
        }
        guard !findings.isEmpty else {
            return Check(name: "certificates", holds: true, finding: "none expires within \(Self.warningDays) days")
        }
        // A client that is late harms itself alone, and an administrator can renew without the cluster.
        let isUrgent = !faults.isEmpty || (own + authorities).contains { $0.days < Self.urgentDays }
        return Check(
            name: "certificates", holds: !isUrgent, warns: !isUrgent, finding: findings.joined(separator: "; "))
    }

    private var expiringHolders: [String] {
        let caller = holders.caller
        // A client that has stayed away for a month after its expiry is gone.
        let others = holders.clients.active.filter {
            days(until: $0.endTime) >= -Self.warningDays
                && ($0.principal != caller?.principal || $0.endTime != caller?.end)
        }
        func seen(administrators: Bool) -> [(name: String, days: Int64)] {
            expiring(
                others.filter { ($0.role == "administrator") == administrators }.map { ($0.principal, $0.endTime) })
        }
        let own = expiring(caller.map { [($0.principal, $0.end)] } ?? [])
        let administrators = seen(administrators: true), clients = seen(administrators: false)
        var findings: [String] = []
        if !own.isEmpty { findings.append("your certificate expires: \(Self.list(own)); kho cert renew") }
        if !administrators.isEmpty {
            findings.append("administrators' certificates expire: \(Self.list(administrators)); kho cert renew")
        }
        if !clients.isEmpty { findings.append("clients' certificates expire: \(Self.list(clients)); kho cert renew") }
        return findings
    }

    /// The expiries that are worth a warning. An end that is not known is nil.
    private func expiring(_ ends: [(name: String, end: Int64?)]) -> [(name: String, days: Int64)] {
        ends.compactMap { entry in entry.end.map { (name: entry.name, days: days(until: $0)) } }
            .filter { $0.days < Self.warningDays }
    }

    private static func list(_ ends: [(name: String, days: Int64)]) -> String {
        ends.map { $0.days < 0 ? "\($0.name) has ended" : "\($0.name) in \(counted(Int($0.days), "day"))" }
            .joined(separator: ", ")
    }
}
