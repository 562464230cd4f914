import Core
import Wire

/// One answer to "what has changed since". Keys are bytes and records `Record`s in a call by numbers, and texts and
/// `KhoRecord`s in a call by names.
public struct KhoChanges<Key: Sendable, Found: Sendable>: Sendable {
    /// A record that has changed for the caller.
    public struct Row: Sendable {
        /// The record's key.
        public let key: Key
        /// The record as it is now; nil if it was removed, or the caller no longer sees it.
        public let record: Found?
    }

    /// A new copy begins with this answer: what was told before does not count.
    public let begins: Bool
    /// With `fromNow`: the position was no longer good, so any changes since then are never told.
    public let skipped: Bool
    /// The changes, to be applied in their order. A key may come more than once.
    public let rows: [Row]
    /// With these rows the copy is what the caller may see at the applied index of `info`.
    public let isWhole: Bool
    /// The position for the next call. Store it in one transaction with the rows.
    public let position: [UInt8]
    /// The applied index and the policy index of the answer.
    public let info: ReplyInfo

    /// Throws if a record does not fit its checksum.
    fileprivate init(
        _ answer: Changes, to call: WatchCall, key: ([UInt8]) -> Key, record: (Record) -> Found
    ) throws(KhoError) {
        var rows: [Row] = []
        for row in answer.rows {
            var found: Found?
            if let bytes = row.record { found = record(try Record.answered(bytes, key: row.key)) }
            rows.append(Row(key: key(row.key), record: found))
        }
        self.rows = rows
        skipped = answer.begins && call.fromNow && !call.position.isEmpty
        (begins, isWhole, position, info) = (answer.begins, answer.isWhole, answer.position, answer.info)
    }
}

extension KhoDataset {
    /// What has changed for the caller since `position`, which is that of the last answer. With nil, or one that is no
    /// longer good, a new copy begins. The answer is linearizable, whatever `consistency` says.
    ///
    /// - Parameters:
    ///   - wait: how long the call waits while there is nothing to tell, at most 25 s. The deadline begins after it.
    ///     Cancelling the task ends the wait, at the node too.
    ///   - prefix: of the keys. A position holds for the same prefix and `fields` only.
    ///   - fromNow: a new copy gets later changes only, instead of every record first.
    ///   - rows: of the answer at most, up to 4,096; nil for 512.
    public func changes(
        since position: [UInt8]?, wait: Duration = .zero, prefix: String = "", fields: [String]? = nil,
        fromNow: Bool = false, rows: Int? = nil
    ) async throws(KhoError) -> KhoChanges<String, KhoRecord> {
        let call = try WatchCall(
            position ?? [], wait, prefix.composedBytes, fromNow, rows, deadline: client.deadline(deadline))
        // A stale description could be older than the answer.
        var fresh = self
        fresh.consistency = .linearizable
        // A pause, a term or a lost history changes the fields without another policy index.
        let begins: (KhoChanges<String, KhoRecord>) -> Bool = { $0.begins }
        return try await fresh.read(by: call.end, naming: fields, describesAgainIf: begins) {
            known throws(KhoError) in
            let columns = try known.definitions(of: fields)
            let answer = try await client.watch(known.id, call, readOptions(fields == nil ? nil : columns, nil))
            try known.refusePaused(fields)
            let named = try KhoChanges<String, KhoRecord>(
                answer, to: call, key: { String(decoding: $0, as: UTF8.self) },
                record: { KhoRecord($0, columns, disclosure: answer.info.disclosure) })
            return KhoReply(value: named, info: answer.info)
        }
    }
}

extension KhoClient {
    /// `KhoDataset.changes` by numbers. The consistency of `options` is ignored; its deadline begins after the wait.
    public func changes(
        of dataset: DatasetID, since position: [UInt8]?, wait: Duration = .zero, prefix: [UInt8] = [],
        fromNow: Bool = false, rows: Int? = nil, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoChanges<[UInt8], Record> {
        let call = try WatchCall(position ?? [], wait, prefix, fromNow, rows, deadline: deadline(options.deadline))
        return try KhoChanges(try await watch(dataset, call, options), to: call, key: { $0 }, record: { $0 })
    }

    /// `changes` without values. Nobody has compared the records' checksums yet.
    ///
    /// - Parameters:
    ///   - position: of the last answer that was taken in; empty for none.
    ///   - rows: at most so many; 0 leaves it to the node.
    ///   - retriesThrottled: false throws `THROTTLED` at once, for a gateway that passes it on.
    package func changeBytes(
        of dataset: DatasetID, since position: [UInt8], waitMilliseconds: Int = 0, prefix: [UInt8] = [],
        fromNow: Bool = false, rows: Int = 0, retriesThrottled: Bool = true, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> Changes {
        let call = try WatchCall(
            position, .milliseconds(waitMilliseconds), prefix, fromNow, rows == 0 ? nil : rows,
            deadline: deadline(options.deadline))
        return try await watch(dataset, call, options, retriesThrottled: retriesThrottled)
    }

    fileprivate func watch(
        _ dataset: DatasetID, _ call: WatchCall, _ options: ReadOptions, retriesThrottled: Bool = true
    ) async throws(KhoError) -> Changes {
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: call.end, .always)
        attempt.retriesThrottled = retriesThrottled
        let answer = try await requester.call(.watch, &attempt) { handle in
            call.message(preamble.with(handle: handle)).encodedBody
        }
        return try answer.decoded(as: Changes.self, .changes)
    }
}

/// The checked arguments of one call, and the times that all its attempts share.
private struct WatchCall: Sendable {
    let position: [UInt8]
    private let prefix: [UInt8]
    let fromNow: Bool
    private let rows: UInt16
    private let waitEnd: MonotonicTime
    /// The deadline, moved by the wait.
    let end: MonotonicTime

    init(
        _ position: [UInt8], _ wait: Duration, _ prefix: [UInt8], _ fromNow: Bool, _ rows: Int?, deadline: MonotonicTime
    ) throws(KhoError) {
        try Arguments.check(Selection(prefix: prefix))
        guard wait >= .zero, wait <= .milliseconds(Limits.watchWaitMilliseconds) else {
            throw .invalid("a wait is 0 to \(Limits.watchWaitMilliseconds / 1_000) s: call again to wait longer")
        }
        guard (1...Limits.scanBatchRecords).contains(rows ?? 1) else {
            throw .invalid("an answer has 1 to \(Limits.scanBatchRecords) rows")
        }
        guard position.count <= Limits.pageTokenBytes else {
            throw .node(WireError(.invalidToken, detail: "this is not the position of an answer"))
        }
        (self.position, self.prefix, self.fromNow, self.rows) = (position, prefix, fromNow, UInt16(rows ?? 0))
        waitEnd = .after(wait)
        end = deadline.adding(milliseconds: wait.milliseconds)
    }

    /// Asks for the rest of the wait.
    func message(_ preamble: RequestPreamble) -> Watch {
        let left = (waitEnd.nanoseconds(since: .now()) + 999_999) / 1_000_000
        return Watch(
            preamble: preamble, prefix: prefix, fromNow: fromNow, waitMilliseconds: UInt16(clamping: left), rows: rows,
            position: position)
    }
}

extension KhoError {
    /// Whether the dataset does not keep its changes (`NO_CHANGES`). Its owner can set `changes: true`.
    public var isNoChanges: Bool {
        if case .node(let error) = self { error.number == WireError.noChanges.number } else { false }
    }
}
