import Core
import JSON
import KhoClient
import Wire

/// A page of records that was found.
struct RecordPage: Sendable {
    /// The records as a JSON array.
    var records = JSONText(.http, capacity: 4_096)
    var count = 0
    /// The last record's key if there are more behind it.
    var next: String?
}

extension Caller {
    /// Finds a page. What takes longer than `milliseconds` ends with what was found, if that is anything; so does what would
    /// need more memory than a request may.
    func page(
        of code: String, _ query: PageQuery, context: RequestContext, began: MonotonicTime, within milliseconds: Int
    ) async throws(Problem) -> RecordPage {
        let end = began.adding(milliseconds: UInt64(milliseconds))
        return try await consistent(code) { view throws(Problem) in
            let fields = try query.fields.map { names throws(Problem) in try view.fields(named: names) }
            let options = ReadOptions(fields: fields, consistency: self.consistency, context: context)
            let text = RecordText(view, fields: fields)
            // One more than asked for tells whether there is a next page.
            let scan = self.client.scan(
                view.description.id, view.forNode(query.selection), limit: UInt32(query.limit + 1),
                batchRecords: UInt16(query.limit + 1), options)
            var batches = scan.batches.makeAsyncIterator()
            var page = RecordPage()
            var last: [UInt8] = []
            page.records.beginArray()
            search: while true {
                let rows: [ScanBatch.Row]?
                do throws(KhoError) { rows = try await batches.next() } catch {
                    throw view.explained(self.problem(error, view), filter: query.condition)
                }
                guard let rows else { break }
                let policy = batches.info?.policyIndex ?? view.policy
                if policy != view.policy { return (policy, page) }
                for row in rows {
                    if page.count == query.limit || page.records.bytes.count >= Limits.webBodyBytes {
                        page.next = String(decoding: last, as: UTF8.self)
                        break search
                    }
                    try text.append(row.key, row.record, to: &page.records)
                    page.count += 1
                    last = row.key
                }
                guard MonotonicTime.now() >= end else { continue }
                guard page.count > 0 else {
                    throw Problem(
                        .unavailable,
                        detail: "no record was found within the time; narrow the condition or use a prefix")
                }
                page.next = String(decoding: last, as: UTF8.self)
                break
            }
            page.records.endArray()
            return (view.policy, page)
        }.value
    }
}

extension RecordText {
    /// Appends a record that came from the cluster.
    func append(_ key: [UInt8], _ record: [UInt8], to out: inout JSONText) throws(Problem) {
        do throws(RecordError) { try write(key: key.span.bytes, record: record.span.bytes, into: &out) } catch {
            throw Problem(.unavailable, detail: "a record was damaged on its way")
        }
    }
}
