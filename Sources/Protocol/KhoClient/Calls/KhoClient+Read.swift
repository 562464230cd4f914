import Core
import Records
import Wire

extension KhoClient {
    /// The datasets of which this principal sees something.
    public func describe(deadline: Duration? = nil) async throws(KhoError) -> [DatasetDescription] {
        try await descriptions(consistency: .linearizable, deadline: deadline)
    }

    /// The same from a state that may be older.
    package func descriptions(
        consistency: Consistency, deadline: Duration? = nil
    ) async throws(KhoError) -> [DatasetDescription] {
        var all: [DatasetDescription] = []
        while true {
            let part = try await describe("", DatasetID(0), after: all.last?.id ?? DatasetID(0), deadline, consistency)
            all += part.datasets
            // A list that does not get on would never end.
            guard part.more, let last = part.datasets.last, last.id == all.last?.id else { return all }
        }
    }

    /// The dataset of this code as this principal sees it; nil if there is none, or nothing of it is visible.
    public func describe(code: String, deadline: Duration? = nil) async throws(KhoError) -> DatasetDescription? {
        try await describe(code: code, consistency: .linearizable, deadline: deadline)
    }

    /// The same from a state that may be older. With a max age an open dataset is described without a quorum too.
    public func describe(
        code: String, consistency: Consistency, deadline: Duration? = nil
    ) async throws(KhoError) -> DatasetDescription? {
        try await lookUp(code: code, consistency: consistency, deadline: deadline).datasets.first
    }

    /// The whole answer to the same question, which also says if the principal's agreement is out of force.
    package func lookUp(
        code: String, consistency: Consistency = .linearizable, deadline: Duration? = nil,
        missing: MissingRight? = nil, context: RequestContext = RequestContext()
    ) async throws(KhoError) -> Description {
        guard !code.isEmpty, code.utf8.count <= Limits.nameBytes else { throw .invalid("a code has 1 to \(Limits.nameBytes) bytes") }
        return try await describe(
            code, DatasetID(0), after: DatasetID(0), deadline, consistency, missing: missing, context: context)
    }

    /// Has a node log that a call was refused by the description of this dataset. A failure is ignored.
    package func report(_ missing: MissingRight?, in code: String, context: RequestContext? = nil) async {
        guard let missing else { return }
        _ = try? await lookUp(code: code, deadline: .seconds(1), missing: missing, context: context ?? RequestContext())
    }

    /// The dataset of this number, as `describe(code:)` gives that of a code.
    public func describe(_ dataset: DatasetID, deadline: Duration? = nil) async throws(KhoError) -> DatasetDescription? {
        guard dataset != DatasetID(0) else { throw .invalid("no dataset has the number 0") }
        return try await describe("", dataset, after: DatasetID(0), deadline).datasets.first
    }

    /// The dataset's newest description, with its `importTerms` unless the caller is anonymous.
    package func describeForImport(_ dataset: DatasetID, deadline: Duration? = nil) async throws(KhoError) -> DatasetDescription {
        let answer = try await describe("", dataset, after: DatasetID(0), deadline, isForImport: true)
        guard let found = answer.datasets.first else { throw .node(WireError(.denied)) }
        return found
    }

    /// Makes a read that returns nothing, to see whether reads are answered. Returns the node's name. Throws at once if no node can be connected.
    package func probe(_ consistency: Consistency) async throws(KhoError) -> String {
        _ = try await connector.connection(by: deadline(nil))
        _ = try await describe("", DatasetID(0), after: DatasetID(.max), nil, consistency)
        return try await connector.connection(by: deadline(nil)).welcome.node
    }

    /// One DESCRIBE, with the log index of its answer.
    package func describe(
        _ code: String, _ dataset: DatasetID, after: DatasetID, _ deadline: Duration?, _ consistency: Consistency = .linearizable,
        isForImport: Bool = false, missing: MissingRight? = nil, context: RequestContext = RequestContext()
    ) async throws(KhoError) -> Description {
        // The refused call may not have got as far as the check of its context.
        let context = (try? Arguments.check(context)) == nil ? RequestContext() : context
        var attempt = Attempt(deadline: self.deadline(deadline), .always)
        let answer = try await requester.call(.describe, &attempt) { handle in
            let preamble = RequestPreamble(handle: handle, dataset: dataset, consistency: consistency, context: context)
            var request = Describe(preamble: preamble, code: code, after: after)
            (request.isForImport, request.missing) = (isForImport, missing)
            return request.encodedBody
        }
        return try answer.decoded(as: Description.self, .description)
    }

    /// The record of this key; nil if there is none, or this principal may not see it.
    public func get(
        _ key: [UInt8], from dataset: DatasetID, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<Record?> {
        try Arguments.check(key: key)
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        let answer = try await requester.call(.get, &attempt) { handle in
            Get(preamble: preamble.with(handle: handle), key: key).encodedBody
        }
        let reply = try answer.decoded(as: RecordReply.self, .record)
        guard let bytes = reply.record else { return KhoReply(value: nil, info: reply.info) }
        return KhoReply(value: try Record.answered(bytes, key: key), info: reply.info)
    }

    /// The records of these keys, in their order; any number of keys. `info` is the last part's, with the first `disclosure`; more than `Limits.multigetKeys` keys, or large
    /// records, are read in several parts, each of its own moment.
    public func multiGet(
        _ keys: [[UInt8]], from dataset: DatasetID, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<[Record?]> {
        for key in keys { try Arguments.check(key: key) }
        guard !keys.isEmpty else { throw .invalid("there must be a key") }
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        var records: [Record?] = []
        var disclosure: UInt64 = 0
        while true {
            let part = Array(keys[records.count..<min(keys.count, records.count + Limits.multigetKeys)])
            let answer = try await requester.call(.multiGet, &attempt) { handle in
                MultiGet(preamble: preamble.with(handle: handle), keys: part).encodedBody
            }
            var reply = try answer.decoded(as: RecordsReply.self, .records)
            reply.info.keepFirst(&disclosure)
            guard (1...part.count).contains(reply.records.count) else {
                throw .brokenAnswer("\(reply.records.count) records for \(part.count) keys")
            }
            for (key, bytes) in zip(part, reply.records) {
                if let bytes { records.append(try Record.answered(bytes, key: key)) } else { records.append(nil) }
            }
            if records.count == keys.count { return KhoReply(value: records, info: reply.info) }
        }
    }

    /// The selected records in the order of their keys, read as they are asked for. Goes on at another node when the
    /// connection is lost; each batch is of its own moment. The deadline is each batch's.
    ///
    /// - Parameters:
    ///   - order: one column in place of the key, as `licence_date DESC` or `vi(owner)`. Over 100,000 records need
    ///     an index (`KhoError.isNoIndex`). Null is lowest, and records that withhold the field come last. A record
    ///     whose value changes meanwhile may come twice or not at all.
    ///   - limit: records in all; nil for no limit.
    public func scan(
        _ dataset: DatasetID, _ selection: Selection = Selection(), order: String = "", limit: UInt32? = nil,
        batchRecords: UInt16 = 0, _ options: ReadOptions = ReadOptions()
    ) -> KhoScan {
        KhoScan(
            client: self, dataset: dataset, selection: selection, order: order, limit: limit,
            batchRecords: batchRecords, options: options)
    }
}

extension ReplyInfo {
    /// Of a call with several answers, the first id stands for all.
    fileprivate mutating func keepFirst(_ first: inout UInt64) {
        if first == 0 { first = disclosure }
        disclosure = first
    }
}
