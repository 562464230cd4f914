import AdminWire
import ClusterAdmin
import Core
import Cryptography
import KhoClient
import LocalCluster
import Standalone

/// A request that the demonstration leaves for its user to decide, on the pages for stewards.
struct DemoRequest {
    /// The gateway that serves the pages.
    static let gateway = DemoParty(
        agency: DemoGateway.party.agency, agencyName: DemoGateway.party.agencyName, system: "dau-moi-http",
        identity: "stewards")
    static let purpose: String = "Khảo sát vốn của các hộ kinh doanh trong xã"

    /// The token of the owner's steward.
    let token: String
    /// The proposal's code.
    let code: String

    /// Registers the gateway and the owner's steward, and proposes for the commune.
    init(in cluster: DemoCluster) async throws {
        let signOn: LinkSignOn = try LinkSignOn(KeyPair())
        let (party, owner) = (Self.gateway, DemoCatalogue.publisher.agency)
        try cluster.local.issue(
            .client(role: "gateway", agency: party.agency, system: party.system, name: party.identity))
        let objects: [(kind: String, object: Document)] = [
            ("principal", ["code": .string(party.system), "agency": .string(party.agency), "role": "gateway"]),
            ("issuer", signOn.issuerDocument(gateway: party.path)), ("principal", LinkSignOn.steward(of: owner)),
        ]
        for (kind, object) in objects {
            _ = try await cluster.administration.call(.catalogueApply, ApplyRequest(kind: kind, object: object))
        }
        let proposal: Document = [
            "dataset": .string(DemoCatalogue.households), "consumer": .string(DemoCatalogue.commune.path),
            "actions": ["get", "scan", "count"], "fields": ["name", "commune", "telephone", "capital"],
            "purpose": .string(Self.purpose),
        ]
        let commune: KhoClient = try await cluster.client(DemoCatalogue.commune.identity)
        code = try await commune.steward(.change(.propose), proposal)["code"]?.string ?? ""
        token = signOn.token(agency: owner, person: "Cán bộ A")
    }
}
