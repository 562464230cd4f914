import AdminWire
import Console
import KhoClient
import Testing

@testable import ClusterAdmin
@testable import kho

@Suite struct IndexCommandTests {
    private func index(_ change: (inout IndexStatistics) -> Void) -> IndexStatistics {
        var index = IndexStatistics()
        (index.dataset, index.number, index.fields, index.records) = ("d", 7, ["a"], 1_000)
        change(&index)
        return index
    }

    @Test func theListAddsUpUsesAndIsCompleteOnlyWhenTheBuildIs() {
        let indexes = [index { $0.entries = 512 }, index { $0.entries = 1_000 }, index { $0.state = .ready }]
        let served = [index { $0.uses = 2 }, index { $0.uses = 3 }, index { ($0.number, $0.uses) = (8, 9) }]
        let rows = IndexCommand.List.report(indexes, served: served).body["indexes"]?.array ?? []
        #expect(rows.map { $0["percentBuilt"] } == [51, 99, 100])
        #expect(rows.first?["uses"] == 5)
    }

    @Test func adviceAddsUpTheNodesAndPutsTheCostliestFirst() {
        func question(_ text: String, _ microseconds: Int64, needs: [String]) -> CostlyQuestion {
            var row = CostlyQuestion()
            (row.dataset, row.question, row.requests, row.microseconds, row.needs) = ("d", text, 1, microseconds, needs)
            return row
        }
        let twice = question("a", 2_000, needs: ["commune", "fold(a)"])
        let rows = IndexCommand.Advise.report([question("b", 3_000, needs: []), twice, twice]).body["questions"]?.array
        #expect(rows?.map { $0["requests"] } == [2, 1])
        #expect(rows?.map { $0["line"] } == ["- {fields: [commune, fold(a)]}", Document.null])
        var late = question("c", 9_000, needs: [])
        late.requests = 0
        let first = IndexCommand.Advise.report([twice, twice, late], rowsMax: 1).body["questions"]?.array
        #expect(first?.map { $0["requests"] } == [1])
    }

    @Test func theRemedyForDuplicatesCanBePasted() {
        let findings = index { ($0.unique, $0.duplicates) = (["fold(a)", "b"], 1) }.findings
        #expect(findings.count == 1 && findings[0].hasSuffix("kho index duplicates d 'fold(a),b'"))
    }

    @Test func healthTellsOfIndexesOnlyIfThereAreAny() {
        func look(_ summaries: [IndexSummary]) -> ClusterStatus {
            ClusterStatusTests.look(
                summaries.enumerated().map { place, summary in
                    var members = ClusterStatusTests.status("follower", applied: 9 - Int64(place)).members ?? []
                    members.append(.init("indexes", summary.document))
                    return .success(.object(members))
                })
        }
        let one = IndexSummary([index { _ in }])
        #expect(look([IndexSummary([])]).indexes == nil)
        #expect(
            look([one, one]).indexes == .init(name: "indexes", holds: true, finding: "1 of 1 being built"))
    }

    @Test func anOrderMayBeByTheKeyButNotGivenWithAGroup() throws {
        let dataset = FilterTests.dataset
        try ScanCommand.check(dataset.keyName + " DESC", of: dataset)
        let question = ["d", "--as", "a/b", "--order", "x"]
        #expect(try IndexCommand.Explain.parse(question).order == "x")
        #expect(throws: (any Error).self) { try IndexCommand.Explain.parse(question + ["--by", "y"]) }
    }

    @Test func theKeyIsNoUnknownField() {
        let dataset = FilterTests.dataset, key = dataset.keyName
        let unique = #expect(throws: CommandError.self) { try IndexCommand.Duplicates.columns(key, of: dataset) }
        let group = #expect(throws: CommandError.self) { try dataset.groupField(named: key) }
        #expect(unique?.description.contains("is the key") == true && group?.description.contains("counted") == true)
    }

    @Test func anExplanationSaysThatItSorts() {
        var answer = IndexExplanation()
        (answer.indexes, answer.needs) = ([IndexExplanation.Index()], ["n"])
        answer.indexes[0].isPermitted = true
        #expect(IndexCommand.Explain.notes(answer).isEmpty)
        answer.sorts = true
        #expect(
            IndexCommand.Explain.notes(answer).map { $0.description.prefix(17) } == [
                "each batch is sor", "add {fields: [n]}",
            ])
    }

    @Test func aRefusedOrderNamesWhatWouldHelp() {
        var answer = IndexExplanation()
        func remedy() -> String { IndexCommand.Explain.refusal(answer, principal: "a/b")?.remedy?.description ?? "" }
        (answer.dataset, answer.refusal) = ("d", "the principal has no right to ask this")
        #expect(remedy() == "kho access explain --as a/b --dataset d")
        answer.refusal = WireError.noIndex.english
        #expect(remedy().hasSuffix("or leave out --order"))
        answer.needs = ["n"]
        #expect(remedy().hasPrefix("add {fields: [n]}"))
        answer.indexes = Array(repeating: IndexExplanation.Index(), count: 8)
        #expect(remedy().contains("replace one by {fields: [n]}"))
        answer.indexes[0].ranges = 1
        #expect(remedy() == "kho index list d")
    }

    @Test func duplicatesAreFoundAsAUniqueIndexComparesValues() {
        var search = DuplicateSearch(columns: [Column(FieldID(1), isFolded: true), Column(FieldID(2))])
        let records: [[Value]] = [
            [.string("Đỗ An"), .double(0)], [.string("x"), .null], [.string("do  an"), .double(-0.0)],
            [.string("x"), .null], [.string("x"), .withheld], [.string("x"), .withheld],
            [.string("do an"), .double(1)],
            [.string(""), .double(1)], [.string("."), .double(1)],
        ]
        for (place, values) in records.enumerated() {
            search.add(key: [UInt8(place)]) { values[Int($0.rawValue) - 1] }
        }
        let groups = search.groups()
        #expect(groups.map(\.values) == [["do an", "0.0"], ["", "1.0"]])
        #expect(groups.map(\.keys) == [[[0], [2]], [[7], [8]]])
    }

    @Test func anOrderedSearchKeepsOneValueAndFindsTheSame() {
        let (name, part) = (Column(FieldID(1)), Column(FieldID(2)))
        var ordered = DuplicateSearch(columns: [name, part], order: Column(name.field, isFolded: true))
        var (whole, most) = (DuplicateSearch(columns: [name, part]), 0)
        for number in 0..<300 {
            let texts = ["n\(number)", "N\(number)", number % 100 == 7 ? "n\(number)" : "n\(number)."]
            for (place, text) in texts.enumerated() {
                let key = Array("\(number)-\(place)".utf8)
                ordered.add(key: key) { $0 == name.field ? .string(text) : .bool(true) }
                whole.add(key: key) { $0 == name.field ? .string(text) : .bool(true) }
                most = max(most, ordered.keptRecords)
            }
        }
        #expect(most == 3 && whole.keptRecords == 900)
        let groups = ordered.groups()
        #expect(groups == whole.groups() && groups.map(\.values[0]) == ["n107", "n207", "n7"])
    }

    @Test func duplicatesAreScannedOnlyInAnOrderThatBringsThemTogether() {
        func order(_ column: Column, among orders: [String]) -> String? {
            var dataset = DatasetDescription(
                id: DatasetID(1), code: "d", name: "D", owner: "so", keyName: "id", sharing: .open, actions: [.scan],
                schema: Schema(version: 1, fields: [FieldDefinition(id: FieldID(1), name: "a", kind: .string)]))
            dataset.summary = DatasetSummary(ownerName: "")
            dataset.summary?.orders = orders
            return IndexCommand.Duplicates.order(for: [column], in: dataset)?.text
        }
        #expect(order(Column(FieldID(1)), among: ["b", "fold(a)", "a"]) == "a")
        #expect(order(Column(FieldID(1)), among: ["fold(a)"]) == "fold(a)")
        #expect(order(Column(FieldID(1), isFolded: true), among: ["a", "b"]) == nil)
    }
}
