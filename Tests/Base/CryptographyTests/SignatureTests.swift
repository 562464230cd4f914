import Core
import Foundation
import TestTLS
import Testing

@testable import Cryptography

/// Signatures that `openssl` makes and checks.
@Suite struct SignatureTests {
    static let kinds: [(String, SignatureKind)] = [
        ("-algorithm RSA -pkeyopt rsa_keygen_bits:2048", .rsa(bits: 2_048)),
        ("-algorithm RSA -pkeyopt rsa_keygen_bits:3072", .rsa(bits: 3_072)),
        ("-algorithm EC -pkeyopt ec_paramgen_curve:P-256", .p256),
    ]

    @Test(arguments: kinds)
    func opensslAndKhoAgree(_ arguments: String, _ kind: SignatureKind) throws {
        let openssl = try TestCertificates(authorities: [])
        func read(_ file: String) throws -> [UInt8] {
            Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path(file))))
        }
        func write(_ file: String, _ bytes: [UInt8]) throws {
            try Data(bytes).write(to: URL(fileURLWithPath: openssl.path(file)))
        }
        try openssl.run("genpkey \(arguments) -out key.pem")
        try openssl.run("pkey -in key.pem -pubout -outform DER -out key.der")
        let ours = try PrivateKey(pem: read("key.pem"))
        let der = try read("key.der")
        #expect(ours.kind == kind && ours.subjectPublicKeyInfo == der)
        let key = try #require(PublicKey(subjectPublicKeyInfo: der))
        #expect(key.kind == kind)
        // r or s of an ECDSA signature begins with a zero in one of 128, and with a one in the first bit in most.
        for number in 0..<(kind == .p256 ? 30 : 2) {
            let message = Array("message \(number)".utf8)
            let digest = SHA256.digest(of: message)
            try write("message", message)
            try openssl.run("dgst -sha256 -sign key.pem -out theirs message")
            let theirs = try read("theirs")
            let signature = kind == .p256 ? ECDSASignature.raw(theirs) : theirs
            #expect(signature.count == kind.signatureBytes && key.verifies(signature, of: digest))
            if kind == .p256 { #expect(ECDSASignature.der(signature) == theirs) }

            let own = ours.signature(of: digest)
            #expect(own.count == kind.signatureBytes && key.verifies(own, of: digest))
            try write("ours", kind == .p256 ? ECDSASignature.der(own) : own)
            try openssl.run("dgst -sha256 -prverify key.pem -signature ours message")

            #expect(!key.verifies(signature, of: SHA256.digest(of: message + [0])))
            for place in [0, signature.count / 2, signature.count - 1] {
                var altered = signature
                altered[place] ^= 1
                #expect(!key.verifies(altered, of: digest))
            }
            for wrong in [[], Array(signature.dropLast()), signature + [0], theirs + [0]] {
                #expect(!key.verifies(wrong, of: digest))
            }
        }
        for filler in [UInt8(0), 0xFF] {
            #expect(!key.verifies([UInt8](repeating: filler, count: kind.signatureBytes), of: SHA256.digest(of: [])))
        }
    }

    /// DER writes a number in as few bytes as it needs, and a token in 32.
    @Test func numbersOfEveryLengthChangeTheirForm() {
        for zeros in 0...31 {
            for first in [UInt8(1), 0x7F, 0x80, 0xFF] {
                let number = [UInt8](repeating: 0, count: zeros) + [first] + [UInt8](repeating: 5, count: 31 - zeros)
                let raw = number + number.reversed()
                #expect(ECDSASignature.raw(ECDSASignature.der(raw)) == raw)
            }
        }
    }

    @Test(arguments: [
        "-algorithm RSA -pkeyopt rsa_keygen_bits:1024", "-algorithm EC -pkeyopt ec_paramgen_curve:P-384",
        "-algorithm EC -pkeyopt ec_paramgen_curve:secp256k1",
        "-algorithm ED25519", "-algorithm RSA-PSS -pkeyopt rsa_keygen_bits:2048",
    ])
    func otherKeysAreNone(_ arguments: String) throws {
        let openssl = try TestCertificates(authorities: [])
        try openssl.run("genpkey \(arguments) -out key.pem")
        try openssl.run("pkey -in key.pem -pubout -outform DER -out key.der")
        let pem = Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path("key.pem"))))
        let der = Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path("key.der"))))
        #expect(throws: PrivateKey.Failure.unsupported) { try PrivateKey(pem: pem) }
        #expect(PublicKey(subjectPublicKeyInfo: der) == nil)
    }

    /// Nobody is asked for a password at the terminal.
    @Test func whatIsNoKeyIsRefused() throws {
        let openssl = try TestCertificates(authorities: [])
        try openssl.run("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:secret -out key.pem")
        let encrypted = Array(try Data(contentsOf: URL(fileURLWithPath: openssl.path("key.pem"))))
        #expect(throws: PrivateKey.Failure.encrypted) { try PrivateKey(pem: encrypted) }
        for text in ["", "key", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"] {
            #expect(throws: PrivateKey.Failure.unreadable) { try PrivateKey(pem: Array(text.utf8)) }
        }
        for der in [[], [0x30], [UInt8](repeating: 0x30, count: 100)] {
            #expect(PublicKey(subjectPublicKeyInfo: der) == nil)
        }
    }
}
