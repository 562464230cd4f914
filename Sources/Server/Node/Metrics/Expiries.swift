import AdminService
import AdminWire
import Catalogue
import Core
import NodeFiles
import Prometheus
import QueryService
import Store

/// What expires besides the node's own certificate, without the name of any agency, system or issuer.
struct Expiries {
    /// The authorities that the node trusts.
    var authorities: [NodeDescription.Authority] = []
    /// For each role that has connected: when the first principal's newest certificate expires, in seconds since 1970.
    var clients: [(role: String, seconds: Int64)] = []
    /// When the first active issuer is left without a key, in seconds since 1970.
    var issuers: Int64?

    static func take(_ runtime: NodeRuntime, now: Int64 = WallClock.now()) -> Expiries {
        var found = Expiries(authorities: TrustedAuthorities(runtime.tls.current, now: now).listed)
        guard let stack = runtime.stack,
            let catalogue = try? stack.store.withReadView({ view throws(StoreError) in view.catalogue })
        else { return found }
        let seen = runtime.administrators.all(and: stack.query?.certificateEnds).map(\.newest)
            .filter { $0.peer.notAfter > now / 1_000 - CertificateEnds.rememberedSeconds }
            .sorted { $0.peer.notAfter < $1.peer.notAfter }
        found.clients = Role.allCases.compactMap { role in
            seen.first { $0.peer.name.role == role.rawValue && catalogue.accepts($0) }
                .map { (role: role.rawValue, seconds: $0.peer.notAfter) }
        }
        let lastKeys = catalogue.issuers.filter(\.active).compactMap { $0.keys.map(\.until.milliseconds).max() }
        found.issuers = lastKeys.min().map { $0 / 1_000 }
        return found
    }

    func add(to page: inout MetricsText) {
        page.add(
            "kho_authority_end_timestamp_seconds", .gauge,
            "When an authority that the node trusts expires, by the start of its SHA-256 fingerprint.",
            // The page has a bound on its series, and a file has none on its certificates.
            authorities.prefix(4).map { ([("fingerprint", $0.shortFingerprint)], $0.end / 1_000) })
        page.add(
            "kho_client_certificate_end_timestamp_seconds", .gauge,
            "When the first certificate expires of the active principals of a role that have connected to this node.",
            clients.map { ([("role", $0.role)], $0.seconds) })
        if let issuers {
            page.add(
                "kho_issuer_key_end_timestamp_seconds", .gauge,
                "When the first active issuer of tokens is left without a key.", issuers)
        }
    }
}
