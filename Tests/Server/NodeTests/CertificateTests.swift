import Configuration
import Core
import Harness
import TestTLS
import Testing
import Transport

@testable import NodeFiles

/// A node's certificate, key and authority as files: what a start refuses, and what it warns of.
@Suite struct CertificateTests {
    private let certificates: TestCertificates

    init() throws {
        certificates = try TestCertificates(authorities: ["authority", "other"])
        try certificates.issue("n1", "URI:kho://thu/node/-/n1")
        try certificates.issue("n2", "URI:kho://thu/node/-/n2")
        try certificates.issue("foreign", "URI:kho://thu/node/-/n1", authority: "other")
    }

    /// The configuration of `n1` with these files.
    static func configuration(
        _ certificates: TestCertificates, _ certificate: String = "n1.pem", _ key: String = "n1.key",
        _ authority: String = "authority.pem"
    ) throws -> NodeConfiguration {
        let text = """
            role = "storage"
            name = "n1"
            data = "/nonexistent"
            [listen]
            peer = "127.0.0.1:1"
            [tls]
            certificate = "\(certificates.path(certificate))"
            key = "\(certificates.path(key))"
            ca = "\(certificates.path(authority))"
            """
        return try NodeConfiguration(TOMLFile(parsing: text, name: "khod.toml"))
    }

    /// What a start with these files warns of, or why it is refused.
    private func fault(
        _ certificate: String = "n1.pem", _ key: String = "n1.key", _ authority: String = "authority.pem"
    ) throws -> String? {
        let configuration = try Self.configuration(certificates, certificate, key, authority)
        do throws(NodeError) { return try NodeCertificate.check(configuration).first } catch {
            return error.description
        }
    }

    @Test func filesThatDoNotFitAreNamed() throws {
        #expect(try fault() == nil)
        let named = try fault("n2.pem", "n2.key")
        #expect(
            named?.hasSuffix("says kho://thu/node/-/n2, but this node needs kho://thu/node/-/n1") == true,
            "\(named ?? "")")
        #expect(try fault("n1.pem", "n2.key")?.contains("n2.key: not the key of the certificate") == true)
        let foreign = try fault("foreign.pem", "foreign.key")
        #expect(foreign?.contains("foreign.pem: not issued by an authority in") == true, "\(foreign ?? "")")
        #expect(try fault("foreign.pem", "foreign.key", "other.pem") == nil)
        #expect(try fault("none.pem")?.contains("No such file") == true)
    }

    @Test func anExpiredAuthorityIsIgnored() throws {
        let new = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=authority -keyout old.key -out old.csr"
        try certificates.run("req -new \(new)")
        try certificates.run("x509 -req -in old.csr -signkey old.key -days -1 -out old.pem")
        let authorities = try ["old", "authority"].map { try Files.text(certificates.path($0 + ".pem")) }
        try Files.write(authorities.joined(), to: certificates.path("both.pem"))
        let warning = try fault("n1.pem", "n1.key", "both.pem")
        #expect(warning?.contains("both.pem: an authority in it expired at 20") == true, "\(warning ?? "")")
        // Alone it is no authority.
        #expect(try fault("n1.pem", "n1.key", "old.pem")?.contains("old.pem: expired since 20") == true)
    }
}
