import Core
import Inference
import Localization
import Records

extension DatasetProposal {
    /// The dataset's file for `kho apply`, with a field a line. Comments say what a person should check.
    ///
    /// - Parameter ownerNote: a comment above the owner.
    package func yaml(code: String, name: String, owner: String, ownerNote: Message? = nil) -> String {
        var lines = notes.map { Self.comment(.relayed($0)) }
        lines += ["kind: data", "code: \(Self.scalar(code))", "name: \(Self.scalar(name))"]
        if let ownerNote { lines.append(Self.comment(ownerNote)) }
        lines.append("owner: \(Self.scalar(owner))")
        lines.append(Self.comment("Only the owner can decide to show more. Check the class and each sensitivity."))
        lines.append("class: sharedOnRequest")
        lines += comments(on: keyName) + ["key: \(Self.scalar(keyName))"]
        if let keyTitle { lines.append("keyTitle: \(Self.scalar(keyTitle))") }
        let parts = options.keyColumns.map(Self.scalar)
        if !parts.isEmpty { lines.append("keyFrom: [\(parts.joined(separator: ", "))]") }
        lines.append("keySensitivity: " + keySensitivity.name)
        lines += subjectNotes.map { Self.comment(.relayed($0)) }
        if let person { lines.append("person: \(Self.scalar(person))") }
        lines.append("fields:")
        for field in fields { lines += (comments(on: field.name) + [field.yamlLine]).map { "  " + $0 } }
        return lines.map { $0 + "\n" }.joined()
    }

    private func comments(on name: String) -> [String] {
        (remarks[name] ?? []).flatMap { remark in
            let samples = remark.samples.map { "\"\($0.showingHidden)\"" }.joined(separator: ", ")
            return [Self.comment(.relayed(remark.text))] + (samples.isEmpty ? [] : ["#   " + samples])
        }
    }

    private static func comment(_ message: Message) -> String {
        "# " + Localization.current.text(message).showingHidden
    }

    fileprivate static func scalar(_ text: String) -> String {
        String(Substring(YAMLWriter.text(.string(text)).utf8.dropLast()))
    }
}

extension FieldDefinition {
    /// The field as an element of a dataset's `fields`.
    package var yamlLine: String {
        var members = ["name: \(DatasetProposal.scalar(name))"]
        if title != name { members.append("title: \(DatasetProposal.scalar(title))") }
        members.append("kind: \(kind.name)")
        if kind == .decimal { members.append("scale: \(scale)") }
        if let maxBytes { members.append("maxBytes: \(maxBytes)") }
        members.append("sensitivity: \(sensitivity.name)")
        return "- {\(members.joined(separator: ", "))}"
    }
}
