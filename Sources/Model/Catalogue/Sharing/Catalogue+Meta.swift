import Core

// What verbs have left on an object. It is shown beside the object's document. `Withdrawn` carries a part of it.

extension Dataset {
    /// The dataset's `{reviewed?, confirmed?, pause?}`; nil where it has none of them.
    package var meta: Document? {
        .meta([("reviewed", reviewed?.document), ("confirmed", confirmed?.document), ("pause", pauses.last?.document)])
    }
}

extension Agreement {
    /// The agreement's `{proposed?, decided?, suspended?, extended?, pause?, members?, member?}`; nil where it has none
    /// of them. `members` are those with a state of their own, and `member` is that of an expansion.
    package var meta: Document? {
        .meta([
            ("proposed", proposed?.document), ("decided", decided?.document), ("suspended", suspended?.document),
            ("extended", extended?.document), ("pause", pauses.last?.document),
            ("members", memberStates.isEmpty ? nil : .array(memberStates.map(\.document))),
            ("member", membership.map { .string($0.member) }),
        ])
    }
}

extension Group {
    /// The group's `{left}`; nil if no member has left it.
    var meta: Document? { left.isEmpty ? nil : ["left": .array(left.map { .string($0) })] }
}

extension Catalogue {
    /// One object's document with its `meta`.
    package func documentWithMeta(of kind: ObjectKind, code: String) -> Document? {
        switch kind {
        case .dataset: dataset(code: code).map { document(of: $0).with(meta: $0.meta) }
        case .agreement: agreement(code: code).map { document(of: $0).with(meta: $0.meta) }
        case .group: group(code: code).map { document(of: $0).with(meta: $0.meta) }
        default: document(of: kind, code: code)
        }
    }
}

extension Document {
    fileprivate static func meta(_ parts: [(String, Document?)]) -> Document? {
        let members = parts.compactMap { name, value in value.map { Member(name, $0) } }
        return members.isEmpty ? nil : .object(members)
    }

    func with(meta: Document?) -> Document {
        meta.map { .object((members ?? []) + [Member("meta", $0)]) } ?? self
    }
}
