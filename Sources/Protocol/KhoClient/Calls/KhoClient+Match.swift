import Core
import Records
import Wire

extension KhoClient {
    /// Asks whether the record has these values, and learns nothing else. A hidden or absent record gives false too.
    ///
    /// The caller needs the action `match`, and must give exactly the fields of its agreement. Texts are compared
    /// without regard to case, spacing and the place of a tone mark. A question that is sent again after a lost answer
    /// counts twice.
    ///
    /// - Parameter values: names of fields, each with a value as text, such as `1990-04-30`. An empty text is null.
    public func match(
        _ key: [UInt8], _ values: [(field: String, text: String)], in dataset: DatasetID,
        _ options: ReadOptions = ReadOptions()
    ) async throws(KhoError) -> KhoReply<Bool> {
        guard (1...Limits.recordKeyBytes).contains(key.count) else {
            throw .invalid("a key has 1 to \(Limits.recordKeyBytes) bytes")
        }
        guard (1...Limits.fieldsPerDataset).contains(values.count) else {
            throw .invalid("a question has 1 to \(Limits.fieldsPerDataset) values")
        }
        for (field, text) in values
        where field.utf8.count > Limits.nameBytes || text.utf8.count > Limits.matchValueBytes {
            throw .invalid("a name has at most \(Limits.nameBytes) bytes, and a value \(Limits.matchValueBytes)")
        }
        let preamble = try options.preamble(dataset)
        let pairs = values.map { Match.Pair($0, $1) }
        var attempt = Attempt(deadline: deadline(options.deadline), .always)
        let answer = try await requester.call(.match, &attempt) { handle in
            Match(preamble: preamble.with(handle: handle), key: key, values: pairs).encodedBody
        }
        let reply = try answer.decoded(as: Matched.self, .matched)
        return KhoReply(value: reply.isYes, info: reply.info)
    }
}
