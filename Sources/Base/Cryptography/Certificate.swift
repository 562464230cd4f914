import COpenSSL
import Core

/// An X.509 certificate (RFC 5280). Immutable. It is read and issued here; TLS verifies chains.
package final class Certificate {
    /// A subject alternative name. Names of other kinds are ignored.
    package enum Name: Equatable, Sendable {
        case uri(String)
        case dns(String)
        /// 4 or 16 bytes.
        case address([UInt8])
    }

    let x509: OpaquePointer
    /// The validity, in milliseconds since 1970.
    package let notBefore, notAfter: Int64

    /// The first certificate of a PEM text; nil if there is none, or if it is malformed.
    package convenience init?(pem: String) {
        guard let x509 = PEM.read(Array(pem.utf8), by: { PEM_read_bio_X509($0, nil, nil, $1) }) else { return nil }
        self.init(owning: x509)
    }

    init?(owning x509: OpaquePointer) {
        guard let notBefore = Self.milliseconds(X509_get0_notBefore(x509)),
            let notAfter = Self.milliseconds(X509_get0_notAfter(x509))
        else {
            X509_free(x509)
            ERR_clear_error()
            return nil
        }
        (self.x509, self.notBefore, self.notAfter) = (x509, notBefore, notAfter)
    }

    deinit { X509_free(x509) }

    /// The certificate as PEM, with a final line feed.
    package var pem: String { PEM.text { PEM_write_bio_X509($0, x509) } }

    /// Whether its basic constraints make it a certificate authority.
    package var isAuthority: Bool {
        defer { ERR_clear_error() }
        return X509_get_extension_flags(x509) & UInt32(EXFLAG_CA) != 0
    }

    /// The subject's alternative names, in the certificate's order; none if the extension is missing or malformed.
    package var names: [Name] {
        guard let list = OpaquePointer(X509_get_ext_d2i(x509, NID_subject_alt_name, nil, nil)) else {
            ERR_clear_error()
            return []
        }
        defer { GENERAL_NAMES_free(list) }
        return (0..<OPENSSL_sk_num(list)).compactMap { index in
            var kind: Int32 = 0
            let name = OPENSSL_sk_value(list, index)?.assumingMemoryBound(to: GENERAL_NAME.self)
            let value = GENERAL_NAME_get0_value(name, &kind)
            guard [GEN_URI, GEN_DNS, GEN_IPADD].contains(kind) else { return nil }
            let bytes = Self.bytes(value?.assumingMemoryBound(to: ASN1_STRING.self))
            let text = String(decoding: bytes, as: UTF8.self)
            return kind == GEN_URI ? .uri(text) : kind == GEN_DNS ? .dns(text) : .address(bytes)
        }
    }

    /// Whether it certifies the public half of this key.
    package func belongs(to pair: KeyPair) -> Bool {
        defer { ERR_clear_error() }
        return X509_check_private_key(x509, pair.key) == 1
    }

    /// Whether this key made its signature. Validity and extensions are not checked.
    package func isSigned(by pair: KeyPair) -> Bool {
        defer { ERR_clear_error() }
        return X509_verify(x509, pair.key) == 1
    }

    /// Whether the key of that certificate made its signature. Validity and extensions are not checked.
    package func isSigned(byKeyOf issuer: Certificate) -> Bool {
        defer { ERR_clear_error() }
        guard let key = X509_get0_pubkey(issuer.x509) else { return false }
        return X509_verify(x509, key) == 1
    }

    static func bytes(_ string: UnsafePointer<ASN1_STRING>?) -> [UInt8] {
        guard let string else { return [] }
        return Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(string), count: Int(ASN1_STRING_length(string))))
    }

    private static func milliseconds(_ time: UnsafePointer<ASN1_TIME>?) -> Int64? {
        var parts = tm()
        guard let time, ASN1_TIME_to_tm(time, &parts) == 1 else { return nil }
        return Int64(timegm(&parts)) * 1_000
    }
}
