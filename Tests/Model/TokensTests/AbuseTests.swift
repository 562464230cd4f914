import Catalogue
import Core
import Cryptography
import Foundation
import TestSupport
import TestTLS
import TestTraits
import Testing

@testable import Tokens

/// What somebody does who wants more than the own rights. Further cases are among the vectors, each with the rule that refuses it.
@Suite struct AbuseTests {
    /// Nothing of it is kept, and it costs no more than the keys of the one issuer that it may be of.
    @Test(.slow) func forgedTokensWithoutPauseStayBounded() throws {
        let world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token("signed by a stranger")
        let end = token.lastIndex(of: UInt8(ascii: ".")) ?? 0
        var random = SeededRandom(seed: 7)
        for number in 1...2_000 {
            let signature = Base64.encodeURL((0..<256).map { _ in UInt8.random(in: 0...255, using: &random) })
            #expect(
                try world.verdict(&verifier, token[...end] + Array(signature.utf8))
                    == .init(issuer: "lgsp", number: TokenRule.signature.rawValue))
            #expect(verifier.count == 0 && verifier.signatures == number)
        }
    }

    /// A system that makes tokens without end fills what is kept up to its bound, and those in use stay.
    @Test func manyGoodTokensStayBounded() throws {
        let openssl = try TestCertificates(authorities: [])
        let (world, key) = try World.withOwnKey(openssl)
        var verifier = TokenVerifier(entriesMax: 100)
        let used = world.token(key, number: 0)
        for number in 0..<1_000 {
            #expect(
                try world.verdict(&verifier, world.token(key, number: number), from: "so-tttt/http-lgsp").principal
                    == "so-y-te/benh-vien")
            #expect(try world.verdict(&verifier, used, from: "so-tttt/http-lgsp").principal == "so-y-te/benh-vien")
            #expect(verifier.count <= 100)
        }
        #expect(verifier.signatures == 1_001)
    }

    @Test func anIdentityInOtherLettersIsNobody() throws {
        let world = try World()
        let issuer = try #require(world.catalogue.issuer(code: "lgsp"))
        let claims = try ClaimSet(
            Array(#"{"http://wso2.org/claims/applicationUUId":"3F0C2C52-9A4E-4D0B-8F6E-0D5A3C1B7E21"}"#.utf8))
        #expect(issuer.identity(in: claims, world.catalogue) == nil)
    }

    /// Every part of a good token, altered by one bit.
    @Test func anAlteredTokenIsRefused() throws {
        let world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token("WSO2, set to base64url")
        for place in stride(from: 0, to: token.count, by: 7) {
            for bit in [UInt8(1), 4, 32] {
                var altered = token
                altered[place] ^= bit
                #expect(try world.verdict(&verifier, altered).principal == nil, "byte \(place), bit \(bit)")
            }
        }
        #expect(verifier.count == 0)
    }

    /// Times are judged by the later of two clocks, so it is enough that one of them goes on.
    @Test func aTokenThatEndedStaysSo() throws {
        let world = try World()
        var verifier = TokenVerifier(entriesMax: 10)
        let token = try Vectors.token("WSO2, as its gateway sends it")
        #expect(try world.verdict(&verifier, token, at: 1_798_762_559).principal != nil)
        #expect(try world.verdict(&verifier, token, at: 1_798_762_560).number == TokenRule.time.rawValue)
        #expect(verifier.count == 0)
    }
}

extension World {
    /// With the issuer `benh-vien`, whose key is a new one that `openssl` made.
    static func withOwnKey(_ openssl: TestCertificates, _ kind: String = "EC -pkeyopt ec_paramgen_curve:P-256") throws
        -> (World, PrivateKey)
    {
        try openssl.run("genpkey -algorithm \(kind) -out system.key")
        try openssl.run("pkey -in system.key -pubout -out system.pem")
        func read(_ file: String) throws -> [UInt8] {
            Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path(file))))
        }
        var world = try World()
        let pem = String(decoding: try read("system.pem"), as: UTF8.self)
        try world.change(.issuer, ["code": "benh-vien", "keys": [["until": "2028-12-31", "pem": .string(pem)]]])
        return (world, try PrivateKey(pem: read("system.key")))
    }

    func token(_ key: PrivateKey, number: Int) -> [UInt8] {
        Array(
            SignedToken.make(
                claims: #"{"iss":"benh-vien","aud":"bac-giang","jti":\#(number),"exp":\#(Self.now + 60)}"#, key: key
            ).utf8)
    }
}
