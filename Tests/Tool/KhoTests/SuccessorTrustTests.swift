import Console
import Core
import KhoClient
import Testing

@testable import Authority
@testable import kho

/// `kho cert revoke` takes only a successor that the cluster trusts.
@Suite struct SuccessorTrustTests {
    @Test func anAuthorityIsKnownByItsKeyAndNotByItsName() throws {
        let real = try CertificateAuthority.make(cluster: "c", days: 9)
        let other = try CertificateAuthority.make(cluster: "c", days: 8)
        let name = try #require(CertificateName(cluster: "c", role: "consumer", agency: "a", system: "s"))
        let issued = try CertificateAuthority(certificate: real.certificate, key: real.key).issue(name, days: 1)
        let info = try CertificateInfo(pem: issued.certificate, file: "s.crt")
        #expect(info.authority(among: other.certificate + real.certificate, chain: "")?.notAfter == real.notAfter)
        #expect(info.authority(among: other.certificate, chain: issued.certificate) == nil)
        #expect(info.authority(among: other.certificate, chain: issued.certificate + real.certificate) == nil)
    }
}
