import AdminWire
import Core
import Cryptography
import Transport

/// The authorities of the files that a node uses, each once, without those that have expired.
package struct TrustedAuthorities {
    private let certificates: [Certificate]

    /// Reads the authorities of an identity. `now` is in milliseconds since 1970.
    package init(_ identity: TLSIdentity, now: Int64 = WallClock.now()) {
        var known: Set<String> = []
        certificates = Self.read(identity.content.authority)
            .filter { $0.notAfter > now && known.insert($0.fingerprint).inserted }
    }

    /// The authorities, in the order of the file.
    package var listed: [NodeDescription.Authority] {
        certificates.map { .init(fingerprint: $0.fingerprint, start: $0.notBefore, end: $0.notAfter) }
    }

    /// The fingerprint of the authority that issued a node's certificate.
    package func issuer(of identity: TLSIdentity) -> String? {
        let chain = Self.read(identity.content.certificate)
        return chain.first?.authority(among: certificates, chain: chain)?.fingerprint
    }

    /// The fingerprint of the authority that issued a client's certificate.
    package func issuer(ofDER der: [UInt8]) -> String? {
        Certificate(der: der)?.authority(among: certificates)?.fingerprint
    }

    private static func read(_ pem: [UInt8]) -> [Certificate] {
        Certificate.all(pem: String(decoding: pem, as: UTF8.self))
    }
}
