import Core
import Records

/// Turns what a steward has ticked or typed for a field into a comparison. No form writes SQL: `Condition.text` writes
/// every literal.
enum Criterion: CaseIterable {
    /// Ticked codes, or yes and no.
    case among
    /// The beginning of a text.
    case beginning
    /// The bounds of a range of numbers or days, both inclusive.
    case minimum, maximum

    /// The criteria that a form offers for the field; none for bytes and lists.
    static func offered(for field: FieldDefinition) -> [Criterion] {
        switch field.kind {
        case .bool: [.among]
        case .string: [.among, .beginning]
        case .int64, .double, .decimal, .date, .timestamp: [.minimum, .maximum]
        case .bytes, .list: []
        }
    }

    /// The name of the criterion's input in a condition's slot, such as `c0-min`.
    func input(in slot: String) -> String {
        switch self {
        case .among: slot + "-is"
        case .beginning: slot + "-begins"
        case .minimum: slot + "-min"
        case .maximum: slot + "-max"
        }
    }

    /// The comparison; nil if a text is no value of the field. Only `among` takes several texts.
    func node(_ texts: [String], of field: FieldDefinition) -> Condition.Node? {
        let operands: [Condition.Operand] = texts.compactMap { value($0, of: field) }.map { .literal($0) }
        guard let first = operands.first, operands.count == texts.count else { return nil }
        switch self {
        case .among: return operands.count == 1 ? .compare(field.id, .equal, first) : .among(field.id, operands)
        case .beginning: return .startsWith(field.id, first)
        case .minimum: return .compare(field.id, .greaterOrEqual, first)
        case .maximum: return .compare(field.id, .lessOrEqual, first)
        }
    }

    private func value(_ text: String, of field: FieldDefinition) -> Value? {
        switch field.kind {
        case .bool, .string: return try? Value(text: text, kind: field.kind)
        case .int64, .double, .decimal: return Typed.number(text, for: field)
        case .date: return Typed.day(text).map { .date(CalendarDate(day: $0.rawValue)) }
        case .timestamp: return Typed.day(text).map { .timestamp(self == .maximum ? $0.end - 1 : $0.start) }
        case .bytes, .list: return nil
        }
    }
}
