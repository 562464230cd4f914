import Core
import Records
import Testing

@testable import Catalogue

/// What is taken out of certificates and public keys, and what is refused.
@Suite struct RegisteredKeyTests {
    private func refusal(_ pem: String) -> String? {
        do throws(KeyError) {
            _ = try RegisteredKey(pem: pem)
            return nil
        } catch { return error.message }
    }

    @Test func aCertificateHasAKeyAndAnEnd() throws {
        let key = try RegisteredKey(pem: KeySamples.rsa)
        #expect(key.algorithm == .rs256)
        #expect(key.certificateEnd.map { TimestampText.write($0.milliseconds) } == "2036-12-21T05:29:01Z")
        // `openssl x509 -pubkey` gives 294 bytes of a key of 2,048 bits.
        #expect(key.publicKey.count == 294)
        let alone = PEMBlock(label: "PUBLIC KEY", bytes: key.publicKey).text
        let again = try RegisteredKey(pem: alone)
        #expect(again.publicKey == key.publicKey && again.source == .publicKey && again.certificateEnd == nil)
        #expect(try RegisteredKey(pem: KeySamples.p256).algorithm == .es256)
    }

    /// As it comes out of mails, editors and `openssl x509 -text`.
    @Test func whatStandsAroundTheBlockDoesNotCount() throws {
        let expected = try RegisteredKey(pem: KeySamples.rsa).source
        let lines = KeySamples.rsa.split(separator: "\n").map(String.init)
        let forms = [
            "Certificate:\n    Data:\n" + KeySamples.rsa + "\nafter", lines.joined(separator: "\r\n"),
            lines.joined(separator: "\n"), lines.map { "  \($0) " }.joined(separator: "\n"),
            lines[0] + "\n" + lines[1..<(lines.count - 1)].joined() + "\n" + lines[lines.count - 1],
        ]
        for form in forms { #expect(try RegisteredKey(pem: form).source == expected, "\(form)") }
        #expect(PEMBlock(label: "CERTIFICATE", bytes: try PEMBlock(KeySamples.rsa).bytes).text == KeySamples.rsa)
    }

    @Test func keysThatNobodyShouldTrustAreRefused() {
        let table = [
            (KeySamples.localhost, "CN=localhost"), (KeySamples.weak, "this one has 1024"), (KeySamples.p384, "P-256"),
            (KeySamples.ed25519, "expected an RSA key"), (KeySamples.pkcs1, "openssl rsa"),
            (KeySamples.rsa + KeySamples.rsa, "several"), ("", "expected PEM"), ("ssh-rsa AAAA", "expected PEM"),
            (KeySamples.rsa.replacing("CERTIFICATE", with: "PRIVATE KEY"), "private key"),
            (KeySamples.rsa.replacing("CERTIFICATE", with: "EC PRIVATE KEY"), "private key"),
            (KeySamples.rsa.replacing("CERTIFICATE", with: "CERTIFICATE REQUEST"), "expected a CERTIFICATE"),
            (KeySamples.rsa.replacing("MIID", with: "MII!"), "damaged"),
            (KeySamples.p256.replacing("PUBLIC KEY", with: "CERTIFICATE"), "damaged"),
        ]
        for (pem, reason) in table {
            #expect(refusal(pem)?.contains(reason) == true, "\(reason): \(refusal(pem) ?? "taken")")
        }
    }

    /// A prefix is refused, and a changed byte never traps.
    @Test func damagedBytesAreErrors() throws {
        for sample in [KeySamples.rsa, KeySamples.p256] {
            let block = try PEMBlock(sample)
            for count in stride(from: 0, to: block.bytes.count, by: block.bytes.count / 90) {
                #expect(refusal(PEMBlock(label: block.label, bytes: Array(block.bytes[..<count])).text) != nil)
                for mark in [0, 0x80, 0x84, 0xFF] as [UInt8] {
                    var bytes = block.bytes
                    bytes[count] = mark
                    _ = refusal(PEMBlock(label: block.label, bytes: bytes).text)
                }
            }
            #expect(refusal(PEMBlock(label: block.label, bytes: block.bytes + [0]).text) != nil)
        }
    }
}
