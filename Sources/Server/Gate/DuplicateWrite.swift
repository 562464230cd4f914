import Access
import Catalogue
import Core
import Disclosures
import Records
import Store
import Wire

/// A write that would have given a record the unique values of another. `DUPLICATE` tells that a value is taken, so it
/// may need an `asked` line (`AccessPlan.probed`).
package struct DuplicateWrite {
    private let command: [UInt8]
    private let opcode: Opcode
    private let rejection: Rejection
    private let writer: PrincipalID
    private let probes: Bool
    private let attribution: Attribution

    /// - Parameters:
    ///   - command: the bytes of its `Command`.
    ///   - probes: whether it set a probed field by the rights under which it was proposed.
    package init(
        command: [UInt8], opcode: Opcode, rejection: Rejection, writer: PrincipalID, probes: Bool,
        attribution: Attribution
    ) {
        (self.command, self.opcode, self.rejection) = (command, opcode, rejection)
        (self.writer, self.probes, self.attribution) = (writer, probes, attribution)
    }

    /// Returns nil if the refusal needs no line, and needed none when the write was proposed.
    func line(_ view: borrowing ReadView) -> DisclosureLine? {
        let catalogue: Catalogue = view.catalogue
        let operation = rejection.refusedOperation(of: command)
        guard let field = rejection.field, let id = rejection.dataset ?? operation?.dataset,
            let dataset = catalogue.dataset(id), let principal = catalogue.principal(writer)
        else { return nil }
        let plan = AccessPlan.compile(for: principal, dataset: dataset, in: catalogue, at: view.state.time)
        guard probes || plan.probed.union(plan.needsProbe).contains(field) else { return nil }
        var line = DisclosureLine(askedBy: plan, attribution, in: dataset.code, opcode, view)
        var purposes: [String] = []
        for account in plan.unique.agreements(tellingOf: field) {
            line.right.append(DisclosureLine.right(ofAgreement: account))
            let code = DisclosureLine.agreement(in: account)
            if let purpose = catalogue.agreement(code: code)?.purpose, !purpose.isEmpty { purposes.append(purpose) }
        }
        // The refusal names one field, and tells of all that are unique together with it.
        let unique: FieldMask = dataset.fieldsUnique(with: FieldMask([field]))
        var values: [String] = []
        for field in dataset.schema.fields where unique.contains(field.id) {
            line.fields.append(field.name)
            if let text = operation?.value(of: field.id)?.text { values.append("\(field.name) = \(text)") }
        }
        if let operation {
            line.selection = [
                .init("key", String(decoding: operation.key, as: UTF8.self)),
                .init("taken", values.joined(separator: ", ")),
            ]
        } else {
            // Only the first attempt had the values, and its node may have stopped before it knew the outcome.
            line.selection = [.init("retry", "with other operations")]
        }
        line.assume(purposes: purposes)
        return line
    }
}
