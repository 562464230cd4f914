import Core
import Cryptography
import Tokens

/// Signs stewards in by links, for trying their pages on one machine without a sign-on service.
package struct LinkSignOn {
    /// The issuer's code.
    package static let issuer: String = "steward-links"
    /// How long a link is valid.
    static let hours: Int64 = 12

    private let key: PrivateKey
    private let publicKey: String

    /// Signs with this key.
    package init(_ pair: KeyPair) throws(PrivateKey.Failure) {
        key = try PrivateKey(pair)
        publicKey = pair.publicPEM
    }

    /// The issuer, whose tokens only this `agency/system` may present.
    package func issuerDocument(gateway: String) -> Document {
        [
            "code": .string(Self.issuer), "issuer": .string(Self.issuer), "gateways": [.string(gateway)],
            "consumer": "sub", "endUser": "name", "require": ["aud": "kho"],
            "maxLifetime": .int(Self.hours * 3_600),
            "keys": [["until": "2100-01-01T00:00:00Z", "pem": .string(publicKey)]],
        ]
    }

    /// The principal of an agency's steward.
    package static func steward(of agency: String, isClerk: Bool = true) -> Document {
        let post: Document = [
            "code": "dau-moi", "agency": .string(agency), "name": "Đầu mối", "steward": true,
            "identities": .object([.init(issuer, .string(agency))]),
        ]
        return .object((post.members ?? []) + (isClerk ? [.init("clerk", true)] : []))
    }

    /// A token of that steward. Neither text may need escaping in JSON.
    package func token(agency: String, person: String) -> String {
        let end: Int64 = WallClock.now() / 1_000 + Self.hours * 3_600
        let claims: String =
            #"{"iss":"\#(Self.issuer)","aud":"kho","sub":"\#(agency)","name":"\#(person)","exp":\#(end)}"#
        return SignedToken.make(claims: claims, key: key)
    }

    /// The tables that make a `kho-http` serve the pages behind such links.
    package static let configuration: String = "[tokens]\npath = true\n\n[steward]\nrecords = \"write\"\n"
}
