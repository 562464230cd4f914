import Core
import Inference
import KhoClient

/// An import's load, from its beginning to its outcome. Owned by the `Importer`.
package struct RunningLoad: Sendable {
    /// The log index of its beginning.
    package let number: LogIndex
    /// What the batches so far add up to.
    var commit: LoadVerb.Commit = LoadVerb.Commit()
    private let client: KhoClient
    private let dataset: DatasetID
    private let timeout: Duration

    /// Nil if the cluster takes the rows only as ordinary batches.
    package init?(of dataset: DatasetID, by client: KhoClient, _ options: ImportOptions) async throws(KhoError) {
        guard
            let number = try await client.beginLoad(
                of: dataset, readmitting: options.readmitted, deadline: options.timeout)
        else { return nil }
        self.number = number
        self.client = client
        self.dataset = dataset
        timeout = options.timeout
    }

    func sendCommit() async throws(KhoError) -> LogIndex {
        try await client.commitLoad(number, of: dataset, commit, deadline: timeout)
    }

    /// Frees the staged rows sooner than their expiry, if the cluster answers at once.
    package func abort() async {
        try? await client.abortLoad(number, of: dataset, deadline: min(timeout, .seconds(2)))
    }

    /// Waits until the committed load is done. It times out if no row is applied for the timeout, and 50 µs more for
    /// each row, in which the nodes build indexes.
    ///
    /// Each question ends the query node's transaction, so it asks rarely while the end is far.
    func end() async throws(KhoError) -> LoadStatus {
        var (applied, since) = (UInt64(0), ContinuousClock.now)
        var pause = Duration.milliseconds(5)
        let begun = since
        while true {
            let status = try await client.status(ofLoad: number, of: dataset, deadline: timeout)
            if status.phase == .done { return status }
            guard status.phase == .committed else { throw .brokenAnswer("a committed load is \(status.phase)") }
            if status.applied > applied { (applied, since) = (status.applied, .now) }
            guard .now - since < timeout + .microseconds(50) * Int(clamping: status.rows) else { throw .timedOut }
            let rest = applied == 0 ? .zero : (since - begun) * (Double(status.rows) / Double(applied) - 1)
            do { try await Task.sleep(for: max(pause, min(rest / 2, .seconds(1)))) } catch { throw .cancelled }
            pause = min(pause * 2, .milliseconds(50))
        }
    }

    /// The page of its rejects that begins at this offset.
    func rejects(from first: Int) async throws(KhoError) -> [LoadStatus.Reject] {
        let page = try await client.status(ofLoad: number, of: dataset, firstReject: UInt32(first), deadline: timeout)
            .rejects
        guard !page.isEmpty else { throw .brokenAnswer("a load lacks some of its rejects") }
        return page
    }
}

extension Reject {
    /// The reject of a row that a node has refused.
    ///
    /// - Parameter column: the name of the error's field.
    package init(line: Int, column: String?, refusal error: WireError) {
        if let rule = error.rule {
            self.init(line: line, column: column, rule: .schema(rule), message: rule.text)
        } else if error.number == WireError.erased.number {
            self.init(line: line, rule: .erased, message: error.english)
        } else {
            let message = error.detail.isEmpty ? "KHO-\(error.number): \(error.english)" : error.detail
            self.init(line: line, column: column, rule: .refused, message: message)
        }
    }

    /// The reject of a row that was staged, and that its step has refused.
    package init(_ staged: LoadStatus.Reject, column: String?) {
        self.init(line: Int(staged.line), column: column, refusal: staged.error)
        // The row had passed these checks.
        if [.conflict, .notFound, .denied].contains(staged.error.errorClass) {
            message = "the record was written meanwhile"
        }
    }
}
