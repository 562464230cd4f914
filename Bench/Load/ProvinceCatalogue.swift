import Core
import Cryptography
import Records
import Tokens

/// A `Province` in Kho's catalogue, and the tokens of its communes.
package struct ProvinceCatalogue: Sendable {
    /// The codes of the dataset, its agreement and the issuer of tokens.
    package let dataset: String, agreement: String, issuer: String
    /// The agency that owns the dataset, and the one that has a principal for each of `Register.communes`.
    package let owner: String, communes: String
    package let gateway: (agency: String, system: String)

    package static let condition: String = "commune = $principal.commune"
    /// The codes in a cluster that is started for a measurement.
    package static let local: ProvinceCatalogue = ProvinceCatalogue(
        dataset: "citizens", agreement: "tt-2026-001", issuer: "lgsp", owner: "owner", communes: "communes",
        gateway: ("province", "lgsp"))
    /// The longest life that the issuer allows. A token has an hour less, since the signer's clock may be ahead.
    private static let tokenSeconds: Int64 = 30 * 86_400

    /// Creates a catalogue with these codes.
    package init(
        dataset: String, agreement: String, issuer: String, owner: String, communes: String,
        gateway: (agency: String, system: String)
    ) {
        self.dataset = dataset
        self.agreement = agreement
        self.issuer = issuer
        self.owner = owner
        self.communes = communes
        self.gateway = gateway
    }

    /// A token for each of `Register.communes`.
    package func tokens(signedBy key: KeyPair) throws -> [[UInt8]] {
        let (signer, end) = (try PrivateKey(key), WallClock.now() / 1_000 + Self.tokenSeconds - 3_600)
        return Register.communes.map { commune in
            let claims = #"{"iss":"\#(issuer)","aud":"kho","sub":"\#(commune)","exp":\#(end)}"#
            return Array(SignedToken.make(claims: claims, key: signer).utf8)
        }
    }

    /// In the order in which they can be applied. The agencies must exist.
    package func objects(trusting key: KeyPair) -> [(kind: String, object: Document)] {
        let bus: Document = ["code": .string(gateway.system), "agency": .string(gateway.agency), "role": "gateway"]
        let signer: Document = ["until": "2099-12-31", "pem": .string(key.publicPEM)]
        let tokens: Document = [
            "code": .string(issuer), "issuer": .string(issuer), "consumer": "sub", "require": ["aud": "kho"],
            "gateways": [.string("\(gateway.agency)/\(gateway.system)")],
            "maxLifetime": .int(Self.tokenSeconds), "keys": [signer],
        ]
        let rights: Document = [
            "code": .string(agreement), "dataset": .string(dataset), "consumerAgency": .string(communes),
            "actions": ["get", "scan"], "fields": .array(Province.shownFields.map(Document.string)),
            "where": .string(Self.condition), "purpose": .string(Province.purpose), "recordsADay": 4_000_000_000,
        ]
        let first: [(kind: String, object: Document)] = [
            ("principal", bus), ("issuer", tokens), ("dataset", citizens), ("agreement", rights),
        ]
        return first + Register.communes.map { ("principal", system(of: .string($0))) }
    }

    private func system(of commune: Document) -> Document {
        [
            "code": commune, "agency": .string(communes), "attributes": ["commune": commune],
            "identities": .object([.init(issuer, commune)]),
        ]
    }

    private var citizens: Document {
        let fields = Province.fields.enumerated().map { index, name -> Document in
            let kind: Document = index == DataShape.numberField ? "int64" : "string"
            let sensitivity: Document = Province.personalFields.contains(name) ? "personal" : "internal"
            return ["name": .string(name), "kind": kind, "sensitivity": sensitivity]
        }
        let indexes: Document = [["fields": ["citizen", "commune"]], ["fields": ["commune", "fold(name)"]]]
        return [
            "code": .string(dataset), "name": "Synthetic citizens of kho-bench", "owner": .string(owner),
            "class": "sharedOnRequest", "person": "citizen", "fields": .array(fields), "indexes": indexes,
        ]
    }
}
