import Core
import NIOSSL

/// TLS towards callers: an ordinary web server's, whose clients may have to show a certificate.
enum ListenTLS {
    static func context(_ files: WebConfiguration.Files) throws(StartError) -> NIOSSLContext {
        let chain = try certificates(files.certificate)
        let key: NIOSSLPrivateKey
        do { key = try NIOSSLPrivateKey(bytes: try bytes(files.key), format: .pem) } catch {
            throw StartError(text: "\(files.key): expected a private key without a passphrase")
        }
        var settings = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) }, privateKey: .privateKey(key))
        // Buses and proxies of today's installations have it; nothing older.
        settings.minimumTLSVersion = .tlsv12
        settings.applicationProtocols = ["http/1.1"]
        if let authority = files.authority {
            settings.trustRoots = .certificates(try certificates(authority))
            settings.certificateVerification = .noHostnameVerification
        }
        do { return try NIOSSLContext(configuration: settings) } catch {
            throw StartError(text: "\(files.key) is not the key of \(files.certificate)")
        }
    }

    private static func certificates(_ path: String) throws(StartError) -> [NIOSSLCertificate] {
        guard let all = try? NIOSSLCertificate.fromPEMBytes(try bytes(path)), !all.isEmpty else {
            throw StartError(text: "\(path): expected certificates (PEM)")
        }
        return all
    }

    private static func bytes(_ path: String) throws(StartError) -> [UInt8] {
        do throws(FileError) { return try FileAccess.bytes(path) } catch { throw StartError(text: error.description) }
    }
}
