import Core
import Harness
import Tabular
import Testing

extension ProcessTests {
    /// What people and portals see of open data.
    @Suite @Processes struct OpenDataTests {
        @Test func pagesShowWhatIsOpenAndNothingElse() async throws {
            let http = try await HTTPWorld.ready()
            let list = try http.ask("/")
            #expect(list.status == 200 && list["Cache-Control"] == "public, max-age=60")
            #expect(list["Content-Security-Policy"]?.hasPrefix("default-src 'none'; style-src 'self'") == true)
            #expect(list.text.contains("/datasets/mo") && !list.text.contains("/datasets/kin"))
            #expect(try http.ask("/en/?q=MO").text.contains("/en/datasets/mo"))
            #expect(try !http.ask("/?q=kin").text.contains("\"/datasets/"))
            let page = try http.ask("/en/datasets/mo")
            #expect(page.text.contains("ai cũng thấy") && !page.text.contains("note") && !page.text.contains("kín"))
            let (hidden, missing) = (try http.ask("/datasets/kin"), try http.ask("/datasets/xxx"))
            #expect(hidden.status == 404 && hidden.text == missing.text)
        }

        @Test func portalsHarvestTheWholeCatalogue() async throws {
            let http = try await HTTPWorld.ready()
            let answer = try http.ask("/catalog.jsonld")
            #expect(answer.status == 200 && answer["Content-Length"] == "\(answer.body.count)")
            let things = try #require(try answer.json["@graph"]?.array)
            let datasets = things.filter { $0["@type"]?.array?.first == "dcat:Dataset" }.map { $0["@id"]?.string }
            #expect(
                datasets.contains(HTTPWorld.url + "/datasets/mo") && !datasets.contains(HTTPWorld.url + "/datasets/kin")
            )
            #expect(try http.ask("/catalog.ttl").text.contains("<\(HTTPWorld.url)/datasets/mo> a dcat:Dataset"))
        }

        /// The copy that the pages are made of lives for some seconds.
        @Test func whatIsClosedIsGoneFromThePages() async throws {
            let http = try await HTTPWorld.ready()
            func apply(_ sharing: String) async throws {
                let file = http.world.folder + "/closed.yaml"
                let fields = "fields: [{name: text, kind: string, sensitivity: public}]"
                try Files.write(
                    "kind: dataset\ncode: dong-lai\nowner: so-y-te\nclass: \(sharing)\n\(fields)\n", to: file)
                _ = try await http.world.succeed(["apply", "--yes", "-f", file])
            }
            func status() throws -> Int { try http.ask("/datasets/dong-lai").status }
            try await apply("open")
            try await wait(for: "the page", seconds: 30) { try status() == 200 }
            try await apply("sharedOnRequest")
            try await wait(for: "the end of the page", seconds: 30) { try status() == 404 }
            #expect(try !http.ask("/catalog.ttl").text.contains("dong-lai"))
        }

        @Test func withoutAClusterPortalsAndPeopleGetAnError() async throws {
            let http = try await HTTPWorld.ready()
            let service = try await HTTPWorld.start("http-open", nodes: ["127.0.0.1:1"], http.world)
            for path in ["/catalog.jsonld", "/catalog.ttl", "/", "/en/datasets/mo"] {
                let answer = try http.ask(path, at: service)
                #expect(answer.status == 503 && answer["Retry-After"] != nil, "\(path)")
            }
            #expect(try http.ask("/en/", at: service).text.contains("<h1>"))
            service.process.destroy()
        }
    }
}
