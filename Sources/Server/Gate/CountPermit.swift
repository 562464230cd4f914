import Access
import Core
import Store
import Wire

/// The proof that a COUNT has its `asked` line or needs none. No count is sent without it.
package struct CountPermit {
    fileprivate let request: GatedRead.RequestID
    fileprivate let paging: Paging
    fileprivate var receipt: Receipt
}

extension GatedRead {
    /// Admits one step of a count, and logs its query if that names personal data.
    ///
    /// - Parameter earlier: the permit of the request's previous step, so that it is logged and charged once.
    package func admit(
        _ message: Count, _ query: Query, after earlier: CountPermit?, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) -> CountPermit {
        if let earlier, earlier.request != request { throw .error(WireError(.internal)) }
        var permit = CountPermit(request: request, paging: message.paging, receipt: earlier?.receipt ?? Receipt())
        guard plan.personal?.isAsked(by: message.selection, query) == true else { return permit }
        // A field with a value for each record would name a thousand persons for one line and one charge.
        guard !query.groupsByValues else {
            throw .error(
                WireError(
                    .invalidRequest,
                    detail: "a count that selects by personal data groups only by a bool or a code list"
                ))
        }
        if permit.receipt.id == 0, let read = try admit(.count, plan, asked: query.fields, view) {
            try logQuery(permit.paging, query, in: read, view)
            permit.receipt = gate.receipt(of: read)
        }
        return permit
    }

    /// Sends COUNTED. `next` is sealed as its token; nil means that the count is complete. Throws if the
    /// field has too many values.
    package func send(
        _ tally: Tally, permit: CountPermit, next: ReadView.Start?, info: ReplyInfo, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        guard permit.request == request else { throw .error(WireError(.internal)) }
        if tally.hasTooManyValues { throw .error(.tooManyValues) }
        var token: [UInt8] = []
        if let next { token = permit.paging.token(for: next, plan, view) }
        let groups: [Counted.Group] = tally.groups.map { Counted.Group(value: $0.value, records: $0.records) }
        let start: Int = outbox.frames.beginFrame(.counted, stream: stream)
        Counted(info: info, records: tally.records, token: token, groups: groups).encode(into: &outbox.frames)
        try endFrame(at: start, permit.receipt)
    }
}
