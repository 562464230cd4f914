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
        let browser = RecordBrowser(
            site: pages, published: published, catalogue: copy.catalogue, language: language,
            caller: callers.anonymous, queries: openData.queries)
        do throws(Problem) { return try await unpausedPage(path, browser, copy, request) } catch {
            guard error.number == WireError.paused.number else { throw error }
            // The dataset's own page has the pause's end and reason.
            return Self.page(browser.open(published).pages.overview(nil), status: .forbidden)
        }
    }

    private func unpausedPage(
        _ path: [String], _ browser: RecordBrowser<OpenDataPages>, _ copy: OpenDataCopy, _ request: WebRequest
    ) async throws(Problem) -> WebResponse? {
        let (published, language) = (browser.published, browser.language)
        switch (path.first, path.count) {
        case ("records", 1) where published.pause?.hasBegun == true,
            ("values", 2) where published.pause?.hasBegun == true:
            throw Problem(.node(.paused), hasToken: false)
        case (nil, _):
            let page = try await copy.page("\(language.path)/datasets/\(published.code)") { () throws(Problem) in
                var (reader, pages) = browser.open(published)
                guard published.pause?.hasBegun != true else { return pages.overview(nil).bytes }
                do throws(Problem) {
                    let listing = try await reader.listing(
                        RecordChoice(), size: Limits.webShownRecords, hasFilters: false)
                    return pages.overview(listing).bytes
                } catch {
                    // The pause has begun since the copy was taken.
                    guard error.number == WireError.paused.number else { throw error }
                    return pages.overview(nil).bytes
                }
            }
            return Self.document(Self.html, page)
        case ("api", 1): return Self.page(browser.open(published).pages.api)
        default: return try await browser.page(path, request.target.query)
        }
    }
}
