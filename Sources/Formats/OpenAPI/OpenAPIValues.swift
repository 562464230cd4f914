import Core
import Records

extension OpenAPIDocument.Edition {
    /// The schema, with null as a further value.
    func nullable(_ schema: Document) -> Document {
        let members = (schema.members ?? []).map { member -> Document.Member in
            switch member.name {
            case "type" where self == .three1: .init("type", [member.value, "null"])
            case "enum": .init("enum", .array((member.value.array ?? []) + [.null]))
            default: member
            }
        }
        return .object(self == .three1 ? members : members + [.init("nullable", true)])
    }

    /// The members of a request's body that may be left out, for which null stands too.
    ///
    /// A generated Java client sends an empty list or object for an unset member, unless it may be null.
    func optional(_ properties: Document) -> [Document.Member] {
        (properties.members ?? []).map { .init($0.name, nullable($0.value)) }
    }
}

/// Schemas of fields' values, as they are in JSON.
struct OpenAPIValues {
    let edition: OpenAPIDocument.Edition
    let codeLists: [DatasetID: String]

    /// The schema of a value that is written.
    ///
    /// A decimal has no format here. For that, generated Java clients take `BigDecimal`, and send it as a number.
    func written(_ field: FieldDefinition) -> Document {
        let members = shown(field).members ?? []
        return .object(members.filter { field.kind != .decimal || $0.name != "format" })
    }

    /// The schema of a value in an answer.
    func shown(_ field: FieldDefinition) -> Document {
        var members = kind(field)
        if !field.required { members = edition.nullable(.object(members)).members ?? [] }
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
