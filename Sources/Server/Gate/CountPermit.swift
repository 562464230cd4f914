import Access
import Core
import Store
import Wire

/// The proof that a COUNT has its `asked` line or needs none. No count is sent without it.
///
/// It is valid only for its own request. Nothing checks that the tally which is sent belongs to the admitted query.
package struct CountPermit {
    fileprivate let request: GatedRead.RequestID
    fileprivate let paging: Paging
    fileprivate var receipt: Receipt
    /// Nil if the count needs no line.
    fileprivate var logged: LoggedCount?

    /// Whether the count is logged. A total of 1 is then sent only after `noteFirst`.
    package var isLogged: Bool { logged != nil }

    /// Takes the first record of a tally, which the log names if no other follows.
    package func noteFirst(_ record: borrowing MaskedRecord, key: RawSpan) {
        let text: String = key.withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
        let person: String? = QuerySubject.person(of: record)
        logged?.first = (text, person)
    }
}

/// What a logged count keeps over its steps.
private final class LoggedCount {
    /// The read of the step at hand.
    var read: LoggedRead
    /// Whom its `asked` line names, whatever the records are.
    var subject: QuerySubject?
    /// The grants of that line; nil once the count has another plan.
    var rights: [Int]?
    /// The first record of its tally.
    var first: (key: String, person: String?)?

    init(_ read: LoggedRead) { self.read = read }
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
        // Any step may end with a line. A refusal that only a total of 1 met would tell that total.
        guard let read = try admit(.count, plan, asked: query.fields, id: permit.receipt.id, view) else {
            return permit
        }
        let logged: LoggedCount = earlier?.logged ?? LoggedCount(read)
        if logged.read.plan !== plan { logged.rights = nil }
        logged.read = read
        permit.logged = logged
        if permit.receipt.id == 0 {
            logged.subject = try logQuery(permit.paging, query, in: read, view)
            logged.rights = gate.batch.rights
            permit.receipt = gate.receipt(of: read)
        }
        return permit
    }

    /// Sends COUNTED, and logs the record of a logged total of 1. Throws if the field has too many values.
    ///
    /// - Parameters:
    ///   - permit: of this step.
    ///   - next: sealed as its token; nil means that the count is complete.
    package func send(
        _ tally: Tally, permit: CountPermit, next: ReadView.Start?, info: ReplyInfo, through plan: AccessPlan,
        _ view: borrowing ReadView
    ) throws(ReadRefusal) {
        guard permit.request == request else { throw .error(WireError(.internal)) }
        if tally.hasTooManyValues { throw .error(.tooManyValues) }
        var receipt: Receipt = permit.receipt
        if let logged = permit.logged, tally.records == 1 {
            guard let first = logged.first else { throw .error(WireError(.internal)) }
            gate.batch.logMatch(
                key: first.key, person: first.person, after: logged.subject,
                by: logged.rights ?? logged.read.logged.rights(for: .count), in: logged.read)
            receipt = gate.receipt(of: logged.read, after: receipt)
        }
        var token: [UInt8] = []
        if let next { token = permit.paging.token(for: next, plan, view) }
        let groups: [Counted.Group] = tally.groups(counting: plan.successors).map { .init(value: $0, records: $1) }
        let start: Int = outbox.frames.beginFrame(.counted, stream: stream)
        Counted(info: info, records: tally.records, token: token, groups: groups).encode(into: &outbox.frames)
        try endFrame(at: start, receipt)
    }
}
