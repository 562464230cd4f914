import AdminWire
import Console
import Core
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `health`, `kho cert status` and the steps of a change of the authority make of what the nodes say.
@Suite struct AuthorityChangeTests {
    private typealias Authority = NodeDescription.Authority
    /// The nodes' clocks are years from the caller's.
    private static let now: Int64 = 4_000_000_000_000, day: Int64 = 86_400_000
    private let old = Authority(fingerprint: "aaaaaaaa00", start: 1_000, end: now + 900 * day)
    private let new = Authority(fingerprint: "bbbbbbbb00", start: 2_000, end: now + 999 * day)

    /// - Parameter nodes: what each trusts, and its issuer; nil for one that is down.
    private func look(
        _ nodes: [(trusted: [Authority], issuer: Authority)?], caller: [Authority], own: Authority? = nil,
        days: Int64 = 300, clients: [ClientCertificate] = []
    ) throws -> ClusterStatus {
        var look = ClusterStatusTests.look(
            nodes.map { node in
                guard let node else { return ClusterStatusTests.refused }
                let more: Document = [
                    "trusted": node.trusted.document, "issuedBy": .string(node.issuer.fingerprint),
                    "time": .int(Self.now), "certificateEnd": .int(Self.now + 200 * Self.day),
                ]
                return .success(
                    .object((more.members ?? []) + (ClusterStatusTests.status("follower", applied: 9).members ?? [])))
            })
        look.holders.caller = CallerCertificate(
            path: "admin.crt", name: try #require(CertificateName(uri: "kho://c/administrator/ops/admin")),
            end: Self.now + days * Self.day, issuedBy: (own ?? caller[0]).fingerprint, authorityPath: "ca.crt",
            trusted: caller)
        look.holders.clients = ClientCertificates(clients)
        return look
    }

    private func client(
        _ principal: String, _ role: String = "consumer", days: Int64 = 300, issued: Int64 = 0, seen: Int64 = 0,
        by authority: Authority? = nil, isLockedOut: Bool = false
    ) -> ClientCertificate {
        var row = ClientCertificate(
            role: role, principal: principal, end: TimestampText.write(Self.now + days * Self.day))
        (row.start, row.lastSeen) = (TimestampText.write(issued), TimestampText.write(seen))
        (row.lastIssuedBy, row.isLockedOut) = ((authority ?? old).fingerprint, isLockedOut)
        return row
    }

    /// Who is named by each reason, and the number of doubts.
    private func lockouts(_ change: Lockouts.Change, _ look: ClusterStatus) throws -> ([String], Int) {
        let found = Lockouts(of: change, caller: try #require(look.holders.caller), status: .success(look))
        return (
            found.reasons.map { $0.description.split(separator: " ").prefix(3).joined(separator: " ") },
            found.doubts.count
        )
    }

    @Test func healthNamesTheNextStepUntilAllTrustTheNewAuthorityAlone() throws {
        let both = [new, old]
        let steps: [(ClusterStatus, String)] = [
            (try look([([old], old), ([old], old)], caller: both), "s1, s2 do not trust the new authority yet"),
            (try look([(both, old), (both, old)], caller: [old]), "your ca.crt lacks the new authority"),
            (try look([(both, new), (both, old)], caller: both), "s2 has a certificate of the old authority"),
            (
                try look([(both, new), nil], caller: both),
                "s1 still trusts the old authority too: kho cert ca --only-new"
            ),
            (try look([(both, new), (both, new)], caller: [new]), "s1, s2 still trust the old authority too: copy"),
            (try look([([new], new), (both, new)], caller: both), "s2 still trusts the old authority too: copy"),
            (try look([([new], new)], caller: both), "your ca.crt still holds the old authority"),
        ]
        for (look, finding) in steps {
            let check = look.certificates()
            #expect(check.warns && check.finding.hasPrefix(finding), "\(check.finding)")
        }
        #expect(try !look([([new], new), nil], caller: [new]).certificates().warns)
    }

    @Test func holdersAreJudgedByTheirNewestCertificateAndTheNodesClocks() throws {
        let clients = [
            client("ops/admin", "administrator", days: 2), client("ops/second", "administrator", days: 5),
            client("a/renewed", days: 3), client("a/renewed", issued: 1_000), client("a/late", days: -1),
            client("a/shortened"), client("a/shortened", days: 1, issued: 1_000), client("a/gone", days: -40),
            client("a/deactivated", days: 1, isLockedOut: true),
        ]
        let check = try look([([old], old)], caller: [old], days: 2, clients: clients).certificates()
        #expect(check.holds && check.warns)
        #expect(
            check.finding.split(separator: "; kho cert renew") == [
                "your certificate expires: ops/admin in 2 days",
                "; administrators' certificates expire: ops/second in 5 days",
                "; clients' certificates expire: a/late has ended, a/shortened in 1 day",
                "; copy the new files if they are renewed already",
            ])
    }

    @Test func statusListsAllThatExpires() throws {
        let look = try look([([new, old], old), nil], caller: [old], clients: [client("a/seen", days: 9)])
        let principals: [Document] = [("seen", true), ("unseen", true), ("off", false)].map {
            ["agency": "a", "code": .string($0.0), "role": "consumer", "active": .bool($0.1)]
        }
        let issuer: Document = ["code": "bus", "keys": [["until": .string(TimestampText.write(Self.now - 1_000))]]]
        let lines = look.expiryReport(principals: principals, issuers: [issuer]).rendered(.csv)
            .split(whereSeparator: \.isNewline).map { $0.replacing(/\d{4}-[^,]*,/, with: "") }
        #expect(
            lines.dropFirst() == [
                "authority,bbbbbbbb,999,,", "authority,aaaaaaaa,900,,", "node,s1,200,aaaaaaaa,\"bbbbbbbb, aaaaaaaa\"",
                "node,s2,,,,", "caller,ops/admin,300,aaaaaaaa,aaaaaaaa", "consumer,a/seen,9,aaaaaaaa,",
                "consumer,a/unseen,,,,", "issuer,bus,-1,,",
            ])
    }

    @Test func aRenewalWaitsUntilNodesAndCallerTrustItsAuthority() throws {
        let both = [new, old], renewal = Lockouts.Change.renew(by: new, includesNodes: true)
        #expect(try lockouts(renewal, look([(both, old), ([old], old)], caller: both)) == (["s2 does not"], 0))
        #expect(try lockouts(renewal, look([(both, old)], caller: [old])) == (["your ca.crt lacks"], 0))
        #expect(try lockouts(.renew(by: new, includesNodes: false), look([(both, old)], caller: [old])) == ([], 0))
        #expect(try lockouts(renewal, look([(both, old), nil], caller: both)) == (["s2 did not"], 0))
    }

    @Test func theOldAuthorityStaysWhileSomebodyNeedsIt() throws {
        let both = [new, old]
        let renewed = try ["late", "quiet", "done"].map {
            (name: try #require(CertificateName(uri: "kho://c/consumer/a/\($0)")), issuedAt: Int64(5_000))
        }
        let removal = Lockouts.Change.keepOnly(new, successors: renewed)
        #expect(try lockouts(removal, look([(both, new)], caller: both)) == ([], 0))
        #expect(
            try lockouts(removal, look([(both, new), (both, old), nil], caller: both, own: old))
                == (["your certificate admin.crt", "s2 still uses", "s3 does not"], 0))
        let clients = [
            client("a/late", issued: 1_000, seen: 6_000, by: new), client("a/late", seen: 7_000),
            client("a/done", seen: 6_000), client("a/done", issued: 1_000, seen: 7_000, by: new),
            client("a/quiet", seen: 5_999), client("a/elsewhere"), client("a/deactivated", isLockedOut: true),
        ]
        #expect(
            try lockouts(removal, look([(both, new)], caller: both, clients: clients))
                == (["a/elsewhere has no", "a/late still connects"], 2))
    }

    @Test func theClocksOfTheNodesSayWhetherACertificateIsValid() throws {
        let look = try look([([old], old)], caller: [old])
        #expect(look.isValid(from: Self.now, until: Self.now + 1))
        #expect(!look.isValid(from: Self.now + 1, until: Self.now + 2))
        #expect(!look.isValid(from: 0, until: Self.now))
    }

    @Test func aRevocationIsShownWithTheTimeOfIssue() {
        let row: Document = ["before": "2026-12-24T09:00:00Z"]
        #expect(CertCommand.Revoked.cutOff.shown?(row) == "2026-12-24T10:00:00Z")
    }
}
