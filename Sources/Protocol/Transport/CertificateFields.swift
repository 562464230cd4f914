import NIOSSL

/// The fields of a certificate that NIOSSL's public interface does not return (RFC 5280 §4.1), as DER.
///
/// The TLS library has parsed the certificate before. No signature is checked here.
struct CertificateFields {
    typealias Element = (tag: UInt8, body: ArraySlice<UInt8>)

    /// The last number of an extension's identifier, after 2.5.29.
    enum Extension: UInt8 { case subjectKeyID = 14, alternativeNames = 17, authorityKeyID = 35 }

    /// The tag of a subject alternative name (RFC 5280 §4.2.1.6).
    enum NameKind: UInt8 { case dnsName = 0x82, uri = 0x86, ipAddress = 0x87 }

    /// The whole certificate.
    let der: [UInt8]
    /// The signed fields after the version: serial number, algorithm, issuer, validity, subject, public key, and so on.
    let fields: [Element]

    init(_ certificate: NIOSSLCertificate) {
        der = (try? certificate.toDERBytes()) ?? []
        let signed: ArraySlice<UInt8>? = Self.elements(Self.elements(der[...]).first?.body).first?.body
        fields = Array(Self.elements(signed).drop { $0.tag == 0xA0 })
    }

    /// The subject alternative names of the known kinds, in their order.
    var alternativeNames: [(kind: NameKind, bytes: ArraySlice<UInt8>)] {
        Self.elements(value(of: .alternativeNames)).compactMap { name in
            NameKind(rawValue: name.tag).map { ($0, name.body) }
        }
    }

    /// Returns the content of an extension's value, or nil unless the certificate has that extension exactly once.
    func value(of wanted: Extension) -> ArraySlice<UInt8>? {
        let all: [Element] = Self.elements(Self.elements(fields.first { $0.tag == 0xA3 }?.body).first?.body)
        let identifier: ArraySlice<UInt8> = [0x55, 0x1D, wanted.rawValue]
        let found: [[Element]] = all.map { Self.elements($0.body) }.filter { $0.first?.body == identifier }
        return found.count == 1 ? Self.elements(found[0].last?.body).first?.body : nil
    }

    /// Splits bytes into consecutive DER elements. Returns none if one is malformed, since it could hide a second name.
    static func elements(_ bytes: ArraySlice<UInt8>?) -> [Element] {
        var rest: ArraySlice<UInt8> = bytes ?? []
        var all: [Element] = []
        while let tag = rest.popFirst() {
            // No field that is read here has a tag of several bytes.
            guard tag & 0x1F != 0x1F, let first = rest.popFirst() else { return [] }
            var count = Int(first)
            if first >= 0x80 {
                let digits: Int = count - 0x80
                guard (1...3).contains(digits), digits <= rest.count else { return [] }
                count = rest.prefix(digits).reduce(0) { $0 << 8 | Int($1) }
                rest = rest.dropFirst(digits)
            }
            guard count <= rest.count else { return [] }
            all.append((tag, rest.prefix(count)))
            rest = rest.dropFirst(count)
        }
        return all
    }
}
