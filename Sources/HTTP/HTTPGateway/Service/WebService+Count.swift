import Core
import JSON
import KhoClient

extension WebService {
    /// `GET` and `POST /v1/datasets/D/count`
    func count(_ code: String, _ request: WebRequest, _ caller: Caller) async throws(Problem) -> WebResponse {
        let query = try PageQuery(request, known: ["where", "prefix", "by"])
        let count = try await caller.count(
            code, query.selection, by: query.group, context: try request.context(),
            until: request.began.adding(milliseconds: UInt64(timeouts.pageMilliseconds)))
        return try WebResponse.json { json in
            json.begin()
            json.member("count", Int(clamping: count.records))
            if !query.group.isEmpty { json.groups(count.groups) }
            json.end()
        }.disclosing(count.disclosure)
    }
}

extension JSONText {
    fileprivate mutating func groups(_ groups: [KhoGroup]) {
        name("groups")
        beginArray()
        for group in groups {
            begin()
            name(group.value == .withheld ? "withheld" : "value")
            switch group.value {
            case .withheld: bool(true)
            case .bool(let value): bool(value)
            case .string(let code): string(code)
            case .int64(let number): int(number)
            case .date(let day): string(day.text)
            default: null()
            }
            member("count", group.records)
            end()
        }
        endArray()
    }
}

extension Caller {
    /// - Parameter group: the name of the field to count by; empty for none.
    func count(
        _ code: String, _ selection: Selection, by group: String = "", context: RequestContext, until end: MonotonicTime
    ) async throws(Problem) -> CountTally {
        let view = try await view(code)
        do throws(Problem) { return try await count(view, selection, group, context, end) } catch {
            guard error.status != .serviceUnavailable else { throw error }
            guard let newer = try await newer(than: view, code) else { throw error }
            return try await count(newer, selection, group, context, end)
        }
    }

    private func count(
        _ view: DatasetView, _ selection: Selection, _ group: String, _ context: RequestContext, _ end: MonotonicTime
    ) async throws(Problem) -> CountTally {
        try view.check(group: group)
        let options = ReadOptions(consistency: consistency, context: context)
        let lacksList: Bool = view.description.schema.field(named: group)?.codeList == nil
        var tally = CountTally()
        repeat {
            do throws(KhoError) {
                let step = try await countStep(
                    view.description.id, selection, group: group, tally.token, options, hasBegun: !tally.token.isEmpty)
                tally.add(step)
                // A node bounds the values of one step only.
                if lacksList, tally.hasTooManyValues { throw KhoError.node(.tooManyValues) }
                if tally.token.isEmpty { return tally }
            } catch {
                guard tally.beginsAnew(after: error) else {
                    var refusal: Problem = view.explained(problem(error, view), filter: selection.filter)
                    if !group.isEmpty, refusal.detail == nil { refusal.detail = error.reason.map { "by: \($0)" } }
                    throw refusal.disclosing(tally.disclosure)
                }
            }
        } while MonotonicTime.now() < end
        throw Problem(.unavailable, detail: "not all was counted within the time; narrow the condition or use a prefix")
            .disclosing(tally.disclosure)
    }
}
