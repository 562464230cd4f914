import Console
import Core
import Cryptography
import KhoClient
import Tokens

/// The province's data exchange bus: asks for the systems behind it over one connection, and names each by a token that
/// it signs.
struct DemoGateway {
    static let party = DemoParty(
        agency: "so-khcn", agencyName: "Sở Khoa học và Công nghệ", system: "lgsp", identity: "lgsp")
    static let issuer = "lgsp"

    private let key: PrivateKey
    /// The key that checks the tokens, as PEM.
    let publicKey: String

    init() throws(PrivateKey.Failure) {
        let pair = KeyPair()
        key = try PrivateKey(pair)
        publicKey = pair.publicPEM
    }

    /// The gateway, its issuer, and what its tokens call these systems.
    func changes(for systems: [DemoParty]) -> [(kind: String, document: Document)] {
        let party = Self.party
        let until = TimestampText.write(WallClock.now() + 365 * 86_400_000)
        return [
            ("agency", ["code": .string(party.agency), "name": .string(party.agencyName)]),
            ("principal", ["code": .string(party.system), "agency": .string(party.agency), "role": "gateway"]),
            (
                "issuer",
                [
                    "code": .string(Self.issuer), "issuer": .string(Self.issuer), "gateways": [.string(party.path)],
                    "consumer": "sub", "require": ["aud": "kho"],
                    "keys": [["until": .string(until), "pem": .string(publicKey)]],
                ]
            ),
        ]
            + systems.map { system in
                let identities = Document.object([.init(Self.issuer, .string(system.path))])
                return (
                    "principal",
                    ["code": .string(system.system), "agency": .string(system.agency), "identities": identities]
                )
            }
    }

    /// A token that names the system and is valid for an hour.
    func token(for system: DemoParty) -> String {
        let end = WallClock.now() / 1_000 + 3_600
        return SignedToken.make(
            claims: #"{"iss":"\#(Self.issuer)","aud":"kho","sub":"\#(system.path)","exp":\#(end)}"#, key: key)
    }
}
