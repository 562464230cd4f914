import Core
import JSON
import KhoClient

extension WebService {
    /// `POST /v1/datasets/D/query`: queries that must not be in a URL, since proxies log those.
    func query(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        _ = try request.parameters([])
        let body = try JSONBody(request, known: PageQuery.parameters + ["keys"])
        let context = try request.context()
        if let keys = try body.texts("keys") {
            guard ["where", "prefix", "order", "after", "limit"].allSatisfy({ body[$0] == nil }) else {
                throw .invalid("keys goes with no other member than fields")
            }
            let (records, disclosure) = try await caller.records(
                of: code, keys, fields: try body.texts("fields"), context: context,
                until: request.began.adding(milliseconds: UInt64(timeouts.pageMilliseconds)))
            return try WebResponse.json { json in
                json.begin()
                json.name("records")
                json.raw(written: records.bytes)
                json.end()
            }.disclosing(disclosure)
        }
        let query = try PageQuery(body)
        let page = try await caller.page(
            of: code, query, context: context, began: request.began, within: timeouts.pageMilliseconds)
        return try WebResponse.json { json in
            json.begin()
            json.name("records")
            json.raw(written: page.records.bytes)
            // The same body with this member asks for the next page.
            if let next = page.next { json.member("after", next) }
            json.end()
        }.disclosing(page.disclosure)
    }
}

extension PageQuery {
    init(_ body: JSONBody) throws(Problem) {
        self.init()
        condition = try body.text("where") ?? ""
        prefix = try body.text("prefix") ?? ""
        fields = try body.texts("fields")
        order = try body.text("order") ?? ""
        group = try body.text("by") ?? ""
        after = try body.text("after") ?? ""
        func flag(_ name: String) -> String? { body[name].map { $0.bool.map { String($0) } ?? "" } }
        try setDialect(separator: body.text("separator"), bom: flag("bom"), exact: flag("exact"))
        if let limit = body["limit"] {
            guard let number = limit.whole.flatMap({ Int(exactly: $0) }) else { throw Self.wrongLimit }
            self.limit = number
        }
        try check()
    }
}

extension Caller {
    /// The records of these keys in their order, as a JSON array; without those that do not exist, or that the caller
    /// does not see. So a daily limit refuses them all: a key that was left out would look like one without a record.
    func records(
        of code: String, _ keys: [String], fields names: [String]?, context: RequestContext, until end: MonotonicTime
    ) async throws(Problem) -> (records: JSONText, disclosure: UInt64) {
        guard (1...Limits.multigetKeys).contains(keys.count) else {
            throw .invalid("keys must have 1 to \(Limits.multigetKeys) elements")
        }
        let bytes: [[UInt8]] = try keys.map { key throws(Problem) in Array(try RecordKey.read(key, "each key").utf8) }
        return try await consistent(code, naming: names) { view throws(Problem) in
            let fields = try names.map { names throws(Problem) in try view.fields(named: names) }
            let options = ReadOptions(fields: fields, consistency: self.consistency, context: context)
            let text = RecordText(view, fields: fields)
            var json = JSONText(.http, capacity: 4_096)
            json.beginArray()
            var done = 0
            var disclosure: UInt64 = 0
            while done < bytes.count {
                let reply: KhoReply<[[UInt8]?]>
                do throws(KhoError) {
                    reply = try await self.client.recordsBytes(
                        Array(bytes[done...]), from: view.description.id, options)
                } catch { throw self.problem(error, view).disclosing(disclosure) }
                if disclosure == 0 { disclosure = reply.info.disclosure }
                guard try await self.isShown(by: view, reply.info.policyIndex) else {
                    return (reply.info.policyIndex, (records: json, disclosure: disclosure))
                }
                for (key, record) in zip(bytes[done...], reply.value) {
                    if let record { try text.append(key, record, to: &json) }
                }
                done += reply.value.count
                guard json.bytes.count <= Limits.webBodyBytes else {
                    throw Problem(
                        .tooLarge,
                        detail: "the records have more than \(Limits.webBodyBytes) bytes; ask for fewer keys or fields"
                    ).disclosing(disclosure)
                }
                guard done == bytes.count || MonotonicTime.now() < end else {
                    throw Problem(.unavailable).disclosing(disclosure)
                }
            }
            json.endArray()
            return (view.policy, (records: json, disclosure: disclosure))
        }.value
    }
}
