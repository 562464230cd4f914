import COpenSSL
import Core

/// Signs tokens. For tools: servers have no such key.
package final class PrivateKey {
    package let kind: SignatureKind
    private let pair: KeyPair
    private var key: OpaquePointer { pair.key }

    package enum Failure: Error, Equatable, Sendable {
        /// No private key in PEM.
        case unreadable
        case encrypted
        /// The key is of a kind or size that signs no tokens.
        case unsupported
    }

    /// Reads PEM: PKCS #8, or the older forms of openssl.
    package convenience init(pem: [UInt8]) throws(Failure) { try self.init(KeyPair(pem: pem)) }

    /// Throws `unsupported` for a key that is no `SignatureKind`.
    package init(_ pair: KeyPair) throws(Failure) {
        guard let kind = SignatureKind(pair.key) else { throw .unsupported }
        self.kind = kind
        self.pair = pair
    }

    /// The SubjectPublicKeyInfo of the public half, in DER.
    package var subjectPublicKeyInfo: [UInt8] {
        let count = Int(i2d_PUBKEY(key, nil))
        invariant(count > 0, "a public key cannot be written")
        var bytes = [UInt8](repeating: 0, count: count)
        bytes.withUnsafeMutableBufferPointer { buffer in
            var next = buffer.baseAddress
            invariant(i2d_PUBKEY(key, &next) == count, "a public key cannot be written")
        }
        return bytes
    }

    /// The signature of what has this digest, in the form that tokens have.
    package func signature(of digest: Digest) -> [UInt8] {
        let context = SignatureContext.make(key, kind, EVP_PKEY_sign_init)
        defer { EVP_PKEY_CTX_free(context) }
        let digest = digest.bytes
        var signature = [UInt8](repeating: 0, count: Int(EVP_PKEY_get_size(key)))
        var count = signature.count
        invariant(EVP_PKEY_sign(context, &signature, &count, digest, digest.count) == 1, "a digest cannot be signed")
        signature.removeLast(signature.count - count)
        return kind == .p256 ? ECDSASignature.raw(signature) : signature
    }
}

/// What libcrypto signs and checks with.
enum SignatureContext {
    /// A context that begins with `begin` and takes SHA-256 digests.
    static func make(_ key: OpaquePointer, _ kind: SignatureKind, _ begin: (OpaquePointer?) -> Int32) -> OpaquePointer {
        guard let context = EVP_PKEY_CTX_new_from_pkey(nil, key, nil) else { unreachable("a key has no context") }
        var done = begin(context) == 1
        if case .rsa = kind { done = done && EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PADDING) == 1 }
        invariant(
            done && EVP_PKEY_CTX_set_signature_md(context, EVP_sha256()) == 1, "a key cannot be used for signatures")
        return context
    }
}
