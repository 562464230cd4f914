import AdminWire
import Catalogue
import Core
import NodeFiles
import QueryService
import Records
import Store

/// What a node says of its own certificates and of those of its clients and administrators.
extension AdminService {
    /// Adds the node's clock, the authorities that it trusts, and the one that issued its certificate.
    func describeTrust(in own: inout NodeDescription) {
        let tls = runtime.tls.current, authorities = TrustedAuthorities(tls)
        own.time = WallClock.now()
        own.trusted = authorities.listed
        own.issuedBy = authorities.issuer(of: tls)
    }

    /// Every client and administrator that has connected to this node since its start.
    func clientCertificates(_: NoBody, _ caller: AdminCaller) async throws(Failure) -> [ClientCertificate] {
        let stack = try stack()
        await barrierIfPossible(stack)
        let catalogue = try authorised(caller, stack) { view throws(StoreError) in view.catalogue }
        let authorities = TrustedAuthorities(runtime.tls.current)
        return runtime.administrators.all(and: stack.query?.certificateEnds).map { client in
            // Whoever tries a revoked certificate is not the principal.
            let last = catalogue.isRevoked(client.last) ? client.newest : client.last
            var row = Self.certificate(client)
            row.start = TimestampText.write(client.newest.peer.notBefore * 1_000)
            row.lastSeen = TimestampText.write(last.time)
            row.lastIssuedBy = authorities.issuer(ofDER: last.der)
            row.isLockedOut = !catalogue.accepts(client.newest)
            return row
        }
    }

    private static func certificate(_ client: CertificateEnds.Client) -> ClientCertificate {
        let peer = client.newest.peer
        return ClientCertificate(
            role: peer.name.role, principal: "\(peer.name.agency)/\(peer.name.system)",
            end: TimestampText.write(peer.notAfter * 1_000))
    }
}

extension CertificateEnds {
    /// Seconds for which a client's expired certificate is still reported. A client that stays away longer is gone.
    package static let rememberedSeconds: Int64 = 30 * 86_400
}

extension Catalogue {
    fileprivate func isRevoked(_ certificate: CertificateEnds.Presented) -> Bool {
        isRevoked(certificate.peer.name, issuedAt: certificate.peer.notBefore)
    }

    /// Whether the certificate names an active principal and is not revoked.
    package func accepts(_ certificate: CertificateEnds.Presented) -> Bool {
        let name = certificate.peer.name
        guard let role = Role(rawValue: name.role), !isRevoked(certificate) else { return false }
        return principal(role: role, agency: name.agency, system: name.system) != nil
    }
}
