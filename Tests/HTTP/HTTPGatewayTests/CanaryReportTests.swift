import AdminWire
import Core
import Glibc
import Harness
import KhoClient
import NIOCore
import NIOHTTP1
import TestSupport
import Testing

@testable import HTTPGateway

/// No key and no value is in a report, and nothing of an unlisted dataset in what a caller without a right gets.
@Suite(.serialized, ServedCluster.Scope()) struct CanaryReportTests {
    /// In lower case, as `text` gives them.
    private static let hidden = ["canary", CanaryProvince.number], values = hidden + ["openvalue"]

    @Test func canariesAndUnlistedDatasetsAreInNoFormOfAReportAndOnNoPublicPage() async throws {
        var province = try await CanaryProvince()
        let before = try await crawl(province)
        try await province.addWhatIsHidden()
        // The log gets keys, persons and a filter's value.
        try province.kho(["scan", "people", "--where", "name = 'CANARY-name'", "--case", "CANARY"], as: "tax")
        for dataset in province.records.keys.sorted() {
            let export = try province.kho(["export", dataset], as: "owner").output
            #expect(!found(Self.values, in: try text(Array(export.utf8))).isEmpty, "the search finds what is there")
        }
        try searchPublicPages(try await crawl(province), twin: before)
        try searchReports(province)
        try await searchWhatAConsumerGets(province)
        try await searchStatistics(province)
    }

    private func searchPublicPages(_ pages: [String: String], twin: [String: String]) throws {
        for (path, page) in pages {
            let isReport = path.contains("/catalogue")
            #expect(found((isReport ? Self.values : Self.hidden) + ["unlisted"], in: page) == [], "\(path)")
            // An export has the moment at which it was made.
            guard !path.hasSuffix("/records.xlsx") else { continue }
            let isSame = page == twin[path] || Self.withoutTime(page) == twin[path].map(Self.withoutTime)
            #expect(isSame, "\(path) tells of what is hidden")
        }
        #expect(pages.count == twin.count)
        let reached = [
            ("/catalogue", "people"), ("/en/catalogue.xlsx", "permits"), ("/catalog.ttl", "shops"),
            ("/en/datasets/shops/records", "openvalue-shop"), ("/v1/datasets/shops/records.xlsx", "openvalue-shop"),
        ]
        for (path, word) in reached { #expect(pages[path]?.contains(word) == true, "\(path)") }
    }

    private func searchReports(_ province: CanaryProvince) throws {
        let (month, file) = (CanaryProvince.month, province.served.cluster.folder + "/report.")
        for report in [["catalogue"], ["due"], ["sharing", month], ["quality"]] {
            // Only the annex leaves the administrators' hands, and its JSON and YAML name what it lacks.
            let absent = Self.values + (report == ["catalogue"] ? ["unlisted"] : [])
            let forms = [("json", "html", "vi"), ("csv", "xlsx", "vi"), ("yaml", "html", "en"), ("csv", "xlsx", "en")]
            for (format, ending, language) in forms + [("table", "", "vi")] {
                let options = ["-o", format, "--language", language] + (ending.isEmpty ? [] : ["-f", file + ending])
                let result = try province.kho(["report"] + report + options)
                let (output, name) = (try text(Array(result.output.utf8)), "\(report) \(options)")
                #expect(found(["json", "yaml"].contains(format) ? Self.values : absent, in: output) == [], "\(name)")
                #expect(found(Self.values, in: result.errors.lowercased()) == [], "\(name)")
                #expect(output.contains(report[0] == "sharing" && format == "csv" ? "owner" : "shops"), "\(name)")
                guard !ending.isEmpty else { continue }
                let written = try text(try FileAccess.bytes(file + ending))
                #expect(found(absent, in: written) == [] && written.contains("shops"), "\(name)")
                unlink(file + ending)
            }
        }
        for format in ["table", "json", "csv"] {
            let usage = try province.kho(["disclosure", "report", String(month.prefix(4)), "-o", format])
            #expect(found(Self.values, in: (usage.output + usage.errors).lowercased()) == [])
        }
    }

    /// `tax` has a right to some records of `people`, and none to an unlisted dataset.
    private func searchWhatAConsumerGets(_ province: CanaryProvince) async throws {
        let month = CanaryProvince.month
        for words in [["catalogue"], ["agreement", "list"], ["report", "due"], ["disclosure", "report", month]] {
            let result = try province.kho(words, as: "tax")
            #expect(
                found(Self.values + ["unlisted"], in: (result.output + result.errors).lowercased()) == [], "\(words)")
        }
        let token = try province.served.token(of: "tax")
        let paths = [
            "catalogue", "agreements", "due", "usage?month=\(month)", "datasets", "datasets/people", "datasets/shops",
            "openapi.json",
        ]
        for path in paths {
            let answer = try await province.fetch("/v1/" + path, as: token)
            // The month has not ended.
            #expect(answer.status == (path.hasPrefix("usage") ? 203 : 200), "\(path)")
            #expect(try found(Self.values + ["unlisted"], in: text(answer.body)) == [], "\(path)")
        }
    }

    /// A month of a real cluster cannot be closed here. So the pages get the administrator's figures, which have more.
    private func searchStatistics(_ province: CanaryProvince) async throws {
        let month = CanaryProvince.month
        let figures = try province.json("report", "sharing", month)
        let reports = PublishedReports { method, _ async throws(Problem) in
            var publication = Publication()
            publication.months = [month]
            return method == .sharing ? figures : publication.document
        }
        let client = try province.client("http")
        defer { client.close() }
        let service = WebService(
            url: "https://data.example.vn", callers: Callers(client: client, header: nil), tokenHeader: nil,
            openData: OpenDataSource(reports: reports) { [] })
        for path in ["/statistics", "/statistics.xlsx", "/en/statistics/\(month)", "/en/statistics/\(month).xlsx"] {
            let request = WebRequest(method: .GET, target: try RequestTarget(path), headers: [:])
            guard case .bytes(let body) = await service.respond(to: request).body else { throw InVain("a stream") }
            let page = try text(Array(body.readableBytesView))
            #expect(page.contains("shops") && found(Self.values + ["unlisted"], in: page) == [], "\(path)")
        }
    }

    // MARK: Searching

    /// Everything that links lead to within a new anonymous `kho-http`, by path. Of the selections of records, only
    /// those that are one click away.
    private func crawl(_ province: CanaryProvince) async throws -> [String: String] {
        let port = try await province.served.serve(takesTokens: false).port
        var waiting = [
            "/", "/?q=files", "/sitemap.xml", "/robots.txt", "/catalog.ttl", "/catalog.jsonld", "/v1/datasets",
            "/v1/openapi.json",
        ]
        var pages: [String: String] = [:]
        while let path = waiting.popLast() {
            guard pages[path] == nil else { continue }
            let answer = try await province.fetch(path, port: port)
            try #require(answer.status == 200 && pages.count < 500, "\(path)")
            pages[path] = try text(answer.body)
            guard !path.contains("?"), answer.body.starts(with: "<!".utf8) else { continue }
            let links = SeenPage(String(decoding: answer.body, as: UTF8.self)).links
            waiting += links.map { String($0.target.trimmingPrefix("https://data.example.vn").prefix { $0 != "#" }) }
                .filter { $0.hasPrefix("/") }
        }
        return pages
    }

    /// In lower case, and a workbook unpacked.
    private func text(_ bytes: [UInt8]) throws -> String {
        let parts = bytes.starts(with: "PK".utf8) ? try WorkbookReader(bytes).parts : ["": bytes]
        return String(decoding: parts.sorted { $0.key < $1.key }.flatMap(\.value), as: UTF8.self).lowercased()
    }

    /// Those of the words that are in the text, with or without separators of thousands.
    private func found(_ words: [String], in text: String) -> [String] {
        let bare = String(
            decoding: text.utf8.filter { $0 != UInt8(ascii: ",") && $0 != UInt8(ascii: ".") }, as: UTF8.self)
        return words.filter { strstr(bare, $0) != nil }
    }

    /// Without the day and the hour of a public report.
    private static func withoutTime(_ page: String) -> [ArraySlice<UInt8>] {
        let pieces = Array(page.utf8).split(separator: Array(":00:00 (utc+7)".utf8))
        return pieces.dropLast().map { $0.dropLast("2026-11-30 08".count) } + pieces.suffix(1)
    }
}
