import Core

/// A signer of tokens that name a system, such as the province's data exchange bus: what a token must say, and the keys
/// that check it. Gateways present the tokens; rights stay with the principals that they name.
package struct Issuer: Equatable, Sendable {
    package var id: IssuerID
    package var code: String
    /// What the tokens' claim `iss` says.
    package var issuer: String
    /// Who may present its tokens: principals of the role `gateway`.
    package var gateways: [PrincipalID]
    package var consumer: Consumer
    /// Claims that must have these values, at least one: a token for another service is not valid here. Sorted by
    /// claim and value. A claim that is listed with several values must have one of them.
    package var require: [Requirement]
    /// The most seconds that a token is good for.
    package var maxLifetimeSeconds: UInt32
    /// The keys that verify tokens, 1 to 4.
    package var keys: [Key]
    /// Claims that say for whom and why a request is made; nil: the request says it.
    package var endUserClaim: String?
    package var purposeClaim: String?
    package var caseClaim: String?
    package var active: Bool

    /// How a token names its principal.
    package enum Consumer: Equatable, Sendable {
        /// The claim's value is the principal's identity at this issuer.
        case claim(String)
        /// All tokens are of this principal.
        case principal(PrincipalID)
    }

    package struct Requirement: Equatable, Sendable {
        package var claim: String
        package var value: String
    }

    /// `require` by claim, in its order.
    package var requiredClaims: [(claim: String, values: [String])] {
        var claims: [(claim: String, values: [String])] = []
        for requirement in require {
            if claims.last?.claim != requirement.claim { claims.append((requirement.claim, [])) }
            claims[claims.count - 1].values.append(requirement.value)
        }
        return claims
    }

    /// Whether tokens of sandbox keys are accepted: `require` has to ask for them.
    package var acceptsSandbox: Bool { require.contains { Self.marksSandbox($0.claim.utf8, $0.value.utf8) } }

    /// Whether a claim with this value marks the token of a sandbox key. WSO2 API Manager names the claim `keytype`,
    /// after a prefix that can be configured; nothing else tells such a token from that of the production key.
    package static func marksSandbox(_ claim: some BidirectionalCollection<UInt8>, _ value: some Sequence<UInt8>)
        -> Bool
    {
        value.elementsEqual("SANDBOX".utf8)
            && (claim.elementsEqual("keytype".utf8) || claim.suffix(8).elementsEqual("/keytype".utf8))
    }

    /// A public key of the issuer.
    package struct Key: Equatable, Sendable {
        package var algorithm: SignatureAlgorithm
        /// When the key expires.
        package var until: LogTime
        /// What was registered, for showing it again: a certificate or a SubjectPublicKeyInfo, in DER.
        package var source: Source
        /// The SubjectPublicKeyInfo in DER (RFC 5280, 4.1).
        package var publicKey: [UInt8]

        package enum Source: Equatable, Sendable {
            case certificate([UInt8])
            case publicKey
        }

        /// Names the key in commands and caches: XXH3 of `publicKey`.
        package var fingerprint: UInt64 {
            let none: [UInt8] = []
            return UInt64(truncatingIfNeeded: XXH3.hash(publicKey.span.bytes, none.span.bytes))
        }
    }
}

extension Limits {
    /// Values in an issuer's `require`, of all claims together. Their number is stored in one byte.
    package static let issuerRequiredValues = 64
}

/// Algorithms of signatures (RFC 7518, 3.1). A key has one; what a token's header says does not choose.
package enum SignatureAlgorithm: String, Sendable, CaseIterable {
    /// RSASSA-PKCS1-v1_5 with SHA-256, by a key of 2,048 to 4,096 bits.
    case rs256 = "RS256"
    /// ECDSA with P-256 and SHA-256.
    case es256 = "ES256"
}
