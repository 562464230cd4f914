import Access
import Core
import Records
import Store

/// Queries without an index on a dataset of Vietnamese names, in steps that are each parsed and planned as on a node.
struct NameQueries {
    private let data: EngineData
    private let plan: AccessPlan
    private let records: Int

    private static let pageRows: Int = 50

    /// Adds the dataset, with as many records as the first one has and as can be sorted.
    init(_ data: EngineData) throws {
        var random: SeededRandom = SeededRandom(seed: 81)
        let parts: [[String]] = [
            ["Nguyễn", "Nguyễn", "Nguyễn", "Trần", "Lê", "Phạm", "Hoàng", "Đặng"],
            ["Văn", "Thị", "Thị Ngọc", "Hữu", "Đức", "Thị Thùy", "Minh"],
            ["An", "Anh", "Bình", "Cường", "Dũng", "Hương", "Lan", "Mai", "Phương", "Quỳnh", "Thảo", "Tuấn"],
        ]
        let names: [String] = (0..<EngineRun.names(beside: data.records)).map { _ in
            parts.compactMap { $0.randomElement(using: &random) }.joined(separator: " ")
        }
        (self.data, plan, records) = (data, try data.addNames(names), names.count)
    }

    /// Counts the names with two words. Returns the records examined.
    func searchWords() throws -> Int {
        var (start, found): (ReadView.Start?, Int) = (.at([]), 0)
        while let from = start {
            let query: Query = try Query(.count, filter: "name CONTAINS WORDS 'nguyen an'", through: plan)
            let end: ReadView.ScanEnd = try step(query, from: from) { _, _ in
                found += 1
                return true
            }
            start = end.isComplete ? nil : end.lastKey.map { .after($0) }
        }
        guard found > 0 else { throw EngineError("no name has the words") }
        return records
    }

    /// Writes the first page in the order of the folded names. Returns the records sorted.
    func sortFirstPage() throws -> Int {
        let sort: BatchSort = BatchSort(rows: Self.pageRows)
        var (page, rows): ([UInt8], Int) = ([], 0)
        while !sort.isDrained {
            let query: Query = try Query(.scan, filter: "", order: "fold(name)", through: plan)
            _ = try step(query, from: .at([]), sort) { _, record in
                record.write(into: &page, requested: nil)
                rows += 1
                return true
            }
        }
        guard rows == Self.pageRows else { throw EngineError("the first page has \(rows) rows") }
        return records
    }

    private func step(
        _ query: Query, from start: ReadView.Start, _ sort: BatchSort? = nil, _ body: ReadView.Found
    ) throws -> ReadView.ScanEnd {
        try data.store.withReadView { view throws(StoreError) in
            var search: QueryPlan = try view.search(query, through: plan)
            search.sort = sort
            return try view.find(
                &search, from: start, keys: ([], nil, []), examinedMax: Limits.scanExaminedRecords, body)
        }
    }
}

extension EngineRun {
    /// What the figures of queries are of.
    package static let searched: String = "name searched", sorted: String = "name sorted"

    /// Measures a search for words and the first sorted page. To be called last, since it adds a dataset.
    package func queries(rounds: Int, seconds: Double) throws -> [Figure] {
        let names: NameQueries = try NameQueries(data)
        var words: Figure = Figure(name: "two words in a name", unit: Self.searched)
        var page: Figure = Figure(name: "first sorted page", unit: Self.sorted)
        for round in 0..<rounds where round == 0 || !isInterrupted() {
            words.nanoseconds.append(try measure(.nanoseconds(seconds)) { _ in try names.searchWords() })
            page.nanoseconds.append(try measure(.nanoseconds(seconds)) { _ in try names.sortFirstPage() })
        }
        return [words, page]
    }

    /// The records of the dataset of `queries`, beside a first one with so many.
    package static func names(beside records: Int) -> Int { min(records, Limits.sortedRecords) }
}
