import Core
import JSON
import KhoClient
import Wire

/// A page of records that was found.
struct RecordPage: Sendable {
    /// The records as a JSON array.
    var records = JSONText(.http, capacity: 4_096)
    var count = 0
    /// The `after` of the next page, if there may be one: the last record's key, or under an order the page token.
    var next: String?
    /// The page's first id in the disclosure log; 0 without one.
    var disclosure: UInt64 = 0

    /// Whether the page has as many bytes as a request may hold.
    var isFull: Bool { records.bytes.count >= Limits.webBodyBytes }
}

extension Caller {
    /// Finds a page. What takes longer than `milliseconds` ends with what was found, if that is anything; so does what
    /// would need more memory than a request may, or meets a daily limit.
    ///
    /// An ordered page has whole batches only, since a token goes on after a batch.
    func page(
        of code: String, _ query: PageQuery, context: RequestContext, began: MonotonicTime, within milliseconds: Int
    ) async throws(Problem) -> RecordPage {
        let end = began.adding(milliseconds: UInt64(milliseconds))
        return try await consistent(code, naming: query.fields) { view throws(Problem) in
            let fields = try query.fields.map { names throws(Problem) in try view.fields(named: names) }
            try view.check(order: query.order)
            let isByKey = query.order.isEmpty
            let options = ReadOptions(fields: fields, consistency: self.consistency, context: context)
            let text = RecordText(view, fields: fields)
            // One more than asked for tells whether there is a next page. Only the public never causes a line by it.
            let asked = self.kind == .anonymous && isByKey ? query.limit + 1 : query.limit
            var batches = CallerScan(
                caller: self, dataset: view.description.id, selection: query.selection, order: query.order,
                limit: asked, batchRecords: asked, options: options, token: try query.token(), isSteady: false)
            var page = RecordPage()
            var last: [UInt8] = []
            var goesOn = false
            page.records.beginArray()
            search: while true {
                let rows: [ScanBatch.Row]?
                do throws(KhoError) { rows = try await batches.next() } catch {
                    guard error.isLimitReached, page.count > 0 else {
                        throw view.explained(self.problem(error, view), error, of: query).disclosing(page.disclosure)
                    }
                    goesOn = true
                    break
                }
                guard let rows else { break }
                if page.disclosure == 0 { page.disclosure = batches.info?.disclosure ?? 0 }
                let policy = batches.info?.policyIndex ?? view.policy
                guard try await self.isShown(by: view, policy) else { return (policy, page) }
                for row in rows {
                    if isByKey, page.count == query.limit || page.isFull {
                        goesOn = true
                        break search
                    }
                    try text.append(row.key, row.record, to: &page.records)
                    page.count += 1
                    last = row.key
                }
                if batches.token.isEmpty { break }
                if page.count == asked {
                    // A read past a page that was logged could be logged and charged too: keys may be personal, which
                    // no description says. An empty last page costs less. A sort is not repeated either: a
                    // sorted batch has a token only if records follow.
                    goesOn = true
                    if page.disclosure == 0, !view.maySort(by: query.order) {
                        goesOn = await self.mayHaveMore(
                            view, query.selection, query.order, options, after: last, batches.token, until: end)
                    }
                    break
                }
                guard MonotonicTime.now() >= end || page.isFull && !isByKey else { continue }
                guard page.count > 0 else {
                    throw Problem(
                        .unavailable,
                        detail: "no record was found within the time; narrow the condition or use a prefix"
                    ).disclosing(page.disclosure)
                }
                goesOn = true
                break
            }
            if goesOn { page.next = isByKey ? String(decoding: last, as: UTF8.self) : Base64.encodeURL(batches.token) }
            page.records.endArray()
            return (view.policy, page)
        }.value
    }

    /// Checks for one record after a page that was not logged, so neither its keys nor its filter are personal. Returns
    /// false only if there is none: a failure of this read does not fail the page.
    private func mayHaveMore(
        _ view: DatasetView, _ selection: Selection, _ order: String, _ options: ReadOptions, after last: [UInt8],
        _ token: [UInt8], until end: MonotonicTime
    ) async -> Bool {
        var (selection, options, token) = (selection, options, token)
        // The page's token makes this read no request of its own, but holds for the page's fields alone.
        let personal = view.description.schema.fields.filter { $0.sensitivity >= .personal }
        if personal.contains(where: { options.fields?.contains($0.id) ?? true }) {
            guard order.isEmpty else { return true }
            (selection.from, options.fields, token) = (last + [0], [], [])
        }
        var batches = CallerScan(
            caller: self, dataset: view.description.id, selection: selection, order: order, limit: 1, batchRecords: 1,
            options: options, token: token, hasBegun: true)
        do throws(KhoError) {
            while let rows = try await batches.next() {
                if !rows.isEmpty || MonotonicTime.now() >= end { return true }
            }
            return false
        } catch { return true }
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
