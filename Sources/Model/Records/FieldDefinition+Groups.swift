extension FieldDefinition {
    /// Whether a caller that may scan the field can count by it without a code list. A personal field needs one:
    /// otherwise one line of the disclosure log would stand for a commune's names.
    package var groupsByValues: Bool {
        (kind == .string || kind == .int64 || kind == .date) && sensitivity < .personal
    }

    /// Whether a caller to whom the field is described so can count by it.
    package func makesGroups(mayScan: Bool) -> Bool { kind == .bool || codeList != nil || mayScan && groupsByValues }
}
