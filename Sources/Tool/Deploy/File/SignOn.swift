import Authority
import Configuration
import Console
import Core
import Cryptography
import Records

/// `[sign_on]` of the cluster's file: the stewards' identity provider. With the files of `secrets/sign-on` it makes the
/// issuer for the catalogue, and Apache's site.
struct SignOn {
    static let keys: [String] = ["sign_on.issuer", "sign_on.client", "sign_on.keys_until"]
    static let packages: [String] = ["apache2", "libapache2-mod-auth-openidc"]
    private static let sitePath: String = "/etc/apache2/sites-available/kho-stewards.conf"
    /// The site's certificates, and then their key.
    private static let tlsPath: String = "/etc/kho/kho-stewards.pem"

    /// False in a restoration: an old copy of the files may have a key that was withdrawn since.
    var registersIssuer: Bool = true
    private let issuer: String
    private let client: String
    /// The last day of the provider's keys.
    private let until: String
    private let folder: String

    init(_ reader: ConfigurationReader, folder: String) throws {
        func word(_ key: String) throws -> String {
            let text = try reader.string(key)
            guard Self.isPlain(text) else {
                throw reader.file.mistake(key, "\(key) has characters that Apache would not read as text")
            }
            return text
        }
        issuer = try word("sign_on.issuer")
        client = try word("sign_on.client")
        until = try reader.string("sign_on.keys_until")
        guard TimestampText.parse(until + "T00:00:00Z") != nil else {
            throw reader.file.mistake("sign_on.keys_until", "keys_until must be a date, as in 2030-12-31")
        }
        self.folder = folder
    }

    /// Apache expands `${…}` also within quotation marks, and its module runs what follows `exec:`.
    private static func isPlain(_ text: String) -> Bool {
        !text.isEmpty && !text.contains("${") && !text.hasPrefix("exec:")
            && text.utf8.allSatisfy { (0x21...0x7E).contains($0) && !"\"\\".utf8.contains($0) }
    }

    /// The host and port of the stewards' pages; nil unless their address is HTTPS, and has no path.
    static func server(of gateway: Gateway) -> Endpoint? {
        let scheme = "https://"
        guard gateway.origin.hasPrefix(scheme), isPlain(gateway.origin),
            let server = Endpoint(String(gateway.origin.dropFirst(scheme.count)), defaultPort: 443),
            (try? CertificateAuthority.generalName(server.host)) != nil
        else { return nil }
        return server
    }

    private func text(of name: String) throws -> String {
        guard FileAccess.exists("\(folder)/\(name)") else {
            throw CommandError.configuration(
                "\(folder + "/" + name) does not exist",
                remedy: "the stewards' pages need provider.crt, client-secret, site.crt and site.key there")
        }
        let lines = try FileAccess.text("\(folder)/\(name)").split(whereSeparator: \.isNewline)
        return lines.joined(separator: "\n").trimmed
    }

    /// The issuer, which lists no other gateway.
    func issuer(for gateway: CertificateName) throws -> Document {
        let blocks = try text(of: "provider.crt").matches(of: /-----BEGIN (CERTIFICATE|PUBLIC KEY)-[^_]+?-END \1-----/)
        guard !blocks.isEmpty else {
            throw CommandError.certificate("\(folder + "/provider.crt") is not a certificate (PEM)")
        }
        let keys: [Document] = blocks.map { ["until": .string(until), "pem": .string($0.output.0 + "\n")] }
        return [
            "code": "sso", "issuer": .string(issuer), "gateways": [.string("\(gateway.agency)/\(gateway.system)")],
            "require": ["aud": .string(client)], "consumer": "sub", "endUser": "name", "keys": .array(keys),
        ]
    }

    /// Apache's files, which only root may read.
    ///
    /// - Parameter pages: where the instance listens.
    func files(of gateway: Gateway, pages: Endpoint) throws -> [Bundle.File] {
        let certificates = try text(of: "site.crt")
        let key = try text(of: "site.key")
        guard let pair = try? KeyPair(pem: Array(key.utf8)), Certificate(pem: certificates)?.belongs(to: pair) == true
        else { throw CommandError.certificate("site.key is not the unencrypted key of site.crt").at(folder) }
        let secret = try text(of: "client-secret")
        for (name, text) in [("client-secret", secret), ("listen.address", pages.host)] where !Self.isPlain(text) {
            throw CommandError.configuration("\(name) has characters that Apache would not read as text")
        }
        let passphrase = SHA256.digest(of: Array((key + secret).utf8)).description
        return [
            Bundle.File(Self.tlsPath, "\(certificates)\n\(key)\n", owner: Bundle.File.root),
            Bundle.File(Self.sitePath, site(gateway, pages, secret, passphrase), owner: Bundle.File.root),
        ]
    }

    private func site(_ gateway: Gateway, _ pages: Endpoint, _ secret: String, _ passphrase: String) -> String {
        let port = Self.server(of: gateway)?.port ?? 443
        let provider = issuer.hasSuffix("/") ? issuer : issuer + "/"
        return NodeSettings.header + (port == 443 ? "" : "Listen \(port) https\n") + """
            <VirtualHost *:\(port)>
                ServerName \(gateway.origin)
                SSLEngine on
                SSLCertificateFile \(Self.tlsPath)

                OIDCProviderMetadataURL "\(provider).well-known/openid-configuration"
                OIDCClientID "\(client)"
                OIDCClientSecret "\(secret)"
                OIDCCryptoPassphrase \(passphrase)
                OIDCRedirectURI \(gateway.origin)/oidc
                OIDCScope "openid profile"
                OIDCCookieSameSite On
                OIDCSessionMaxDuration 0
                OIDCSessionInactivityTimeout 3600
                OIDCPassIDTokenAs serialized
                OIDCPassClaimsAs environment

                <Location />
                    AuthType openid-connect
                    Require valid-user
                    RequestHeader set Authorization "Bearer %{OIDC_id_token}e"
                </Location>
                ProxyPass /oidc !
                ProxyPass / "http://\(pages)/"
            </VirtualHost>

            """
    }
}
