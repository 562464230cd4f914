import Core
import Glibc
import NIOCore
import NIOSSL

/// Where a program's TLS identity stands: PEM files.
package struct TLSFiles: Equatable, Sendable {
    /// The own certificate, followed by intermediate ones if there are any.
    package var certificate: String
    /// The own private key, without a passphrase.
    package var key: String
    /// The certificates of the authority that everybody else's must chain to.
    package var authority: String

    package init(certificate: String, key: String, authority: String) {
        self.certificate = certificate
        self.key = key
        self.authority = authority
    }
}

/// What a program's TLS files hold, read at one moment.
package struct TLSContent: Equatable, Sendable {
    /// PEM.
    package let certificate, authority: [UInt8]
    fileprivate let key: [UInt8]

    /// Blocks on the disk.
    package init(reading files: TLSFiles) throws(TransportError) {
        certificate = try Self.bytes(files.certificate)
        authority = try Self.bytes(files.authority)
        key = try Self.bytes(files.key)
    }

    /// The whole file, of a mebibyte at most.
    private static func bytes(_ path: String) throws(TransportError) -> [UInt8] {
        func failed(_ code: Int32) -> TransportError { .unreadable(path: path, reason: String(cString: strerror(code))) }
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw failed(errno) }
        defer { close(file) }
        var all: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 14)
        while true {
            let count = read(file, &buffer, buffer.count)
            if count < 0 && errno == EINTR { continue }
            guard count >= 0 else { throw failed(errno) }
            if count == 0 { return all }
            all += buffer[..<count]
            guard all.count <= 1 << 20 else { throw failed(EFBIG) }
        }
    }
}

/// Who this program is in TLS, and whom it believes: certificate, key and authority, read once and checked.
package struct TLSIdentity: Sendable {
    /// What the own certificate says.
    package let name: CertificateName
    /// Seconds since 1970 after which the own certificate is worth nothing.
    package let notAfter: Int64
    /// Seconds since 1970 at which it begins.
    package let notBefore: Int64
    /// Seconds since 1970 after which no authority in the file is believed any more.
    package let authorityEnd: Int64
    /// Authorities that are believed.
    package var authorities: Int { authority.count }
    /// Seconds since 1970 at which the newest authority in the file begins.
    package let authorityStart: Int64
    /// What does not keep the identity from being used, and should be changed in its files.
    package let warnings: [String]
    let files: TLSFiles
    /// What the files held.
    package let content: TLSContent
    private let chain: [NIOSSLCertificate]
    private let key: NIOSSLPrivateKey
    let authority: [NIOSSLCertificate]

    /// Reads the three files and checks that they fit together at this time (milliseconds since 1970). Blocks on the disk.
    package init(files: TLSFiles, now: Int64 = WallClock.now()) throws(TransportError) {
        try self.init(files: files, content: try TLSContent(reading: files), now: now)
    }

    /// The same of what was read from the files.
    package init(files: TLSFiles, content: TLSContent, now: Int64 = WallClock.now()) throws(TransportError) {
        chain = try Self.certificates(content.certificate, of: files.certificate)
        for certificate in chain { try Self.checkTime(of: certificate, files.certificate, now: now) }
        (authority, warnings) = try Self.authorities(content.authority, of: files.authority, now: now)
        guard !content.key.isEmpty, let key = try? NIOSSLPrivateKey(bytes: content.key, format: .pem) else {
            throw .notPEM(path: files.key, expected: "a private key")
        }
        guard let name = CertificateName(certificate: chain[0]) else { throw .nameless(path: files.certificate) }
        self.key = key
        self.name = name
        self.files = files
        self.content = content
        notAfter = Int64(chain[0].notValidAfter)
        notBefore = Int64(chain[0].notValidBefore)
        authorityEnd = authority.map { Int64($0.notValidAfter) }.max() ?? 0
        authorityStart = authority.map { Int64($0.notValidBefore) }.max() ?? 0
        // The library compares the two when a context is made.
        do { _ = try NIOSSLContext(configuration: configuration(server: false, protocols: [])) } catch {
            throw .keyDoesNotFit(key: files.key, certificate: files.certificate)
        }
    }

    /// When the own certificate ends, as `2026-01-31T12:00:00Z`.
    package var end: String { Self.time(Int(notAfter)) }

    /// Whether the own certificates name one of the authorities as their issuer. Finds files that were mixed up; checks no signature.
    package var namesTrustedIssuer: Bool {
        let authorities = authority.map(CertificateLinks.init)
        return chain.contains { authorities.contains(where: CertificateLinks($0).names(asIssuer:)) }
    }

    /// The own certificates, their key and the authorities that are believed, as DER.
    package func encoded() throws(TransportError) -> (chain: [[UInt8]], key: [UInt8], authorities: [[UInt8]]) {
        do { return (try chain.map { try $0.toDERBytes() }, try key.derBytes, try authority.map { try $0.toDERBytes() }) } catch {
            throw refusal("\(error)")
        }
    }

    /// Says that the TLS library cannot use this identity.
    package func refusal(_ reason: String) -> TransportError { .refused(path: files.certificate, reason: reason) }

    /// A context for accepting connections: TLS 1.3, a certificate of the authority is demanded. Expensive; make it once.
    ///
    /// `protocols` are the ALPN names offered. The handshake also completes without a common one: who uses the context compares what was
    /// negotiated.
    package func serverContext(protocols: [String]) throws(TransportError) -> NIOSSLContext {
        try context(server: true, protocols: protocols)
    }

    /// The same for a port, which must check the certificates of every connection.
    package func acceptor(protocols: [String]) throws(TransportError) -> TLSAcceptor {
        var settings: TLSConfiguration = configuration(server: true, protocols: protocols)
        settings.shutdownTimeout = .milliseconds(500)
        do { return try TLSAcceptor(settings) } catch { throw refusal("\(error)") }
    }

    /// A context for making connections: TLS 1.3, the other side's certificate must be of the authority. Which host it was issued for
    /// is looked at with `verifiesHost` only; who uses the context checks the certificate's `CertificateName` in any case.
    ///
    /// `farewellMilliseconds`: how long a connection that is closed waits for the other side to take what was sent and to say so.
    package func clientContext(
        protocols: [String], verifiesHost: Bool = false, farewellMilliseconds: Int = 500
    ) throws(TransportError) -> NIOSSLContext {
        try context(server: false, protocols: protocols, verifiesHost: verifiesHost, farewellMilliseconds: farewellMilliseconds)
    }

    private func context(
        server: Bool, protocols: [String], verifiesHost: Bool = false, farewellMilliseconds: Int = 500
    ) throws(TransportError) -> NIOSSLContext {
        var settings = configuration(server: server, protocols: protocols)
        // A dead peer answers no farewell, and nobody should wait for it long.
        settings.shutdownTimeout = .milliseconds(Int64(farewellMilliseconds))
        if verifiesHost { settings.certificateVerification = .fullVerification }
        do { return try NIOSSLContext(configuration: settings) } catch {
            throw refusal("\(error)")
        }
    }

    private func configuration(server: Bool, protocols: [String]) -> TLSConfiguration {
        let chain = chain.map { NIOSSLCertificateSource.certificate($0) }
        var configuration = TLSConfiguration.makeClientConfiguration()
        if server {
            configuration = .makeServerConfigurationWithMTLS(
                certificateChain: chain, privateKey: .privateKey(key), trustRoots: .certificates(authority))
        } else {
            configuration.certificateChain = chain
            configuration.privateKey = .privateKey(key)
            configuration.trustRoots = .certificates(authority)
            configuration.certificateVerification = .noHostnameVerification
        }
        configuration.minimumTLSVersion = .tlsv13
        configuration.applicationProtocols = protocols
        return configuration
    }

    /// At least one certificate.
    private static func certificates(_ bytes: [UInt8], of path: String) throws(TransportError) -> [NIOSSLCertificate] {
        guard !bytes.isEmpty, let all = try? NIOSSLCertificate.fromPEMBytes(bytes), !all.isEmpty else {
            throw .notPEM(path: path, expected: "a certificate")
        }
        return all
    }

    private static func checkTime(of certificate: NIOSSLCertificate, _ path: String, now: Int64) throws(TransportError) {
        if Int64(certificate.notValidAfter) <= now / 1_000 {
            throw .expired(path: path, since: time(certificate.notValidAfter))
        }
        if Int64(certificate.notValidBefore) > now / 1_000 {
            throw .notYetValid(path: path, before: time(certificate.notValidBefore))
        }
    }

    /// The authorities that are believed, at least one. While a cluster changes its authority, the file holds the old one too: when that
    /// expires, the new one still counts.
    private static func authorities(
        _ bytes: [UInt8], of path: String, now: Int64
    ) throws(TransportError) -> ([NIOSSLCertificate], warnings: [String]) {
        var believed: [NIOSSLCertificate] = []
        var expired: [TransportError] = []
        for certificate in try certificates(bytes, of: path) {
            do throws(TransportError) {
                try checkTime(of: certificate, path, now: now)
                believed.append(certificate)
            } catch {
                guard case .expired = error else { throw error }
                expired.append(error)
            }
        }
        if believed.isEmpty, let first = expired.first { throw first }
        let warnings = expired.compactMap { error -> String? in
            guard case let .expired(path, since) = error else { return nil }
            return "\(path): an authority in it expired at \(since) and is ignored; remove its certificate from the file"
        }
        return (believed, warnings)
    }

    /// As `2026-01-31T12:00:00Z`.
    static func time(_ seconds: time_t) -> String {
        var seconds = seconds
        var parts = tm()
        gmtime_r(&seconds, &parts)
        var text = [CChar](repeating: 0, count: 32)
        let count = strftime(&text, text.count, "%Y-%m-%dT%H:%M:%SZ", &parts)
        return String(decoding: text[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
