import Catalogue
import Core
import Records

/// The question whether a record has these values. **A security boundary**: it names exactly the fields of an agreement
/// with `match`, so that none can be guessed alone. The dataset's owner may name any.
package struct MatchQuestion {
    /// A value as it is compared.
    private enum Compared: Equatable {
        case text(LooseText)
        case other(Value)

        /// A retired code counts as its successor, and null as an empty text.
        init(_ value: Value, _ successors: CodeSuccessors?) {
            switch value {
            case .null, .list([]): self = .text(LooseText(""))
            case .string(let text): self = .text(LooseText(successors?.current(of: text) ?? text))
            default: self = .other(value)
            }
        }
    }

    /// `get` for the owner, and otherwise `match`.
    package let action: Actions
    /// The indices of the plan's grants that allow it.
    package let grants: [Int]
    /// The fields that it names, in the dataset's order.
    package let fields: [FieldDefinition]
    private let values: [(asked: Value, successors: CodeSuccessors?)]

    /// The failure depends on no record, and repeats no value.
    ///
    /// - Parameter given: names of fields, each with a value as text. An empty text is null.
    package init(
        _ given: [(name: String, text: String)], about dataset: Dataset, through plan: AccessPlan
    ) throws(Query.Failure) {
        let named = given.compactMap { pair in dataset.schema.field(named: pair.name).map { ($0, pair.text) } }
            .sorted { $0.0.id < $1.0.id }
        let mask = FieldMask(named.map(\.0.id))
        let matching = plan.grants.indices.filter { plan.grants[$0].actions.contains(.match) }
        action = plan.isOwner ? .get : .match
        grants =
            plan.isOwner
            ? plan.grants.indices.filter { plan.grants[$0].source == .owner }
            : matching.filter { plan.grants[$0].fields == mask }
        guard !grants.isEmpty, !given.isEmpty, mask.count == given.count else {
            var lists: [String] = []
            for list in matching.map({ dataset.names(of: plan.grants[$0].fields) }) where !lists.contains(list) {
                lists.append(list)
            }
            let wanted =
                plan.isOwner ? "fields of the dataset" : "exactly these fields: " + lists.joined(separator: "; or ")
            throw Query.Failure(message: "a question gives one value each for " + wanted)
        }
        fields = named.map(\.0)
        values = try named.map { field, text throws(Query.Failure) in
            let successors = plan.successors.first { $0.field == field.id }?.codes
            let trimmed = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            guard !trimmed.isEmpty else { return (.null, successors) }
            do throws(ValueTextError) {
                return (try Value(text: trimmed, kind: field.kind, scale: field.scale), successors)
            } catch { throw Query.Failure(message: "\(field.name): \(error.message)") }
        }
    }

    /// Whether the record has all values, and one of these grants covers it.
    package func isAnswered(by record: borrowing MaskedRecord, under chosen: [Int]) -> Bool {
        let isCovered = record.isCovered(byOneOf: chosen)
        return equals(record.storedValues(of: fields)) && isCovered
    }

    /// The answer where no record is shown. It compares as much as a wrong value would.
    package func isAnsweredByNothing() -> Bool { equals(values.map(\.asked)) && values.isEmpty }

    /// It goes on after a difference, so that its time does not tell which field differs.
    @inline(never)
    private func equals(_ stored: [Value]) -> Bool {
        zip(values, stored).count { Compared($0.asked, $0.successors) != Compared($1, $0.successors) } == 0
    }

    /// Whether the other grants give the same answer as all would, whatever the record is.
    package func isAnswered(by others: [Int], without missing: [Int], in plan: AccessPlan) -> Bool {
        missing.allSatisfy { index in
            others.contains {
                plan.grants[$0].condition == nil || plan.grants[$0].condition == plan.grants[index].condition
            }
        }
    }
}

extension MaskedRecord {
    fileprivate func isCovered(byOneOf grants: [Int]) -> Bool {
        for index in grants where plan.holds(plan.grants[index], for: record) { return true }
        return false
    }

    fileprivate func storedValues(of fields: [FieldDefinition]) -> [Value] {
        var values: [Value] = []
        for field in fields { values.append((try? record.value(of: field.id)) ?? .null) }
        return values
    }
}
