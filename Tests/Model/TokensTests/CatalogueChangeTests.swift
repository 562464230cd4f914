import Catalogue
import Core
import Testing

@testable import Tokens

/// What was checked once is judged anew by each catalogue, without another signature where that can be.
@Suite struct CatalogueChangeTests {
    private static let usual = "WSO2, as its gateway sends it"
    private let taken = Vectors.Vector.Verdict(
        principal: "so-y-te/benh-vien", endUser: "lan@carbon.super", ends: 1_798_762_560)

    private func refused(_ rule: TokenRule) -> Vectors.Vector.Verdict { .init(issuer: "lgsp", number: rule.rawValue) }

    @Test func aTokenThatIsSentAgainCostsNoSignature() throws {
        var world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token(Self.usual)
        for _ in 0..<5 { #expect(try world.verdict(&verifier, token) == taken) }
        #expect(verifier.signatures == 1 && verifier.count == 1)
        // What has nothing to do with issuers costs none either.
        try world.change(.agency, ["code": "so-khac"])
        #expect(try world.verdict(&verifier, token) == taken)
        #expect(verifier.signatures == 1)
        // Over another gateway it is another token, and the same principal.
        #expect(try world.verdict(&verifier, token, from: "so-tttt/http-lgsp") == taken)
        #expect(verifier.signatures == 2 && verifier.count == 2)
    }

    /// Each change, and the rule that refuses the token from then on.
    private static let changes: [(ObjectKind, Document, TokenRule)] = [
        (.issuer, ["code": "lgsp", "active": false], .issuer),
        (.issuer, ["code": "lgsp", "gateways": ["so-tttt/http-lgsp"]], .issuer),
        (.principal, ["agency": "so-tttt", "code": "lgsp", "active": false], .issuer),
        (.issuer, ["code": "lgsp", "maxLifetime": 60], .time),
        (.issuer, ["code": "lgsp", "require": ["http://wso2.org/claims/apicontext": "/kho/v2"]], .require),
        (.issuer, ["code": "lgsp", "consumer": "client_id"], .consumer),
        (.principal, ["agency": "so-y-te", "code": "benh-vien", "active": false], .consumer),
        (.principal, ["agency": "so-y-te", "code": "benh-vien", "identities": ["lgsp": "another"]], .consumer),
    ]

    @Test(arguments: changes)
    func whatIsWithdrawnEndsTheTokenAtOnce(_ kind: ObjectKind, _ document: Document, _ rule: TokenRule) throws {
        var world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token(Self.usual)
        #expect(try world.verdict(&verifier, token) == taken)
        let before = world
        try world.change(kind, document)
        for _ in 0..<2 { #expect(try world.verdict(&verifier, token) == refused(rule)) }
        #expect(verifier.count == 0)
        // Given back, it is taken again.
        #expect(try before.verdict(&verifier, token) == taken)
    }

    @Test func aKeyThatIsTakenOutEndsItsTokens() throws {
        var world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token(Self.usual)
        #expect(try world.verdict(&verifier, token) == taken)
        let other = try #require(world.catalogue.issuer(code: "sso")).keys[0]
        let document = world.catalogue.document(of: try #require(world.catalogue.issuer(code: "sso")))
        let pem = try #require(
            document["keys"]?.array?.first { $0["algorithm"]?.string == other.algorithm.rawValue }?["pem"])
        try world.change(.issuer, ["code": "lgsp", "keys": [["until": "2028-12-31", "pem": pem]]])
        #expect(try world.verdict(&verifier, token) == refused(.signature))
    }

    @Test func anIdentityThatMovesNamesItsNewPrincipal() throws {
        var world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token(Self.usual)
        #expect(try world.verdict(&verifier, token) == taken)
        let identity: Document = ["lgsp": "3f0c2c52-9a4e-4d0b-8f6e-0d5a3c1b7e21"]
        try world.change(.principal, ["agency": "so-y-te", "code": "benh-vien", "identities": .object([])])
        try world.change(.principal, ["agency": "so-y-te", "code": "benh-vien-moi", "identities": identity])
        #expect(try world.verdict(&verifier, token).principal == "so-y-te/benh-vien-moi")
    }
}
