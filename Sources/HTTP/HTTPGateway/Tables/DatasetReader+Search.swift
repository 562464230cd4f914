import Core
import KhoClient
import Localization
import Records

/// Reads the names of codes for a search. It reads them as the page's caller, and only from `dataset.codeLists`, so
/// nothing that is hidden from the reader influences a result.
extension DatasetReader {
    /// The choice with its search extended to the names of codes. Its counts do not use up those of the page.
    func withNames(_ choice: RecordChoice) async -> RecordChoice {
        guard choice.search != nil, !dataset.codeLists.isEmpty else { return choice }
        var choice = choice
        let key = KeptSearches.Key(
            dataset: dataset.published.id, policy: dataset.published.policy, language: language,
            query: choice.firstPage.parameters(of: dataset).query)
        if !choice.isFirstPage, let kept = source.searches.search(of: key) {
            choice.search = kept
        } else {
            choice.prepareSearch(in: dataset, codes: await codesOfFields())
            if let search = choice.search { source.searches.keep(search, of: key) }
        }
        return choice
    }

    private func codesOfFields() async -> [FieldID: WordSearch.Codes] {
        var counter = self
        var shortLists: [DatasetID: WordSearch.Codes] = [:]
        var codes: [FieldID: WordSearch.Codes] = [:]
        for field in dataset.fields {
            guard let list = dataset.codeLists[field.id] else { continue }
            if shortLists[list.id] == nil { shortLists[list.id] = await allCodes(of: list) }
            if let all = shortLists[list.id], all.isComplete {
                codes[field.id] = all
            } else {
                codes[field.id] = await usedCodes(of: list, by: await counter.counts(of: field, RecordChoice()))
            }
        }
        return codes
    }

    /// The whole list. It is incomplete, and empty, if it is long or cannot be read.
    private func allCodes(of list: PublishedDataset) async -> WordSearch.Codes {
        let limit = Limits.webShortListCodes + 1
        guard list.figures?.records ?? 0 < UInt64(limit) else { return WordSearch.Codes() }
        var batches = CallerScan(
            caller: caller, dataset: list.id, selection: Selection(), limit: limit, batchRecords: limit,
            options: options(fields: list.nameFields(in: language).sorted()))
        var records: [Record] = []
        do {
            while let rows = try await batches.next() {
                records += try rows.map { try Record(decoding: $0.record, key: $0.key) }
            }
        } catch { return WordSearch.Codes() }
        guard records.count < limit else { return WordSearch.Codes() }
        return WordSearch.Codes(names: searchedNames(records, of: list), isComplete: true)
    }

    /// The codes that the dataset has. Those of a whole national list would not fit into a filter.
    /// They come from a cached count, so a newly used code is not found by its name until that count is renewed.
    private func usedCodes(of list: PublishedDataset, by counts: FieldCounts) async -> WordSearch.Codes {
        let used = counts.values.map { Array($0.utf8) }.filter { (1...Limits.recordKeyBytes).contains($0.count) }
        let keys = Array(used.prefix(Limits.webSearchedCodes))
        let isComplete = counts.tally.isComplete && keys.count == used.count
        guard !keys.isEmpty else { return WordSearch.Codes(isComplete: isComplete) }
        let options = options(fields: list.nameFields(in: language).sorted())
        func read() async throws(KhoError) -> [Record] {
            try await caller.client.multiGet(keys, from: list.id, options).value.compactMap { $0 }
        }
        do throws(KhoError) {
            let records =
                if let gate = caller.gate { try await gate.pass(hasBegun: false, read) } else { try await read() }
            return WordSearch.Codes(names: searchedNames(records, of: list), isComplete: isComplete)
        } catch { return WordSearch.Codes() }
    }

    /// The whole names by code. An English page finds the Vietnamese ones too. No page shows a retired code's own name.
    private func searchedNames(_ records: [Record], of list: PublishedDataset) -> [String: String] {
        let fields = list.nameFields(in: language)
        var names: [String: String] = [:]
        for record in records {
            let code = String(decoding: record.key, as: UTF8.self)
            guard list.successors.current(of: code) == code else { continue }
            names[code] = fields.map { Readable.value(record[$0], in: language) }.joined(separator: " ")
        }
        return names
    }
}
