import AdminWire
import Core
import Harness
import JSON
import KhoClient
import NIOCore
import NIOHTTP1
import Records
import Synchronization
import TestSupport
import Testing

@testable import HTTPGateway

/// `kho report` and the public catalogue and statistics, on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct PublishedReportTests {
    private let served: ServedCluster

    init() async throws {
        served = try #require(ServedCluster.current)
        try await awayFromMidnight()
    }

    private func json(_ arguments: String..., as identity: String = "admin", status: Int32 = 0) throws -> Document {
        let result = try served.cluster.run(arguments + ["-o", "json"], as: identity)
        #expect(result.status == status, "\(result.errors)")
        return try JSONReader.document(Array(result.output.utf8), file: "output")
    }

    @Test func theRulesBringDeadlinesAndThePublicCatalogue() async throws {
        let fields =
            "fields: [{name: name, title: Shown, kind: string, sensitivity: public}, {name: x, title: Canary, "
            + "kind: string, sensitivity: internal}]"
        let listed = "listed: true, about: {description: '<script>=1+2'}, \(fields)"
        try served.apply(
            "{kind: principal, agency: tax, code: desk, steward: true}",
            "{kind: dataset, code: units, name: Units, owner: owner, class: open, \(listed)}",
            "{kind: dataset, code: firms, name: Firms, owner: tax, class: sharedOnRequest, \(listed)}",
            "{kind: dataset, code: unlisted, owner: owner, class: sharedByDefault, \(fields)}")
        try served.cluster.makeConsumer(agency: "tax", system: "desk", name: "desk")
        #expect(try json("report", "due")["rules"] == false)
        let before = try Visitor(served)
        for path in ["/catalogue", "/en/catalogue.xlsx", "/statistics"] {
            #expect(try await before.open("/mo" + path).status == 404)
        }
        #expect(try await !before.open("/mo/").html.contains("/catalogue"))

        try served.apply("{kind: rules, code: rules, review: 1 year, publish: [catalogue, statistics]}")
        #expect(try json("report", "due")["duties"]?.array?.count == 3)
        // New datasets are in time, but an agreement without its owner's decision is not.
        try served.apply(
            "{kind: agreement, code: g, dataset: firms, consumerAgency: owner, actions: [get], fields: [x], purpose: p}"
        )
        let duties: [Document]? = try json("report", "due", as: "desk", status: 2)["duties"]?.array
        #expect(duties?.map { $0["dataset"] } == ["firms", "firms"])
        _ = try served.cluster.command(["agreement", "revoke", "g"], as: "desk")
        #expect(try json("report", "due", as: "desk")["duties"]?.array?.map { $0["overdue"] } == [false])
        #expect(try served.cluster.run(["report", "catalogue"], as: "desk").status == 77)
        let annex = try served.cluster.run(["report", "catalogue"])
        #expect(
            annex.output.contains("Canary") && !annex.output.contains("unlisted") && annex.errors.contains("unlisted"))

        let visitor = try Visitor(served)
        let page = try await visitor.open(try await visitor.open("/mo/en/").link("Catalogue of shared data"))
        #expect(page.text.contains("Shown") && page.text.contains("Firms") && page.text.contains("<script>=1+2"))
        #expect(!page.html.contains("Canary") && !page.html.contains("unlisted") && !page.html.contains("<script>"))
        #expect(try page.link("Units") == "/mo/en/datasets/units" && page.link("Excel") == "/mo/en/catalogue.xlsx")
        #expect(page.headers["Cache-Control"] == ["public, max-age=60"])
        #expect(try await visitor.open("/mo/catalogue.xlsx").html.utf8.starts(with: "PK".utf8))
        #expect(try await visitor.open("/mo/sitemap.xml").html.contains("/mo/en/catalogue<"))

        // The month's figures are those of the marks, for the administrator and for the steward.
        for dataset in ["units", "firms"] { _ = try served.cluster.command(["scan", dataset], as: "desk") }
        let month = String(CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text.prefix(7))
        let sharing = try json("report", "sharing", month)
        #expect(try sharing["marks"] == json("disclosure", "marks", month)["sha256"] && sharing["closed"] == false)
        let own = try json("disclosure", "report", month, as: "desk", status: 2)["usage"]?.array ?? []
        #expect(own.map { $0["dataset"] } == ["firms"])
        #expect(sharing["owners"]?.array?.last?["requests"] == own.first?["requests"])
        #expect(sharing["warnings"] == [])

        // Until a month has closed, the statistics say when they come.
        let awaited = try await visitor.open(try await visitor.open("/mo/en/").link("Statistics of sharing"))
        #expect(awaited.status == 200 && awaited.text.contains("No month has statistics yet. The first, those of"))
        for path in ["/statistics/\(month)", "/statistics.xlsx"] {
            let early = try await visitor.open("/mo" + path)
            #expect(early.status == 404 && early.text.contains("Chưa có số liệu của tháng nào"))
        }

        // A report of a part says so, and a mistyped agency is named.
        for report in [["catalogue"], ["due"], ["sharing", month], ["quality"]] {
            let part = try served.cluster.run(["report"] + report + ["--agency", "tax"])
            #expect(part.output.contains("Only the datasets of B are in this report."), "\(part.errors)")
            let wrong = try served.cluster.run(["report"] + report + ["--agency", "taz"])
            #expect(wrong.errors.contains(#"there is no agency taz; did you mean "tax"?"#), "\(wrong.errors)")
        }
        #expect(try served.cluster.run(["report", "due"], as: "desk").output.contains("of the steward's agency"))
        let foreign = try served.cluster.run(["report", "due", "--agency", "owne"], as: "desk")
        #expect(foreign.status == 77 && !foreign.errors.contains("did you mean"))
    }

    /// A month of a real cluster cannot be closed here, so its answers are given.
    @Test func visitorsCauseOneQuestionForEachPublishedMonth() async throws {
        let asked = Questions()
        let reports = PublishedReports { method, request async throws(Problem) in
            var (publication, figures) = (Publication(), SharingStatistics())
            (publication.months, publication.openMonth) = (["2026-11", "2026-10", "2026-09"], "2026-12")
            guard method == .sharing, let month = request["month"]?.string else { return publication.document }
            asked.months.withLock { $0.append(month) }
            guard month != "2026-09" else { throw Problem(.unavailable) }
            (figures.month, figures.isClosed) = (month, true)
            return figures.document
        }
        let client = try served.client("http")
        defer { client.close() }
        let service = WebService(
            url: "https://data.example.vn/mo", callers: Callers(client: client, header: nil), tokenHeader: nil,
            openData: OpenDataSource(reports: reports) { [] })
        @Sendable func open(_ path: String) async throws -> SeenPage {
            let response = await service.respond(
                to: WebRequest(method: .GET, target: try RequestTarget(path), headers: [:]))
            guard case .bytes(let bytes) = response.body else { throw InVain("a stream") }
            return SeenPage(String(buffer: bytes), status: Int(response.status.code))
        }
        let paths = ["/statistics", "/en/statistics/2026-11", "/mo/statistics.xlsx", "/statistics/2026-10.xlsx"]
        try await withThrowingTaskGroup(of: Int.self) { group in
            for visit in 0..<100 { group.addTask { try await open(paths[visit % 4] + "?\(visit)").status } }
            for try await status in group { #expect(status == 200) }
        }
        for path in ["/catalogue", "/statistics/2026-12", "/statistics/", "/statistics/2026-11/x", "/.xlsx"] {
            #expect(try await open(path).status == 404)
        }
        let page = try await open(try await open("/").link("Thống kê chia sẻ dữ liệu"))
        #expect(page.text.contains("tháng 11/2026"))
        #expect(
            try page.link("10/2026") == "/mo/statistics/2026-10" && page.link("English") == "/mo/en/statistics/2026-11")
        #expect(try await open("/en/statistics/2026-12").text.contains("Its statistics appear on 2027-01-01."))
        #expect(asked.months.withLock { $0.sorted() } == ["2026-10", "2026-11"])
        #expect(try await open("/statistics/2026-09").status == 503)
    }

    @Test(arguments: [503, 404])
    func aPageIsMissingOnlyIfTheClusterHasSaidSo(_ status: UInt) async throws {
        let problem = status == 503 ? Problem(.unavailable) : Problem(.unsupported)
        let client = try served.client("http")
        defer { client.close() }
        let reports = PublishedReports { _, _ async throws(Problem) in throw problem }
        let service = WebService(
            url: "https://data.example.vn", callers: Callers(client: client, header: nil), tokenHeader: nil,
            openData: OpenDataSource(reports: reports) { [] })
        for (path, status) in [("/catalogue", status), ("/en/statistics.xlsx", status), ("/", 200)] {
            let request = WebRequest(method: .GET, target: try RequestTarget(path), headers: [:])
            #expect(await service.respond(to: request).status.code == status, "\(path)")
        }
    }
}

private final class Questions: Sendable {
    let months = Mutex<[String]>([])
}
