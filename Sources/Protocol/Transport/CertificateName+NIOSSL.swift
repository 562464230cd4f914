import Core
import NIOCore
import NIOSSL

extension CertificateName {
    /// What the certificate says in its subject alternative names, or nil unless exactly one URI there is a name of Kho. Believe
    /// it only of a certificate that the TLS handshake has verified.
    package init?(certificate: NIOSSLCertificate) {
        var found: CertificateName?
        for entry in CertificateFields(certificate).alternativeNames where entry.kind == .uri {
            let uri = String(decoding: entry.bytes, as: UTF8.self)
            guard uri.utf8.starts(with: "kho:".utf8) else { continue }
            guard found == nil, let name = CertificateName(uri: uri) else { return nil }
            found = name
        }
        guard let found else { return nil }
        self = found
    }
}

/// Who is at the other end of a connection whose TLS handshake is complete.
package struct TLSPeer: Equatable, Sendable {
    package let name: CertificateName
    /// Seconds since 1970 after which the certificate is worth nothing; a connection must not outlive it.
    package let notAfter: Int64
    /// Seconds since 1970 at which the certificate begins: it was issued within the hour behind that.
    package let notBefore: Int64

    /// From the TLS handler of a pipeline, on its event loop; nil where there is none, or the certificate has no name.
    package init?(pipeline: ChannelPipeline.SynchronousOperations) {
        guard let found = try? pipeline.nioSSL_peerCertificate() else { return nil }
        self.init(found)
    }

    /// From the DER of a certificate that the handshake has verified; nil if it has no name.
    package init?(certificate: [UInt8]) {
        guard let found = try? NIOSSLCertificate(bytes: certificate, format: .der) else { return nil }
        self.init(found)
    }

    private init?(_ found: NIOSSLCertificate) {
        guard let name = CertificateName(certificate: found) else { return nil }
        self.name = name
        notAfter = Int64(found.notValidAfter)
        notBefore = Int64(found.notValidBefore)
    }

    /// The host names and IP addresses that the other end's certificate is for. Known before it is believed.
    package static func hosts(pipeline: ChannelPipeline.SynchronousOperations) -> [String] {
        guard let certificate = try? pipeline.nioSSL_peerCertificate() else { return [] }
        return CertificateFields(certificate).alternativeNames.compactMap { kind, bytes in
            switch kind {
            case .dnsName: String(decoding: bytes, as: UTF8.self)
            case .ipAddress: try? SocketAddress(packedIPAddress: ByteBuffer(bytes: bytes), port: 0).ipAddress
            case .uri: nil
            }
        }
    }
}

extension ChannelPipeline.SynchronousOperations {
    /// The other end's certificate as DER, where the pipeline has a handler of NIOSSL.
    package var peerCertificate: [UInt8]? { try? nioSSL_peerCertificate()?.toDERBytes() }
}
