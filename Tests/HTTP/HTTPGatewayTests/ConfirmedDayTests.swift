import Core
import Harness
import KhoClient
import Records
import TestSupport
import Testing

@testable import HTTPGateway

/// What the public learns of the age of a list that has a private column, on a real cluster.
@Suite(.serialized, ServedCluster.Scope()) struct ConfirmedDayTests {
    private let served: ServedCluster

    init() async throws {
        served = try #require(ServedCluster.current)
        try await awayFromMidnight()
    }

    /// The front page, the list's page, the catalogue for portals and the sitemap, none of them from a cache.
    private func published() async throws -> [String] {
        let visitor = try Visitor(served)
        var pages: [String] = []
        for path in ["/en/", "/en/datasets/clinics", "/catalog.ttl", "/sitemap.xml"] {
            pages.append(try await visitor.open("/mo" + path).html)
        }
        return pages
    }

    private func write(doctor: String) async throws {
        let body = #"{"fields": {"name": "Mẫu", "doctor": "\#(doctor)"}}"#
        let request = try await served.send(
            "/v1/datasets/clinics/records/1", as: try served.token(of: "owner"), method: "PUT", body: body)
        let answer = try await request.answer()
        try #require(answer.status < 300, "\(answer.text)")
    }

    @Test func onlyTheConfirmationDatesAListWithAPrivateColumn() async throws {
        try served.apply(
            """
            {kind: dataset, code: clinics, owner: owner, class: open, keySensitivity: public,
              about: {frequency: quarterly}, fields: [
              {name: name, kind: string, sensitivity: public}, {name: doctor, kind: string, sensitivity: personal}]}
            """)
        let today = CalendarDate(day: LocalDay(at: WallClock.now()).rawValue).text
        try await write(doctor: "An")
        for page in try await published() { #expect(!page.contains(today) && !page.contains("dct:modified")) }

        try served.cluster.commandWhenReady(["dataset", "confirm", "clinics", "--reason", "Canary"])
        // A consistent read, after which the query node has the confirmation.
        _ = try await served.get("/v1/datasets/clinics/records/1", as: try served.token(of: "owner"))
        let confirmed = try await published()
        #expect(confirmed[0].contains("Confirmed as up to date: \(today)<"))
        #expect(confirmed[1].contains("<dt>Confirmed as up to date</dt><dd>\(today)</dd>"))
        // The dataset and its three files.
        #expect(SeenPage.pieces(of: confirmed[2], from: "dct:modified \"\(today)\"^^xsd:date", to: "\n").count == 4)
        #expect(!confirmed.contains { $0.contains("Canary") })

        try await write(doctor: "Bình")
        #expect(try await published() == confirmed)
    }
}
