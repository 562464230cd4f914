import Core

extension Level {
    /// Whether a write is refused if it gives a field of `keyFrom` another value than its key has.
    package var checksKeyParts: Bool { self >= .eight }
}

/// Compares the fields of a dataset's `keyFrom` with a record's key. It decides entries of the log, so it changes only
/// with the level.
///
/// Each field is compared by itself, so a write is judged by what it gives, and never by a stored value.
package struct KeyRule: Equatable, Sendable {
    /// The parts of the key, in its order; empty if the dataset has no `keyFrom`.
    package let fields: [FieldID]

    package init(fields: [FieldID] = []) { self.fields = fields }

    /// Whether the key has another text in this field's place, or another number of parts. A null and a withheld value
    /// contradict nothing. Neither do lists and bytes, for which an import takes the file's own notation.
    package func isContradicted(by value: Value, in field: FieldID, key: [UInt8]) -> Bool {
        guard let place = fields.firstIndex(of: field), let text = value.text.map({ Array($0.utf8) }) else {
            return false
        }
        if case .list = value { return false }
        if case .bytes = value { return false }
        let parts = fields.count == 1 ? [key] : KeyJoining.parts(of: key)
        guard parts.count == fields.count else { return true }
        guard text.contains(where: { $0 == 0x09 || $0 == 0x0A || $0 == 0x0D }) else { return parts[place] != text }
        // An import puts such a text on one line in the key.
        return parts[place].filter { $0 > 0x20 } != text.filter { $0 > 0x20 }
    }

    /// Why such a write is refused. It names no value, since sessions store it.
    package static let refusal: String =
        "the value contradicts the key, which is joined by ~ of the fields in keyFrom: "
        + "write the record under its own key, and delete the other one"
}
