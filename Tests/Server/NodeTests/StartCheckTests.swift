import Core
import Harness
import TestTLS
import Testing

@testable import NodeFiles

/// What a node looks at before it agrees to a restart.
@Suite struct StartCheckTests {
    @Test func whatWouldFailTheNextStartIsFound() throws {
        let certificates = try TestCertificates(authorities: ["authority"])
        try certificates.issue("n1", "URI:kho://thu/node/-/n1")
        try certificates.issue("n2", "URI:kho://thu/node/-/n2")
        var running = try CertificateTests.configuration(certificates)
        running.data = certificates.path("data")
        #expect(StartCheck.obstacle(running, file: nil)?.contains(running.data) == true)
        try FileAccess.makeFolders(running.data)
        _ = try NodeIdentity.open(in: running.data, clusterName: "thu", name: "n1")
        #expect(StartCheck.obstacle(running, file: nil) == nil)

        let file = certificates.path("khod.toml")
        try Files.write("rolle = \"storage\"\n", to: file)
        #expect(StartCheck.obstacle(running, file: file)?.contains("rolle") == true)
        running.tls.key = certificates.path("n2.key")
        #expect(StartCheck.obstacle(running, file: nil)?.contains("not the key of the certificate") == true)
    }
}
