import Core
import Foundation
import TestTLS
import Testing

@testable import Cryptography
@testable import Tokens

/// Tokens with keys that `openssl` makes now.
@Suite struct FreshTokenTests {
    @Test(arguments: [
        "RSA -pkeyopt rsa_keygen_bits:2048", "RSA -pkeyopt rsa_keygen_bits:4096", "EC -pkeyopt ec_paramgen_curve:P-256",
    ])
    func tokensOfBothMakersAreTaken(_ kind: String) throws {
        let openssl = try TestCertificates(authorities: [])
        let (world, key) = try World.withOwnKey(openssl, kind)
        var verifier = TokenVerifier(entriesMax: 10)
        let own = world.token(key, number: 1)
        #expect(try world.verdict(&verifier, own, from: "so-tttt/http-lgsp").principal == "so-y-te/benh-vien")

        // The same, signed by the command. Its ECDSA signatures are DER, which tokens do not have.
        let signed = own.prefix(own.lastIndex(of: UInt8(ascii: ".")) ?? 0)
        try Data(signed).write(to: URL(fileURLWithPath: openssl.path("signed")))
        try openssl.run("dgst -sha256 -sign system.key -out signature signed")
        let bytes = Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path("signature"))))
        let theirs = signed + ".".utf8 + Base64.encode(key.kind == .p256 ? ECDSASignature.raw(bytes) : bytes).utf8
        #expect(try world.verdict(&verifier, Array(theirs), from: "so-tttt/http-lgsp").principal == "so-y-te/benh-vien")
    }
}
