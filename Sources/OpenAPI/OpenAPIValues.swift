import Core
import Records

/// Schemas of fields' values, as they stand in JSON.
struct OpenAPIValues {
    let edition: OpenAPIDocument.Edition
    let codeLists: [DatasetID: String]

    func schema(_ field: FieldDefinition, mayBeNull: Bool) -> Document {
        var members = kind(field)
        if mayBeNull, let place = members.firstIndex(where: { $0.name == "type" }) {
            if edition == .three1 {
                members[place].value = [members[place].value, "null"]
            } else {
                members.append(.init("nullable", true))
            }
        }
        var words = field.title
        if let list = field.codeList.flatMap({ codeLists[$0] }) { words += words.isEmpty ? "→ \(list)" : " → \(list)" }
        if !words.isEmpty { members.append(.init("description", .string(words))) }
        return .object(members)
    }

    private func kind(_ field: FieldDefinition) -> [Document.Member] {
        func members(_ type: String, _ more: (String, Document)...) -> [Document.Member] {
            [.init("type", .string(type))] + more.map { .init($0.0, $0.1) }
        }
        let most = Int64(field.maxBytes ?? Limits.fieldBytes)
        return switch field.kind {
        case .bool: members("boolean")
        case .int64: members("integer", ("format", "int64"))
        case .double: members("number", ("format", "double"))
        case .decimal: members("string", ("format", "decimal"), ("pattern", .string(Self.pattern(scale: field.scale))))
        case .date: members("string", ("format", "date"))
        case .timestamp: members("string", ("format", "date-time"))
        case .string: members("string", ("maxLength", .int(most)))
        case .bytes: members("string", ("pattern", "^([0-9a-fA-F]{2})*$"), ("maxLength", .int(2 * most)))
        case .list: members("array", ("items", ["type": "string"]), ("maxItems", .int(Int64(Limits.listElements))))
        }
    }

    private static func pattern(scale: UInt8) -> String {
        scale == 0 ? "^-?[0-9]{1,18}$" : "^-?[0-9]{1,\(18 - min(17, Int(scale)))}(\\.[0-9]{1,\(scale)})?$"
    }
}
