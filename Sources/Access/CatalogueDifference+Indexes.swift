import Catalogue
import Core
import Records

extension CatalogueDifference {
    /// A line for each index that is dropped or added. A renamed field changes none.
    mutating func compareIndexes(_ before: Dataset?, _ after: Dataset) {
        if let before {
            for index in before.indexes where !after.indexes.contains(index) {
                let detail = "questions that it serves read the whole dataset, and orders by it are refused"
                lines.append(Line("- index \(before.text(of: index))", detail: detail))
            }
        }
        for index in after.indexes where before?.indexes.contains(index) != true {
            let detail = before == nil ? "" : "it is built in the background; kho index list \(after.code)"
            lines.append(Line("+ index \(after.text(of: index))", detail: detail))
        }
    }

    /// Names the agreements whose consumers can no longer write the fields of a new unique index.
    mutating func nameWritersWithoutProbe(from old: Catalogue, to new: Catalogue, at time: LogTime) {
        guard kind == .dataset, let before = old.dataset(code: code), let after = new.dataset(before.id),
            after.indexes.contains(where: { $0.uniqueColumns > 0 && !before.indexes.contains($0) })
        else { return }
        for agreement in new.agreements where agreement.dataset == after.id && agreement.actions.contains(.write) {
            guard agreement.state == .approved, agreement.until.map({ time < $0 }) ?? true else { continue }
            // One whose term has not begun is stopped from its first day.
            let start = max(time, agreement.from ?? time)
            var stopped = FieldMask.none
            for consumer in new.consumers(of: agreement) {
                let now = AccessPlan.compile(for: consumer, dataset: after, in: new, at: start).needsProbe
                let earlier = AccessPlan.compile(for: consumer, dataset: before, in: old, at: start).needsProbe
                if consumer.active { stopped = stopped.union(now.subtracting(earlier).intersection(agreement.fields)) }
            }
            guard !stopped.isEmpty else { continue }
            let names = stopped.fields.compactMap { after.schema.field($0)?.name }.joined(separator: ", ")
            let detail = "can no longer put records or update \(names); give it the action probe on the unique fields"
            lines.append(Line("~ agreement \(agreement.code)", .stopsWrites, detail: detail))
        }
    }
}

extension Catalogue {
    /// The principals that an agreement is with.
    func consumers(of agreement: Agreement) -> [Principal] {
        switch agreement.consumer {
        case let .principal(id): principal(id).map { [$0] } ?? []
        case let .agency(id): principals.filter { $0.agency == id && $0.role == .consumer }
        }
    }
}
