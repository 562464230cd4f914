import AdminWire
import Console
import Core
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho cluster verify` makes of the nodes' answers.
@Suite struct VerifyReportTests {
    static func figures(_ digest: String, index: Int64 = 7) -> Document {
        ["appliedIndex": .int(index), "datasets": [["dataset": "units", "records": 3, "digest": .string(digest)]]]
    }

    static func rescan(found: Int64 = 3, digest: String = "aa", damaged: Int64 = 0) -> Document {
        let sound = found == 3 && digest == "aa" && damaged == 0
        return [
            "number": 1, "state": "ended", "appliedIndex": 7,
            "datasets": [[
                "dataset": "units", "sound": .bool(sound), "records": 3, "found": .int(found), "digest": "aa", "foundDigest": .string(digest),
                "damaged": .int(damaged), "content": "cc",
            ]],
        ]
    }

    static func report(_ digests: [String], _ rescans: [Document?]) -> VerifyReport {
        let nodes = digests.indices.map { "n\($0 + 1)" }
        var comparison = DigestComparison(nodes: nodes)
        var round = RescanRound(nodes: nodes)
        for (node, digest) in zip(nodes, digests) { comparison.take(decoded(figures(digest)), from: node) }
        for (node, answer) in zip(nodes, rescans) { if let answer { round.take(decoded(answer), from: node) } }
        return VerifyReport(comparison: comparison, rescans: round)
    }

    @Test func equalAndSound() {
        let report = Self.report(["aa", "aa", "aa"], [Self.rescan(), Self.rescan(), Self.rescan()])
        #expect(report.findings.isEmpty)
        #expect(
            report.report.rendered(.table) == """
                3 nodes compared at log index 7; stored records undamaged on all of them
                DATASET  RECORDS  DIGEST  EQUAL  DIFFERS ON  CONTENT
                units          3  aa      yes                cc

                """)
    }

    @Test func theContentOfAnotherMomentIsNotShown() {
        #expect(Self.report(["bb"], [Self.rescan()]).report.body["datasets"]?.array?.map { $0["content"] } == [.null])
    }

    @Test func aNodeThatDiffersIsNamed() {
        let report = Self.report(["aa", "bb", "aa"], [Self.rescan(), Self.rescan(), Self.rescan()])
        #expect(report.findings == ["units  differs on n2"])
        #expect(report.verdict == "1 dataset differs between nodes")
    }

    /// The digests that the nodes keep agree, but one node's disk has changed the records since.
    static let damages: [(answer: Document, finding: String)] = [
        (rescan(digest: "cc", damaged: 1), "n3  units: 1 record does not fit the checksum"),
        (rescan(digest: "cc", damaged: 2), "n3  units: 2 records do not fit the checksum"),
        (rescan(found: 2, digest: "cc"), "n3  units: 2 records are stored where 3 were written"),
        (rescan(digest: "cc"), "n3  units: the stored records are not those that were written"),
    ]

    @Test(arguments: damages)
    func damageIsNamed(_ answer: Document, finding: String) {
        let report = Self.report(["aa", "aa", "aa"], [Self.rescan(), Self.rescan(), answer])
        #expect(report.findings == [finding])
        #expect(report.verdict == "the stored records of n3 are damaged")
        #expect(report.report.heading == "3 nodes compared at log index 7; stored records undamaged on 2 of them")
    }

    static let silences: [(answer: Document?, finding: String)] = [
        (nil, "n2  it did not answer"),
        (["number": 1, "state": "running", "examined": 40, "total": 100], "n2  its rescan has not ended"),
        (["number": 1, "state": "failed", "reason": "the node is stopping"], "n2  the node is stopping"),
        (["number": 0, "state": "idle"], "n2  its rescan has not ended"),
    ]

    @Test(arguments: silences)
    func aNodeWithoutAResultIsNeitherSoundNorDamaged(_ answer: Document?, finding: String) {
        let report = Self.report(["aa", "aa"], [Self.rescan(), answer])
        #expect(report.findings == [finding])
        #expect(report.verdict == "not every node answers with a finished rescan")
        #expect(report.report.completeness?.isComplete == false)
        #expect(report.report.body["rescans"]?.array?[1]["state"] == answer?["state"] ?? "silent")
    }

    @Test func theRoundWaitsForWhoIsStillReading() {
        var round = RescanRound(nodes: ["n1", "n2"])
        #expect(!round.isOver)
        round.take(decoded(Self.rescan()), from: "n1")
        round.take(decoded(["number": 1, "state": "running", "examined": 40, "total": 100]), from: "n2")
        #expect(!round.isOver)
        #expect(round.running == ["n2"])
        #expect(round.examined == (done: 43, total: 103))
        round.take(decoded(Self.rescan()), from: "n2")
        #expect(round.isOver)
    }

    @Test func aCommonMarkWillDoHoweverLittleTimeIsLeft() async throws {
        func answer(_ index: Int64) -> NodeDigests {
            NodeDigests(now: .init(appliedIndex: index, datasets: []), marks: [.init(appliedIndex: 5, datasets: [])])
        }
        var comparison: DigestComparison = .init(nodes: ["a", "b"])
        try await comparison.collect(until: .now()) { $0.take(answer(7), from: "a") }
        #expect(comparison.commonIndex == nil)
        #expect(comparison.positions.map(\.description) == ["a was last seen at log index 7", "b sent no digests"])
        try await comparison.collect(until: .now()) { $0.take(answer(8), from: "b") }
        #expect(comparison.commonIndex == 5)
    }
}
