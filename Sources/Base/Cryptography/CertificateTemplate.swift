import COpenSSL
import Core

/// What a new certificate says, and how it is signed.
package struct CertificateTemplate {
    /// Decides the basic constraints, the key usage and the extended key usage.
    package enum Purpose: Sendable {
        /// Signs certificates, but not those of further authorities.
        case authority
        case client
        case serverAndClient
    }

    private let purpose: Purpose
    private let subject: KeyValuePairs<String, String>
    private let names: [Certificate.Name]
    private let notBefore, notAfter: Int64

    /// `organization` and `commonName` have 1 to 64 characters (X.520). `names` is not empty. Times are milliseconds
    /// since 1970, and are cut to seconds.
    package init(
        _ purpose: Purpose, organization: String, commonName: String, names: [Certificate.Name], notBefore: Int64,
        notAfter: Int64
    ) {
        self.purpose = purpose
        subject = ["O": organization, "CN": commonName]
        self.names = names
        self.notBefore = notBefore
        self.notAfter = notAfter
    }

    /// A certificate for `pair` with a random serial number, signed by `issuer`; self-signed without one. Nil if the
    /// issuer's key is of a kind that cannot sign.
    package func certificate(for pair: KeyPair, issuer: (certificate: Certificate, key: KeyPair)? = nil) -> Certificate?
    {
        guard let x509 = X509_new() else { unreachable("libcrypto has no memory") }
        check(X509_set_version(x509, Int(X509_VERSION_3)))
        setSerialNumber(x509)
        check(X509_set_pubkey(x509, pair.key))
        for (time, value) in [(X509_getm_notBefore(x509), notBefore), (X509_getm_notAfter(x509), notAfter)] {
            invariant(ASN1_TIME_set(time, time_t(value / 1_000)) != nil, "a certificate cannot have this time")
        }
        for (field, value) in subject {
            check(X509_NAME_add_entry_by_txt(X509_get_subject_name(x509), field, MBSTRING_UTF8, value, -1, -1, 0))
        }
        check(X509_set_issuer_name(x509, X509_get_subject_name(issuer?.certificate.x509 ?? x509)))
        addUsage(x509)
        addKeyIdentifiers(x509, issuer: issuer?.certificate)
        addNames(x509)
        let signer = (issuer?.key ?? pair).key
        guard X509_sign(x509, signer, Self.digest(for: signer)) > 0 else {
            X509_free(x509)
            ERR_clear_error()
            return nil
        }
        return Certificate(owning: x509)
    }

    /// Sets a positive serial number of 20 bytes, the most that RFC 5280 §4.1.2.2 allows.
    private func setSerialNumber(_ x509: OpaquePointer) {
        let number = BN_new()
        defer { BN_free(number) }
        check(BN_rand(number, 159, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY))
        invariant(BN_to_ASN1_INTEGER(number, X509_get_serialNumber(x509)) != nil, "libcrypto has no memory")
    }

    /// The values are in the syntax of x509v3_config(5).
    private func addUsage(_ x509: OpaquePointer) {
        let extensions =
            switch purpose {
            case .authority:
                [
                    (NID_basic_constraints, "critical,CA:TRUE,pathlen:0"),
                    (NID_key_usage, "critical,keyCertSign,cRLSign"),
                ]
            case .client, .serverAndClient:
                [
                    (NID_basic_constraints, "critical,CA:FALSE"), (NID_key_usage, "critical,digitalSignature"),
                    (NID_ext_key_usage, purpose == .client ? "clientAuth" : "serverAuth,clientAuth"),
                ]
            }
        for (kind, value) in extensions {
            guard let made = X509V3_EXT_nconf_nid(nil, nil, kind, value) else { unreachable("\(value) is refused") }
            defer { X509_EXTENSION_free(made) }
            check(X509_add_ext(x509, made, -1))
        }
    }

    /// A key is identified by its SHA-1 (RFC 5280 §4.2.1.2), unless the issuer's certificate names another identifier.
    private func addKeyIdentifiers(_ x509: OpaquePointer, issuer: Certificate?) {
        let own = string(Self.keyHash(x509), V_ASN1_OCTET_STRING)
        defer { ASN1_STRING_free(own) }
        add(own, as: NID_subject_key_identifier, to: x509)
        guard let issuer else { return }
        guard let identifier = AUTHORITY_KEYID_new() else { unreachable("libcrypto has no memory") }
        defer { AUTHORITY_KEYID_free(identifier) }
        let named = Certificate.bytes(X509_get0_subject_key_id(issuer.x509))
        identifier.pointee.keyid = string(named.isEmpty ? Self.keyHash(issuer.x509) : named, V_ASN1_OCTET_STRING)
        add(identifier, as: NID_authority_key_identifier, to: x509)
    }

    /// Adds the names as values: in the configuration syntax a comma within a name would begin another name.
    private func addNames(_ x509: OpaquePointer) {
        let list = GENERAL_NAMES_new()
        defer { GENERAL_NAMES_free(list) }
        for name in names {
            guard let entry = GENERAL_NAME_new() else { unreachable("libcrypto has no memory") }
            switch name {
            case .uri(let text): GENERAL_NAME_set0_value(entry, GEN_URI, string(Array(text.utf8), V_ASN1_IA5STRING))
            case .dns(let text): GENERAL_NAME_set0_value(entry, GEN_DNS, string(Array(text.utf8), V_ASN1_IA5STRING))
            case .address(let bytes): GENERAL_NAME_set0_value(entry, GEN_IPADD, string(bytes, V_ASN1_OCTET_STRING))
            }
            invariant(OPENSSL_sk_push(list, entry) > 0, "libcrypto has no memory")
        }
        add(UnsafeMutableRawPointer(list), as: NID_subject_alt_name, to: x509)
    }

    private func add(_ value: UnsafeMutableRawPointer?, as kind: Int32, to x509: OpaquePointer) {
        check(X509_add1_ext_i2d(x509, kind, value, 0, UInt(X509V3_ADD_APPEND)))
    }

    /// Makes an ASN.1 string. The caller frees it or passes its ownership on.
    private func string(_ bytes: [UInt8], _ type: Int32) -> UnsafeMutablePointer<ASN1_STRING> {
        guard let string = ASN1_STRING_type_new(type) else { unreachable("libcrypto has no memory") }
        check(ASN1_STRING_set(string, bytes, Int32(bytes.count)))
        return string
    }

    private func check(_ result: Int32) { invariant(result == 1, "a certificate cannot be made") }

    private static func keyHash(_ x509: OpaquePointer) -> [UInt8] {
        var hash = [UInt8](repeating: 0, count: Int(SHA_DIGEST_LENGTH))
        invariant(X509_pubkey_digest(x509, EVP_sha1(), &hash, nil) == 1, "a public key has no digest")
        return hash
    }

    /// A digest that is as strong as the key's curve. Edwards curves hash by themselves.
    private static func digest(for key: OpaquePointer) -> OpaquePointer? {
        switch (EVP_PKEY_get_base_id(key), EVP_PKEY_get_bits(key)) {
        case (NID_ED25519, _), (NID_ED448, _): nil
        case (EVP_PKEY_EC, 384): EVP_sha384()
        case (EVP_PKEY_EC, 521): EVP_sha512()
        default: EVP_sha256()
        }
    }
}
