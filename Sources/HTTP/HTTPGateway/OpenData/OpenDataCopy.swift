import AdminWire
import Core
import KhoClient
import NIOCore
import Reports
import Synchronization
import Wire

/// All open datasets as of one moment, with the pages that were made of them.
final class OpenDataCopy: Sendable {
    let catalogue: OpenCatalogue
    /// The published reports; nil until the cluster has once said what it publishes.
    let publication: Publication?
    let takenAt = MonotonicTime.now()
    /// The rendered pages by path. The datasets, publishers and published months bound their number.
    private let pages = Mutex<[String: ByteBuffer]>([:])
    /// What the reports among them lack.
    let doubts: Mutex<[String: Completeness]> = Mutex([:])

    init(_ catalogue: OpenCatalogue, _ publication: Publication?) {
        (self.catalogue, self.publication) = (catalogue, publication)
    }

    /// The page of this path, which is made once.
    func page(_ path: String, _ make: () async throws(Problem) -> [UInt8]) async throws(Problem) -> ByteBuffer {
        if let known = pages.withLock({ $0[path] }) { return known }
        let page = ByteBuffer(bytes: try await make())
        pages.withLock { $0[path] = page }
        return page
    }
}

/// Keeps a copy of what everybody may see. While the cluster cannot be asked it stands in for some time; then there is
/// none, so that what was closed meanwhile does not stay open here.
package final class OpenDataSource: Sendable {
    private struct State {
        var copy: OpenDataCopy?
        /// The task that fetches the next copy.
        var asking: Task<OpenDataCopy?, Never>?
        /// Why there is no copy, if the cluster has said so.
        var refusal: Problem?
        /// The cluster is not asked again before this time.
        var restsUntil = MonotonicTime.now()
    }

    /// Every dataset that everybody sees; throws if the cluster cannot be asked, or is closed.
    package typealias Fetch = @Sendable () async throws -> [DatasetDescription]

    let queries: PageQueries
    /// The source of reports; nil where no report is published.
    let reports: PublishedReports?
    private let fetch: Fetch
    private let state = Mutex(State())

    init(bounds: QueryBounds = QueryBounds(), reports: PublishedReports? = nil, _ fetch: @escaping Fetch) {
        queries = PageQueries(bounds: bounds)
        self.reports = reports
        self.fetch = fetch
    }

    /// A source that asks the cluster.
    convenience init(caller: Caller, bounds: QueryBounds = QueryBounds()) {
        let reports = PublishedReports { method, request async throws(Problem) in
            // Every page waits for the first.
            let limit = method == .published ? Limits.webCopyQuestionMilliseconds : bounds.answerMilliseconds
            do throws(KhoError) {
                return try await caller.client.steward(method, request, deadline: .milliseconds(limit))
            } catch { throw caller.problem(error) }
        }
        self.init(bounds: bounds, reports: reports) {
            let deadline = Duration.milliseconds(Limits.webCopyQuestionMilliseconds)
            let consistency = Consistency.stale(maxAgeMilliseconds: UInt32(Limits.webCopyMilliseconds))
            return try await caller.client.descriptions(consistency: consistency, deadline: deadline)
        }
    }

    /// The current copy. Throws if the cluster cannot be asked, and the last copy is too old.
    func copy() async throws(Problem) -> OpenDataCopy {
        let (known, asking) = state.withLock { state -> (OpenDataCopy?, Task<OpenDataCopy?, Never>?) in
            let now = MonotonicTime.now()
            if let copy = state.copy, now.milliseconds(since: copy.takenAt) < Double(Limits.webCopyFreshMilliseconds) {
                return (copy, nil)
            }
            if state.asking == nil, now >= state.restsUntil { state.asking = Task { await ask() } }
            return (state.copy, state.asking)
        }
        if let known, asking == nil, isUsable(known) { return known }
        if let new = await asking?.value { return new }
        if let refusal = state.withLock({ $0.refusal }) { throw refusal }
        if let known, isUsable(known) { return known }
        throw Problem(.unavailable)
    }

    private func isUsable(_ copy: OpenDataCopy) -> Bool {
        MonotonicTime.now().milliseconds(since: copy.takenAt) < Double(Limits.webCopyMilliseconds)
    }

    private func ask() async -> OpenDataCopy? {
        async let asked = reports == nil ? Publication() : reports?.publication()
        var datasets: [DatasetDescription]?
        var refusal: Problem?
        do { datasets = try await fetch() } catch KhoError.node(let error) where error.number == WireError.closed.number
        {
            refusal = Problem(.node(error), hasToken: false)
        } catch {}
        let publication = await asked
        return state.withLock { state in
            state.asking = nil
            state.refusal = refusal
            if refusal != nil { state.copy = nil }
            guard let datasets else {
                state.restsUntil = MonotonicTime.now().adding(milliseconds: 1_000)
                return nil
            }
            // The last answer may stand in, since the node judges each query for a report.
            let publication = publication ?? state.copy?.publication
            let copy = OpenDataCopy(OpenCatalogue(datasets.compactMap { PublishedDataset($0) }), publication)
            state.copy = copy
            return copy
        }
    }
}
