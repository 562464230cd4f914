import Core
import JSON
import KhoClient
import Records

extension WebService {
    /// `GET /v1/datasets/D/records/KEY`
    func record(_ code: String, _ key: String, _ request: WebRequest, _ caller: Caller) async throws(Problem)
        -> WebResponse
    {
        let key = try RecordKey.read(key, "the key")
        let names = try request.parameters(["fields"])["fields"].map(PageQuery.names)
        let context = try request.context()
        let bytes = Array(key.utf8)
        let (view, found) = try await caller.consistent(code, naming: names) { view throws(Problem) in
            let fields = try names.map { names throws(Problem) in try view.fields(named: names) }
            let options = ReadOptions(fields: fields, consistency: caller.consistency, context: context)
            let answer: RecordBytes
            do throws(KhoError) {
                answer = try await caller.client.recordBytes(bytes, from: view.description.id, options)
            } catch { throw caller.problem(error, view) }
            let isShown = try await caller.isShown(by: view, answer.info.policyIndex)
            return (isShown ? view.policy : answer.info.policyIndex, (answer: answer, fields: fields))
        }
        let disclosure = found.answer.info.disclosure
        guard let range = found.answer.range else { throw Problem(.notFound).disclosing(disclosure) }
        let record = found.answer.body.span.bytes.extracting(range)
        var json = JSONText(.http, capacity: 1_024)
        do throws(RecordError) {
            try RecordText(view, fields: found.fields).write(key: bytes.span.bytes, record: record, into: &json)
        } catch { throw Problem(.unavailable, detail: "the record was damaged on its way") }
        var response = WebResponse(type: "application/json", bytes: json.bytes)
        if caller.kind == .token, let version = RecordVersion(record, shownAs: view.description.schema) {
            if request.knows(version.tag) { response = WebResponse(status: .notModified) }
            response.headers.add(name: "ETag", value: version.tag)
        }
        return response.disclosing(disclosure)
    }

    /// `GET /v1/datasets/D/records`
    func records(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let query = try PageQuery(request)
        let page = try await caller.page(
            of: code, query, context: try request.context(), began: request.began, within: timeouts.pageMilliseconds)
        return try WebResponse.json { json in
            json.begin()
            json.name("records")
            json.raw(written: page.records.bytes)
            if let next = page.next { json.member("next", Self.next(request, after: next)) }
            json.end()
        }.disclosing(page.disclosure)
    }

    /// The same query for the next page. It is relative, since proxies have other paths.
    private static func next(_ request: WebRequest, after cursor: String) -> String {
        let kept = request.query.filter { $0.name != "after" }.map {
            "\($0.name)=\(PercentEncoding.encoded($0.value))"
        }
        return "?" + (kept + ["after=\(PercentEncoding.encoded(cursor))"]).joined(separator: "&")
    }
}
