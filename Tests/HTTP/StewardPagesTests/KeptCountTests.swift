import Core
import Harness
import Testing

/// Which counts of a table are kept for a caller's next page.
@Suite(.serialized, StewardOffice.Scope()) struct KeptCountTests {
    private let office: StewardOffice

    init() throws { office = try StewardOffice.shared() }

    /// The COUNT requests that the query node answers for this page.
    private func counts(for page: () async throws -> OpenForm) async throws -> Int {
        func total() async throws -> Int {
            let text = try await Person(port: office.metricsPort, token: nil).get("/metrics").html
            let found = text.firstMatch(of: /kho_requests_total\{operation="count",outcome="ok"\} (\d+)/)
            return try #require(found.flatMap { Int($0.1) })
        }
        let before = try await total()
        try #require(try await page().status == 200)
        return try await total() - before
    }

    @Test func aLargeTableIsCountedOnceForEachPrincipalAndAgainAfterAWrite() async throws {
        try office.apply(
            """
            - {kind: dataset, code: lon, owner: owner, class: sharedOnRequest, fields: [
                {name: ngheo, kind: bool, sensitivity: internal}, {name: kin, kind: int64, sensitivity: internal}]}
            - {kind: principal, agency: tax, code: tax, clerk: true}
            - {kind: agreement, code: a, dataset: lon, consumerAgency: tax, actions: [get, scan, count, write], \
            fields: [ngheo], purpose: p}
            - {kind: agreement, code: b, dataset: lon, consumerAgency: health, actions: [get, scan, count, write], \
            fields: [ngheo], purpose: p}
            """)
        try office.load("lon", ["key,ngheo"] + (0...Limits.sortedRecords).map { "K\($0),true" })
        let tax = try await office.clerk("tax", records: "write")
        let health = Person(port: tax.port, token: try office.token("health"))
        let path = "/en/catalogue/lon/"

        // A debug build may need two pages to finish its counts.
        _ = try await tax.open(path + "records")
        let first = try await tax.open(path + "records")
        #expect(try await counts { try await first.follow("Next page") } == 0)
        #expect(try await counts { try await health.open(path + "records") } > 0)

        // A hidden field withholds the digest, so only the site's own write can end the count.
        try await tax.open(path + "edit?key=K1").check(["f1": ["false"]]).commit()
        #expect(try await tax.open(path + "records").follow("no 1").rows().map { $0[0] } == ["K1"])
    }

    @Test func aSmallTableIsCountedForEachPage() async throws {
        try office.apply("{kind: principal, agency: owner, code: owner, clerk: true}")
        let form = try await office.clerk("owner", records: "read").open("/en/datasets/ho/records")
        for _ in 0..<2 { #expect(try await counts { try await form.press("open", ["purpose": ["Xem"]]) } > 0) }
    }
}
