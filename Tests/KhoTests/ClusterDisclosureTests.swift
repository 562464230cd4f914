import Console
import Core
import KhoClient
import Testing

@testable import kho

/// What health and the upgrade make of the nodes' disclosure logs.
@Suite struct ClusterDisclosureTests {
    private func look(level: Int64, _ change: (inout NodeStatus.Disclosures) -> Void = { _ in }) -> ClusterLook {
        var log = NodeStatus.Disclosures()
        (log.diskBytes, log.diskFreeBytes, log.unmarkedSeconds) = (100, 21, 3_599)
        change(&log)
        let status = ClusterLookTests.status("leader", applied: 184_211).members ?? []
        let more: [Document.Member] = [.init("level", .int(level)), .init("disclosures", log.document)]
        return ClusterLookTests.look([.success(.object(status + more))])
    }

    @Test func aFillingDiskAndLinesWithoutAMarkAreWarnings() throws {
        let well = try #require(look(level: 3).disclosures)
        #expect(well.holds && !well.warns)
        let check = try #require(look(level: 3) { ($0.diskFreeBytes, $0.unmarkedSeconds) = (20, 3_600) }.disclosures)
        #expect(check.holds && check.warns)
        #expect(check.finding.hasPrefix("s1 has filled 80 % of the log's disk; lines of s1 have had no mark for 1h"))
    }

    @Test func anOlderNodeIsSaidToKeepNoLogAndAnotherRefusalKeepsItsWords() {
        let old = ClusterLogs.explain(.node(WireError(.unsupported, detail: "no such method: disclosure.search")))
        #expect(old.reason == "its release keeps no disclosure log")
        #expect(old.failure.description.contains("too old to keep a disclosure log\n  try: kho cluster status"))
        let other = ClusterLogs.explain(.node(WireError(.refused, detail: "why")))
        #expect(other.reason == "why" && other.failure.number == ErrorCode.refused.rawValue)
    }

    @Test func aLogThatCannotBeWrittenStopsTheUpgradeAndFailsHealthAfterIt() throws {
        let before = look(level: 2) { $0.trouble = "why" }, after = look(level: 3) { $0.trouble = "why" }
        #expect(before.disclosures?.warns == true && before.disclosures?.holds == true)
        #expect(after.disclosures?.holds == false && look(level: 3) { $0.wasBroken = true }.disclosures?.holds == false)
        #expect(throws: CommandError.self) { try before.beginsDisclosures(at: 3) }
        #expect(try look(level: 2).beginsDisclosures(at: 3) && !after.beginsDisclosures(at: 4))
    }
}
