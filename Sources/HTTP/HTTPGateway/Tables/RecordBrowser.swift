import Core
import KhoClient
import Localization
import NIOHTTP1
import Records

/// Answers one request for a dataset's table, for the values of a field, or for one record.
package struct RecordBrowser<Host: TableSite>: Sendable {
    let site: Host
    let published: PublishedDataset
    /// Has the code lists that the reader sees.
    let catalogue: OpenCatalogue
    let language: Language
    let caller: Caller
    let queries: PageQueries

    /// The page at `path` below the dataset's own; nil where there is none.
    package func page(_ path: [String], _ query: [RequestTarget.Parameter]) async throws(Problem) -> WebResponse? {
        switch (path.first, path.count) {
        case ("record", 1):
            let key = TextRules.normalised(query.first { $0.name == "key" }?.value ?? "")
            guard (1...Limits.recordKeyBytes).contains(key.utf8.count) else { return nil }
            guard let (record, current) = try await open(published).reader.record(key) else {
                return nil
            }
            let (reader, pages) = open(current)
            let back = site.isPublic ? "" : query.first { $0.name == "back" }?.value ?? ""
            return WebService.page(pages.record(record, names: await reader.names(of: [], and: [record]), back: back))
        case ("records", 1), ("values", 2):
            let (reader, pages) = open(published)
            guard let asked = RecordChoice(query, of: reader.dataset, in: language) else {
                return WebService.page(pages.wrongChoice, status: .badRequest)
            }
            if let failure = asked.failure {
                return WebService.page(pages.refused(asked, failure), status: failure == .noWord ? .ok : .badRequest)
            }
            let choice = await reader.withNames(asked)
            if path.count == 1 { return try await records(choice, reader, pages) }
            guard let field = reader.dataset.counted.first(where: { $0.name == path[1] }) else { return nil }
            return await values(of: field, choice, reader, pages)
        default: return nil
        }
    }

    func open(_ published: PublishedDataset) -> (reader: DatasetReader, pages: DatasetPages<Host>) {
        let dataset = BrowsedDataset(published, of: catalogue)
        return (
            DatasetReader(dataset, in: language, as: caller, queries),
            DatasetPages(site: site, dataset: dataset, language: language)
        )
    }

    private func records(
        _ choice: RecordChoice, _ reader: DatasetReader, _ pages: DatasetPages<Host>
    ) async throws(Problem) -> WebResponse {
        var reader = reader
        do throws(Problem) {
            // A count among chosen persons is logged, and uses up a daily limit.
            let hasFilters = !published.isPersonal || choice.text.isEmpty
            let listing = try await reader.listing(choice, size: Limits.webTableRecords, hasFilters: hasFilters)
            return WebService.page(pages.records(listing), isFinal: listing.isCounted && choice.isSearchComplete)
                .stating(choice.completeness(in: Words.of(language)))
        } catch {
            if error.number == ErrorCode.invalidToken.rawValue {
                return WebService.page(pages.pageExpired(choice), status: .badRequest)
            }
            if error.number == WireError.noIndex.number {
                return WebService.page(pages.unsorted(choice), status: .badRequest)
            }
            // A field has gone since the copy was taken.
            guard error.status == .badRequest, error.number != WireError.caseRequired.number else { throw error }
            return WebService.page(pages.wrongChoice, status: .badRequest)
        }
    }

    private func values(
        of field: FieldDefinition, _ choice: RecordChoice, _ reader: DatasetReader, _ pages: DatasetPages<Host>
    ) async -> WebResponse {
        var reader = reader
        let counts = await reader.counts(of: field, choice)
        if counts.tally.isRefused { return WebService.page(pages.uncounted(field, choice), status: .badRequest) }
        let values = Array(counts.values.dropFirst(Int(choice.seen)).prefix(Limits.webListedValues))
        let names = await reader.names(of: choice.filters + values.map { .init(field: field, value: $0) })
        let isFinal: Bool = counts.tally.isComplete && choice.isSearchComplete
        return WebService.page(pages.values(values, of: counts, choice, names: names), isFinal: isFinal)
            .stating(choice.completeness(in: Words.of(language)))
    }
}

extension RecordBrowser {
    /// A browser for a caller with a token. Its pages do not offer to continue a count, so counts get more time.
    package init(
        _ dataset: PublishedDataset, on site: Host, in language: Language, as caller: Caller, _ context: RequestContext,
        _ counts: CallerCounts
    ) async {
        let scope = counts.scope(of: caller.principal, in: dataset)
        var lists: [PublishedDataset] = []
        for id in Set(dataset.schema.fields.compactMap(\.codeList)) {
            if let list = try? await caller.client.describe(id) { lists.append(PublishedDataset(seen: list)) }
        }
        // Nobody has stated a purpose for reading a list of persons.
        lists.removeAll { $0.isPersonal || !$0.actions.contains(.get) }
        let bounds = QueryBounds(scanSteps: 20, countSteps: 512, countMilliseconds: 5_000)
        self.init(
            site: site, published: dataset, catalogue: OpenCatalogue(lists), language: language, caller: caller,
            queries: PageQueries(bounds: bounds, context: context, lasting: counts.kept, scope: scope))
    }
}
