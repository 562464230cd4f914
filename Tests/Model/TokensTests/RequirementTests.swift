import Catalogue
import Core
import TestTLS
import Testing

@testable import Cryptography
@testable import Tokens

/// Rule 4: what an issuer requires of claims.
@Suite struct RequirementTests {
    private var world: World
    private let key: PrivateKey

    init() throws { (world, key) = try World.withOwnKey(try TestCertificates(authorities: [])) }

    private mutating func require(_ claims: Document) throws {
        try world.change(.issuer, ["code": "benh-vien", "require": claims])
    }

    /// Whether a token with these claims is accepted. Only rule 4 may refuse it, and `kho token check` has to agree.
    private func accepts(_ claims: String) throws -> Bool {
        let text = SignedToken.make(claims: #"{"iss":"benh-vien","exp":\#(World.now + 60),\#(claims)}"#, key: key)
        var verifier = TokenVerifier(entriesMax: 1)
        let verdict = try world.verdict(&verifier, Array(text.utf8), from: "so-tttt/http-lgsp")
        let issuer = try #require(world.catalogue.issuer(code: "benh-vien"))
        let check = TokenCheck(Array(text.utf8), of: issuer, from: nil, in: world.catalogue, at: World.now * 1_000)
        #expect(check.findings.first { $0.outcome == .refused }?.rule.rawValue == verdict.number)
        #expect(verdict.number == nil || verdict.number == TokenRule.require.rawValue)
        return verdict.principal != nil
    }

    @Test(arguments: ["http://wso2.org/claims/keytype", "keytype", "http://lgsp.example.vn/keytype"])
    mutating func aSandboxKeyIsRefusedUnlessItIsAskedFor(_ claim: String) throws {
        #expect(try accepts(#""aud":"bac-giang","\#(claim)":"PRODUCTION""#))
        #expect(try accepts(#""aud":"bac-giang","name":"SANDBOX""#))
        let sandbox = #""aud":"bac-giang","\#(claim)":"SANDBOX""#
        #expect(try !accepts(sandbox))
        try require(.object([.init(claim, "SANDBOX")]))
        #expect(try accepts(sandbox))
    }

    @Test mutating func aClaimNeedsOneOfItsValues() throws {
        try require(["aud": ["b", "a", "b"], "azp": "x"])
        let shown = world.catalogue.document(of: .issuer, code: "benh-vien")?["require"]
        #expect(shown == ["aud": ["a", "b"], "azp": "x"])
        #expect(try accepts(#""aud":"a","azp":"x""#) && accepts(#""aud":["c","b"],"azp":"x""#))
        #expect(try !accepts(#""aud":"c","azp":"x""#) && !accepts(#""aud":["a","b"]"#))
        for wrong: Document in [[], [true], [.null], [["a"]], ["roles": "a"]] {
            #expect(throws: CatalogueError.self) { try require(["aud": wrong]) }
        }
    }

    @Test mutating func aNestedClaimIsNamedByItsPath() throws {
        try require(["access.kho.vn.roles": "read"])
        let nested = #""access":{"kho":{"roles":[]},"kho.vn":{"roles":["write","read"]}}"#
        #expect(try accepts(nested) && accepts(#""access":{"kho":{"vn":{"roles":"read"}}}"#))
        #expect(try accepts(#""access.kho.vn.roles":"read""#))
        #expect(try !accepts(nested + #","access.kho.vn.roles":"none""#))
        #expect(try !accepts(#""access":{"other":{"roles":["read"]},"roles":"read"}"#))
        #expect(try !accepts(#""access":"{\"kho.vn.roles\":\"read\"}""#))
    }

    @Test mutating func scopeHasWords() throws {
        try require(["scope": "kho", "aud": "a"])
        #expect(try accepts(#""aud":"a","scope":"openid kho""#) && accepts(#""aud":"a","scope":["kho"]"#))
        #expect(try !accepts(#""aud":"a","scope":"openid kho.read""#) && !accepts(#""aud":"a b","scope":"kho""#))
    }
}
