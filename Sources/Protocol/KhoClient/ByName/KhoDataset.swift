/// A dataset by its code, with texts for keys and names for fields. Making one asks no node.
///
/// The client keeps the dataset's description and renews it when the catalogue changes, so no value is returned under a
/// name that its field has lost. Keys, texts and filters are sent in Unicode's form NFC.
///
/// A dataset that the caller does not see is the error `DENIED`, and such a field is `KhoError.invalid`. Both name it.
public struct KhoDataset: Sendable {
    let client: KhoClient
    /// The dataset's code in the catalogue.
    public let code: String
    /// How fresh the answers to reads must be.
    public var consistency: Consistency
    /// The end user and the purpose, for the disclosure log.
    public var context: RequestContext
    /// How long a call may last, instead of the settings' deadline; of a scan or a count, each step.
    public var deadline: Duration?

    /// The record of this key; nil if there is none, or the caller may not see it. Without `fields` it has every field
    /// that the caller sees.
    public func get(_ key: String, fields: [String]? = nil) async throws(KhoError) -> KhoRecord? {
        let end = client.deadline(deadline)
        return try await read(by: end, naming: fields) { known throws(KhoError) in
            let columns = try known.definitions(of: fields)
            let options = readOptions(fields == nil ? nil : columns, end.timeLeft)
            let reply = try await client.get(key.composedBytes, from: known.id, options)
            try known.refusePaused(fields)
            let record = reply.value.map { KhoRecord($0, columns, disclosure: reply.info.disclosure) }
            return KhoReply(value: record, info: reply.info)
        }
    }

    /// The records of any number of keys, in their order. Up to 1,024 that fit a frame are of one moment.
    public func getMany(_ keys: [String], fields: [String]? = nil) async throws(KhoError) -> [KhoRecord?] {
        let end = client.deadline(deadline)
        var records: [KhoRecord?] = []
        while records.count < keys.count {
            let part = keys[records.count...].prefix(Limits.multigetKeys).map(\.composedBytes)
            let found: [KhoRecord?] = try await read(by: end, naming: fields) { known throws(KhoError) in
                let columns = try known.definitions(of: fields)
                let options = readOptions(fields == nil ? nil : columns, end.timeLeft)
                let reply = try await client.recordsBytes(part, from: known.id, options)
                try known.refusePaused(fields)
                var found: [KhoRecord?] = []
                for (key, bytes) in zip(part, reply.value) {
                    if let bytes {
                        let record = try Record.answered(bytes, key: key)
                        found.append(KhoRecord(record, columns, disclosure: reply.info.disclosure))
                    } else {
                        found.append(nil)
                    }
                }
                return KhoReply(value: found, info: reply.info)
            }
            records += found
        }
        return records
    }

    /// The number of the records that the caller sees, whose key begins with `prefix`, is at least `from` and is below
    /// `to`, and for which `filter` is true: a condition as in SQL, such as `district = '220' AND capital > 0`.
    public func count(
        prefix: String = "", from: String = "", to: String? = nil, where filter: String = ""
    ) async throws(KhoError) -> Int {
        let selection = Selection(composing: prefix, from, to, filter)
        return try await read(by: nil) { known throws(KhoError) in
            let reply = try await client.count(known.id, selection, readOptions(nil, deadline))
            return KhoReply(value: Int(clamping: reply.value), info: reply.info)
        }
    }

    /// `count` for each value of a field: a `bool`, or one with a code list that the caller sees. The groups ascend by
    /// value, null first. Records that withhold the field form the last group, whose value is `.withheld`. With
    /// the right to scan, any `string`, `int64` or `date` that is not personal will do too, up to 1,000 values.
    public func countBy(
        _ field: String, prefix: String = "", from: String = "", to: String? = nil, where filter: String = ""
    ) async throws(KhoError) -> [KhoGroup] {
        let selection = Selection(composing: prefix, from, to, filter)
        return try await read(by: nil) { known throws(KhoError) in
            try await client.countBy(field, in: known.id, selection, readOptions(nil, deadline))
        }
    }

    /// The records that `count` counts, in the order of their keys, read as they are asked for.
    ///
    /// - Parameter order: one column in place of the key, as `licence_date DESC` or `vi(owner)`. Over 100,000
    ///   records need an index (`KhoError.isNoIndex`). Null is lowest. Records that withhold the field come last.
    public func scan(
        prefix: String = "", from: String = "", to: String? = nil, where filter: String = "", order: String = "",
        limit: Int? = nil, fields: [String]? = nil
    ) -> KhoRecords {
        let selection = Selection(composing: prefix, from, to, filter)
        return KhoRecords(dataset: self, selection: selection, order: order, limit: limit, fields: fields)
    }

    /// Asks by the kept description, and again by a new one if the answer is of a catalogue with other names.
    ///
    /// - Parameter end: nil gives each description a deadline of its own.
    func read<Found: Sendable>(
        by end: MonotonicTime?, naming fields: [String]? = nil,
        describesAgainIf isDoubtful: (Found) -> Bool = { _ in false },
        _ ask: (DatasetDescription) async throws(KhoError) -> KhoReply<Found>
    ) async throws(KhoError) -> Found {
        var known = try await client.keptDescription(
            code, consistency, by: end ?? client.deadline(deadline), context: context)
        while true {
            let outcome: Result<Found, KhoError>
            do throws(KhoError) {
                let reply = try await ask(known)
                if known.isCurrent(for: reply.info), !isDoubtful(reply.value) { return reply.value }
                outcome = .success(reply.value)
            } catch {
                guard error.mayComeFromOldNames else { throw error }
                outcome = .failure(error)
            }
            let newer = try await client.renewedDescription(
                code, consistency, by: end ?? client.deadline(deadline), missing: known.missing(among: fields),
                context: context)
            if newer.isLike(known) { return try outcome.get() }
            known = newer
        }
    }

    func readOptions(_ columns: [FieldDefinition]?, _ deadline: Duration?) -> ReadOptions {
        ReadOptions(fields: columns?.map(\.id), consistency: consistency, context: context, deadline: deadline)
    }
}

extension KhoClient {
    /// The dataset of this code, read and written by names for this client's caller.
    public func dataset(
        _ code: String, consistency: Consistency = .linearizable, context: RequestContext = RequestContext(),
        deadline: Duration? = nil
    ) -> KhoDataset {
        KhoDataset(client: self, code: code, consistency: consistency, context: context, deadline: deadline)
    }

    /// The text as a literal of a filter, so that it stays one value: `"name = " + KhoClient.quote(typed)`.
    public static func quote(_ text: String) -> String {
        // By bytes: a quotation mark before a combining accent is part of another `Character`.
        let mark = UInt8(ascii: "'")
        return String(
            decoding: [mark] + text.utf8.flatMap { $0 == mark ? [mark, mark] : [$0] } + [mark], as: UTF8.self)
    }
}

extension Selection {
    fileprivate init(composing prefix: String, _ from: String, _ to: String?, _ filter: String) {
        self.init(
            prefix: prefix.composedBytes, from: from.composedBytes, to: to?.composedBytes, filter: filter.composed)
    }
}
