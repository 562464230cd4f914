import AdminWire
import Core
import Harness
import NIOPosix
import QueryService
import Testing
import Wire

@testable import Node
@testable import NodeFiles

/// Steward methods on the administration port, and the audit lines of both ports.
@Suite struct StewardshipTests {
    private func request(_ method: StewardMethod, _ body: Document = .null) -> Document {
        StewardshipRequest(method: method, body: body).document
    }

    @Test func anAdministratorsChangeHasALineAndAReadingHasNone() async throws {
        let node = try LoggingNode()
        try await node.run {
            let answer = try await node.succeed("stewardship", request(.change(.review), ["code": "dan"]))
            #expect(try await node.succeed("stewardship", request(.agreements)) == ["agreements": []])
            let acts = try AuditPage(document: try await node.succeed("node.audit")).acts
            let act = try #require(acts.last)
            #expect(act.method == "dataset.review" && act.target == "dataset dan" && act.outcome == "done")
            #expect(act.index != nil && act.index == answer["index"]?.int)
            try await node.succeed(
                "stewardship", request(.change(.pauseDataset), ["code": "dan", "cancel": true, "reference": "12/CV"]))
            #expect(try AuditPage(document: try await node.succeed("node.audit")).acts.last?.reference == "12/CV")
            let later = try await node.answer("stewardship", ["method": "later", "document": .null])
            #expect(later == .failure(WireError(.unsupported, detail: "no such method: later")))
        }
    }

    @Test func everyChangeOfAStewardIsALineAndRefusalsAreCounted() async throws {
        let folder = try TemporaryFolder(prefix: "kho-audit")
        let path = folder.path + "/audit.jsonl"
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let file = try AuditFile(path: path, node: "n1")
        let audit = QueryAudit(file, loop: group.next())
        func acts() throws -> [AuditAct] { try AuditReader(path: path).page(AuditRequest()).acts }
        var line = StewardLine(principal: "consumer/a/s", method: "agreement.approve")
        (line.gateway, line.endUser, line.error) = ("gateway/b/bus", "can-bo-1", 2003)
        for number in 0..<10_000 {
            line.target = "agreement a\(number)"
            _ = await audit.takeDurably(.stewardship(line))
        }
        let refusals = RepeatedEvents.runsMax + 1
        #expect(try acts().count == refusals)
        (line.error, line.index) = (nil, 7)
        #expect(await audit.takeDurably(.stewardship(line)))
        let done = try #require(try acts().dropFirst(refusals).first)
        #expect(done.outcome == "done" && done.index == 7 && done.gateway == line.gateway && done.endUser == "can-bo-1")
        audit.end()
        file.flush()
        #expect(try acts().last?.count == Int64(10_000 - refusals))
        try await group.shutdownGracefully()
        withExtendedLifetime(folder) {}
    }
}
