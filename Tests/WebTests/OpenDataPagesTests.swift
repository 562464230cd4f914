import Core
import Foundation
import Records
import Testing

@testable import Web

@Suite struct OpenDataPagesTests {
    private let pages = OpenDataPages(url: "https://data.example.vn/du-lieu", site: Site())
    private let catalogue = OpenDataExamples.catalogue

    private var everyPage: [(name: String, text: String)] {
        Language.allCases.flatMap { language in
            [
                ("list", pages.list(catalogue, in: language)),
                ("search", pages.list(catalogue, question: "\"\u{301}><script>", in: language)),
                ("units", pages.dataset(OpenDataExamples.units, first: [], of: catalogue, in: language)),
                ("hostile", pages.dataset(OpenDataExamples.hostile, first: [], of: catalogue, in: language)),
                ("agency", pages.agency(OpenDataExamples.hostile.publisher, catalogue, in: language)),
                ("missing", pages.notFound(in: language)), ("down", pages.unavailable(in: language)),
            ].map { ("\($0.0)-\(language.rawValue)", $0.1.text) }
        }
    }

    @Test func noPageHasAScriptWhateverTheDataSays() {
        for (name, text) in everyPage {
            #expect(!text.contains("<script"), "\(name)")
            #expect(!text.unicodeScalars.contains("\u{202E}") || text.contains("<bdi>"), "\(name)")
            #expect(!text.contains("href=\"javascript:"), "\(name)")
            #expect(text.components(separatedBy: "<h1").count == 2, "\(name)")
        }
    }

    @Test(arguments: [
        ("hanh chinh", 1), ("ĐƠN VỊ", 1), ("don vi hành", 1), ("xa", 2), ("so noi vu", 1), ("dien tich", 1),
        ("nothing", 0),
        ("  ", 2), ("communes", 1),
    ])
    func theSearchNeedsNoToneMarks(_ question: String, _ found: Int) {
        #expect(catalogue.matching(question).count == found)
    }

    @Test func everyLinkStaysBelowThePathOfTheURL() {
        let allowed = ["/du-lieu/", "https://data.example.vn/du-lieu/", "#", "mailto:", "https://creativecommons.org/"]
        for (name, text) in everyPage {
            let links = [" href=\"", " action=\""].flatMap { text.components(separatedBy: $0).dropFirst() }
            #expect(links.count > 5, "\(name)")
            for link in links { #expect(allowed.contains { link.hasPrefix($0) }, "\(name): \(link.prefix(40))") }
        }
    }

    @Test func aBaseThatIsOneOfTheServicesOwnPathsIsLeftToTheProxy() throws {
        let target = try RequestTarget("/v1/datasets")
        #expect(BasePath(of: "https://example.vn/v1").local(target) == target)
    }

    @Test func aPageWithoutFiguresHasTheCount() {
        let page = pages.dataset(OpenDataExamples.hostile, first: [], count: 1_737, of: catalogue, in: .vietnamese)
        #expect(page.text.contains("<dt>Số bản ghi</dt><dd>1.737</dd>"))
    }

    @Test func aDoubleHasTheDecimalSeparatorOfTheLanguage() {
        #expect(Readable.value(.double(21.275), in: .vietnamese) == "21,275")
        #expect(Readable.value(.double(21.275), in: .english) == "21.275")
    }

    @Test func figuresAreWrittenAsPeopleWriteThem() {
        let vietnamese = pages.dataset(OpenDataExamples.units, first: [], of: catalogue, in: .vietnamese).text
        #expect(vietnamese.contains("28.444"))
        #expect(vietnamese.contains("01/12/2026 09:00"))
        let english = pages.dataset(OpenDataExamples.units, first: [], of: catalogue, in: .english).text
        #expect(english.contains("28,444"))
        #expect(english.contains("2026-12-01 09:00"))
    }
}

@Suite struct DCATTests {
    private let triples = DCAT(url: "https://data.example.vn", site: Site()).triples(of: OpenDataExamples.catalogue)

    @Test func theCatalogueNamesEveryDatasetAndEachHasWhatPortalsNeed() throws {
        let text = JSONLD.write(triples)
        let json = try #require(try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
        let graph = try #require(json["@graph"] as? [[String: Any]])
        let datasets = graph.filter { ($0["@type"] as? [String])?.first == "dcat:Dataset" }
        #expect(datasets.count == 2)
        for dataset in datasets {
            for member in ["dct:title", "dct:description", "dct:publisher", "dct:identifier", "dcat:distribution"] {
                #expect(dataset[member] != nil, "\(member)")
            }
            #expect((dataset["dcat:distribution"] as? [Any])?.count == 3)
        }
        let catalogue = try #require(graph.first)
        #expect((catalogue["dcat:dataset"] as? [Any])?.count == 2)
    }

    @Test(arguments: [
        ("dct:license", "dct:LicenseDocument"), ("dcat:landingPage", "foaf:Document"),
        ("dcat:contactPoint", "vcard:Kind"), ("dct:format", "dct:MediaTypeOrExtent"),
        ("dcat:mediaType", "dct:MediaType"),
    ])
    func aValueIsSaidOnceToBeOfItsClass(_ property: String, _ range: String) {
        let values = triples.filter { $0.predicate == property }.map(\.object)
        #expect(!values.isEmpty)
        for value in values {
            #expect(triples.count { .resource($0.subject) == value && $0.object == .term(range) } == 1)
        }
    }

    @Test func turtleKeepsUsersTextAsText() {
        let text = Turtle.write(triples)
        #expect(text.contains("dct:title \"Đơn vị hành chính\"@vi, \"Administrative units\"@en"))
        #expect(text.contains("\"\\\"\u{301} onclick=\\\"x\\\" \\\\ \\n'; DROP\"@vi"))
        #expect(text.contains("dcat:keyword \"a&b\"@vi, \"\\\"@vi ; x\"@vi"))
        #expect(text.contains("<mailto:a@b%22%3E%3Cscript%3E>"))
    }
}
