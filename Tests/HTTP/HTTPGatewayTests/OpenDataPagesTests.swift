import AdminWire
import Core
import Foundation
import Localization
import Records
import Reports
import Testing
import Wire

@testable import HTTPGateway

@Suite struct OpenDataPagesTests {
    private let pages = OpenDataPages(url: "https://data.example.vn/du-lieu", site: Site())
    private let catalogue = OpenDataExamples.catalogue

    private func own(_ dataset: PublishedDataset, in language: Language) -> DatasetPages<OpenDataPages> {
        DatasetPages(site: pages, dataset: BrowsedDataset(dataset, of: catalogue), language: language)
    }

    private func overview(_ dataset: PublishedDataset, total: RecordCount? = nil, in language: Language) -> HTML {
        let pages = own(dataset, in: language)
        let total = total ?? RecordCount(records: dataset.figures?.records ?? 0)
        return pages.overview(RecordListing(choice: RecordChoice(), total: total))
    }

    /// Has a code of `units` and a truth value, and an index on its name.
    private var shops: PublishedDataset {
        var shops = OpenDataExamples.hostile
        let fields = [
            FieldDefinition(id: FieldID(2), name: "xa", kind: .string, codeList: OpenDataExamples.units.id),
            FieldDefinition(id: FieldID(3), name: "mo", kind: .bool),
        ]
        (shops.schema, shops.orders) = (Schema(version: 1, fields: shops.schema.fields + fields), ["fold(ten)"])
        return shops
    }

    @Test func listsHavePagesAndAChoiceOfOwner() {
        let wide = OpenCatalogue(
            (100..<220).map { number in
                var dataset = OpenDataExamples.units
                dataset.code = "d\(number)"
                dataset.name = "Bảng \(number)"
                dataset.publisher = Publisher(code: "so-\(number / 200)", name: "Sở \(number / 200)")
                return dataset
            })
        func numbers(_ page: HTML) -> [Int] { (100..<220).filter { page.text.contains("/datasets/d\($0)\"") } }
        let shown = ["1", "2", "9"].flatMap { numbers(pages.list(wide, rows: RowRange(page: $0), in: .english)) }
        #expect(shown == Array(100..<220))
        #expect(numbers(pages.list(wide, owner: "so-1", in: .english)) == Array(200..<220))
        #expect(pages.list(wide, query: "bang", in: .english).text.contains("/du-lieu/en/?page=2&amp;q=bang"))
        let second = pages.agency(wide.datasets[0].publisher, wide, rows: RowRange(page: "2"), in: .english)
        #expect(numbers(second) == Array(150..<200))
    }

    private var everyPage: [(name: String, text: String)] {
        Language.allCases.flatMap { language in
            [
                ("list", pages.list(catalogue, in: language)),
                ("search", pages.list(catalogue, query: "\"\u{301}><script>", in: language)),
                ("units", overview(OpenDataExamples.units, in: language)),
                ("hostile", overview(OpenDataExamples.hostile, in: language)),
                ("api", own(OpenDataExamples.hostile, in: language).api),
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

    @Test(arguments: [(true, "1.737"), (false, "ít nhất 1.737")])
    func aPageWithoutFiguresHasTheCount(_ isComplete: Bool, _ text: String) {
        let total = RecordCount(records: 1_737, isComplete: isComplete)
        #expect(overview(shops, total: total, in: .vietnamese).text.contains("<dt>Số bản ghi</dt><dd>\(text)</dd>"))
    }

    @Test func anAgencySaysThatItIsOne() {
        let list = SeenPage(pages.list(catalogue, in: .english).text)
        #expect(list.text.contains("Agency\nSở Nội vụ 1 dataset"))
        #expect(pages.agency(shops.publisher, catalogue, in: .english).text.contains(">Agency</p>\n<h1>"))
        #expect(overview(shops, in: .english).text.contains(">Dataset</p>\n<h1>"))
    }

    @Test func codesAndFlagsAreFiltersAndTheExamplesSortAndGroup() {
        let pages = own(shops, in: .english)
        #expect(pages.dataset.filtered.map(\.name) == ["xa", "mo"])
        for word in ["fold(", "order=", "by="] { #expect(pages.api.text.contains(word)) }
    }

    @Test(arguments: [
        "f.mo=yes", "eq.none=a", "column=ten&op=like", "in=mo", "sort=-", "sort=ten&after=a", "seen=-1", "token=*",
        "after=LONG", "f.xa=LONG",
    ])
    func anAddressThatAsksForWhatIsNotOfferedIsNoChoice(_ query: String) throws {
        let target = try RequestTarget("/?" + query.replacing("LONG", with: String(repeating: "a", count: 508)))
        #expect(RecordChoice(target.query, of: own(shops, in: .english).dataset) == nil)
    }

    @Test(arguments: [(true, 4), (false, 1)])
    func aLargeDatasetOffersOnlyTheOrdersOfIndexes(_ isSmall: Bool, _ orders: Int) throws {
        let pages = own(shops, in: .english)
        let bytes = RecordCodec.encode(
            key: [97], schemaVersion: 1, modifiedAt: LogIndex(1), time: LogTime(milliseconds: 1), fields: [])
        let found = FoundRecords(records: [try Record(decoding: bytes, key: [97])])
        let table = pages.table(RecordListing(choice: RecordChoice(), found: found, isSmall: isSmall))
        #expect(SeenPage(table.text).links.count { $0.target.contains("sort=") } == orders)
    }

    @Test func aChoiceHasOneAddress() throws {
        let dataset = own(shops, in: .english).dataset
        let query = try RequestTarget("/?fbclid=1&f.mo=true&sort=-ten&f.xa=1&f.xa=e%CC%81'&q=+a+&in=ten").query
        let choice = try #require(RecordChoice(query, of: dataset))
        #expect(choice.parameters(of: dataset).query == "?q=a&in=ten&f.xa=%C3%A9%27&f.mo=true&sort=-ten")
        #expect(choice.selection.filter == "xa = 'é''' AND mo = TRUE AND fold(ten) STARTS WITH 'a'")
        #expect(choice.order == "vi(ten) DESC")
        #expect(choice.apiParameters.last?.value == "vi(ten) DESC")
        #expect(choice.sortedByIndex(of: dataset)?.order == "fold(ten) DESC")
    }

    @Test func namesAreFoldedInALargeDataset() throws {
        var large = shops
        large.figures = OpenDataExamples.units.figures
        large.figures?.records = Limits.webSmallRecords + 1
        let dataset = BrowsedDataset(large, of: catalogue)
        #expect(RecordChoice(try RequestTarget("/?sort=ten").query, of: dataset)?.order == "fold(ten)")
    }

    @Test func anUnfinishedCountOfManyCodesShowsLowerBoundsAndTheWayOn() throws {
        let pages = own(shops, in: .english)
        let groups = Dictionary(uniqueKeysWithValues: (1...1_200).map { ("c\($0)", UInt64($0)) })
        let counts = FieldCounts(field: pages.dataset.filtered[0], tally: Tally(groups: groups, token: [1], steps: 1))
        let choice = RecordChoice().filtering(counts.field, by: "c7")
        let table = SeenPage(pages.records(RecordListing(choice: choice, filters: [counts])).text)
        #expect(table.bars.count == 9 && table.bars.first == "c1200 ≥ 1,200" && table.bars.last == "c7 ≥ 7")
        #expect(try table.link("Continue counting") == "/du-lieu/en/datasets/xau/records?f.xa=c7")
        #expect(try table.link("All 1,200 values") == "/du-lieu/en/datasets/xau/values/xa?f.xa=c7")
        let values = pages.values(Array(groups.keys.prefix(1_000)), of: counts, choice, names: CodeNames())
        #expect(try SeenPage(values.text).link("Next page") == "/du-lieu/en/datasets/xau/values/xa?f.xa=c7&seen=1000")
    }

    @Test func aDoubleHasTheDecimalSeparatorOfTheLanguage() {
        #expect(Readable.value(.double(21.275), in: .vietnamese) == "21,275")
        #expect(Readable.value(.double(21.275), in: .english) == "21.275")
    }

    @Test func figuresAreWrittenAsPeopleWriteThem() {
        let vietnamese = overview(OpenDataExamples.units, in: .vietnamese).text
        #expect(vietnamese.contains("28.444"))
        #expect(vietnamese.contains("01/12/2026 09:00"))
        let english = overview(OpenDataExamples.units, in: .english).text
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
