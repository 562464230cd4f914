import Core
import Cryptography
import Records
import Tokens

/// A `Province` in Kho's catalogue, and the tokens of its communes.
package struct ProvinceCatalogue {
    package static let dataset: String = "citizens"
    package static let agreement: String = "tt-2026-001"
    package static let gateway: (agency: String, system: String) = ("province", "lgsp")
    package static let condition: String = "commune = $principal.commune"
    private static let tokenSeconds: Int64 = 30 * 86_400

    private let key: KeyPair = KeyPair()

    /// Makes a new key for the issuer.
    package init() {}

    /// A token for each of `Register.communes`.
    package func tokens() throws -> [[UInt8]] {
        let (signer, now) = (try PrivateKey(key), WallClock.now() / 1_000)
        return Register.communes.map { commune in
            let claims = #"{"iss":"lgsp","aud":"kho","sub":"\#(commune)","exp":\#(now + Self.tokenSeconds - 60)}"#
            return Array(SignedToken.make(claims: claims, key: signer).utf8)
        }
    }

    /// In the order in which they can be applied. The agency `owner` must exist.
    package var objects: [(kind: String, object: Document)] {
        let (agency, system) = Self.gateway
        let gateway: Document = ["code": .string(system), "agency": .string(agency), "role": "gateway"]
        let signer: Document = ["until": "2099-12-31", "pem": .string(key.publicPEM)]
        let issuer: Document = [
            "code": "lgsp", "issuer": "lgsp", "gateways": [.string("\(agency)/\(system)")], "consumer": "sub",
            "require": ["aud": "kho"], "maxLifetime": .int(Self.tokenSeconds), "keys": [signer],
        ]
        let agreement: Document = [
            "code": .string(Self.agreement), "dataset": .string(Self.dataset), "consumerAgency": "communes",
            "actions": ["get", "scan"], "fields": .array(Province.shownFields.map(Document.string)),
            "where": .string(Self.condition), "purpose": .string(Province.purpose), "recordsADay": 4_000_000_000,
        ]
        let first: [(kind: String, object: Document)] = [
            ("agency", ["code": .string(agency)]), ("agency", ["code": "communes"]), ("principal", gateway),
            ("issuer", issuer), ("dataset", Self.citizens), ("agreement", agreement),
        ]
        return first + Register.communes.map { ("principal", Self.system(of: .string($0))) }
    }

    private static func system(of commune: Document) -> Document {
        ["code": commune, "agency": "communes", "attributes": ["commune": commune], "identities": ["lgsp": commune]]
    }

    private static var citizens: Document {
        let fields = Province.fields.enumerated().map { index, name -> Document in
            let kind: Document = index == DataShape.numberField ? "int64" : "string"
            let sensitivity: Document = Province.personalFields.contains(name) ? "personal" : "internal"
            return ["name": .string(name), "kind": kind, "sensitivity": sensitivity]
        }
        let indexes: Document = [["fields": ["citizen", "commune"]], ["fields": ["commune", "fold(name)"]]]
        return [
            "code": .string(dataset), "owner": "owner", "class": "sharedOnRequest", "person": "citizen",
            "fields": .array(fields), "indexes": indexes,
        ]
    }
}
