import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization

extension CertCommand {
    /// `kho cert status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the expiry dates in the running cluster, and which authorities each node trusts.",
            discussion: """
                Lists authorities, nodes, your own certificate, administrators, systems and issuers' keys. A principal \
                has a date once it has connected to a running node. An authority is named by the start of its SHA-256 \
                fingerprint. Works without a quorum.
                """)
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            let status = try await ClusterStatus.take(administration).warningOfOtherClusters().withHolders(
                administration)
            async let principals = Self.list("principal", status, administration)
            async let issuers = Self.list("issuer", status, administration)
            let catalogue = await (principals: principals, issuers: issuers)
            for node in status.nodes {
                guard node.answer == nil || status.holders.clients.unasked.contains(node.name) else { continue }
                StandardStreams.doubt("\(node.name) does not answer, so the clients that only it has seen have no date")
            }
            if catalogue.issuers == nil { StandardStreams.doubt("no leader answers, so issuers' keys are not listed") }
            output.print(status.expiryReport(principals: catalogue.principals ?? [], issuers: catalogue.issuers ?? []))
            let check = status.certificates()
            if check.warns || !check.holds { StandardStreams.warn(.relayed(check.finding)) }
        }

        /// The catalogue's objects of one kind; nil without a leader.
        private static func list(
            _ kind: String, _ status: ClusterStatus, _ administration: Administration
        ) async -> [Document]? {
            guard let leader = status.leader?.endpoint else { return nil }
            return try? await administration.only(leader).list(ListRequest(kind: kind))
        }
    }
}

extension ClusterStatus {
    /// `kho cert status`, with the catalogue's principals and issuers.
    func expiryReport(principals: [Document], issuers: [Document]) -> Report {
        var rows = authorities.map { row("authority", $0.shortFingerprint, end: $0.end, fingerprint: $0.fingerprint) }
        rows += nodes.map { node in
            let own = node.identity
            return row("node", node.name, end: own?.certificateEnd, issuedBy: own?.issuedBy, trusts: own?.trusted)
        }
        if let own = holders.caller {
            rows.append(row("caller", own.principal, end: own.end, issuedBy: own.issuedBy, trusts: own.trusted))
        }
        rows += holders.clients.active.map { row($0.role, $0.principal, end: $0.endTime, issuedBy: $0.lastIssuedBy) }
        for principal in principals where principal["active"] != false {
            guard holders.clients.of(principal)?.isLockedOut != false else { continue }
            rows.append(row(principal["role"]?.string ?? "", ClientCertificates.name(of: principal), end: nil))
        }
        for issuer in issuers where issuer["active"] != false {
            rows += (issuer["keys"]?.array ?? []).map { key in
                row(
                    "issuer", issuer["code"]?.string ?? "",
                    end: key["until"]?.string.flatMap { TimestampText.parse($0) })
            }
        }
        return Report(
            schema: "kho.cert.status/1",
            body: [
                "cluster": .string(clusterName), "time": .string(TimestampText.write(clusterTime)),
                "certificates": .array(rows),
            ],
            rows: "certificates",
            columns: [
                .init("KIND", "kind", .words), .init("NAME", "name"), .init("EXPIRES", "expires"),
                .init("DAYS LEFT", "daysLeft", .count), .init("ISSUED BY", "issuedByText"),
                .init("TRUSTS", "trustsText"),
            ],
            emphasis: { member, value in
                guard member == "daysLeft", let days = value.int else { return nil }
                return days < Self.urgentDays ? .bad : days < Self.warningDays ? .warning : nil
            })
    }

    private func row(
        _ kind: String, _ name: String, end: Int64?, fingerprint: String? = nil, issuedBy: String? = nil,
        trusts: [NodeDescription.Authority]? = nil
    ) -> Document {
        let expires: String? = end.map { TimestampText.write($0) }, daysLeft: Int64? = end.map(days(until:))
        let trusted: [String]? = trusts?.map(\.fingerprint)
        let issuedByText: String? = issuedBy.map(NodeDescription.Authority.short)
        let trustsText: String? = trusts?.map(\.shortFingerprint).joined(separator: ", ")
        return [
            "kind": .string(kind), "name": .string(name), "expires": expires.document, "daysLeft": daysLeft.document,
            "fingerprint": fingerprint.document, "issuedBy": issuedBy.document, "trusts": trusted.document,
            "issuedByText": issuedByText.document, "trustsText": trustsText.document,
        ]
    }
}
