import Core
import JSON
import KhoClient
import NIOCore
import NIOHTTP1
import TestSupport
import TestTLS
import Testing

@testable import HTTPGateway

/// What portals get that harvest a cluster without open data.
@Suite struct HarvestTests {
    private func service(_ datasets: [DatasetDescription]?, path: String = "") throws -> WebService {
        let files = try TestCertificates()
        try files.issue("web", "URI:kho://thu-nghiem/gateway/ops/web")
        let tls = KhoTLS(
            certificate: files.path("web.pem"), key: files.path("web.key"), authority: files.path("authority.pem"))
        // Nobody asks it.
        let client = try KhoClient(endpoints: ["127.0.0.1:1"], tls: tls)
        return WebService(
            url: "https://data.example.vn" + path, callers: Callers(client: client, header: nil), tokenHeader: nil,
            openData: OpenDataSource {
                guard let datasets else { throw Problem(.unavailable) }
                return datasets
            })
    }

    private func ask(_ service: WebService, _ path: String) async throws -> (response: WebResponse, text: String) {
        let response = await service.respond(
            to: WebRequest(method: .GET, target: try RequestTarget(path), headers: [:]))
        guard case let .bytes(bytes) = response.body else { throw InVain("a stream") }
        return (response, String(buffer: bytes))
    }

    /// So that a portal deletes what was closed, the last dataset too.
    @Test func withoutOpenDataTheCatalogueIsEmpty() async throws {
        let service = try service([])
        let linked = try await ask(service, "/catalog.jsonld")
        #expect(linked.response.status == .ok)
        let things = try JSONReader.document(Array(linked.text.utf8), file: "catalogue")["@graph"]?.array ?? []
        let catalogues = things.filter { $0["@type"]?.array?.first == "dcat:Catalog" }
        #expect(catalogues.count == 1 && catalogues.first?["dcat:dataset"] == nil)
        #expect(!things.contains { $0["@type"]?.array?.first == "dcat:Dataset" })
        let turtle = try await ask(service, "/catalog.ttl")
        #expect(turtle.response.status == .ok)
        #expect(turtle.text.contains("a dcat:Catalog") && !turtle.text.contains("dcat:Dataset"))
    }

    @Test(arguments: [
        ("", 200), ("/", 200), ("/en/?q=a", 200), ("/style.css", 200), ("/catalog.ttl", 200), ("/errors/3001", 200),
        ("/v1/batch", 405), ("/datasets/none", 404),
    ])
    func aProxyMayStripThePathOrNot(_ target: String, _ status: Int) async throws {
        let service = try service([], path: "/mo/d%E1%BB%AF")
        let kept = try await ask(service, "/mo/d%e1%bb%af" + target)
        let stripped = try await ask(service, target.isEmpty ? "/" : target)
        #expect(Int(kept.response.status.code) == status && kept.text == stripped.text)
    }

    /// Nobody knows then what is open.
    @Test(arguments: ["/catalog.jsonld", "/catalog.ttl"])
    func whileTheClusterCannotBeAskedThereIsNone(_ path: String) async throws {
        let answer = try await ask(try service(nil), path)
        #expect(answer.response.status == .serviceUnavailable && answer.response.headers.contains(name: "Retry-After"))
    }
}
