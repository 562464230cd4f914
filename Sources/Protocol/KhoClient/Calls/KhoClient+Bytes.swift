import Core
import Records
import Wire

/// The answer to GET with the record undecoded, for callers that convert it to another format.
package struct RecordBytes: Sendable {
    /// The applied index, the policy index and the freshness of the answer.
    package let info: ReplyInfo
    /// The whole answer.
    package let body: [UInt8]
    /// The record's range in `body`; nil if there is none, or this principal may not see it.
    package let range: Range<Int>?

    init(body: [UInt8]) throws(KhoError) {
        do throws(DecodingError) {
            (info, range) = try body.reading { reader throws(DecodingError) in
                let info = try ReplyInfo(from: &reader)
                guard try reader.readBool() else { return (info, nil) }
                let count = Int(try reader.readUInt32())
                let start = reader.position
                _ = try reader.readSpan(count)
                return (info, start..<start + count)
            }
        } catch { throw .brokenAnswer("\(error)") }
        self.body = body
    }
}

// Reads whose records stay bytes in the layout of `RecordLayout`. Nobody has compared their checksums yet.
extension KhoClient {
    /// `get` without values.
    package func recordBytes(
        _ key: [UInt8], from dataset: DatasetID, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> RecordBytes {
        try Arguments.check(key: key)
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        let answer = try await requester.call(.get, &attempt) { handle in
            Get(preamble: preamble.with(handle: handle), key: key).encodedBody
        }
        guard answer.opcode == .record else { throw .brokenAnswer("an answer of the kind \(answer.opcode)") }
        return try RecordBytes(body: answer.body)
    }

    /// `multiGet` of at most `Limits.multigetKeys` keys, without values. May have fewer records than keys: ask again
    /// for the rest.
    package func recordsBytes(
        _ keys: [[UInt8]], from dataset: DatasetID, _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<[[UInt8]?]> {
        guard (1...Limits.multigetKeys).contains(keys.count) else {
            throw .invalid("there must be 1 to \(Limits.multigetKeys) keys")
        }
        for key in keys { try Arguments.check(key: key) }
        let preamble = try options.preamble(dataset)
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        let answer = try await requester.call(.multiGet, &attempt) { handle in
            MultiGet(preamble: preamble.with(handle: handle), keys: keys).encodedBody
        }
        let reply = try answer.decoded(as: RecordsReply.self, .records)
        guard (1...keys.count).contains(reply.records.count) else {
            throw .brokenAnswer("\(reply.records.count) records for \(keys.count) keys")
        }
        return KhoReply(value: reply.records, info: reply.info)
    }

    /// A dataset by its number, with the rights under which it was described.
    package func description(
        _ dataset: DatasetID, consistency: Consistency = .linearizable
    ) async throws(KhoError) -> KhoReply<DatasetDescription?> {
        let reply = try await describe("", dataset, after: DatasetID(0), nil, consistency)
        return KhoReply(value: reply.datasets.first, info: reply.info)
    }
}
