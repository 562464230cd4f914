import Core
import Records
import Testing

@testable import Catalogue

extension World {
    /// At the level that knows issuers: with the gateways `a/bus` and `a/http`, the issuer `lgsp`, and an identity of
    /// `b/sys` there.
    static func withIssuer() throws -> World {
        var world = try World()
        world.catalogue.raise(to: .completedDocuments, at: LogIndex(100))
        for code in ["bus", "http"] {
            try world.change(.principal, ["code": .string(code), "agency": "a", "role": "gateway"])
        }
        try world.change(.issuer, issuer())
        try world.change(.principal, ["code": "sys", "agency": "b", "identities": ["lgsp": "3f0c2c52"]])
        return world
    }

    /// The document of `lgsp`, with members put in the place of those of the same name, or added; null takes one out.
    static func issuer(_ members: Document = .object([])) -> Document {
        let document: Document = [
            "code": "lgsp", "issuer": "wso2.org/products/am", "gateways": ["a/bus", "a/http"],
            "consumer": "http://wso2.org/claims/applicationUUId",
            "require": ["http://wso2.org/claims/apicontext": "/kho/v1"], "maxLifetime": 900,
            "keys": [["algorithm": "RS256", "until": "2028-12-31", "pem": .string(KeySamples.rsa)]],
        ]
        let others = (document.members ?? []).filter { members[$0.name] == nil }
        return .object(others + (members.members ?? []))
    }
}

@Suite struct IssuerTests {
    @Test func anIssuerIsShownAsItWasWritten() throws {
        var world = try World.withIssuer()
        let issuer = try #require(world.catalogue.issuer(code: "lgsp"))
        #expect(issuer.active && issuer.maxLifetimeSeconds == 900 && issuer.keys.count == 1)
        let document = world.catalogue.document(of: issuer)
        #expect(document["gateways"] == ["a/bus", "a/http"])
        // A day counts until its end in Vietnam.
        #expect(document["keys"]?.array?.first?["until"] == "2028-12-31T17:00:00Z")
        #expect(document["keys"]?.array?.first?["pem"] == .string(KeySamples.rsa))
        for again in [document, World.issuer(), World.issuer(["gateways": ["a/http", "a/bus"]]), ["code": "lgsp"]] {
            let result = try world.change(.issuer, again)
            #expect(result.effect == .unchanged && result.notes.isEmpty, "\(again)")
        }
        let principal = try #require(world.catalogue.principal(path: "b/sys"))
        #expect(world.catalogue.document(of: principal)["identities"] == ["lgsp": "3f0c2c52"])
        #expect(try world.change(.principal, world.catalogue.document(of: principal)).effect == .unchanged)
    }

    @Test func bytesHoldAllOfIt() throws {
        var world = try World.withIssuer()
        try world.change(
            .issuer,
            World.issuer([
                "code": "own", "consumer": .null, "principal": "b/sys", "endUser": "enduser", "purpose": "p",
                "case": "c",
                "keys": [["until": "2030-01-01", "pem": .string(KeySamples.p256)]], "active": false,
            ]))
        let loaded = try Catalogue(loading: world.entries, level: .completedDocuments)
        #expect(loaded.issuers == world.catalogue.issuers && loaded.principals == world.catalogue.principals)
        #expect(loaded.issuers.map(\.active) == [true, false])
        let issuer = try #require(loaded.issuer(code: "lgsp"))
        #expect(loaded.principal(issuer: issuer.id, identity: "3f0c2c52")?.code == "sys")
        for object in [loaded.issuers[0].encoded(), loaded.issuers[1].encoded()] {
            for count in object.indices {
                #expect(throws: DecodingError.self) { try Issuer(decoding: Array(object[..<count])) }
            }
        }
    }

    /// A principal without identities has the bytes that a build of the first level reads.
    @Test func onlyIdentitiesChangeAPrincipalsFormat() throws {
        var world = try World.withIssuer()
        #expect(world.catalogue.principal(path: "b/sys")?.encoded().first == 2)
        #expect(world.catalogue.principal(path: "a/sys")?.encoded().first == 1)
        let before = try World().catalogue.principal(path: "b/sys")?.encoded()
        try world.change(.principal, ["code": "sys", "agency": "b", "identities": .null])
        #expect(world.catalogue.principal(path: "b/sys")?.encoded() == before)
    }

    @Test func theFirstLevelKnowsNeither() throws {
        var world = try World()
        let refusals = [
            world.refusal(.issuer, World.issuer()), world.refusal(.issuer, ["code": "lgsp"], verb: .delete),
            world.refusal(.issuer, ["code": "lgsp"], verb: .deactivate),
            world.refusal(.principal, ["code": "sys", "agency": "b", "identities": ["lgsp": "x"]]),
        ]
        for refusal in refusals {
            #expect(refusal?.message.contains("kho cluster upgrade") == true, "\(refusal as Any)")
        }
    }

    @Test func mistakesSayWhere() throws {
        var world = try World.withIssuer()
        let key: Document = ["until": "2028-12-31", "pem": .string(KeySamples.p256)]
        func keys(_ members: Document) -> Document {
            .object((key.members ?? []).filter { members[$0.name] == nil } + (members.members ?? []))
        }
        let table: [(Document, path: String, says: String)] = [
            (["gateways": []], "gateways", "1 to 64"), (["gateways": ["b/sys"]], "gateways[0]", "is consumer"),
            (["gateways": ["a/bas"]], "gateways[0]", "did you mean \"a/bus\"?"),
            (["gateways": ["a/bus", "a/bus"]], "gateways[1]", "above"), (["consumer": .null], "consumer", "missing"),
            (["principal": "b/sys"], "principal", "not both"),
            (["consumer": .null, "principal": "a/bus"], "principal", "is gateway"),
            (["require": .null], "require", "another service"),
            (["require": .object([])], "require", "another service"),
            (["require": ["aud": true]], "require.aud", "expected text"),
            (["maxLifetime": 34_560_001], "maxLifetime", "34560000"), (["maxLifetime": 0], "maxLifetime", "from 1"),
            (["keys": []], "keys", "1 to 4"), (["keys": [key, key, key, key, key]], "keys", "1 to 4"),
            (["keys": [key, key]], "keys[1].pem", "above"),
            (["keys": [keys(["until": .null])]], "keys[0].until", "missing"),
            (["keys": [keys(["until": "31.12.2028"])]], "keys[0].until", "YYYY-MM-DD"),
            (["keys": [keys(["algorithm": "RS256"])]], "keys[0].algorithm", "the key is for ES256"),
            (["keys": [keys(["algorithm": "HS256"])]], "keys[0].algorithm", "RS256, ES256"),
            (["keys": [keys(["pem": .string(KeySamples.localhost)])]], "keys[0].pem", "CN=localhost"),
            (["keys": [keys(["pem": 7])]], "keys[0].pem", "PEM"),
            (["keys": [keys(["pem": .string(String(repeating: "x", count: 8_193))])]], "keys[0].pem", "8192 bytes"),
            (["isuer": "x"], "isuer", "did you mean \"issuer\"?"),
        ]
        for (members, path, says) in table {
            let refusal = world.refusal(.issuer, World.issuer(members))
            #expect(refusal?.path == path && refusal?.message.contains(says) == true, "\(members): \(refusal as Any)")
        }
    }

    @Test func whatAKeyIsNotSaidToDoIsNoted() throws {
        var world = try World.withIssuer()
        let late = World.issuer(["keys": [["until": "2040-01-01", "pem": .string(KeySamples.rsa)]]])
        #expect(try world.change(.issuer, late).notes.map(\.reason).first?.contains("2036-12-21") == true)
        #expect(try world.change(.issuer, late).notes.isEmpty)
        let past = World.issuer(["keys": [["until": "1969-12-01", "pem": .string(KeySamples.rsa)]]])
        #expect(try world.change(.issuer, past).notes.map(\.reason).first?.contains("has passed") == true)
    }

    @Test func nineKeysForOneTokenAreTooMany() throws {
        var world = try World.withIssuer()
        func issuer(_ code: String, _ keys: [String], _ members: [Document.Member] = []) -> Document {
            let keys = keys.map { ["until": "2028-12-31", "pem": .string($0)] as Document }
            return World.issuer(.object([.init("code", .string(code)), .init("keys", .array(keys))] + members))
        }
        try world.change(.issuer, issuer("b", Array(KeySamples.many[..<4])))
        try world.change(.issuer, issuer("c", Array(KeySamples.many[4..<7])))
        let refusal = world.refusal(.issuer, issuer("c", Array(KeySamples.many[4..<8])))
        #expect(refusal?.path == "keys" && refusal?.message.contains("over a/bus would be checked with 9 keys") == true)
        try world.change(.issuer, issuer("d", [KeySamples.p256], [.init("issuer", "another")]))
        try world.change(.principal, ["code": "new", "agency": "a", "role": "gateway"])
        try world.change(.issuer, issuer("e", [KeySamples.p256], [.init("gateways", ["a/new"])]))
    }

    @Test func thereIsABoundOnIssuersAndIdentities() throws {
        var world = try World.withIssuer()
        for number in 1..<Limits.issuers {
            try world.change(
                .issuer, World.issuer(["code": .string("i\(number)"), "issuer": .string("i\(number)")]))
        }
        #expect(
            world.refusal(.issuer, World.issuer(["code": "more", "issuer": "more"]))?.message.contains("100") == true)
        let names = (1...17).map { Document.Member("i\($0)", "x") }
        func principal(_ identities: some Sequence<Document.Member>) -> Document {
            ["code": "sys", "agency": "a", "identities": .object(Array(identities))]
        }
        #expect(world.refusal(.principal, principal(names))?.path == "identities")
        try world.change(.principal, principal(names.dropLast().reversed()))
        #expect(world.catalogue.principal(path: "a/sys")?.identities.count == 16)
        #expect(
            try world.change(.principal, principal(names.dropLast())).effect == .unchanged, "their order is no matter")
    }

    @Test func noTwoPrincipalsHaveOneIdentity() throws {
        var world = try World.withIssuer()
        let document: Document = ["code": "sys", "agency": "a", "identities": ["lgsp": "3f0c2c52"]]
        #expect(world.refusal(.principal, document)?.message.contains("b/sys has this identity") == true)
        try world.change(.principal, ["code": "sys", "agency": "b"], verb: .deactivate)
        #expect(world.refusal(.principal, document)?.path == "identities.lgsp", "it may come back")
        #expect(
            world.refusal(.principal, ["code": "bus", "agency": "a", "identities": ["lgsp": "x"]])?.path == "identities"
        )
        #expect(
            world.refusal(.principal, ["code": "sys", "agency": "a", "identities": ["lgps": "x"]])?.message
                .contains("did you mean \"lgsp\"?") == true)
        try world.change(.principal, ["code": "sys", "agency": "b", "identities": .null])
        try world.change(.principal, document)
        try world.change(.principal, ["code": "sys", "agency": "a"], verb: .delete)
        try world.change(.principal, ["code": "sys", "agency": "b", "identities": ["lgsp": "3f0c2c52"]])
    }

    @Test func whatIsNamedStays() throws {
        var world = try World.withIssuer()
        #expect(world.refusal(.issuer, ["code": "lgsp"], verb: .delete)?.message.contains("b/sys") == true)
        #expect(
            world.refusal(.principal, ["agency": "a", "code": "bus"], verb: .delete)?.message.contains("lgsp") == true)
        try world.change(.issuer, World.issuer(["code": "own", "consumer": .null, "principal": "b/sys"]))
        #expect(
            world.refusal(.principal, ["agency": "b", "code": "sys"], verb: .delete)?.message.contains("own") == true)
        try world.change(.issuer, ["code": "own"], verb: .delete)
        try world.change(.principal, ["agency": "b", "code": "sys"], verb: .delete)
        try world.change(.issuer, ["code": "lgsp"], verb: .delete)
        try world.change(.principal, ["agency": "a", "code": "bus"], verb: .delete)
        #expect(world.catalogue.issuers.isEmpty)
    }

    @Test func anIssuerThatIsSwitchedOffStaysSo() throws {
        var world = try World.withIssuer()
        try world.change(.issuer, ["code": "lgsp"], verb: .deactivate)
        let result = try world.change(.issuer, World.issuer(["active": true]))
        #expect(result.effect == .unchanged && result.notes.first?.reason.contains("kho issuer activate lgsp") == true)
        #expect(world.catalogue.issuer(code: "lgsp")?.active == false)
        try world.change(.issuer, ["code": "lgsp"], verb: .activate)
        #expect(world.catalogue.issuer(code: "lgsp")?.active == true)
        #expect(world.refusal(.issuer, ["code": "lgps"], verb: .activate)?.message.contains("\"lgsp\"") == true)
        #expect(world.refusal(.issuer, ["code": "lgsp"], verb: .approve) != nil)
    }

    @Test func aTokensSystemIsNamedInOneWay() throws {
        var world = try World.withIssuer()
        try world.change(.issuer, ["code": "lgsp", "principal": "b/sys"])
        let issuer = try #require(world.catalogue.issuer(code: "lgsp"))
        #expect(issuer.consumer == world.catalogue.principal(path: "b/sys").map { .principal($0.id) })
        try world.change(.issuer, ["code": "lgsp", "consumer": "azp"])
        #expect(world.catalogue.issuer(code: "lgsp")?.consumer == .claim("azp"))
    }
}
