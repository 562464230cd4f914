import Core
import KhoClient

/// An error as the answer to a step.
struct StepFailure: Error {
    var members: [Document.Member]

    init(_ number: Int64) { members = [.init("error", .int(number))] }

    init(_ error: KhoError) {
        switch error {
        case let .node(said):
            self.init(Int64(said.number))
            if let operation = said.operation { members.append(.init("operation", .int(Int64(operation)))) }
            if let rule = said.rule { members.append(.init("rule", .int(Int64(rule.rawValue)))) }
            if let position = said.position {
                members.append(.init("position", .int(Int64(position))))
                members.append(.init("text", .string(String(error.description.drop { $0 != " " }.dropFirst()))))
            }
        case .unreachable, .timedOut: self.init(5001)
        case .outcomeUnknown: self.init(5005)
        case .cancelled: self.init(9001)
        case .closed, .invalid, .identity: self.init(3005)
        case .brokenAnswer: self.init(1008)
        }
    }
}

extension Document {
    func bytes(_ name: String) -> [UInt8] { Array((self[name]?.string ?? "").utf8) }

    var selection: Selection {
        Selection(
            prefix: bytes("prefix"), from: bytes("from"), to: self["to"] == nil ? nil : bytes("to"),
            filter: self["where"]?.string ?? "")
    }
}

extension DatasetDescription {
    func field(_ name: String) throws(StepFailure) -> FieldDefinition {
        guard let field = schema.field(named: name) else { throw StepFailure(3005) }
        return field
    }

    /// A record with all fields that the step asks for.
    func document(_ record: Record?, _ step: Document) -> Document {
        guard let record else { return .null }
        let wanted = step["fields"]?.array?.compactMap(\.string)
        let fields = schema.fields.filter { field in wanted?.contains(field.name) ?? true }
        return .object(fields.map { .init($0.name, (record[$0.id] ?? .null).document) })
    }

    var document: Document {
        let members = schema.fields.map { Document.Member($0.name, .string($0.kind.name)) }
        let hidden = schema.fields.filter { writeOnly.contains($0.id) }
        return [
            "code": .string(code), "name": .string(name), "owner": .string(owner), "keyName": .string(keyName),
            "class": .int(Int64(sharing.rawValue)), "actions": .int(Int64(actions.rawValue)),
            "fields": .object(members),
            "writeOnly": .array(hidden.map { .string($0.name) }),
        ]
    }
}

extension FieldDefinition {
    /// The value that the JSON stands for, of its own kind and not of the field's: the node judges.
    func value(_ document: Document) throws(StepFailure) -> Value {
        switch document {
        case .null: return .null
        case let .bool(value): return .bool(value)
        case let .string(text): return .string(text)
        default: break
        }
        guard let member = document.members?.first else { throw StepFailure(3005) }
        if let texts = member.value.array { return .list(texts.compactMap(\.string)) }
        guard let kind = ValueKind(name: member.name), let text = member.value.string else { throw StepFailure(3005) }
        let parts = text.split(separator: ".")
        let places = kind == .decimal && parts.count == 2 ? parts[1].utf8.count : 0
        let most = UInt8(clamping: max(places, Int(scale)))
        do throws(ValueTextError) { return try Value(text: text, kind: kind, scale: most) } catch {
            throw StepFailure(3005)
        }
    }
}

extension Value {
    var document: Document {
        switch self {
        case .null: .null
        case let .bool(value): .bool(value)
        case let .string(text): .string(text)
        case let .list(texts): ["list": .array(texts.map { .string($0) })]
        case .withheld: ["state": "withheld"]
        case .masked: ["state": "masked"]
        default: .object([.init(kind?.name ?? "", .string(text ?? ""))])
        }
    }
}
