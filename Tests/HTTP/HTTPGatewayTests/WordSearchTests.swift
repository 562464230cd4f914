import Core
import Localization
import Records
import Testing

@testable import HTTPGateway

/// The filter that a search becomes, judged by the words that rows show.
@Suite struct WordSearchTests {
    private static let commune: FieldID = FieldID(1)

    /// The key `ma`, the code `xa`, the number `lop`, the date `ngay`, and the texts `t1`, `t2` and so on.
    private func dataset(texts: Int) -> BrowsedDataset {
        var published = OpenDataExamples.hostile
        let fields = [
            FieldDefinition(id: Self.commune, name: "xa", kind: .string, codeList: OpenDataExamples.units.id),
            FieldDefinition(id: FieldID(2), name: "lop", kind: .int64),
            FieldDefinition(id: FieldID(3), name: "ngay", kind: .date),
        ]
        let more = (1...texts).map { FieldDefinition(id: FieldID(UInt16($0 + 3)), name: "t\($0)", kind: .string) }
        published.schema = Schema(version: 1, fields: fields + more)
        return BrowsedDataset(published, of: OpenDataExamples.catalogue)
    }

    private func choice(
        _ text: String, in dataset: BrowsedDataset, names: [String: String] = [:], isComplete: Bool = true
    ) throws -> RecordChoice {
        var choice = try #require(RecordChoice(try RequestTarget("/?q=" + text.percentEncoded).query, of: dataset))
        choice.prepareSearch(in: dataset, codes: [Self.commune: WordSearch.Codes(names: names, isComplete: isComplete)])
        return choice
    }

    private func emptyTable(_ choice: RecordChoice, of dataset: BrowsedDataset) -> String {
        let site = OpenDataPages(url: "https://data.example.vn", site: Site())
        let pages = DatasetPages(site: site, dataset: dataset, language: .english)
        return SeenPage(pages.table(RecordListing(choice: choice)).text).text
    }

    @Test func aSearchFindsTheRowsWithItsWords() throws {
        var random = SeededRandom(seed: 1)
        let syllables = ["Tân", "Yên", "Xã", "hoa", "Sen", "M'gar", "7", "c1"]
        func phrase(_ count: Int) -> String {
            (0..<count).compactMap { _ in syllables.randomElement(using: &random) }.joined(separator: " ")
        }
        var found = 0
        for round in 0..<120 {
            let dataset = dataset(texts: 1 + round % 10)
            let names = ["c0": phrase(2), "c1": phrase(3), "c'2": phrase(2)]
            let text = phrase(1 + round % 4)
            let search = try #require(try choice(text, in: dataset, names: names).search)
            let filter = try Condition.parse(filter: search.term) { name in dataset.compared.first { $0.name == name } }
            #expect(search.incomplete.isEmpty, "\(search.term)")
            for (code, name) in names.sorted(by: { $0.key < $1.key }) {
                let number: Int64 = [7, -7, 8][round % 3]
                let texts = dataset.searched.map { _ in phrase(1) }
                let values: [Value] = [.string(code), .int64(number), .null] + texts.map { .string($0) }
                let key = Array("k".utf8)
                let bytes = RecordCodec.encode(
                    key: key, schemaVersion: 1, modifiedAt: LogIndex(1), time: .zero,
                    fields: zip(dataset.fields, values).map { ($0.id, $1, $0.kind) })
                var folded = 0
                let truth = filter.evaluate(
                    try RecordView(bytes.span.bytes), key: key.span.bytes, shown: .all, foldedBytes: &folded)
                let row = SearchWords.split((texts + [code, name, "\(number)"]).joined(separator: " "))
                let hasWords = Set(SearchWords.split(text)).isSubset(of: row)
                #expect((truth == .true) == hasWords, "\(text)")
                if truth == .true { found += 1 }
            }
        }
        #expect(found > 50)
    }

    @Test func aWordOfThousandsOfNamesIsJoinedWithItsNeighbour() throws {
        var names = Dictionary(uniqueKeysWithValues: (10_000..<13_000).map { ("\($0)", "Xã s\($0)") })
        names["07201"] = "Xã Tân Yên"
        let chosen = try choice("xã tân yên", in: dataset(texts: 1), names: names)
        #expect(chosen.condition == "(xa IN ('07201') OR (t1, xa, ma) CONTAINS WORDS 'xa tan yen')")
        let alone = try choice("xã", in: dataset(texts: 1), names: names)
        #expect(alone.search?.incomplete.map(\.name) == ["xa"])
    }

    @Test(arguments: [(400, true), (600, false)])
    func theAddressOfAFileHoldsTheFilter(_ codes: Int, _ isWhole: Bool) throws {
        let names = Dictionary(uniqueKeysWithValues: (10_000..<10_000 + codes).map { ("\($0)", "Xã") })
        let chosen = try choice("xã", in: dataset(texts: 1), names: names)
        #expect(chosen.search?.incomplete.isEmpty == isWhole)
        #expect(chosen.apiParameters.query.utf8.count < Limits.webURLBytes - 1_000)
    }

    @Test func anEmptyResultSaysWhatWasLeftOut() throws {
        let wide = dataset(texts: 9)
        #expect(emptyTable(try choice("a", in: wide, isComplete: false), of: wide).contains("all of xa."))
        let (most, more) = ((1...16).map { "w\($0)" }.joined(separator: " "), "Only the first 16 words")
        let whole = emptyTable(try choice(most, in: wide), of: wide)
        #expect(whole.contains("No record matches.\nThe search does not look in: ngay."))
        #expect(!whole.contains(more))
        #expect(emptyTable(try choice(most + " w17", in: wide), of: wide).contains(more))
    }

    @Test func anEmptyResultOfAConditionOnACodeLeadsToTheSearch() throws {
        let browsed = dataset(texts: 1)
        func table(_ query: String) throws -> String {
            let parameters = try RequestTarget("/?" + query).query
            let chosen = try #require(RecordChoice(parameters, of: browsed))
            let site = OpenDataPages(url: "https://data.example.vn", site: Site())
            let pages = DatasetPages(site: site, dataset: browsed, language: .english)
            return pages.table(RecordListing(choice: chosen)).text
        }
        for query in ["column=xa&op=words&value=Yen", "eq.xa=Yen"] {
            let text = try table(query)
            #expect(text.contains("compares the code, not its name."))
            #expect(text.contains("/records?q=Yen\""))
        }
        for query in ["eq.t1=Yen", "ne.xa=Yen", "empty.xa="] {
            let text = try table(query)
            #expect(!text.contains("compares the code"))
        }
    }

    @Test func keysAreSortedByTheAlphabetOrElseByTheirBytes() throws {
        let browsed = dataset(texts: 1)
        for (query, direction) in [("/?sort=ma", ""), ("/?sort=-ma", " DESC")] {
            let chosen = RecordChoice(try RequestTarget(query).query, of: browsed)
            let (alphabet, bytes): (String, String) = ("vi(ma)" + direction, "ma" + direction)
            #expect(chosen?.order == alphabet)
            #expect(chosen?.sortedByIndex(of: browsed)?.order == bytes)
        }
    }

    @Test func noConditionIsAdvisedForAList() throws {
        var published = OpenDataExamples.hostile
        published.schema = Schema(version: 1, fields: [FieldDefinition(id: FieldID(2), name: "tags", kind: .list)])
        let browsed = BrowsedDataset(published, of: OpenDataExamples.catalogue)
        let text = emptyTable(try choice("a", in: browsed), of: browsed)
        #expect(text.contains("does not look in lists: tags."))
        #expect(!text.contains("add a condition"))
    }

    @Test func theBeginningOfAKeyKeepsItsInnerBlanksAndIsCutToAKey() throws {
        for (query, prefix) in [
            ("a%C2%A0b%0A", "a\u{A0}b"), (String(repeating: "a", count: 508), String(repeating: "a", count: 507)),
        ] {
            let chosen = RecordChoice(try RequestTarget("/?in=ma&q=" + query).query, of: dataset(texts: 1))
            #expect(chosen?.selection.prefix == Array(prefix.utf8))
        }
    }

    @Test func searchesAreKeptWithinTheirLimits() throws {
        let search = try #require(try choice("a", in: dataset(texts: 1)).search)
        let (kept, start) = (KeptSearches(), MonotonicTime.now())
        let keys = (0...Limits.webKeptSearches).map {
            KeptSearches.Key(
                dataset: DatasetID(1), policy: LogIndex(1), language: .english, query: "\($0)")
        }
        for (index, key) in keys.enumerated() {
            kept.keep(search, of: key, now: start.adding(milliseconds: UInt64(index)))
        }
        #expect(keys.filter { kept.search(of: $0, now: start) == nil } == [keys[0]])
        let end = start.adding(milliseconds: Limits.webKeptSearchMilliseconds + 1)
        #expect(keys[1...2].map { kept.search(of: $0, now: end) } == [nil, search])
    }

    @Test(arguments: [
        ("\t“Hoa\r\nSen”\u{A0}\r\n", "hoa sen"), ("Ta\u{302}n\u{0}Ye\u{302}n\u{1F}", "tan yen"),
        ("a\u{FFFD}b\u{E0FFF}", "a b"), ("' OR '\u{301}a", "or a"),
        (String(repeating: "trường ", count: 2_000), "truong"),
        (String(repeating: "nguyễn ", count: 30).cell, "nguyen"),
        (String(repeating: "a", count: 5_000), String(repeating: "a", count: 599)),
    ])
    func whatIsPastedBecomesWholeWords(_ pasted: String, _ words: String) throws {
        let dataset = dataset(texts: 1)
        let chosen = try choice(pasted, in: dataset)
        #expect(chosen.failure == nil)
        #expect(chosen.condition == "(t1, xa, ma) CONTAINS WORDS '\(words)'")
        #expect(try choice(chosen.text, in: dataset) == chosen)
    }
}
