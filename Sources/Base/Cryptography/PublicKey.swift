import COpenSSL
import Core

/// The kind of a key pair, which decides how signatures are made.
package enum SignatureKind: Equatable, Sendable {
    /// RSASSA-PKCS1-v1_5 with SHA-256 (RFC 8017, 8.2): RS256.
    case rsa(bits: Int)
    /// ECDSA with P-256 and SHA-256 (FIPS 186-5): ES256. A signature is r and s, 32 bytes each (RFC 7518, 3.4).
    case p256

    /// Bytes of a signature.
    package var signatureBytes: Int {
        switch self {
        case let .rsa(bits): (bits + 7) / 8
        case .p256: 2 * ECDSASignature.numberBytes
        }
    }

    /// Returns nil for any other key: RSA of less than 2,048 or more than 4,096 bits, other curves, RSA-PSS, Ed25519.
    init?(_ key: OpaquePointer) {
        switch EVP_PKEY_get_base_id(key) {
        case EVP_PKEY_RSA:
            let bits = Int(EVP_PKEY_get_bits(key))
            guard (2_048...4_096).contains(bits) else { return nil }
            self = .rsa(bits: bits)
        case EVP_PKEY_EC:
            var name = [CChar](repeating: 0, count: 32)
            guard EVP_PKEY_get_group_name(key, &name, name.count, nil) == 1,
                String(validating: name.prefix { $0 != 0 }, as: UTF8.self) == SN_X9_62_prime256v1
            else { return nil }
            self = .p256
        default: return nil
        }
    }
}

/// Checks signatures: some 19 µs for RSA with 2,048 bits, 73 µs for P-256. Owned by one thread, as its context is used
/// again.
package final class PublicKey {
    package let kind: SignatureKind
    private let key: OpaquePointer
    private let context: OpaquePointer

    /// Reads a SubjectPublicKeyInfo in DER (RFC 5280, 4.1); nil if it is none, or of a kind that is not checked here.
    package init?(subjectPublicKeyInfo der: [UInt8]) {
        let parsed = der.withUnsafeBufferPointer { bytes -> OpaquePointer? in
            var next = bytes.baseAddress
            guard let key = d2i_PUBKEY(nil, &next, bytes.count) else { return nil }
            guard next == bytes.baseAddress.map({ $0 + bytes.count }) else {
                EVP_PKEY_free(key)
                return nil
            }
            return key
        }
        guard let parsed else {
            ERR_clear_error()
            return nil
        }
        guard let kind = SignatureKind(parsed) else {
            EVP_PKEY_free(parsed)
            return nil
        }
        self.kind = kind
        key = parsed
        context = SignatureContext.make(parsed, kind, EVP_PKEY_verify_init)
    }

    deinit {
        EVP_PKEY_CTX_free(context)
        EVP_PKEY_free(key)
    }

    /// Whether the key's owner signed what has this digest. A signature of the wrong length costs nothing.
    package func verifies(_ signature: [UInt8], of digest: Digest) -> Bool {
        guard signature.count == kind.signatureBytes else { return false }
        let encoded = kind == .p256 ? ECDSASignature.der(signature) : signature
        let digest = digest.bytes
        if EVP_PKEY_verify(context, encoded, encoded.count, digest, digest.count) == 1 { return true }
        // What libcrypto notes about a refusal would stay with the thread.
        ERR_clear_error()
        return false
    }
}
