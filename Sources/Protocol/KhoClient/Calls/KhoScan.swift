import Core
import Records
import Wire

/// The records of a scan, batch by batch behind the scenes: the node sends as many as the reader has room for, and the scan goes on at another node
/// when the connection is lost. Leaving the loop early ends the scan at the node.
public struct KhoScan: AsyncSequence, Sendable {
    public typealias Element = Record
    public typealias Failure = KhoError

    let client: KhoClient
    let dataset: DatasetID
    let selection: Selection
    /// Empty: by key.
    let order: String
    let limit: UInt32?
    let batchRecords: UInt16
    let options: ReadOptions
    /// Where it begins, from a batch of the same scan before; empty: at the beginning.
    var token: [UInt8] = []
    /// Each batch is asked for by the token of the one before.
    var keepsRights = false
    /// Where it keeps its rights: the next batch is asked for before the caller wants it.
    var asksAhead = true
    /// Of its frames.
    var flags: UInt16 = 0
    /// Nil if each batch has the newest records.
    var moment: ScanMoment?
    var exceptions: KeyExceptions?

    /// The same scan of one snapshot. Scans that share the value continue each other.
    package func at(_ moment: ScanMoment?) -> KhoScan {
        var scan = self
        scan.moment = moment
        return scan
    }

    /// The same scan without some keys. A node of the last release leaves out none.
    package func except(_ exceptions: KeyExceptions?) -> KhoScan {
        var scan = self
        scan.exceptions = exceptions
        return scan
    }

    /// The same scan for records that go into a file: the statistics of sharing count it as a download.
    public func asDownload(_ isDownload: Bool = true) -> KhoScan {
        var scan = self
        scan.flags = isDownload ? FrameHeader.download : 0
        return scan
    }

    /// A pass over the scan, from its beginning.
    public func makeAsyncIterator() -> Iterator { Iterator(cursor: ScanCursor(self)) }

    /// One pass; belongs to the task that makes it.
    public struct Iterator: AsyncIteratorProtocol {
        fileprivate let cursor: ScanCursor

        /// The next record; nil at the end. Waits for the node where no batch is at hand. Throws what keeps the scan from going on.
        public mutating func next() async throws(KhoError) -> Record? { try await cursor.next(isolation: nil) }

        /// The same on the caller's actor.
        public mutating func next(isolation actor: isolated (any Actor)?) async throws(KhoError) -> Record? {
            try await cursor.next(isolation: actor)
        }

        /// What the node said about the batch of the last record; nil before the first batch.
        public var info: ReplyInfo? { cursor.info }
    }
}

extension KhoScan {
    /// The same records as the nodes sent them, for who needs their bytes alone. Nothing of them is verified yet.
    package var batches: Batches { Batches(scan: self) }

    /// The same after a batch of the same scan, by its token: the only way to go on under an order.
    package func batches(behind token: [UInt8]) -> Batches {
        var scan = self
        scan.token = token
        return Batches(scan: scan)
    }

    /// The same as long as the caller's rights to the dataset are what they were at first; then it fails with `INVALID_TOKEN`. So all
    /// records have the same fields, and a change of rights never looks like missing values. Two batches are in memory.
    ///
    /// - Parameter token: goes on behind a batch of the same scan.
    package func steadyBatches(behind token: [UInt8] = []) -> Batches {
        var scan = self
        scan.token = token
        scan.keepsRights = true
        return Batches(scan: scan)
    }

    /// The same, and the node works on no batch before the caller asks for it.
    package func singleBatches(behind token: [UInt8]) -> Batches {
        var scan = self
        scan.asksAhead = false
        return scan.steadyBatches(behind: token)
    }

    /// A scan's batches. One is empty where the node has looked for a while and found nothing.
    package struct Batches: AsyncSequence, Sendable {
        package typealias Element = [ScanBatch.Row]
        package typealias Failure = KhoError

        fileprivate let scan: KhoScan

        package func makeAsyncIterator() -> Iterator { Iterator(cursor: ScanCursor(scan)) }

        /// One pass; belongs to the task that makes it.
        package struct Iterator: AsyncIteratorProtocol {
            fileprivate let cursor: ScanCursor

            /// What the node said about the last batch; nil before the first.
            package var info: ReplyInfo? { cursor.info }
            /// Goes on behind the last batch; empty at the end.
            package var token: [UInt8] { cursor.token }

            package mutating func next() async throws(KhoError) -> [ScanBatch.Row]? {
                try await cursor.nextBatch(isolation: nil)
            }

            package mutating func next(
                isolation actor: isolated (any Actor)?
            ) async throws(KhoError) -> [ScanBatch.Row]? {
                try await cursor.nextBatch(isolation: actor)
            }
        }
    }
}

/// One pass over a scan. Belongs to the task that iterates.
private final class ScanCursor {
    private let scan: KhoScan
    private var attempt: Attempt
    /// The batch that is being handed out.
    private var rows: [ScanBatch.Row] = []
    private var position = 0
    /// Goes on behind that batch.
    private(set) var token: [UInt8]
    private(set) var info: ReplyInfo?
    /// Records of whole batches so far.
    private var received: UInt64 = 0
    private var isComplete: Bool
    private var stream: Stream?

    private struct Stream {
        let connection: Connection
        let id: UInt64
        let queue: BatchQueue
    }

    init(_ scan: KhoScan) {
        self.scan = scan
        token = scan.token
        attempt = Attempt(deadline: scan.client.deadline(scan.options.deadline), .always)
        isComplete = scan.limit == 0
    }

    deinit {
        if let stream { stream.connection.cancel(stream.id) }
    }

    func next(isolation: isolated (any Actor)?) async throws(KhoError) -> Record? {
        while position == rows.count {
            if isComplete { return nil }
            try await awaitBatch(isolation: isolation)
        }
        let row = rows[position]
        position += 1
        return try Record.answered(row.record, key: row.key)
    }

    /// The next batch as a whole; for a pass that asks for nothing else.
    func nextBatch(isolation: isolated (any Actor)?) async throws(KhoError) -> [ScanBatch.Row]? {
        if isComplete { return nil }
        try await awaitBatch(isolation: isolation)
        position = rows.count
        // The next one comes while the caller looks at this one. If nobody can be asked, the next call says so.
        if scan.keepsRights, scan.asksAhead, !isComplete, stream == nil { _ = try? await open(isolation: isolation) }
        return rows
    }

    private var deadline: MonotonicTime { scan.client.deadline(scan.options.deadline) }

    /// The deadline runs from now: the reader's own time does not count, and no refusal or lost connection renews it.
    private func awaitBatch(isolation: isolated (any Actor)?) async throws(KhoError) {
        attempt.deadline = deadline
        do throws(KhoError) {
            while try await !fetch(isolation: isolation) {}
        } catch { throw error.citing(filter: scan.selection.filter) }
    }

    /// Takes the next batch, or begins anew behind the last one. Whether there was one.
    private func fetch(isolation: isolated (any Actor)?) async throws(KhoError) -> Bool {
        let stream: Stream
        if let open = self.stream { stream = open } else { stream = try await open(isolation: isolation) }
        let event = await withTaskCancellationHandler {
            await stream.queue.next()
        } onCancel: {
            stream.connection.cancel(stream.id)
        }
        switch event {
        case let .batch(body):
            let batch: ScanBatch
            do throws(DecodingError) { batch = try ScanBatch(decoding: body) } catch { throw .brokenAnswer("\(error)") }
            try await scan.moment?.note(batch.info, on: stream.connection, of: scan)
            take(batch, stream)
            return true
        case .end(nil): self.stream = nil
        case let .end(outcome?):
            self.stream = nil
            if case .answer = outcome { throw .brokenAnswer("a scan was answered with something else") }
            if case .error(let error) = outcome, error.number == WireError.momentLost.number, scan.moment?.renew() == true {
                return false
            }
            scan.moment?.leave()
            try await scan.client.requester.recover(from: outcome, on: stream.connection, &attempt)
        }
        return false
    }

    private func open(isolation: isolated (any Actor)?) async throws(KhoError) -> Stream {
        try Arguments.check(scan.selection)
        try Arguments.check(orderOrGroup: scan.order)
        let preamble = try scan.options.preamble(scan.dataset)
        let connection = if let known = scan.moment?.connection { known } else { try await scan.client.requester.connection(&attempt) }
        let credit = scan.keepsRights ? 1 : scan.client.settings.scanCredit
        var request = Scan(
            preamble: preamble.with(handle: connection.handle), selection: scan.selection,
            limit: scan.limit.map { $0 - UInt32(received) } ?? 0,
            batchRecords: scan.batchRecords, credit: credit, token: token, order: scan.order)
        request.moment = scan.moment?.index ?? LogIndex(0)
        request.exceptions = scan.exceptions
        let (id, queue) = connection.scan(
            body: request.encodedBody, flags: scan.flags, for: scan.client.requester.caller, credit: Int(credit),
            deadline: attempt.deadline)
        let opened = Stream(connection: connection, id: id, queue: queue)
        stream = opened
        return opened
    }

    private func take(_ batch: ScanBatch, _ stream: Stream) {
        let room = scan.limit.map { Int($0) - Int(received) } ?? .max
        rows = batch.rows.count <= room ? batch.rows : Array(batch.rows[..<room])
        position = 0
        token = batch.token
        info = batch.info
        received += UInt64(rows.count)
        attempt.succeeded(next: deadline)
        let hasAll = scan.limit.map { received >= $0 } ?? false
        switch batch.progress {
        case .more: if hasAll || scan.keepsRights { stop(stream, isComplete: hasAll) } else { stream.connection.grant(stream.id, batches: 1, deadline: attempt.deadline) }
        case .complete: isComplete = true
        case .paused: isComplete = hasAll
        }
        // The node has ended it, so nothing is left to cancel.
        if isComplete { self.stream = nil }
    }

    /// The node would go on.
    private func stop(_ stream: Stream, isComplete: Bool) {
        self.isComplete = isComplete
        self.stream = nil
        stream.connection.cancel(stream.id)
    }
}
