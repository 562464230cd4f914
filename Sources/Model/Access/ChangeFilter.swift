import Catalogue
import Core
import Records

/// Decides whether a write has changed what a SCAN by a plan shows.
///
/// It needs no old record, only the *deciding fields* before and after the write. It is right for writes that were made
/// while each grant of the plan held (`BrokenRights`): only then do those fields cover the plan's conditions.
package struct ChangeFilter {
    private let plan: AccessPlan
    private let fields: FieldMask
    /// Whether records differ in what they show. If not, `shownByAll` stands for `shown(by:)`.
    package let needsDecidingFields: Bool
    /// The fields that count and that every record shows; nil if no grant shows every record.
    package let shownByAll: FieldMask?

    /// - Parameter fields: those that count; nil for all.
    package init(_ plan: AccessPlan, fields: FieldMask?) {
        (self.plan, self.fields) = (plan, fields ?? .all)
        var (isConditional, shown): (Bool, FieldMask?) = (false, nil)
        for grant in plan.grants where grant.actions.contains(.scan) {
            if grant.condition == nil { shown = grant.fields.union(shown ?? FieldMask()) } else { isConditional = true }
        }
        (needsDecidingFields, shownByAll) = (isConditional, shown?.intersection(fields ?? .all))
    }

    /// The fields that count and that a record with these deciding fields shows; nil if it is hidden.
    package func shown(by deciding: borrowing RecordView) -> FieldMask? {
        plan.mask(of: deciding, for: .scan)?.intersection(fields)
    }

    /// Whether the reader is told of a write.
    ///
    /// - Parameters:
    ///   - before: what the record showed; nil if it was hidden or absent. Likewise `after`.
    ///   - changed: the fields that have another value.
    @inline(__always)
    package static func tells(
        from before: FieldMask?, to after: FieldMask?, changed: @autoclosure () -> FieldMask
    ) -> Bool {
        guard let before, let after else { return before != nil || after != nil }
        return before != after || !changed().intersection(after).isEmpty
    }

    /// The fields that conditions of the dataset's approved agreements name, whatever their terms: a term begins
    /// without an entry of its own. Costs by the number of the dataset's agreements.
    package static func decidingFields(of dataset: Dataset, in catalogue: Catalogue) -> FieldMask {
        var fields = FieldMask()
        for agreement in catalogue.agreements(about: dataset.id) where agreement.state == .approved {
            if let condition = agreement.condition { fields = fields.union(condition.fields) }
        }
        return fields.intersection(dataset.schema.mask)
    }
}
