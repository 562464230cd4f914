import Core
import Testing

@testable import Catalogue

@Suite struct RevocationTests {
    private static let name = "kho://test/node/-/n1"

    /// The catalogue of the cluster `test`, at the level that knows revocations.
    private static func world() throws -> Catalogue {
        var catalogue = Catalogue()
        _ = catalogue.genesis(
            clusterName: "test", tokenKey: [1], administratorAgency: "ops", administrator: "admin", at: LogIndex(1))
        catalogue.raise(to: .revocations, at: LogIndex(2))
        return catalogue
    }

    private static func revoke(
        _ catalogue: inout Catalogue, _ name: String = RevocationTests.name, before: String
    ) throws -> CatalogueResult {
        let document: Document = ["code": .string(name), "before": .string(before)]
        return try catalogue.apply(CatalogueChange(kind: .revocation, document: document), at: LogIndex(9))
    }

    @Test func whatWasIssuedBeforeIsWorthNothing() throws {
        var catalogue = try Self.world()
        let name = try #require(CertificateName(uri: Self.name)), day: Int64 = 86_400
        #expect(!catalogue.isRevoked(name, issuedAt: 0))
        #expect(try Self.revoke(&catalogue, before: "1970-01-03T00:00:00Z").effect == .created)
        #expect(catalogue.isRevoked(name, issuedAt: 2 * day - 1) && !catalogue.isRevoked(name, issuedAt: 2 * day))
        let other = try #require(CertificateName(uri: "kho://test/node/-/n2"))
        #expect(!catalogue.isRevoked(other, issuedAt: 0))

        // What was revoked stays so, whatever an old file says.
        #expect(try Self.revoke(&catalogue, before: "1970-01-02T00:00:00Z").effect == .unchanged)
        #expect(try Self.revoke(&catalogue, before: "1970-01-04T00:00:00Z").effect == .updated)
        #expect(catalogue.isRevoked(name, issuedAt: 2 * day) && catalogue.revocations.count == 1)
        #expect(throws: CatalogueError.self) {
            try catalogue.apply(
                CatalogueChange(verb: .delete, kind: .revocation, document: ["code": .string(Self.name)]),
                at: LogIndex(10))
        }

        let entries = catalogue.revocations.map { (key: Catalogue.key(.revocation, $0.number), value: $0.encoded()) }
        let loaded = try Catalogue(loading: [(Catalogue.metaKey, catalogue.metaBytes)] + entries, level: .revocations)
        #expect(loaded.revocations == catalogue.revocations && loaded.isRevoked(name, issuedAt: 2 * day))
    }

    @Test func whatIsNoCertificateOfTheClusterIsRefused() throws {
        var catalogue = try Self.world()
        for name in ["n1", "kho://other/node/-/n1", "kho://test/node/n1", ""] {
            #expect(throws: CatalogueError.self, "\(name)") {
                try Self.revoke(&catalogue, name, before: "2026-01-01T00:00:00Z")
            }
        }
        #expect(throws: CatalogueError.self) { try Self.revoke(&catalogue, before: "yesterday") }
        var older = Catalogue()
        older.raise(to: .completedDocuments, at: LogIndex(1))
        #expect(throws: CatalogueError.self) { try Self.revoke(&older, before: "2026-01-01T00:00:00Z") }
    }
}
