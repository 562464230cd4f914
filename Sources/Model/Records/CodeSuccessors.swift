import Core

/// The retired codes of a code list, each with the code that has taken its place. A successor may be retired in turn.
///
/// A *current* code is one that is not retired. Its *family* is itself and all codes that lead to it. Codes are
/// compared by their bytes.
package struct CodeSuccessors: Equatable, Sendable {
    /// A retired code and its direct successor.
    package struct Pair: Equatable, Sendable {
        package let retired: String, successor: String

        package init(_ retired: String, _ successor: String) {
            self.retired = retired
            self.successor = successor
        }
    }

    /// Ascending by their retired codes.
    package private(set) var pairs: [Pair] = []
    /// The current code of each pair.
    private var ends: [String] = []
    /// By retired code, and by current code.
    private var currentCodes: [[UInt8]: String] = [:], predecessors: [[UInt8]: [String]] = [:]

    /// No code is retired.
    package init() {}

    /// Returns nil if a code is retired twice, or leads to no current one in `Limits.successorSteps`.
    package init?(_ pairs: [Pair]) {
        self.pairs = pairs.sorted { $0.retired.utf8.lexicographicallyPrecedes($1.retired.utf8) }
        let direct = Dictionary(pairs.map { (Array($0.retired.utf8), $0.successor) }) { first, _ in first }
        guard direct.count == pairs.count else { return nil }
        for pair in self.pairs {
            var code = pair.successor
            for _ in 1..<Limits.successorSteps { code = direct[Array(code.utf8)] ?? code }
            guard direct[Array(code.utf8)] == nil else { return nil }
            ends.append(code)
            currentCodes[Array(pair.retired.utf8)] = code
            predecessors[Array(code.utf8), default: []].append(pair.retired)
        }
    }

    package static func == (a: CodeSuccessors, b: CodeSuccessors) -> Bool { a.pairs == b.pairs }

    /// Whether no code is retired.
    package var isEmpty: Bool { pairs.isEmpty }

    /// The current code that this one counts as.
    package func current(of code: String) -> String { isEmpty ? code : currentCodes[Array(code.utf8)] ?? code }

    /// Whether the code has a successor.
    package func isRetired(_ code: RawSpan) -> Bool {
        !isEmpty && currentCodes[code.withUnsafeBytes { Array($0) }] != nil
    }

    /// The codes that count as the same as this one, the current one first.
    package func family(of code: String) -> [String] {
        let current = current(of: code)
        return [current] + (predecessors[Array(current.utf8)] ?? [])
    }

    /// Writes `count u16`, and each pair as two `string16`.
    package func encode(into out: inout ByteWriter) {
        out.write(UInt16(pairs.count))
        for pair in pairs {
            out.write16(pair.retired)
            out.write16(pair.successor)
        }
    }

    /// Reads what `encode` has written.
    package init(from reader: inout ByteReader) throws(DecodingError) {
        var pairs: [Pair] = []
        for _ in 0..<(try reader.readCount16(minimumSize: 4)) {
            pairs.append(try Pair(reader.readString16(), reader.readString16()))
        }
        guard let valid = CodeSuccessors(pairs), valid.pairs == pairs else {
            throw .invalid(at: reader.position, "retired codes ascend, and lead to current ones")
        }
        self = valid
    }
}

/// The successors of each field whose code list has any.
package typealias FieldSuccessors = [(field: FieldID, codes: CodeSuccessors)]

extension Condition {
    /// The condition on stored codes that holds where this one would, had each retired code been replaced by its
    /// successor. `=`, `<>` and `IN` replace their literals too. Searches of folded text look at the stored code.
    package func counting(_ successors: FieldSuccessors) -> Condition {
        guard !successors.isEmpty else { return self }
        func visit(_ node: Node) -> Node {
            switch node {
            case .and(let nodes): .and(nodes.map(visit))
            case .or(let nodes): .or(nodes.map(visit))
            case .not(let inner): .not(visit(inner))
            case .compare(let field, _, _), .among(let field, _), .startsWith(let field, _):
                successors.first { $0.field == field }?.codes.rewritten(node) ?? node
            case .isNull, .folded, .key, .words: node
            }
        }
        return Condition(visit(root))
    }
}

extension Condition.Node {
    /// The values in its lists of `IN`, each of which a record may be compared with.
    package var listedValues: Int {
        switch self {
        case .and(let nodes), .or(let nodes): nodes.reduce(0) { $0 + $1.listedValues }
        case .not(let node): node.listedValues
        case .among(_, let operands): operands.count
        default: 0
        }
    }

    /// Whether it can hold for a further record when one of these fields loses a succession.
    package func widensWithoutSuccessors(in fields: FieldMask) -> Bool {
        switch self {
        case .and(let nodes), .or(let nodes): nodes.contains { $0.widensWithoutSuccessors(in: fields) }
        case .compare(_, .equal, _), .among, .isNull: false
        default: !Condition(self).fields.intersection(fields).isEmpty
        }
    }
}

extension CodeSuccessors {
    fileprivate func rewritten(_ node: Condition.Node) -> Condition.Node {
        switch node {
        case .among(let field, let operands):
            var seen: Set<[UInt8]> = []
            let all = operands.flatMap { operand -> [Condition.Operand] in
                guard case .literal(.string(let code)) = operand else { return [operand] }
                return Self.operands(family(of: code).filter { seen.insert(Array($0.utf8)).inserted })
            }
            return .among(field, all)
        case .compare(let field, let comparison, .literal(.string(let code))):
            guard comparison == .equal || comparison == .notEqual else {
                return corrected(node, field) { stored in
                    let isLess = stored.utf8.lexicographicallyPrecedes(code.utf8)
                    return comparison.holds(isLess ? -1 : stored.utf8.elementsEqual(code.utf8) ? 0 : 1)
                }
            }
            let codes = Self.operands(family(of: code))
            guard codes.count > 1 else { return node }
            return comparison == .equal ? .among(field, codes) : .not(.among(field, codes))
        case .startsWith(let field, .literal(.string(let prefix))):
            return corrected(node, field) { $0.utf8.starts(with: prefix.utf8) }
        default: return node
        }
    }

    /// The test, with exceptions for the retired codes that it judges otherwise than their successors.
    private func corrected(_ node: Condition.Node, _ field: FieldID, _ holds: (String) -> Bool) -> Condition.Node {
        let wrong = zip(pairs, ends).compactMap { holds($0.retired) != holds($1) ? $0.retired : nil }
        let (lost, gained) = (Self.operands(wrong.filter(holds)), Self.operands(wrong.filter { !holds($0) }))
        let kept: Condition.Node = lost.isEmpty ? node : .and([node, .not(.among(field, lost))])
        return gained.isEmpty ? kept : .or([kept, .among(field, gained)])
    }

    private static func operands(_ codes: [String]) -> [Condition.Operand] { codes.map { .literal(.string($0)) } }
}

extension Limits {
    /// Bytes of a code list's successors: 4 for each pair, and its two codes. That is 4,000 pairs of communes' codes.
    package static let successorBytes: Int = 60_000
    /// Values in a filter's lists once retired codes are added. Without those, its text cannot have as many.
    package static let filterCodes: Int = conditionTextBytes / 2
    /// Successions from a retired code to a current one.
    package static let successorSteps: Int = 16
}
