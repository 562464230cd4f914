extension KhoDataset {
    /// Whether the record has these values. A hidden or absent record gives false too.
    ///
    /// The caller needs the action `match`, and gives exactly the fields of its agreement; the owner gives any. Texts
    /// are compared without regard to case, spacing and the place of a tone mark. The answer is linearizable.
    public func match(_ key: String, _ values: KhoFields) async throws(KhoError) -> Bool {
        try await matchAnswer(key, values).isYes
    }

    /// `match`, with the id under which the disclosure log has the question.
    public func matchAnswer(
        _ key: String, _ values: KhoFields
    ) async throws(KhoError) -> (isYes: Bool, disclosure: UInt64) {
        var texts: [(field: String, text: String)] = []
        for (name, given) in values.sorted(by: { $0.key < $1.key }) {
            texts.append((name, try (given?.khoValue ?? .null).questionText(for: name)))
        }
        let end = client.deadline(deadline)
        var known = try await client.keptDescription(code, .linearizable, by: end, context: context)
        // Unlike `read`, it never repeats an answered question: the node resolves the names, and counts each no.
        while true {
            do throws(KhoError) {
                let options = ReadOptions(context: context, deadline: end.timeLeft)
                let reply = try await client.match(key.composedBytes, texts, in: known.id, options)
                return (reply.value, reply.info.disclosure)
            } catch {
                guard case .node(let refusal) = error, refusal.errorClass == .denied else { throw error }
                let newer = try await client.renewedDescription(code, .linearizable, by: end, context: context)
                guard newer.id != known.id else { throw error }
                known = newer
            }
        }
    }
}
