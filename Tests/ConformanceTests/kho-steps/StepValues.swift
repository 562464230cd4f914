import Core
import KhoClient

extension KhoError {
    /// The error as the answer to a step.
    var document: Document {
        switch self {
        case .node(let said):
            var members = [Document.Member("error", .int(Int64(said.number)))]
            if let operation = said.operation { members.append(.init("operation", .int(Int64(operation)))) }
            if let rule = said.rule { members.append(.init("rule", .int(Int64(rule.rawValue)))) }
            if said.field != nil, let name = said.path.split(separator: ".").last {
                members.append(.init("field", .string(String(name))))
            }
            if let position = said.position {
                members.append(.init("position", .int(Int64(position))))
                members.append(.init("text", .string(String(description.drop { $0 != " " }.dropFirst()))))
            }
            return .object(members)
        case .unreachable, .timedOut: return ["error": .int(5001)]
        case .outcomeUnknown: return ["error": .int(5005)]
        case .cancelled: return ["error": .int(9001)]
        case .closed, .invalid, .identity: return ["error": .int(3005)]
        case .brokenAnswer: return ["error": .int(1008)]
        }
    }
}

extension Document {
    func string(_ name: String) -> String { self[name]?.string ?? "" }

    var condition: WriteCondition {
        switch self["if"] {
        case .string("absent"): .absent
        case .string("present"): .present
        case .int(let index): .modifiedAt(LogIndex(UInt64(clamping: index)))
        default: .none
        }
    }

    func record() throws(KhoError) -> KhoFields {
        var fields: KhoFields = [:]
        for member in self["record"]?.members ?? [] { fields[member.name] = try stepValue(member.value) }
        return fields
    }
}

/// The value that the JSON stands for, of its own kind and not of the field's.
private func stepValue(_ document: Document) throws(KhoError) -> Value {
    switch document {
    case .null: return .null
    case .bool(let value): return .bool(value)
    case .string(let text): return .string(text)
    default: break
    }
    guard let member = document.members?.first else { throw .invalid("no value") }
    if let texts = member.value.array { return .list(texts.compactMap(\.string)) }
    guard let kind = ValueKind(name: member.name), let text = member.value.string else {
        throw .invalid("no value")
    }
    let places = UInt8(clamping: text.utf8.drop { $0 != UInt8(ascii: ".") }.dropFirst().count)
    do throws(ValueTextError) { return try Value(text: text, kind: kind, scale: places) } catch {
        throw .invalid(error.message)
    }
}

extension KhoRecord {
    var document: Document { .object(fields.map { .init($0.name, $0.value.document) }) }
}

extension DatasetDescription {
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
