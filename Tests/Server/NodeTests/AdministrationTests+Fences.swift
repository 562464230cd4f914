import AdminWire
import Admission
import Catalogue
import Core
import Records
import TestTLS
import Testing
import Wire

@testable import AdminService
@testable import Node
@testable import NodeFiles

/// Whose signature stops a node.
extension AdministrationTests {
    @Test func onlyAnAdministratorInForceFencesANode() async throws {
        let own = try Self.certificates.get()
        let strangers = try TestCertificates()
        try strangers.issue("admin", "URI:kho://thu/administrator/ops/admin")
        try own.issue("removed", "URI:kho://thu/node/-/n9")
        try own.issue("elsewhere", "URI:kho://khac/administrator/ops/admin")
        for name in ["unknown", "former", "revoked"] { try own.issue(name, "URI:kho://thu/administrator/ops/\(name)") }
        let (old, new) = (ClusterID(high: 5, low: 6), ClusterID(high: 7, low: 8))
        func fence(
            _ name: String, key: String? = nil, of all: TestCertificates? = nil, isLifted: Bool = false
        ) throws -> Fence {
            let files = all ?? own
            let statement = Fence(on: old, by: new, time: 9, isLifted: isLifted)
            let certificate = try FileAccess.bytes(files.path(name + ".pem"))
            let secret = try FileAccess.bytes(files.path((key ?? name) + ".key"))
            return try #require(statement.signed(certificate: certificate, key: secret))
        }
        try await with(voters: 1) { (world: World) async throws in
            let stack = try #require(world.runtime.stack)
            try await world.begin()
            for (code, isActive) in [("former", false), ("revoked", true)] {
                let principal: Document = [
                    "agency": "ops", "code": .string(code), "role": "administrator", "active": .bool(isActive),
                ]
                try await world.succeed("catalogue.apply", ["kind": "principal", "document": principal])
            }
            let issued = try own.identity("revoked").notBefore * 1_000
            let revocation: Document = [
                "code": "kho://thu/administrator/ops/revoked",
                "before": .string(TimestampText.write(issued + 1, alwaysInMilliseconds: true)),
            ]
            try await world.succeed("catalogue.apply", ["kind": "revocation", "document": revocation])

            var turned = try fence("admin")
            turned.signature = try fence("admin", isLifted: true).signature
            let cases: [(Fence, FenceCheck.Fault)] = [
                (try fence("n1"), .noAdministrator), (try fence("removed"), .noAdministrator),
                (try fence("elsewhere"), .noAdministrator), (try fence("unknown"), .noAdministrator),
                (try fence("former"), .noAdministrator), (try fence("revoked"), .revoked),
                (try fence("admin", key: "n1"), .signature), (turned, .signature),
                (try fence("admin", of: strangers), .untrusted),
            ]
            for (statement, fault) in cases {
                var ledger = FenceLedger()
                ledger.add(statement)
                stack.fences.take(shown: statement.encoded())
                stack.fences.take(told: [FenceLedger.messageKind] + ledger.encoded())
                // It is answered after those two have been checked.
                let refusal = await stack.fences.take(statement)
                #expect(refusal == fault.text)
                #expect(!stack.fences.isFenced)
            }

            let genuine = try fence("admin")
            stack.fences.take(shown: genuine.encoded())
            _ = await stack.fences.take(turned)
            #expect(stack.fences.isFenced)
            #expect(try FenceLedger.open(in: world.runtime.configuration.data).fences == [genuine])
            let metrics = await NodeMetrics.take(stack, world.runtime)
            #expect(Readiness.reasons(metrics) == ["fenced by cluster \(new)"])
            #expect(try await world.code("catalogue.list", ["kind": "agency"]) == .refused)

            let lifting = try fence("admin", isLifted: true).request.document
            #expect(try await world.code("node.fence", lifting, as: "former") == .denied)
            try await world.succeed("node.fence", lifting)
            stack.fences.take(shown: genuine.encoded())
            _ = await stack.fences.take(turned)
            #expect(try await world.code("catalogue.list", ["kind": "agency"]) == nil)
        }

        // A node without a catalogue takes an administrator's fence from a member, and from nobody else.
        try await with(voters: 3) { (world: World) async throws in
            let fences = try #require(world.runtime.stack).fences
            let (genuine, forged) = (try fence("admin"), try fence("n1"))
            func isFenced(afterTelling statement: Fence) async -> Bool {
                var ledger = FenceLedger()
                ledger.add(statement)
                fences.take(told: [FenceLedger.messageKind] + ledger.encoded())
                _ = await fences.take(forged)
                return fences.isFenced
            }
            fences.take(shown: genuine.encoded())
            #expect(await isFenced(afterTelling: forged) == false)
            #expect(await isFenced(afterTelling: genuine))
            try await world.succeed("node.fence", try fence("admin", isLifted: true).request.document)
            #expect(!fences.isFenced)
        }
    }

    @Test func aFenceEndsWithItsCertificate() throws {
        let all = try Self.certificates.get()
        try all.issue("brief", "URI:kho://thu/administrator/ops/admin", days: 1)
        let statement = Fence(on: ClusterID(high: 5, low: 6), by: ClusterID(high: 7, low: 8), time: WallClock.now())
        let certificate = try FileAccess.bytes(all.path("brief.pem"))
        let key = try FileAccess.bytes(all.path("brief.key"))
        // A file that has the key too does not give it away.
        let fence = try #require(statement.signed(certificate: certificate + key, key: key))
        #expect(fence.certificates == certificate)
        let check = FenceCheck(
            clusterName: "thu", authorities: try FileAccess.bytes(all.path("authority.pem")), catalogue: Catalogue(),
            now: WallClock.now() + 36 * 3_600_000)
        #expect(check.fault(of: fence) == .expired)
    }

    @Test func aDamagedFileOfFencesIsAnError() throws {
        let folder = try TemporaryFolder(prefix: "kho-fences")
        defer { folder.remove() }
        try FenceLedger.notePredecessor(ClusterID(high: 1, low: 2), members: [], in: folder.path)
        let bytes = try FileAccess.bytes(folder.path + "/fences")
        for place in bytes.indices {
            var damaged = bytes
            damaged[place] ^= 1
            try FileAccess.replace(folder.path + "/fences", damaged)
            #expect(throws: NodeError.self) { try FenceLedger.open(in: folder.path) }
        }
    }
}
