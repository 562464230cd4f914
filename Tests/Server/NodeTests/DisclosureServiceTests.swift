import AdminWire
import Core
import Disclosures
import Glibc
import Harness
import NodeFiles
import TestSupport
import Testing
import Wire

@testable import Node

/// What a running node does with its disclosure log.
@Suite(.serialized) struct DisclosureServiceTests {
    /// The methods that write a line, with a request of each and the line's event.
    private static let logged: [String: (body: Document, event: String)] = [
        "disclosure.search": (["dataset": "dan", "key": "KEY-1"], "searched"),
        "access.explain": (["as": "ops/admin", "dataset": "dan", "key": "KEY-1"], "explained"),
    ]
    private static let withoutKey: Document = ["as": "ops/admin", "dataset": "dan"]
    private static let unwritable = WireError(
        .unavailable, detail: "this node cannot write its disclosure log; `kho cluster health` says why")

    private func lines(_ event: String, of node: LoggingNode) throws -> Int {
        let last = try #require(Files.names(in: node.folder).last)
        return try Files.text(node.folder + "/" + last).ranges(of: #""event":"\#(event)""#).count
    }

    @Test(arguments: logged.keys.sorted())
    func aSearchOrExplanationIsRefusedUntilTheFolderCanBeWritten(_ method: String) async throws {
        let (node, request) = (try LoggingNode(), try #require(Self.logged[method]))
        try Files.write("", to: node.folder)
        try await node.run {
            #expect(try await node.answer(method, request.body) == .failure(Self.unwritable))
            _ = try await node.answer("access.explain", Self.withoutKey).get()
            FileAccess.removeTree(node.folder)
            try await node.succeed(method, request.body)
            #expect(try lines(request.event, of: node) == 1)
        }
    }

    @Test(arguments: logged.keys.sorted())
    func aSearchOrExplanationIsRefusedWhenTheWritingOfItsOwnLineFails(_ method: String) async throws {
        let (node, request) = (try LoggingNode(), try #require(Self.logged[method]))
        try await node.addFile(keys: ["KEY-1"], daysAgo: 0, markedDaysAgo: 0)
        let next = node.folder + "/" + Files.names(in: node.folder)[0].prefix(16) + "-000002.jsonl"
        try await node.run {
            // The log is ready until it makes its next file.
            try #require(mkdir(next, 0o700) == 0)
            #expect(try await node.answer("node.status").get()["alarms"]?.array?.contains("DISCLOSURES") == false)
            #expect(try await node.answer(method, request.body) == .failure(Self.unwritable))
            #expect(try await node.answer("node.status").get()["alarms"]?.array?.contains("DISCLOSURES") == true)
        }
    }

    @Test func aFolderThatIsMissingAtTheStartRaisesTheAlarmUntilItIsBack() async throws {
        let node = try LoggingNode()
        for days: Int64 in [3, 2] { try await node.addFile(keys: ["k"], daysAgo: days, markedDaysAgo: days) }
        try SystemDisk.shared.rename(node.folder, to: node.folder + ".away")
        func expectAlarm(_ isRaised: Bool) async throws {
            for _ in 0..<3_000 {
                let alarms = try await node.answer("node.status").get()["alarms"]?.array
                if alarms?.contains("DISCLOSURES") == isRaised { return }
                try await Task.sleep(for: .milliseconds(50))
            }
            Issue.record("the alarm does not \(isRaised ? "begin" : "end")")
        }
        try await node.run {
            try await expectAlarm(true)
            try SystemDisk.shared.rename(node.folder + ".away", to: node.folder)
            try await expectAlarm(false)
        }
        #expect(try Files.text(node.auditFile).contains("marked files are missing or cut short"))
    }

    private func alarms(of node: LoggingNode) async throws -> [Document] {
        try await node.succeed("node.status")["alarms"]?.array ?? []
    }

    private func mark(_ node: LoggingNode) async throws {
        try await wait("a mark") { try await node.succeed("disclosure.mark")["marked"] == true }
    }

    private func wait(_ what: Comment, until condition: () async throws -> Bool) async throws {
        for _ in 0..<3_000 {
            if try await condition() { return }
            try await Task.sleep(for: .milliseconds(50))
        }
        Issue.record(what)
    }

    private func writeMarkedLine(_ node: LoggingNode) async throws {
        try await node.succeed("access.explain", try #require(Self.logged["access.explain"]).body)
        try await mark(node)
    }

    @Test func theRecordedLossOfAllFilesHoldsWhenTheLogGoesOn() async throws {
        let node = try LoggingNode()
        try await node.run {
            try await writeMarkedLine(node)
            FileAccess.removeTree(node.folder)
            let losses: [ListedGap] = try await node.pieces("disclosure.verify").flatMap(\.logs).compactMap(\.loss)
            let request = RecordLossRequest(losses: losses.map(\.token), reason: "removed")
            try await node.succeed("disclosure.record", request.document)
            try await writeMarkedLine(node)
            #expect(try await node.pieces("disclosure.verify").flatMap(\.rows).map { $0["ok"] } == [true])
        }
    }

    @Test(arguments: [true, false])
    func aVerificationEndsTheAlarmForAReplacedFileOnlyIfItIsWhole(_ isWhole: Bool) async throws {
        let node = try LoggingNode()
        try await node.run {
            try await writeMarkedLine(node)
            let path: String = node.folder + "/" + Files.names(in: node.folder)[0]
            let text: String = try Files.text(path).replacing("KEY-1", with: isWhole ? "KEY-1" : "KEY-2")
            try FileAccess.replace(path, Array(text.utf8))
            try await mark(node)
            #expect(try await alarms(of: node).contains("DISCLOSURES"))
            _ = try await node.pieces("disclosure.verify")
            #expect(try await alarms(of: node).contains("DISCLOSURES") == !isWhole)
        }
    }

    @Test func filesThatExpiredUnderALowerKeepDaysAreNotMissed() async throws {
        let node = try LoggingNode()
        for days: Int64 in [50, 3, 2] { try await node.addFile(keys: ["k"], daysAgo: days, markedDaysAgo: days) }
        let (names, today) = (Files.names(in: node.folder), LocalDay(at: WallClock.now()))
        let data: String = node.folder + "/../data"
        try await node.run {
            let earlier = DisclosureExpiry(directory: data, keepDays: 30)
            try await wait("the node's note") {
                earlier.expiredBefore(on: today)?.rawValue ?? 0 >= today.rawValue - 400
            }
            try await wait("compression") {
                Files.names(in: node.folder) == names.flatMap { [$0 + ".gz", $0.replacing("jsonl", with: "summary")] }
            }
            earlier.noteRemoval(by: today, on: today)
            for name in names.prefix(2) { try #require(unlink(node.folder + "/" + name + ".gz") == 0) }
            try await wait("only the second file is missed") {
                let status = try NodeStatus(document: try await node.succeed("node.status"))
                return status.replica?.disclosures.firstMissingFile == names[1]
            }
        }
    }

    @Test func aRemovedAuditFileRaisesTheAlarm() async throws {
        let node = try LoggingNode()
        try await node.run {
            try #require(unlink(node.auditFile) == 0)
            try await writeMarkedLine(node)
            #expect(try await alarms(of: node).contains("AUDIT"))
        }
    }

    @Test func aLongSearchComesInPiecesAndIsLoggedAndAuditedOnce() async throws {
        let (node, keys) = (try LoggingNode(), (0..<450).map(String.init))
        try await node.addFile(keys: keys, daysAgo: 1, markedDaysAgo: 1)
        try await node.run {
            let pieces = try await node.pieces("disclosure.search", ["consumer": "so"])
            #expect(pieces.count >= 3 && pieces.flatMap(\.gaps) == [])
            #expect(pieces.flatMap(\.rows).map { $0["purpose"]?.string } == keys)
            #expect(pieces.flatMap(\.logs).map(\.isHere) == [true])
            #expect(try lines("searched", of: node) == 1)
        }
        #expect(try Files.text(node.auditFile).ranges(of: "disclosure.search").count == 1)
    }

    @Test func theLastMarkOfEachLogIsOnePage() async throws {
        let node = try LoggingNode()
        for days: Int64 in [2, 1] { try await node.addFile(keys: ["k"], daysAgo: days, markedDaysAgo: days) }
        try await node.run {
            let answer = try await node.succeed("disclosure.marks", MarksRequest.lastOfEachLog.document)
            let page = try MarksPage(document: answer)
            #expect(page.marks.map { $0.file.dropFirst(17) } == ["000002.jsonl"] && page.next == nil)
        }
    }

    /// With the 400 days of the default. All lines are older than that.
    @Test func aFileIsRemovedWhenItsMarkHasExpiredAndNoOtherIs() async throws {
        let node = try LoggingNode()
        try await node.addFile(keys: ["expired"], daysAgo: 500, markedDaysAgo: 402)
        try await node.addFile(keys: ["marked late"], daysAgo: 450, markedDaysAgo: 398)
        try await node.addFile(keys: ["not marked"], daysAgo: 420, markedDaysAgo: nil)
        func files() -> [Substring] { Files.names(in: node.folder).map { $0.dropFirst(17) } }
        let kept: [Substring] = ["000002.jsonl.gz", "000002.summary", "000003.jsonl.gz", "000003.summary"]
        try await node.run {
            try await until("the first file is removed", saying: { "\(files())" }) { files() == kept }
            #expect(try await node.succeed("disclosure.mark")["marked"] == true)
            let row = try #require(try await node.pieces("disclosure.verify").flatMap(\.rows).first)
            #expect(row["ok"] == true && row["expiredMarks"] == 1 && row["marks"] == 2, "\(row)")

            let all = try await node.pieces("disclosure.search", ["consumer": "so"])
            #expect(all.flatMap(\.rows).map { $0["purpose"]?.string } == ["marked late", "not marked"])
            #expect(all.flatMap(\.gaps).map { $0.hasPrefix("the log is kept from") } == [true])
            let since = try #require(row["keptFrom"])
            #expect(try await node.pieces("disclosure.search", ["since": since]).flatMap(\.gaps) == [])
        }
        #expect(files().starts(with: kept))
    }
}
