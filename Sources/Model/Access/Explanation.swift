import Catalogue
import Core
import Records

/// Says of each field of a dataset what a principal sees, and why: for administrators.
package enum Explanation {
    /// - Parameter record: the stored record, for what is shown in this one; nil for the dataset as a whole.
    package static func document(
        of plan: AccessPlan, dataset: Dataset, catalogue: Catalogue, record: borrowing RecordView?, key: [UInt8]?
    ) -> Document {
        /// Of a record: which grants cover it. Nil for the dataset as a whole and where there is no record.
        var holding: [Bool]?
        var recordState: Document = key == nil ? .null : "absent"
        switch record {
        case .some(let record):
            var all: [Bool] = []
            for grant in plan.grants { all.append(plan.holds(grant, for: record)) }
            holding = all
            if key != nil { recordState = plan.shows(record) ? "visible" : "hidden" }
        case .none:
            break
        }
        // No request uses `export`.
        let showing = Actions.read.subtracting(.export)
        let rows: [Document] = dataset.schema.fields.map { field in
            var reasons: [String] = []
            var shown = false
            var ever = false
            for (place, grant) in plan.grants.enumerated() where grant.fields.contains(field.id) && !grant.actions.isDisjoint(with: showing) {
                ever = true
                let text = source(of: grant, dataset, catalogue)
                guard let holding else {
                    if grant.condition == nil { shown = true }
                    reasons.append(text)
                    continue
                }
                if holding[place] {
                    shown = true
                    reasons.append(text)
                } else {
                    reasons.append(text + ", which this record does not fulfil")
                }
            }
            if !ever, plan.writable.contains(field.id) {
                let writers = plan.grants.filter { $0.fields.contains(field.id) && $0.actions.contains(.write) }
                reasons = writers.map { source(of: $0, dataset, catalogue) + ", to write it alone" }
            }
            if reasons.isEmpty {
                let matching = plan.grants.filter { $0.fields.contains(field.id) && $0.actions.contains(.match) }
                reasons = matching.map { source(of: $0, dataset, catalogue) + ", to match it alone" }
            }
            if reasons.isEmpty, let pause = pause(of: plan, until: { $0.known.contains(field.id) }) { reasons = [pause] }
            let verdict =
                shown ? "visible"
                : ever ? (holding == nil ? "visible in some records" : "withheld")
                : plan.known.contains(field.id) ? "withheld" : "unknown"
            return [
                "field": .string(field.name), "sensitivity": .string(field.sensitivity.name), "access": .string(verdict),
                "because": .string(reasons.isEmpty ? "nothing grants it" : reasons.joined(separator: "; ")),
            ]
        }
        var warnings = catalogue.principal(plan.principal).map { SelfOpening.warnings(for: $0, dataset: dataset, in: catalogue) } ?? []
        for field in dataset.schema.fields where plan.writable.contains(field.id) && plan.needsProbe.contains(field.id) {
            let lacking: FieldMask = plan.unique.lackingProbe(toWrite: field.id), names = dataset.names(of: lacking)
            warnings.append(
                lacking == FieldMask([field.id])
                    ? "field \(field.name) is unique: without the action probe, the principal can neither update it nor put records"
                    : "field \(field.name) is unique together with others: to update it or put records, the principal needs probe on \(names)")
        }
        if plan.pausing.isOfDataset, let pause = dataset.pauses.last {
            warnings.append("the dataset is paused until \(TimestampText.write(pause.until.milliseconds))")
        }
        return [
            "dataset": .string(dataset.code), "policyIndex": .int(Int64(plan.policyIndex.rawValue)),
            "actions": .array(Actions.names.filter { plan.actions.contains($0.1) }.map { .string($0.0) }), "record": recordState,
            "fields": .array(rows), "notInForce": .array(idleAgreements(plan, dataset, catalogue).map { .string($0) }),
            "warnings": .array(warnings.map { .string($0) }),
        ]
    }

    /// The reason for something that only a pause forbids; nil if no pause does.
    package static func pause(of plan: AccessPlan, until allows: (AccessPlan) -> Bool) -> String? {
        plan.endOfPause(until: allows).map { "sharing is paused until \(TimestampText.write($0.milliseconds))" }
    }

    /// Agreements of the principal that grant nothing now, and why: it may be that one of them was expected to.
    private static func idleAgreements(_ plan: AccessPlan, _ dataset: Dataset, _ catalogue: Catalogue) -> [String] {
        guard let principal = catalogue.principal(plan.principal) else { return [] }
        let inForce = plan.grants.map(\.source), butForDataset = plan.withoutDatasetPause.grants.map(\.source)
        let unpaused = plan.withoutPauses.grants.map(\.source)
        return catalogue.agreements(of: principal, about: dataset.id).filter { !inForce.contains(.agreement(code: $0.code)) }.map { agreement in
            if butForDataset.contains(.agreement(code: agreement.code)) { return "agreement \(agreement.code) grants nothing while the dataset is paused" }
            if unpaused.contains(.agreement(code: agreement.code)), let pause = agreement.pauses.last {
                return "agreement \(agreement.code) is paused until \(TimestampText.write(pause.until.milliseconds))"
            }
            if let held = agreement.membership, agreement.state != catalogue.agreement(agreement.id)?.state {
                let party = "\(held.member) of group \(catalogue.group(held.group)?.code ?? "")"
                return agreement.state == .proposed
                    ? "agreement \(agreement.code) waits for the owner to accept \(party)"
                    : "agreement \(agreement.code) is \(agreement.state.rawValue) for \(party)"
            }
            var text = "agreement \(agreement.code) is \(agreement.state.rawValue)"
            if agreement.state == .approved {
                text += ", but not in force now:"
                if let from = agreement.from { text += " from \(TimestampText.write(from.milliseconds))" }
                if let until = agreement.until { text += " until \(TimestampText.write(until.milliseconds))" }
            }
            return text
        }
    }

    /// Where a grant comes from. With its dataset, also which records it covers.
    package static func source(of grant: AccessPlan.Grant, _ dataset: Dataset?, _ catalogue: Catalogue) -> String {
        var text: String
        switch grant.source {
        case .owner: text = "the dataset's owner"
        case let .datasetClass(sharing): text = "class \(sharing.rawValue)"
        case let .agreement(code):
            let group = catalogue.agreement(code: code).flatMap(catalogue.group(of:))
            text = group.map { "agreement \(code) of group \($0.code)" } ?? "agreement \(code)"
        }
        if let dataset, let condition = grant.condition { text += " where \(condition.text { dataset.schema.field($0)?.name ?? "deleted_\($0)" })" }
        return text
    }
}
