import Core
import KhoClient
import Records

// A caller's `where`. It is parsed here against the fields that the caller sees, so a hidden field is an unknown one.
// The node still decides: a filter that is wrong is sent as it is, and the node's refusal gets its reason here.
extension DatasetView {
    /// The selection with its filter in the node's grammar. A caller may write times with an offset and decomposed accents.
    func forNode(_ selection: Selection) -> Selection {
        guard !selection.filter.isEmpty else { return selection }
        let text = TextRules.isNFC(selection.filter) ? selection.filter : TextRules.normalised(selection.filter)
        var selection = selection
        if (try? parse(text, literal: nil)) != nil {
            selection.filter = text
        } else if let condition = try? parse(text, literal: Self.literal) {
            selection.filter = condition.text { self.description.schema.field($0)?.name ?? "" }
        }
        return selection
    }

    /// A node's refusal of this filter, with what is wrong and where in the caller's own bytes. Other problems stay as they are.
    func explained(_ problem: Problem, filter: String) -> Problem {
        guard problem.number == ErrorCode.invalidCondition.rawValue else { return problem }
        var problem = problem
        do throws(ConditionError) { _ = try parse(filter, literal: Self.literal) } catch {
            let isKey = error.message == "unknown field \"\(description.keyName)\""
            let reason = isKey ? unknown(field: description.keyName) + ": use prefix, after or keys" : error.message
            problem.detail = "where: \(reason)"
            problem.position = error.position
        }
        return problem
    }

    private func parse(_ text: String, literal: Condition.LiteralReader?) throws(ConditionError) -> Condition {
        let schema = description.schema
        return try Condition.parse(text, allowsAttributes: false, literal: literal) { schema.field(named: $0) }
    }

    private static func literal(_ text: String, _ field: FieldDefinition) -> Value? {
        switch field.kind {
        case .timestamp: FieldValues.time(text).map { .timestamp($0) }
        case .string: try? Value(text: TextRules.normalised(text), kind: .string, scale: 0)
        default: nil
        }
    }
}
