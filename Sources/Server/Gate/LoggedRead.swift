import Access
import Catalogue
import Core
import Disclosures
import Records
import Wire

/// Through whom, for whom and why a request is made.
package struct Attribution: Hashable {
    let gateway: String
    let signed: RequestContext
    let said: RequestContext

    /// - Parameters:
    ///   - gateway: empty if the certificate's own principal asks.
    ///   - signed: what the caller's token says.
    ///   - said: what the request says.
    package init(gateway: String, signed: RequestContext, said: RequestContext) {
        (self.gateway, self.signed, self.said) = (gateway, signed, said)
    }
}

/// A request that can show personal data, while one turn answers it: what all of its lines have in common. The GETs
/// of a turn that have all this in common share one.
final class LoggedRead {
    enum Operation: String {
        case get = "GET"
        case multiGet = "MULTIGET"
        case scan = "SCAN"
        case count = "COUNT"
        case watch = "WATCH"

        var action: Actions {
            switch self {
            case .get, .multiGet: .get
            case .scan, .watch: .scan
            case .count: .count
            }
        }
    }

    /// Who asks what, and why. GETs share a line only if this is the same.
    struct Origin: Hashable {
        let principal: PrincipalID
        let dataset: DatasetID
        let operation: Operation
        let attribution: Attribution
    }

    let origin: Origin
    /// `origin.operation.action`, which each record asks for.
    let action: Actions
    let plan: AccessPlan
    let personal: PersonalData
    /// The fields that are requested or that filter, order or group name.
    let asked: FieldMask
    let index: LogIndex
    /// By grant: the agreement's `recordsADay`, less what other nodes have marked. Empty if the plan has no limit.
    let allowances: [UInt64?]
    /// The value of `disclosure` in the answer; 0 before the first line.
    @exclusivity(unchecked) var id: UInt64
    /// A line was added in this turn.
    @exclusivity(unchecked) var hasLines = false
    /// The line of the record before, which most records go into too.
    @exclusivity(unchecked) var last: DisclosureBatch.Line?

    init(
        origin: Origin, plan: AccessPlan, personal: PersonalData, asked: FieldMask, index: LogIndex,
        allowances: [UInt64?], id: UInt64
    ) {
        (self.origin, action, self.plan, self.personal) = (origin, origin.operation.action, plan, personal)
        (self.asked, self.index, self.allowances, self.id) = (asked, index, allowances, id)
    }

    /// Whether the plan has a limit, and its grants without one would allow the request too.
    var maySpareLimits: Bool {
        !allowances.isEmpty && plan.allowsWithoutLimit(origin.operation == .watch ? .watch : action)
    }

    /// The end of the pause without which the request would not have met its daily limit.
    var pauseAtLimit: LogTime? { plan.endOfPause(atLimitOf: action, asked: asked) }

    /// Returns a line without keys.
    ///
    /// - Parameter rights: indices of the plan's grants.
    func line(_ event: DisclosureLine.Event, id: UInt64, fields: FieldMask, rights: [Int]) -> DisclosureLine {
        var line = DisclosureLine(event, principal: plan.usageKey.principal)
        (line.id, line.index, line.gateway) = (id, index.rawValue, origin.attribution.gateway)
        (line.dataset, line.operation) = (plan.usageKey.dataset, origin.operation.rawValue)
        line.right = rights.map {
            personal.rights[$0].agreement.map(DisclosureLine.right(ofAgreement:)) ?? DisclosureLine.ownerRight
        }
        line.fields = plan.schema.fields.compactMap { fields.contains($0.id) ? $0.name : nil }
        line.set(signed: origin.attribution.signed, said: origin.attribution.said)
        if line.purpose.isEmpty {
            line.purpose = rights.map { personal.rights[$0].purpose }.filter { !$0.isEmpty }.joined(separator: "; ")
        }
        return line
    }
}

extension DisclosureLine {
    /// Sets for whom and why a request is made: as its token says, or else the request.
    mutating func set(signed token: RequestContext, said: RequestContext) {
        let context = token.completed(by: said)
        (purpose, caseNumber, endUser) = (context.purpose, context.caseNumber, context.endUser)
        if !token.purpose.isEmpty { signed.append("purpose") }
        if !token.caseNumber.isEmpty { signed.append("case") }
        if !token.endUser.isEmpty { signed.append("endUser") }
    }
}
