import Core
import JSON
import KhoClient
import Wire

extension WebService {
    /// `GET /v1/datasets/D/changes`: one WATCH.
    func changes(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let query = try ChangesQuery(request)
        guard caller.kind == .token || query.waitMilliseconds == 0 else { throw .anonymousWait }
        let context = try request.context()
        // A WATCH that is repeated under newer rights gets only what is left of the wait.
        let waitEnd = request.began.adding(milliseconds: UInt64(query.waitMilliseconds))
        let (view, found) = try await caller.consistent(code, naming: query.fields) { view throws(Problem) in
            let fields = try query.fields.map { names throws(Problem) in try view.fields(named: names) }
            let options = ReadOptions(fields: fields, context: context)
            let answer: Changes
            do throws(KhoError) {
                answer = try await watch(view.description.id, query, options, until: waitEnd, by: caller.client)
            } catch { throw caller.problem(error, view).ofChanges }
            var isShown: Bool = try await caller.isShown(by: view, answer.info.policyIndex)
            // A pause, a term or a lost history changes the fields without another policy index.
            if answer.begins, answer.info.policyIndex == view.policy {
                isShown = try await caller.freshView(code).description.isLike(view.description)
            }
            return (isShown ? view.policy : view.policy.next, (answer: answer, fields: fields))
        }
        let (answer, text) = (found.answer, RecordText(view, fields: found.fields))
        return try WebResponse.json { json throws(Problem) in
            json.begin()
            json.member("begins", answer.begins)
            if answer.begins, query.fromNow, !query.position.isEmpty { json.member("skipped", true) }
            json.member("whole", answer.isWhole)
            json.member("since", Base64.encodeURL(answer.position))
            json.name("changes")
            json.beginArray()
            for row in answer.rows {
                if let record = row.record {
                    try text.append(row.key, record, to: &json)
                } else {
                    json.begin()
                    json.member("key", String(decoding: row.key, as: UTF8.self))
                    json.member("removed", true)
                    json.end()
                }
            }
            json.endArray()
            json.end()
        }.disclosing(answer.info.disclosure)
    }

    /// A wait that the service's stop ends is asked again without one, so that its caller gets an ordinary answer.
    private func watch(
        _ dataset: DatasetID, _ query: ChangesQuery, _ options: ReadOptions, until end: MonotonicTime,
        by client: KhoClient
    ) async throws(KhoError) -> Changes {
        @Sendable func ask(waiting milliseconds: Int) async -> Result<Changes, KhoError> {
            do throws(KhoError) {
                return .success(
                    try await client.changeBytes(
                        of: dataset, since: query.position, waitMilliseconds: milliseconds, prefix: query.prefix,
                        fromNow: query.fromNow, rows: query.limit, retriesThrottled: false, options))
            } catch { return .failure(error) }
        }
        let now = MonotonicTime.now()
        if now < end {
            let left = Int(end.nanoseconds(since: now) / 1_000_000)
            let result = await waits.run { await ask(waiting: left) }
            guard case .failure(.cancelled) = result, !Task.isCancelled else { return try result.get() }
        }
        return try await ask(waiting: 0).get()
    }
}
