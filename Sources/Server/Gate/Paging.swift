import Access
import Catalogue
import Core
import Records
import Store
import Wire

/// What SCAN and COUNT have in common, and what their page tokens are bound to.
package struct Paging {
    let use: PageToken.Use
    let selection: Selection
    let fields: FieldMask?
    /// The order of a scan or the group of a count; empty for none.
    let arrangement: String

    /// Returns where a request with this token begins. Throws `INVALID_TOKEN` unless the token is empty or still good.
    package func start(of token: [UInt8], _ plan: AccessPlan, _ view: borrowing ReadView) throws(ReadRefusal)
        -> ReadView.Start
    {
        if token.isEmpty { return .at(use == .scan && !arrangement.isEmpty ? [] : selection.from) }
        let opened = PageToken(
            token, key: view.catalogue.tokenKey, principal: plan.principal, dataset: plan.dataset, selection: selection,
            fields: fields, arrangement: arrangement)
        guard let opened, (opened.use == .count) == (use == .count) else { throw .error(WireError(.invalidToken)) }
        let rights = opened.rights ^ lastLoad(plan, view)
        guard rights == stamp(of: plan) else {
            throw .error(outdated(pausedUntil: plan.endOfPause { rights == stamp(of: $0) }))
        }
        switch opened.position {
        case let .at(key): return .at(key)
        case let .after(key): return .after(key)
        }
    }

    /// The error for a token of other rights. After `INVALID_TOKEN` clients go on by themselves with the rights that
    /// are left, which they cannot do in an ordered scan.
    private func outdated(pausedUntil end: LogTime?) -> WireError {
        guard let end else { return WireError(.invalidToken) }
        if use == .scan, !arrangement.isEmpty { return .paused(until: end) }
        return WireError(.invalidToken, detail: "sharing is paused until \(TimestampText.write(end.milliseconds))")
    }

    /// Whether the answer may depend on the folding.
    package var mayFold: Bool { Column.mayBeFolded(in: selection.filter) || Column.mayBeFolded(in: arrangement) }

    /// The plan's rights, and its folding where that counts: a position of one folding is none of the other.
    private func stamp(of plan: AccessPlan) -> UInt64 { plan.folding == .two && mayFold ? ~plan.rights : plan.rights }

    /// A count's token ends with the owner's next load: the client would add up parts from before and after it.
    private func lastLoad(_ plan: AccessPlan, _ view: borrowing ReadView) -> UInt64 {
        use == .count ? (try? view.ownersLoad(of: plan.dataset))?.changedAt.rawValue ?? 0 : 0
    }

    func token(for start: ReadView.Start, _ plan: AccessPlan, _ view: borrowing ReadView) -> [UInt8] {
        let position: PageToken.Position =
            switch start {
            case let .at(key): .at(key)
            case let .after(key): .after(key)
            }
        let rights: UInt64 = stamp(of: plan) ^ lastLoad(plan, view)
        let use = use == .scan && !arrangement.isEmpty && start.isAmongWithheld ? .withheld : use
        return PageToken(use: use, principal: plan.principal, dataset: plan.dataset, rights: rights, position: position)
            .sealed(key: view.catalogue.tokenKey, selection: selection, fields: fields, arrangement: arrangement)
    }
}

extension Scan {
    /// What the request's page tokens are bound to.
    package var paging: Paging { Paging(use: .scan, selection: selection, fields: preamble.fields, arrangement: order) }
}

extension Count {
    /// What the request's page tokens are bound to.
    package var paging: Paging { Paging(use: .count, selection: selection, fields: nil, arrangement: group) }
}
