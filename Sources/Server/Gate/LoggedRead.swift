import Access
import Catalogue
import Core
import Records

/// A request that can show personal data, while one turn answers it: what all of its lines have in common. The GETs
/// of a turn that have all this in common share one.
final class LoggedRead {
    enum Operation {
        case get, multiGet, scan, count, watch

        /// As lines have it. It is no raw value, since operations would then be compared as strings.
        var name: String {
            switch self {
            case .get: "GET"
            case .multiGet: "MULTIGET"
            case .scan: "SCAN"
            case .count: "COUNT"
            case .watch: "WATCH"
            }
        }

        var action: Actions {
            switch self {
            case .get, .multiGet: .get
            case .scan, .watch: .scan
            case .count: .count
            }
        }
    }

    let operation: Operation
    /// `operation.action`, which each record asks for.
    let action: Actions
    let attribution: Attribution
    let logged: LoggedPlan
    let plan: AccessPlan
    let personal: PersonalData
    /// The fields that are requested or that filter, order or group name.
    let asked: FieldMask
    let index: LogIndex
    /// By grant: what other processes leave of the agreement's `recordsADay`. Empty if the plan has no limit.
    let allowances: [DailyLimits.Allowance?]
    /// Whether the plan has a limit, and its grants without one would allow the request too.
    let maySpareLimits: Bool
    /// The value of `disclosure` in the answer; 0 before the first line.
    @exclusivity(unchecked) var id: UInt64
    /// A line was added in this turn.
    @exclusivity(unchecked) var hasLines = false
    /// The number of the `asked` line, if this turn has made it.
    @exclusivity(unchecked) var queryLine: Int?
    /// Whether the request's first record may go into that line, which then becomes a lookup's.
    @exclusivity(unchecked) var isLookup: Bool = false
    /// The request's last line, which most records go into too.
    @exclusivity(unchecked) var last: (head: LoggedPlan.Head, line: DisclosureBatch.Line)?

    init(
        _ operation: Operation, by attribution: Attribution, through logged: LoggedPlan, asked: FieldMask,
        index: LogIndex, allowances: [DailyLimits.Allowance?], id: UInt64
    ) {
        (self.operation, action, self.attribution) = (operation, operation.action, attribution)
        (self.logged, plan, personal) = (logged, logged.plan, logged.personal)
        (self.asked, self.index, self.allowances, self.id) = (asked, index, allowances, id)
        maySpareLimits =
            !allowances.isEmpty && logged.plan.allowsWithoutLimit(operation == .watch ? .watch : operation.action)
    }

    /// The end of the pause without which the request would not have met its daily limit.
    var pauseAtLimit: LogTime? { plan.endOfPause(atLimitOf: action, asked: asked) }

    /// Returns a grant's account and allowance; nil if it has no limit. The plan must have one.
    func limit(of grant: Int) -> (account: Int, allowance: DailyLimits.Allowance)? {
        guard let allowance = allowances[grant], let account = logged.accounts[grant] else { return nil }
        return (account, allowance)
    }
}
