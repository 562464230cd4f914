import Core
import NIOSSL
import TestTLS
import Testing

@testable import Transport

/// The alternative names of a certificate say who a peer is.
@Suite struct CertificateFieldsTests {
    private static let uri: String = "kho://thu/node/-/n1"
    /// The URI as an alternative name, in hexadecimal DER: 21 bytes.
    private static let encoded: String = "8613" + Hex.encode(Array(uri.utf8))

    private func certificate(_ names: String) throws -> NIOSSLCertificate {
        let certificates = try TestCertificates()
        try certificates.issue("a", names)
        return try #require(try NIOSSLCertificate.fromPEMFile(certificates.path("a.pem")).first)
    }

    @Test(arguments: [
        "URI:\(uri)", "critical,URI:\(uri)", "DER:3015\(encoded)", "email:a@b.vn,URI:https://b.vn,URI:\(uri),IP:::1",
        String(repeating: "DNS:a-long-name.example.vn,", count: 20) + "URI:\(uri)",
    ])
    func theOneURIOfKhoIsTheName(_ names: String) throws {
        #expect(CertificateName(certificate: try certificate(names))?.description == Self.uri)
    }

    @Test(arguments: [
        "DNS:\(uri)", "URI:\(uri),URI:kho://thu/node/-/n2", "DER:3016\(encoded)86", "DER:3017\(encoded)8605",
        "DER:3017a015\(encoded)", "DER:3080\(encoded)0000",
    ])
    func ambiguousOrMalformedNamesAreNoName(_ names: String) throws {
        #expect(CertificateName(certificate: try certificate(names)) == nil)
    }

    @Test func hostsComeInTheirOrder() throws {
        let names = CertificateFields(try certificate("IP:127.0.0.1,email:a@b.vn,DNS:b.vn")).alternativeNames
        #expect(names.map(\.kind) == [.ipAddress, .dnsName])
        #expect(names.map { Array($0.bytes) } == [[127, 0, 0, 1], Array("b.vn".utf8)])
    }
}
