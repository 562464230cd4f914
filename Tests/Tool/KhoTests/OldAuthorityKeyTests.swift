import Console
import Core
import Testing

@testable import Authority
@testable import kho

/// A directory has both authorities in `ca.crt`, and the old one's `ca.key`.
@Suite struct OldAuthorityKeyTests {
    @Test func theChangeIsNotFinishedWithTheOldKey() async throws {
        let tool = CertificateTests()
        try await tool.withFolder { folder in
            try await tool.kho("cert", "ca", "--cluster", "c", "--dir", folder.path)
            try await tool.kho("cert", "node", "--name", "n1", "--host", "h", "--dir", folder.path)
            let oldKey = try FileAccess.bytes(folder.key("ca"))
            try await tool.kho("cert", "ca", "--next", "--dir", folder.path)
            try FileAccess.replace(folder.key("ca"), oldKey, mode: 0o600)
            let errors = [
                await #expect(throws: CommandError.self) { try await tool.kho("cert", "renew", "--dir", folder.path) },
                await #expect(throws: CommandError.self) {
                    try await tool.kho("cert", "ca", "--only-new", "--dir", folder.path)
                },
            ]
            #expect(errors.allSatisfy { $0?.message.description.contains("the key of the old authority") == true })
            #expect(try folder.authorities().count == 2)
            try await tool.kho("cert", "renew", "n1", "--dir", folder.path)
        }
    }

    @Test func theLaterBeginningDecidesAndThenTheOrder() throws {
        func make(at now: Int64) throws -> IssuedCertificate {
            try CertificateAuthority.make(cluster: "c", days: 9, now: now)
        }
        func superseded(_ file: IssuedCertificate...) throws -> [Bool] {
            let text = file.map(\.certificate).joined()
            return try file.map { try CertificateAuthority(certificate: text, key: $0.key).isSuperseded }
        }
        let now = WallClock.now()
        let (old, twin, new) = (try make(at: now), try make(at: now), try make(at: now + 1_000))
        #expect(try superseded(old) == [false])
        #expect(try superseded(new, old) == [false, true])
        #expect(try superseded(old, new) == [true, false])
        #expect(try superseded(twin, old) == [false, true])
    }
}
