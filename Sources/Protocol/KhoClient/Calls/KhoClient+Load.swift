import Core
import Records
import Wire

/// The verbs of a load. Its rows are sent by `batch`, with an `ImportMark`.
extension KhoClient {
    /// Begins a load, and returns its number. Nil if the cluster takes none from this writer: before level 8, or where
    /// each of its duplicates must be logged.
    package func beginLoad(of dataset: DatasetID, readmitting keys: [[UInt8]] = [], deadline limit: Duration? = nil)
        async throws(KhoError) -> LogIndex?
    {
        do throws(KhoError) {
            return try await send(.begin(readmitting: keys), LogIndex(0), dataset, limit, .always)
                .decoded(as: Written.self, .written).index
        } catch {
            guard case .node(let refusal) = error, refusal.code == .unknownOpcode || refusal.code == .unsupported else {
                throw error
            }
            return nil
        }
    }

    /// Returns the log index of the commit. After `outcomeUnknown`, `status` tells whether it has happened.
    @discardableResult
    package func commitLoad(
        _ load: LogIndex, of dataset: DatasetID, _ commit: LoadVerb.Commit, deadline limit: Duration? = nil
    )
        async throws(KhoError) -> LogIndex
    {
        do throws(KhoError) {
            return try await send(.commit(commit), load, dataset, limit, .sameSequence).decoded(
                as: Written.self, .written
            ).index
        } catch {
            if case .brokenAnswer = error { throw .outcomeUnknown }
            throw error
        }
    }

    /// Ends a load unless it is committed.
    package func abortLoad(_ load: LogIndex, of dataset: DatasetID, deadline limit: Duration? = nil)
        async throws(KhoError)
    {
        _ = try await send(.abort, load, dataset, limit, .always)
    }

    /// How far a load is, with a page of its rejects once it is done.
    package func status(
        ofLoad load: LogIndex, of dataset: DatasetID, firstReject: UInt32 = 0, deadline limit: Duration? = nil
    ) async throws(KhoError) -> LoadStatus {
        try await send(.status(firstReject: firstReject), load, dataset, limit, .always).decoded(
            as: LoadStatus.self, .loaded)
    }

    private func send(
        _ verb: LoadVerb, _ load: LogIndex, _ dataset: DatasetID, _ limit: Duration?, _ repeatability: Repeatability
    )
        async throws(KhoError) -> Answer
    {
        var attempt = Attempt(deadline: deadline(limit), repeatability)
        return try await requester.call(.load, &attempt) { handle in
            LoadRequest(preamble: RequestPreamble(handle: handle, dataset: dataset), load: load, verb: verb).encodedBody
        }
    }
}

extension KhoError {
    /// Whether it is a node's error with the number of this one.
    package func isNode(_ other: WireError) -> Bool {
        if case .node(let error) = self { error.number == other.number } else { false }
    }
}
