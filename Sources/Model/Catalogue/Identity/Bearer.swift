import Core

/// What lets somebody ask behind a gateway: a signed token, as the catalogue judges it. Whoever keeps it asks
/// `Catalogue.principal(of:at:)` again after each change of the catalogue, since any part of it can be withdrawn.
package struct Bearer: Hashable, Sendable {
    /// The gateway that presented the token.
    package var gateway: PrincipalID
    package var issuer: IssuerID
    /// The key that checked it: `Issuer.Key.fingerprint`.
    package var key: UInt64
    /// The identity that the token names: `Bearer.number(of:)`; 0 where all tokens of the issuer are of one principal.
    package var identity: UInt64

    package init(gateway: PrincipalID, issuer: IssuerID, key: UInt64, identity: UInt64) {
        (self.gateway, self.issuer, self.key, self.identity) = (gateway, issuer, key, identity)
    }

    /// XXH3 of an identity's text. No two identities at an issuer have the same.
    package static func number(of identity: String) -> UInt64 {
        let (bytes, none): ([UInt8], [UInt8]) = (Array(identity.utf8), [])
        return UInt64(truncatingIfNeeded: XXH3.hash(bytes.span.bytes, none.span.bytes))
    }

    // Layout: gateway u32, issuer u32, key u64, identity u64.

    package func encode(into out: inout ByteWriter) {
        out.write(gateway.rawValue)
        out.write(issuer.rawValue)
        out.write(key)
        out.write(identity)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        gateway = PrincipalID(try reader.readUInt32())
        issuer = IssuerID(try reader.readUInt32())
        key = try reader.readUInt64()
        identity = try reader.readUInt64()
    }
}

/// The key by which a principal is found from its identity at an issuer.
struct IdentityKey: Hashable {
    let issuer: IssuerID
    let number: UInt64
}

extension Principal.Identity {
    var key: IdentityKey { IdentityKey(issuer: issuer, number: Bearer.number(of: value)) }
}

extension Catalogue {
    /// A number that changes with every change of the issuer, so that its tokens are verified again.
    package func version(of issuer: IssuerID) -> UInt64 {
        guard let bytes = self.issuer(issuer)?.encoded() else { return 0 }
        let none: [UInt8] = []
        return UInt64(truncatingIfNeeded: XXH3.hash(bytes.span.bytes, none.span.bytes))
    }

    /// The active consumer that the bearer stands for, as of the catalogue and a time of the log. Nil if anything of it
    /// does not hold any longer: gateway, issuer, key or identity. Costs some hashes, whatever the catalogue's size.
    package func principal(of bearer: Bearer, at time: LogTime) -> Principal? {
        guard let gateway = principal(bearer.gateway), gateway.active, gateway.role == .gateway,
            let issuer = issuer(bearer.issuer), issuer.active, issuer.gateways.contains(gateway.id),
            let key = issuer.keys.first(where: { $0.fingerprint == bearer.key }), time < key.until
        else { return nil }
        let named =
            switch issuer.consumer {
            case .claim: principal(IdentityKey(issuer: issuer.id, number: bearer.identity))
            case let .principal(id): bearer.identity == 0 ? principal(id) : nil
            }
        guard let named, named.active, named.role == .consumer else { return nil }
        return named
    }

    /// The principal, active or not, that the issuer's tokens call by this name.
    package func principal(issuer: IssuerID, identity: String) -> Principal? {
        let found = principal(IdentityKey(issuer: issuer, number: Bearer.number(of: identity)))
        let isIts = found?.identities.contains { $0.issuer == issuer && $0.value.utf8.elementsEqual(identity.utf8) }
        return isIts == true ? found : nil
    }
}
