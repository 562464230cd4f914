import Core

/// How an answer of today is held against the one that a release gave to the same command.
enum Comparison: String {
    /// The same, for records: a member that is added could be a field that the reader may not see.
    case exact
    /// All that was said is said, for reports: members may be added.
    case same
    /// As `same`, but members named `fields` as `exact`, for records over HTTP.
    case fields
    /// As `same`, but lists may have more elements and another order, for descriptions such as OpenAPI.
    case among
    /// As `same`, but for log indexes, which grow with every start.
    case log
    /// As `same`, but times, log indexes and explanations for people as `kinds`, for what says when it was made.
    case report
    /// The same members with values of the same kinds, for what is different each time.
    case kinds
    /// The answer begins with the same lines. More may follow: what was being written when the nodes were killed.
    case begins
    /// Nothing of the answer, for what only succeeds or fails.
    case status

    /// What differs, each with the path to it; nothing if the answer keeps what the release promised.
    func differences(from old: Document, to new: Document, at path: String = "") -> [String] {
        switch (old, new) {
        case let (.object(old), .object(new)):
            if self == .exact, old.count != new.count {
                return ["\(path) has \(new.map(\.name)), not \(old.map(\.name))"]
            }
            return old.flatMap { member -> [String] in
                if self == .log, member.name == "index" { return [] }
                guard let value = new.first(where: { $0.name == member.name })?.value else {
                    return ["\(path).\(member.name) is missing"]
                }
                return of(member: member.name).differences(from: member.value, to: value, at: "\(path).\(member.name)")
            }
        case let (.array(old), .array(new)): return elements(old, new, path)
        case (.null, _) where self == .kinds, (_, .null) where self == .kinds: return []
        default:
            let isKept = self == .kinds ? Self.kind(old) == Self.kind(new) : old == new
            return isKept ? [] : ["\(path) is \(Self.shortened(new)), not \(Self.shortened(old))"]
        }
    }

    private func of(member name: String) -> Comparison {
        switch (self, name) {
        case (.fields, "fields"): .exact
        // It depends on who has connected since the start, and certificates are renewed for each run.
        case (.same, "certificateEnd"): .kinds
        // Which index `kho cluster verify` compares, the current one or a mark, depends on how soon the nodes answer.
        case (.log, "mark"): .kinds
        // The digest of an agreement covers the times of its stamps.
        case (.report, "seen"): .kinds
        case (.report, _) where ["index", "time", "at", "because", "detail", "summary", "warnings"].contains(name):
            .kinds
        default: self
        }
    }

    private func elements(_ old: [Document], _ new: [Document], _ path: String) -> [String] {
        if self == .kinds {
            // How many there are, and which has a member that not all have, is different each time.
            guard let first = old.first else { return [] }
            let common = old.dropFirst().reduce(first, Self.common)
            return new.enumerated().flatMap { differences(from: common, to: $1, at: "\(path)[\($0)]") }
        }
        if self == .among {
            let lost = old.filter { old in
                !new.contains(old) && !new.contains { differences(from: old, to: $0).isEmpty }
            }
            return lost.map { "\(path) lacks \(Self.shortened($0))" }
        }
        guard old.count == new.count || self == .begins && old.count < new.count else {
            return ["\(path) has \(new.count) elements, not \(old.count)"]
        }
        return zip(old, new).enumerated().flatMap { differences(from: $1.0, to: $1.1, at: "\(path)[\($0)]") }
    }

    /// The members that both have.
    private static func common(_ a: Document, _ b: Document) -> Document {
        guard let a = a.members, let b = b.members else { return a }
        return .object(
            a.compactMap { member in
                b.first { $0.name == member.name }.map { .init(member.name, common(member.value, $0.value)) }
            })
    }

    private static func kind(_ value: Document) -> String {
        switch value {
        case .null: "null"
        case .bool: "bool"
        // JSON has one kind of number.
        case .int, .double: "number"
        case .string: "string"
        case .array: "array"
        case .object: "object"
        }
    }

    private static func shortened(_ value: Document) -> String {
        let text = "\(value)"
        return text.count > 300 ? text.prefix(300) + "…" : text
    }
}
