import Core
import Records
import Testing

@testable import Catalogue

/// A binding holds as long as everything that it was made by.
@Suite struct BearerTests {
    private let time = LogTime(milliseconds: 1_800_000_000_000)

    private func bearer(_ world: World, _ identity: String? = "3f0c2c52") throws -> Bearer {
        let issuer = try #require(world.catalogue.issuer(code: "lgsp"))
        let gateway = try #require(world.catalogue.principal(path: "a/bus"))
        return Bearer(
            gateway: gateway.id, issuer: issuer.id, key: issuer.keys[0].fingerprint,
            identity: identity.map { Bearer.number(of: $0) } ?? 0)
    }

    private func named(_ bearer: Bearer, _ world: World, at time: LogTime? = nil) -> String? {
        world.catalogue.principal(of: bearer, at: time ?? self.time).map { world.catalogue.path(of: $0.id) }
    }

    @Test func anyChangeOfWhatItWasMadeByEndsIt() throws {
        let whole = try World.withIssuer()
        let bearer = try bearer(whole)
        #expect(named(bearer, whole) == "b/sys")
        let table: [(ObjectKind, Document, CatalogueChange.Verb)] = [
            (.issuer, ["code": "lgsp"], .deactivate), (.principal, ["agency": "a", "code": "bus"], .deactivate),
            (.principal, ["agency": "b", "code": "sys"], .deactivate),
            (.issuer, ["code": "lgsp", "gateways": ["a/http"]], .apply),
            (.principal, ["agency": "b", "code": "sys", "identities": ["lgsp": "new"]], .apply),
            (.principal, ["agency": "b", "code": "sys", "identities": .null], .apply),
            (.issuer, ["code": "lgsp", "keys": [["until": "2028-12-31", "pem": .string(KeySamples.p256)]]], .apply),
            (.issuer, ["code": "lgsp", "keys": [["until": "2026-12-31", "pem": .string(KeySamples.rsa)]]], .apply),
            (.issuer, ["code": "lgsp", "principal": "b/sys"], .apply),
            (.principal, ["agency": "b", "code": "sys"], .delete),
        ]
        for (kind, document, verb) in table {
            var world = whole
            try world.change(kind, document, verb: verb)
            #expect(named(bearer, world) == nil, "\(verb) \(document)")
        }
        #expect(named(bearer, whole, at: LogTime(milliseconds: 1_861_894_800_000 - 1)) == "b/sys")
        #expect(
            named(bearer, whole, at: LogTime(milliseconds: 1_861_894_800_000)) == nil, "2028-12-31 is over in Vietnam")
    }

    @Test func allTokensMayBeOfOnePrincipal() throws {
        var world = try World.withIssuer()
        #expect(named(try bearer(world, nil), world) == nil)
        try world.change(.issuer, ["code": "lgsp", "principal": "a/sys"])
        #expect(named(try bearer(world, nil), world) == "a/sys")
        #expect(named(try bearer(world), world) == nil)
    }

    @Test func onlyAListedGatewayBears() throws {
        let world = try World.withIssuer()
        var bearer = try bearer(world)
        bearer.gateway = try #require(world.catalogue.principal(path: "a/sys")).id
        #expect(named(bearer, world) == nil)
    }

    @Test func identitiesAreComparedAsBytes() throws {
        let world = try World.withIssuer()
        let issuer = try #require(world.catalogue.issuer(code: "lgsp")).id
        #expect(world.catalogue.principal(issuer: issuer, identity: "3f0c2c52")?.code == "sys")
        for other in ["3F0C2C52", "3f0c2c52 ", "", "3f0c2c5"] {
            #expect(world.catalogue.principal(issuer: issuer, identity: other) == nil)
        }
        #expect(world.catalogue.principal(issuer: IssuerID(99), identity: "3f0c2c52") == nil)
    }

    @Test func bytes() throws {
        let bearer = try bearer(try World.withIssuer())
        var out = ByteWriter()
        bearer.encode(into: &out)
        #expect(out.count == 24)
        #expect(try out.bytes.reading { reader throws(DecodingError) in try Bearer(from: &reader) } == bearer)
    }
}
