import Access
import Catalogue
import Core
import Disclosures
import Records

/// What the lines of one access plan have in common, computed once. Owned by one event loop.
///
/// A plan never changes: other rights or names make another plan. So nothing here can be out of date but `allowances`.
final class LoggedPlan {
    /// All that a head depends on, beside the plan.
    struct HeadKey: Equatable {
        enum Kind: Equatable {
            case asked, read, notFound
            /// A second `asked` line, with the only record of a count. It has no `right`, so nothing charges it.
            case matched
            /// A `read` line that stands for the `asked` line with these fields too.
            case lookup(asked: FieldMask)
        }

        let kind: Kind
        let operation: LoggedRead.Operation
        let fields: FieldMask
        /// Indices of the plan's grants.
        let rights: [Int]
        let gateway: String
    }

    /// A rendered head, with the event loop's notes on it.
    /// A head is the members of a line from `principal` to `askedFields`.
    final class Head {
        let key: HeadKey
        let text: LineHead
        /// The accounts of its agreements without a limit.
        let unlimited: [Int]
        /// The last line with this head, and the turn that made it.
        @exclusivity(unchecked) var last: (turn: UInt64, line: DisclosureBatch.Line)?

        init(key: HeadKey, text: LineHead, unlimited: [Int]) {
            (self.key, self.text, self.unlimited) = (key, text, unlimited)
        }
    }

    let plan: AccessPlan
    let personal: PersonalData
    /// By grant, the account of its agreement in `DailyCharges`.
    let accounts: [Int?]
    @exclusivity(unchecked) var heads: [Head] = []
    /// The last result of `DailyLimits.allowances`, and the number of its version, from 1 on.
    @exclusivity(unchecked) var allowances: (version: UInt64, records: [DailyLimits.Allowance?]) = (0, [])
    private let rights: (get: [Int], scan: [Int], count: [Int])

    init(_ plan: AccessPlan, personal: PersonalData, charges: DailyCharges) {
        (self.plan, self.personal) = (plan, personal)
        accounts = personal.rights.map { $0.account.map(charges.account) }
        rights = (plan.rightIndices(for: .get), plan.rightIndices(for: .scan), plan.rightIndices(for: .count))
    }

    /// `AccessPlan.rightIndices` for GET, SCAN or COUNT.
    func rights(for action: Actions) -> [Int] {
        action == .get ? rights.get : action == .scan ? rights.scan : rights.count
    }

    /// Renders a head.
    func makeHead(_ key: HeadKey) -> Head {
        let rights: [PersonalData.Right] = key.rights.map { personal.rights[$0] }
        let isAsked: Bool = key.kind == .asked || key.kind == .matched
        var line = DisclosureLine(isAsked ? .asked : .read, principal: plan.usageKey.principal)
        (line.gateway, line.dataset, line.operation) = (key.gateway, plan.usageKey.dataset, key.operation.name)
        line.fields = names(of: key.fields)
        if case let .lookup(asked) = key.kind { line.askedFields = names(of: asked) }
        line.assume(purposes: rights.map(\.purpose))
        line.isNotFound = key.kind == .notFound
        guard key.kind != .matched else { return Head(key: key, text: LineHead(of: line), unlimited: []) }
        line.right = rights.map { $0.account.map(DisclosureLine.right(ofAgreement:)) ?? DisclosureLine.ownerRight }
        let unlimited: [Int] = key.rights.compactMap { personal.rights[$0].recordsADay == nil ? accounts[$0] : nil }
        return Head(key: key, text: LineHead(of: line), unlimited: unlimited)
    }

    private func names(of fields: FieldMask) -> [String] {
        plan.schema.fields.compactMap { fields.contains($0.id) ? $0.name : nil }
    }
}
