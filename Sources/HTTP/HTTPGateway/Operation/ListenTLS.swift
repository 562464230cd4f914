import Core
import NIOSSL
import Records
import Synchronization
import Transport

/// TLS towards callers: an ordinary web server's, whose clients may have to show a certificate.
final class ListenTLS: Sendable {
    /// What the files held at one moment.
    struct Content: Equatable {
        let certificate, key: [UInt8]
        let authority: [UInt8]?
    }

    /// Files that fit together.
    struct Loaded {
        let content: Content
        let chain, authorities: [NIOSSLCertificate]
        let context: TLSAcceptor

        /// Seconds since 1970 at which the certificate expires.
        var notAfter: Int64 { Int64(chain[0].notValidAfter) }
        /// When the last of the callers' authorities expires, if there are any.
        var authorityEnd: Int64? { authorities.map { Int64($0.notValidAfter) }.max() }
    }

    let context: Renewable<TLSAcceptor>
    private let files: WebConfiguration.Files
    private let loaded: Mutex<Loaded>

    /// Reads the files.
    init(_ files: WebConfiguration.Files) throws(StartError) {
        let first = try Self.load(try Self.read(files), files)
        self.files = files
        context = Renewable(first.context, trusting: first.authorities)
        loaded = Mutex(first)
    }

    var current: Loaded { loaded.withLock { $0 } }

    /// Reads the files, and uses them from now on if they are new; throws why they cannot be used. For one thread.
    func reload() throws(StartError) {
        let content = try Self.read(files)
        guard content != current.content else { return }
        let new = try Self.load(content, files), now = WallClock.now() / 1_000
        // The certificate in use may stay expired while the callers' authorities change.
        let isValid = Int64(new.chain[0].notValidBefore) <= now && now < new.notAfter
        guard isValid || content.certificate == current.content.certificate else {
            let (from, to) = (Int64(new.chain[0].notValidBefore) * 1_000, new.notAfter * 1_000)
            throw StartError(
                text: "\(files.certificate): valid only from \(TimestampText.write(from)) to \(TimestampText.write(to))"
            )
        }
        context.replace(new.context, trusting: new.authorities)
        loaded.withLock { $0 = new }
    }

    private static func load(_ content: Content, _ files: WebConfiguration.Files) throws(StartError) -> Loaded {
        let chain = try certificates(content.certificate, of: files.certificate)
        guard !content.key.isEmpty, let key = try? NIOSSLPrivateKey(bytes: content.key, format: .pem) else {
            throw StartError(text: "\(files.key): expected a private key without a passphrase")
        }
        var settings = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        // Buses and proxies in use support this version. Older ones are refused.
        settings.minimumTLSVersion = .tlsv12
        settings.applicationProtocols = ["http/1.1"]
        var authorities: [NIOSSLCertificate] = []
        if let path = files.authority, let bytes = content.authority {
            authorities = try certificates(bytes, of: path)
            settings.trustRoots = .certificates(authorities)
            settings.certificateVerification = .noHostnameVerification
        }
        guard let context = try? TLSAcceptor(settings) else {
            throw StartError(text: "\(files.key) is not the key of \(files.certificate)")
        }
        return Loaded(content: content, chain: chain, authorities: authorities, context: context)
    }

    /// Parses the certificates of a PEM file, which must have at least one.
    private static func certificates(_ bytes: [UInt8], of path: String) throws(StartError) -> [NIOSSLCertificate] {
        guard !bytes.isEmpty, let all = try? NIOSSLCertificate.fromPEMBytes(bytes), !all.isEmpty else {
            throw StartError(text: "\(path): expected certificates (PEM)")
        }
        return all
    }

    private static func read(_ files: WebConfiguration.Files) throws(StartError) -> Content {
        do throws(FileError) {
            let (certificate, key) = (try FileAccess.bytes(files.certificate), try FileAccess.bytes(files.key))
            guard let path = files.authority else { return Content(certificate: certificate, key: key, authority: nil) }
            return Content(certificate: certificate, key: key, authority: try FileAccess.bytes(path))
        } catch { throw StartError(text: error.description) }
    }
}
