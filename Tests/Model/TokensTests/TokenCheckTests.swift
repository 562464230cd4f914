import Catalogue
import Core
import Testing

@testable import Tokens

@Suite struct TokenCheckTests {
    /// What an administrator is shown is what query nodes do.
    @Test(arguments: Vectors.shared.tokens)
    func theFirstRuleThatRefusesIsTheVerifiers(_ vector: Vectors.Vector) throws {
        let world = try World()
        let issuer = try #require(
            vector.verdict.issuer.map { world.catalogue.issuer(code: $0) }
                ?? world.catalogue.issuers.first {
                    vector.verdict.principal == nil || vector.name.hasPrefix("WSO2")
                        ? $0.code == "lgsp" : $0.code == (vector.name.hasPrefix("Keycloak") ? "sso" : "benh-vien")
                })
        let token = Array(vector.token.utf8)
        let check = TokenCheck(
            token, of: issuer, from: try world.principal(vector.gateway), in: world.catalogue, at: vector.at * 1_000)
        #expect(check.findings.map(\.rule) == TokenRule.allCases)
        #expect(check.findings.first { $0.outcome == .refused }?.rule.rawValue == vector.verdict.number)
        #expect(check.principal.map(world.catalogue.path(of:)) == vector.verdict.principal)
        for finding in check.findings {
            #expect((finding.outcome == .refused) == (finding.remedy != nil) && !finding.text.isEmpty)
            // No part of the token stands in it.
            for part in vector.token.split(separator: ".") where part.utf8.count > 20 {
                #expect(!"\(finding)".contains(part))
            }
        }
    }

    @Test func oneLookShowsAllThatHasToBeMended() throws {
        var world = try World()
        try world.change(.principal, ["agency": "so-tttt", "code": "lgsp", "active": false])
        try world.change(
            .principal, ["agency": "so-y-te", "code": "benh-vien", "identities": ["sso": "benh-vien-his"]])
        let issuer = try #require(world.catalogue.issuer(code: "lgsp"))
        let token = try Vectors.token("WSO2, for another service")
        let check = TokenCheck(
            token, of: issuer, from: try world.principal("so-tttt/lgsp"), in: world.catalogue, at: 1_798_762_560_000)
        #expect(
            check.findings.map(\.outcome) == [.passed, .refused, .refused, .refused, .passed, .refused]
                && check.principal == nil)
        #expect(
            check.findings[1].text == "the gateway so-tttt/lgsp is not active"
                && check.findings[1].remedy == "kho principal activate so-tttt/lgsp")
        #expect(check.findings[2].text == "it ended at 2027-01-01T00:15:00Z, and it is 2027-01-01T00:16:00Z")
        #expect(
            check.findings[3].text
                == #"http://wso2.org/claims/apicontext is "/ho-tich/v1", and must be or hold "/kho/v1""#)
        #expect(check.findings[5].text.hasSuffix("and no principal has this identity"))
    }
}
