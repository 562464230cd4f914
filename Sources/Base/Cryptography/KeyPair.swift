import COpenSSL
import Core

/// A private key of any kind that libcrypto knows, with its public half. Immutable.
package final class KeyPair {
    let key: OpaquePointer

    /// Generates a P-256 key, which every TLS 1.3 stack accepts (RFC 8446 §9.1).
    package init() {
        let context = EVP_PKEY_CTX_new_from_name(nil, "EC", nil)
        defer { EVP_PKEY_CTX_free(context) }
        var made: OpaquePointer?
        guard EVP_PKEY_keygen_init(context) == 1, EVP_PKEY_CTX_set_group_name(context, SN_X9_62_prime256v1) == 1,
            EVP_PKEY_generate(context, &made) == 1, let made
        else { unreachable("a key cannot be generated") }
        key = made
    }

    /// Reads PEM: PKCS #8, or the older forms of openssl. Never throws `unsupported`.
    package init(pem: [UInt8]) throws(PrivateKey.Failure) {
        guard let parsed = PEM.read(pem, by: { PEM_read_bio_PrivateKey($0, nil, nil, $1) }) else {
            throw String(decoding: pem, as: UTF8.self).contains("ENCRYPTED") ? .encrypted : .unreadable
        }
        key = parsed
    }

    deinit { EVP_PKEY_free(key) }

    /// The private key as unencrypted PKCS #8: a secret.
    package var privatePEM: String { PEM.text { PEM_write_bio_PrivateKey($0, key, nil, nil, 0, nil, nil) } }

    /// The public key as a SubjectPublicKeyInfo.
    package var publicPEM: String { PEM.text { PEM_write_bio_PUBKEY($0, key) } }
}
