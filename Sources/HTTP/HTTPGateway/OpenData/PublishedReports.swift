import AdminWire
import Core
import KhoClient
import NIOHTTP1
import Synchronization
import Wire

/// What the cluster answers the anonymous caller about its catalogue and its statistics.
///
/// Each answer is asked for once, however many visitors wait for it, and is kept for `Limits.webReportMilliseconds`. A
/// failure is kept for a second.
final class PublishedReports: Sendable {
    /// Calls a method as the anonymous caller.
    typealias Fetch = @Sendable (StewardMethod, Document) async throws(Problem) -> Document

    private struct Kept {
        let answer: Task<Result<Document, Problem>, Never>
        /// When the answer expires; nil while the query is in flight.
        var until: MonotonicTime?
    }

    private let fetch: Fetch
    /// The answers by month; the annex has the empty key.
    private let kept = Mutex<[String: Kept]>([:])

    init(_ fetch: @escaping Fetch) { self.fetch = fetch }

    /// What is published; nil if the cluster cannot be asked. It is not kept here, but with each `OpenDataCopy`.
    func publication() async -> Publication? {
        do throws(Problem) { return try Self.decode(try await fetch(.published, .null)) as Publication } catch {
            // After a refusal nothing is published. An outage says nothing about that.
            return [.serviceUnavailable, .gatewayTimeout, .tooManyRequests].contains(error.status) ? nil : Publication()
        }
    }

    func annex() async throws(Problem) -> Annex {
        try await once("") { [fetch] () async throws(Problem) in
            try await Annex.whole { after async throws(Problem) in
                try Self.decode(try await fetch(.annex, AnnexRequest(agency: nil, after: after).document))
            }.document
        }
    }

    /// - Parameter month: one of `Publication.months`, which bounds what is kept.
    func sharing(_ month: String) async throws(Problem) -> SharingStatistics {
        try await once(month) { [fetch] () async throws(Problem) in
            try await fetch(.sharing, MonthRequest(month: month).document)
        }
    }

    private func once<Answer: AdminValue>(
        _ key: String, _ ask: @escaping @Sendable () async throws(Problem) -> Document
    ) async throws(Problem) -> Answer {
        let answer = kept.withLock { kept in
            let now = MonotonicTime.now()
            kept = kept.filter { $0.value.until.map { now < $0 } ?? true }
            if let known = kept[key] { return known.answer }
            let answer = Task { await self.keep(key, ask) }
            kept[key] = Kept(answer: answer)
            return answer
        }
        return try Self.decode(try await answer.value.get())
    }

    private func keep(_ key: String, _ ask: () async throws(Problem) -> Document) async -> Result<Document, Problem> {
        var until = MonotonicTime.now().adding(milliseconds: Limits.webReportMilliseconds)
        defer { kept.withLock { $0[key]?.until = until } }
        do throws(Problem) { return .success(try await ask()) } catch {
            until = MonotonicTime.now().adding(milliseconds: 1_000)
            return .failure(error)
        }
    }

    private static func decode<Answer: AdminValue>(_ document: Document) throws(Problem) -> Answer {
        do throws(MalformedDocument) { return try Answer(document: document) } catch { throw Problem(.internal) }
    }
}
