import Core
import Localization
import Synchronization

/// The searches of recent first pages, for the pages after them. A page token holds for one filter only, and the names
/// of codes that a request can read may differ from those of the request before.
///
/// After a search has expired, the names are read again. If they differ, the link to the next page is no longer valid.
final class KeptSearches: Sendable {
    struct Key: Hashable, Sendable {
        let dataset: DatasetID
        /// The policy index: no search outlives a change of rights.
        let policy: LogIndex
        let language: Language
        /// The query string of the first page.
        let query: String
    }

    private struct Entry {
        let search: WordSearch
        let keptUntil: MonotonicTime
    }

    private let entries = Mutex<[Key: Entry]>([:])

    func search(of key: Key, now: MonotonicTime = .now()) -> WordSearch? {
        entries.withLock { $0[key].flatMap { now < $0.keptUntil ? $0.search : nil } }
    }

    /// The oldest one is evicted.
    func keep(_ search: WordSearch, of key: Key, now: MonotonicTime = .now()) {
        entries.withLock { entries in
            entries[key] = Entry(search: search, keptUntil: now.adding(milliseconds: Limits.webKeptSearchMilliseconds))
            guard entries.count > Limits.webKeptSearches,
                let oldest = entries.min(by: { $0.value.keptUntil < $1.value.keptUntil })
            else { return }
            entries[oldest.key] = nil
        }
    }
}
