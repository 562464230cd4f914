import Core
import KhoClient
import Localization
import NIOHTTP1
import Records

extension WebService {
    /// The page at `path` below `/datasets/D`; nil where there is none.
    func page(
        _ path: [String], of published: PublishedDataset, _ copy: OpenDataCopy, _ request: WebRequest,
        in language: Language
    ) async throws(Problem) -> WebResponse? {
        do throws(Problem) { return try await unpausedPage(path, of: published, copy, request, in: language) } catch {
            guard error.number == WireError.paused.number else { throw error }
            // The dataset's own page has the pause's end and reason.
            return Self.page(try await open(published, copy, in: language).pages.overview(nil), status: .forbidden)
        }
    }

    private func unpausedPage(
        _ path: [String], of published: PublishedDataset, _ copy: OpenDataCopy, _ request: WebRequest,
        in language: Language
    ) async throws(Problem) -> WebResponse? {
        switch (path.first, path.count) {
        case ("records", 1) where published.pause?.hasBegun == true,
            ("values", 2) where published.pause?.hasBegun == true:
            throw Problem(.node(.paused), hasToken: false)
        case (nil, _):
            let page = try await copy.page("\(language.path)/datasets/\(published.code)") { () throws(Problem) in
                var (reader, pages) = try await open(published, copy, in: language)
                guard published.pause?.hasBegun != true else { return pages.overview(nil).bytes }
                let all = RecordChoice(of: reader.dataset)
                do throws(Problem) {
                    let listing = try await reader.listing(all, size: Limits.webShownRecords, hasFilters: false)
                    return pages.overview(listing).bytes
                } catch {
                    // The pause has begun since the copy was taken.
                    guard error.number == WireError.paused.number else { throw error }
                    return pages.overview(nil).bytes
                }
            }
            return Self.document(Self.html, page)
        case ("api", 1): return Self.page(try await open(published, copy, in: language).pages.api)
        case ("record", 1):
            let key = TextRules.normalised(request.target.query.first { $0.name == "key" }?.value ?? "")
            guard (1...Limits.recordKeyBytes).contains(key.utf8.count) else { return nil }
            guard let (record, current) = try await open(published, copy, in: language).reader.record(key) else {
                return nil
            }
            let (reader, pages) = try await open(current, copy, in: language)
            return Self.page(pages.record(record, names: await reader.names(of: [], and: [record])))
        case ("records", 1), ("values", 2):
            let (reader, pages) = try await open(published, copy, in: language)
            guard let asked = RecordChoice(request.target.query, of: reader.dataset, in: language) else {
                return Self.page(pages.wrongChoice, status: .badRequest)
            }
            if let failure = asked.failure {
                return Self.page(pages.refused(asked, failure), status: failure == .noWord ? .ok : .badRequest)
            }
            let choice = await reader.withNames(asked)
            if path.count == 1 { return try await records(choice, reader, pages) }
            guard let field = reader.dataset.counted.first(where: { $0.name == path[1] }) else { return nil }
            return await values(of: field, choice, reader, pages)
        default: return nil
        }
    }

    private func open(
        _ published: PublishedDataset, _ copy: OpenDataCopy, in language: Language
    ) async throws(Problem) -> (reader: DatasetReader, pages: DatasetPages) {
        let caller = callers.anonymous
        let features: UInt64
        do throws(KhoError) {
            features = try await caller.client.features(deadline: .milliseconds(openData.bounds.answerMilliseconds))
        } catch { throw caller.problem(error) }
        var dataset = BrowsedDataset(
            published, of: copy.catalogue, canOrderAndGroup: features & Feature.orderAndGroups != 0,
            hasQuestions: features & Feature.questions != 0, hasAlphabet: features & Feature.alphabet != 0)
        dataset.hasWideSearch = features & Feature.wideSearch != 0
        return (
            DatasetReader(dataset, in: language, as: caller, openData),
            DatasetPages(site: pages, dataset: dataset, language: language)
        )
    }

    private func records(
        _ choice: RecordChoice, _ reader: DatasetReader, _ pages: DatasetPages
    ) async throws(Problem) -> WebResponse {
        var reader = reader
        do throws(Problem) {
            let listing = try await reader.listing(choice, size: Limits.webTableRecords, hasFilters: true)
            return Self.page(pages.records(listing), isFinal: listing.isCounted && choice.isSearchComplete)
        } catch {
            if error.number == ErrorCode.invalidToken.rawValue {
                return Self.page(pages.pageExpired(choice), status: .badRequest)
            }
            if error.number == WireError.noIndex.number {
                return Self.page(pages.unsorted(choice), status: .badRequest)
            }
            // A field has gone since the copy was taken.
            guard error.status == .badRequest else { throw error }
            return Self.page(pages.wrongChoice, status: .badRequest)
        }
    }

    private func values(
        of field: FieldDefinition, _ choice: RecordChoice, _ reader: DatasetReader, _ pages: DatasetPages
    ) async -> WebResponse {
        var reader = reader
        let counts = await reader.counts(of: field, choice)
        if counts.tally.isRefused { return Self.page(pages.uncounted(field, choice), status: .badRequest) }
        let values = Array(counts.values.dropFirst(Int(choice.seen)).prefix(Limits.webListedValues))
        let names = await reader.names(of: choice.filters + values.map { .init(field: field, value: $0) })
        let isFinal: Bool = counts.tally.isComplete && choice.isSearchComplete
        return Self.page(pages.values(values, of: counts, choice, names: names), isFinal: isFinal)
    }
}
