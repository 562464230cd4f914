import AdminWire
import Console
import KhoClient
import Localization
import Records
import Testing

@testable import ClusterAdmin
@testable import kho

/// The acts of several nodes in one order.
@Suite struct AuditTrailTests {
    private func act(_ name: String, at second: Int64, index: Int64? = nil, log: String? = "a") -> AuditAct {
        var act = AuditAct()
        act.time = TimestampText.write(second * 1_000, alwaysInMilliseconds: true)
        (act.target, act.index, act.clusterID) = (name, index, log)
        return act
    }

    private func order(_ nodes: [AuditAct]...) -> String {
        AuditTrail(parts: nodes.map { .init(node: "n", acts: $0) }).acts.map(\.target).joined()
    }

    @Test func actsAreOrderedByTimeAndEachNodesOrderIsKept() {
        #expect(
            order([act("a", at: 1), act("c", at: 5), act("d", at: 2)], [act("b", at: 3), act("e", at: 6)]) == "abcde")
    }

    @Test func theLogsOrderHoldsAgainstAWrongClock() {
        let ahead = [act("a", at: 900), act("b", at: 901, index: 7), act("e", at: 902, index: 10)]
        #expect(order([act("d", at: 2, index: 9)], [act("c", at: 500, index: 8)], ahead) == "abcde")
    }

    @Test func indexesOfDifferentLogsAreNotCompared() {
        #expect(order([act("a", at: 1, index: 900, log: "old")], [act("b", at: 2, index: 3)]) == "ab")
        #expect(order([act("a", at: 1, index: 900, log: nil)], [act("b", at: 2, index: 3, log: nil)]) == "ab")
    }

    @Test func aMissingNodeMakesTheListIncomplete() {
        let trail = AuditTrail(parts: [
            .init(node: "n1", acts: [act("a", at: 1)]), .init(node: "n2", failure: "no answer"),
        ])
        #expect(trail.report.completeness?.reasons.map(\.description) == ["acts of n2 may be missing: no answer"])
        #expect(trail.report.body["gaps"] == [["node": "n2", "reason": "no answer"]])
    }

    /// The cells of the act's row that are not empty, from the command on.
    private func cells(_ language: Language, _ method: String, _ edit: (inout AuditAct) -> Void) -> [String] {
        var act = act("", at: 0, index: 7)
        (act.node, act.principal, act.method, act.outcome) = ("n1", "administrator/a/b", method, "done")
        edit(&act)
        let report = AuditTrail(parts: [.init(node: "n1", acts: [act])]).report
        for format in [OutputFormat.json, .yaml, .csv] {
            #expect(
                report.rendered(format, in: Localization(language))
                    == report.rendered(format, in: Localization(.english)))
        }
        let row = report.rendered(.table, in: Localization(language)).split(separator: "\n")[1]
        return row.split(separator: "  ").dropFirst(3).map { String($0.drop { $0 == " " }) }
    }

    @Test func aLargeApplyIsOneShortRow() {
        var first = act("1000 objects", at: 1_800_000_000_000, index: 7)
        first.terms = Array(repeating: ["actions": ["get"]], count: 250)
        let continued = first
        first.changes = (0..<100).map { "agreement g\($0) + agreement, approved SHOWS MORE" } + ["and 900 more"]
        let other = act("agency a", at: 1_800_000_000_001, index: 8)
        let shown = AuditAct.shortened([first, continued, other, continued])
        #expect(shown.map(\.target) == ["1000 objects", "agency a"] && shown[0].terms == nil)
        #expect(shown[0].changes?.suffix(2) == ["agreement g9 + agreement, approved SHOWS MORE", "and 990 more"])
    }

    @Test(arguments: [Language.english, .vietnamese]) func aTerminalGetsShortLinesWithoutJSON(language: Language) {
        var act = act("agreement tt-1", at: 1_800_000_000_000, index: 7)
        act.changes = Array(repeating: "principal a/b + principal SHOWS MORE", count: 9)
        act.terms = [["actions": ["get"], "fields": .array((0..<60).map { .string("field_\($0)") })]]
        let status = Report(schema: "s", body: ["space": ["diskBytes": 4_096], "certificateEnd": 1_800_000_000_000])
        let text = [AuditTrail(parts: [.init(node: "n1", acts: [act])]).narrowReport, status].map {
            $0.rendered(.table, on: Terminal(outputIsTerminal: true, columns: 200), in: Localization(language))
        }.joined()
        #expect(text.split(separator: "\n").allSatisfy { $0.count <= 120 }, "\(text)")
        #expect(text.contains("field_59") && !text.contains("{") && !text.contains("1800000000000"), "\(text)")
        #expect(status.rendered(.table, in: Localization(.english)).contains("{\"diskBytes\":4096}"))
    }

    @Test func aStewardsActIsWordedAsItsCommand() {
        let row = cells(.vietnamese, "agreement.approve") { ($0.target, $0.count) = ("agreement dataset", 3) }
        #expect(row.prefix(2) == ["agreement approve", "thỏa thuận dataset"] && row.last == "số lần lặp lại: 3")
    }

    @Test(arguments: [
        ("agency done + agency", "cơ quan done: + cơ quan"),
        ("principal a/b + principal SHOWS MORE", "chủ thể a/b: + chủ thể, MỞ RỘNG QUYỀN"),
        ("issuer bus - issuer", "bên phát hành bus: - bên phát hành"),
        ("dataset level ~ name", "tập dữ liệu level: ~ name"),
        ("dataset d ~ agreement t STOPS WRITES", "tập dữ liệu d: ~ thỏa thuận t, NGỪNG GHI"),
        ("dataset d - field records LOSES DATA", "tập dữ liệu d: - trường records, MẤT DỮ LIỆU"),
        (
            "dataset d - field capital LOSES DATA 12,480 records have a value",
            "tập dữ liệu d: - trường capital, MẤT DỮ LIỆU (12.480 bản ghi có giá trị)"
        ),
        ("agreement t + agreement, approved SHOWS MORE", "thỏa thuận t: + thỏa thuận, đã phê duyệt, MỞ RỘNG QUYỀN"),
        ("agreement t ~ state approved→suspended", "thỏa thuận t: ~ state đã phê duyệt→đình chỉ"),
        (
            "agreement t ~ until 2099-12-31T17:00:00Z→2098-06-30T17:00:00Z",
            "thỏa thuận t: ~ until hết 31/12/2099→hết 30/06/2098"
        ),
        ("agreement t ~ from 2026-12-31T17:00:00Z", "thỏa thuận t: ~ from 01/01/2027 00:00:00"),
        (
            "revocation kho://c/node/n1 + certificates issued before 2026-12-26T09:41:37Z are revoked",
            "lệnh thu hồi kho://c/node/n1: + thu hồi các chứng thư số phát hành trước 26/12/2026 16:41:37"
        ),
        ("and 1200 more", "và 1.200 mục khác"),
        ("novelty n + novelty", "novelty n + novelty"),
    ])
    func aChangeIsInTheReadersLanguage(line: String, vietnamese: String) {
        #expect(cells(.english, "catalogue.change") { $0.changes = [line, line] }.last == "\(line); \(line)")
        #expect(
            cells(.vietnamese, "catalogue.change") { $0.changes = [line, line] }.last == "\(vietnamese); \(vietnamese)")
    }

    @Test func onlyKhosOwnWordsOfAnActAreTranslated() {
        func target(_ text: String, of method: String = "catalogue.change") -> String {
            cells(.vietnamese, method) { $0.target = text }[1]
        }
        #expect(target("1000 objects") == "1.000 đối tượng")
        #expect(target("dataset 6 objects") == "tập dữ liệu 6 objects")
        #expect(target("agency") == "cơ quan")
        #expect(target("agreement a\u{1B}b") == "thỏa thuận " + HumanText.escaped("a\u{1B}b"))
        for name in ["dataset", "6 objects", "90s"] { #expect(target(name, of: "member.remove") == name) }
        #expect(
            cells(.vietnamese, "cluster.upgrade") { $0.level = 3 } == ["cluster upgrade", "thành công", "7", "mức 3"])
        #expect(cells(.vietnamese, "node.backup.end") { $0.verb = "stored" }.first == "node backup (đã lưu)")
        #expect(cells(.english, "node.backup.end") { $0.verb = "stored" }.first == "node backup (stored)")
    }

    @Test func aDayIsOneInVietnam() throws {
        func moment(_ text: String, isEnd: Bool = false) throws -> String? {
            try TimeOption.moment(text, of: "--since", isEnd: isEnd, now: 864_000_000).map { TimestampText.write($0) }
        }
        #expect(try moment("2026-12-01") == "2026-11-30T17:00:00Z")
        #expect(try moment("2026-12-01", isEnd: true) == "2026-12-01T17:00:00Z")
        #expect(try moment("2026-12-01T08:30:00Z") == "2026-12-01T08:30:00Z")
        #expect(try moment("7d") == "1970-01-04T00:00:00Z")
        #expect(try moment("01/12/2026") == "2026-11-30T17:00:00Z")
        #expect(try moment("2026-12-01T08:30:00+07:00") == "2026-12-01T01:30:00Z")
        for text in ["", "d", "2026/12/01", "-1d", "7"] { #expect(throws: CommandError.self) { try moment(text) } }
    }
}
