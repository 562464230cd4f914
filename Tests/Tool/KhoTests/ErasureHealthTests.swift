import AdminWire
import Localization
import Testing

@testable import ClusterAdmin

@Suite struct ErasureHealthTests {
    private static let day: Int64 = 86_400_000
    private let claim: String = "no record deleted before 1970-01-09T00:00:00Z is in a node's state or log"

    /// A member that was rewritten two days ago.
    private func node(_ name: String = "n2", _ change: (inout RewriteStatus) -> Void) -> ErasureHealth.Member {
        var status: RewriteStatus = RewriteStatus()
        (status.days, status.cleanBefore, status.ageSeconds, status.dueBy) = (7, 8 * Self.day, 172_800, 15 * Self.day)
        change(&status)
        return ErasureHealth.Member(name: name, rewrite: status)
    }

    /// The row for this member and a sound one. Each finding must have its Vietnamese.
    private func row(_ member: ErasureHealth.Member) throws -> String {
        let health: ErasureHealth = ErasureHealth(members: [node("n1") { _ in }, member], now: 10 * Self.day)
        let check: ClusterStatus.Check = try #require(health.check)
        let translated: String = Localization(.vietnamese).word(check.finding)
        #expect(check.finding.split(separator: "; ").filter { translated.contains($0) } == [])
        #expect(check.holds)
        return (check.warns ? "warn: " : "") + check.finding
    }

    @Test func theOldestRewriteDecides() throws {
        #expect(try row(node { ($0.cleanBefore, $0.ageSeconds) = (9 * Self.day, 86_400) }) == claim)
        #expect(try row(node { $0.storesChanges = true }).hasPrefix(claim + "; stored changes keep its key"))
    }

    @Test func clocksThatAreAheadDoNotMoveTheTime() throws {
        #expect(try row(node { ($0.cleanBefore, $0.ageSeconds) = (99 * Self.day, 259_200) }).contains("1970-01-08T"))
    }

    @Test func nothingIsClaimedThatOneMemberDoesNotConfirm() throws {
        #expect(try row(.init(name: "n2")) == "warn: unknown: n2 does not answer")
        #expect(try row(node { $0.cleanBefore = nil }) == "the first rewrites are due before 1970-01-16T00:00:00Z")
        #expect(
            try row(node { $0.lostFolder = "/d/lost" })
                == "warn: n2 keeps records from before a recovery: remove /d/lost")
        #expect(
            try row(node { ($0.days, $0.dueBy, $0.cleanBefore) = (0, nil, nil) })
                == "warn: n2 keeps deleted records (rewrite_days = 0): kho node rewrite n2")
    }

    @Test func aLateNodeSaysWhy() throws {
        let space: String = "its disk needs 2.1 GiB of free space and has 1 GiB"
        #expect(try row(node { $0.failure = space }) == "warn: \(claim); the rewrite of n2 failed: \(space)")
        #expect(
            try row(node { $0.obstacle = space }) == "warn: \(claim); the next rewrite of n2 cannot begin: \(space)")
        let late: String = "warn: \(claim); the rewrite of n2 is overdue since 1970-01-16T00:00:00Z: "
        #expect(try row(node { $0.isOverdue = true }) == late + "kho node rewrite n2")
        #expect(
            try row(node { ($0.isOverdue, $0.activity) = (true, "copying the state") }) == late + "copying the state")
    }

    @Test func deletedFieldsAreNamedWhileTheyStay() throws {
        #expect(
            try row(node { $0.removals = [.init(dataset: "d", percent: 40)] })
                == "\(claim); deleted fields of d are being removed (40 %)")
        #expect(
            try row(node { $0.removals = [.init(dataset: "d", percent: nil)] })
                == "warn: \(claim); d keeps the values of deleted fields: kho cluster upgrade")
    }
}
