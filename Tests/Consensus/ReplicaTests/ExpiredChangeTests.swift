import Core
import Foundation
import SegmentLog
import Store
import Testing

@testable import Replica

/// Searches the real files of a node whose dataset stores its changes.
@Suite struct ExpiredChangeTests {
    private let one: NodeID = .init(1)
    private let cluster: ReplicaCluster

    init() throws {
        cluster = try ReplicaCluster(voters: 1)
        cluster.segmentBytes = LogOptions.segmentBytesMin
        try cluster.startAll()
        try cluster.makeWorld(at: cluster.leader())
    }

    /// A leader never lets the time jump, so the entry is added to the log of the stopped node.
    private func pass(days: Int64) throws {
        let time: Int64 = try #require(cluster.stores[one]).applied.time.milliseconds + days * 86_400_000
        cluster.stop(one)
        do {
            let (log, found): (SegmentLog, RecoveredLog) = try SegmentLog.open(
                directory: "\(cluster.folder)/\(one)/log",
                identity: LogIdentity(cluster: cluster.cluster, node: one, incarnation: Incarnation(1)),
                options: LogOptions(segmentBytes: cluster.segmentBytes))
            let entry: LogEntry = .init(
                index: (found.entries.last?.index ?? found.base.index).next, term: found.hardState.term, kind: .time,
                time: LogTime(milliseconds: time), payload: [])
            try log.append([entry])
            try log.sync()
        }
        try cluster.start(one)
        try cluster.wait("the new time") { cluster.stores[one]?.applied.time.milliseconds ?? 0 >= time }
    }

    /// The markers that are in any file after a rewrite.
    private func leftByRewrite() throws -> [String] {
        try cluster.passBarrier(at: one)
        let answer: Mailbox<RewriteOutcome> = .init()
        cluster.replicas[one]?.rewrite { answer.post($0) }
        _ = try #require(answer.take()?.first).get()
        let folder: String = "\(cluster.folder)/\(one)/"
        let files: [Data] = try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0 != "log/reserve" }
            .compactMap { FileManager.default.contents(atPath: folder + $0) }
        return ["GONE-KEY", "GONE-VALUE", "OLD-VALUE", "KEPT-VALUE"].filter { text in
            files.contains { $0.range(of: Data(text.utf8)) != nil }
        }
    }

    /// Changes expire after 35 days, and the next rewrite follows within 7.
    @Test func theFirstRewriteAfterTheirExpiryLeavesNoKeyAndNoSelectingValue() throws {
        try cluster.change(.dataset, ["code": "units", "changes": true], at: one)
        try cluster.change(.agency, ["code": "b"], at: one)
        let agreement: Document = [
            "code": "g", "dataset": "units", "consumerAgency": "b", "actions": ["scan", "watch"], "fields": ["name"],
            "where": "name = 'x'", "purpose": "tax",
        ]
        try cluster.change(.agreement, agreement, at: one)
        for (key, text) in [("GONE-KEY", "GONE-VALUE"), ("kept", "OLD-VALUE"), ("kept", "KEPT-VALUE")] {
            try cluster.apply(cluster.put(key, text: text, at: one), at: one)
        }
        try cluster.apply(cluster.delete("GONE-KEY", at: one), at: one)
        try pass(days: 34)
        #expect(try leftByRewrite() == ["GONE-KEY", "GONE-VALUE", "OLD-VALUE", "KEPT-VALUE"])
        try pass(days: 2)
        #expect(try leftByRewrite() == ["KEPT-VALUE"])
        #expect(cluster.failures.texts == [])
    }
}
