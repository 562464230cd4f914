import CYaml
import Core
import JSON
import Tabular
import Yams

/// Reads YAML through libyaml: one or several documents a file. Aliases are followed, and what they repeat is counted against
/// `InputLimits.values`. A byte order mark at the beginning of a text is lost.
package enum YAMLReader {
    /// A document and the line it begins in.
    package struct Part: Sendable, Equatable {
        package let line: Int
        package let document: Document
    }

    /// The file's documents. A list stands for its elements.
    package static func documents(_ bytes: [UInt8], file: String) throws(InputError) -> [Part] {
        guard let text = String(validating: bytes, as: UTF8.self) else {
            let valid = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
                .prefix { String(validating: $0, as: UTF8.self) != nil }
            throw InputError(file: file, line: valid.count + 1, "the text is not UTF-8")
        }
        try checkSize(bytes, file: file)
        var nodes: [Node] = []
        do {
            let parser = try Parser(yaml: text)
            while let node = try parser.nextRoot() { nodes.append(node) }
        } catch {
            throw inputError(error, in: bytes, file: file)
        }
        var conversion = Conversion(file: file)
        var parts: [Part] = []
        for node in nodes.flatMap({ $0.sequence.map(Array.init) ?? [$0] }) {
            parts.append(Part(line: node.mark?.line ?? 1, document: try conversion.document(node, depth: Document.depth)))
        }
        return parts
    }

    /// Throws at the first value beyond the limits. Yams would build all of them first. Syntax errors are left to it.
    private static func checkSize(_ bytes: [UInt8], file: String) throws(InputError) {
        var (parser, event) = (yaml_parser_t(), yaml_event_t())
        yaml_parser_initialize(&parser)
        defer { yaml_parser_delete(&parser) }
        // For each open collection, whether its next node is a key; nil for a list.
        var expectsKey: [Bool?] = []
        var values = 0
        let fault: InputError? = bytes.withUnsafeBufferPointer { text in
            guard let start = text.baseAddress else { return nil }
            yaml_parser_set_input_string(&parser, start, text.count)
            while yaml_parser_parse(&parser, &event) == 1, event.type != YAML_STREAM_END_EVENT {
                defer { yaml_event_delete(&event) }
                let isList = event.type == YAML_SEQUENCE_START_EVENT
                let opens = isList || event.type == YAML_MAPPING_START_EVENT
                if event.type == YAML_SEQUENCE_END_EVENT || event.type == YAML_MAPPING_END_EVENT { expectsKey.removeLast() }
                guard opens || event.type == YAML_SCALAR_EVENT || event.type == YAML_ALIAS_EVENT else { continue }
                if expectsKey.last != true, !isList || !expectsKey.isEmpty { values += 1 }
                if !expectsKey.isEmpty { expectsKey[expectsKey.count - 1]?.toggle() }
                if opens { expectsKey.append(isList ? nil : true) }
                guard values > InputLimits.values || expectsKey.count > Document.depth + 1 else { continue }
                let message = values > InputLimits.values ? tooManyValues : "nested too deeply"
                return InputError(file: file, line: event.start_mark.line + 1, column: event.start_mark.column + 1, message)
            }
            return nil
        }
        if let fault { throw fault }
    }

    private static var tooManyValues: String { "the file holds more than \(InputLimits.values) values" }

    private static func inputError(_ error: any Error, in bytes: [UInt8], file: String) -> InputError {
        switch error as? YamlError {
        case let .scanner(_, _, mark, _)? where isIndentedWithTab(line: mark.line, of: bytes):
            return InputError(file: file, line: mark.line, "the line is indented with a tab; YAML needs spaces")
        case let .scanner(context, problem, mark, _)?, let .parser(context, problem, mark, _)?, let .composer(context, problem, mark, _)?:
            let before = context.map { " \($0.text)" } ?? ""
            return InputError(file: file, line: mark.line, column: mark.column, problem + before)
        case let .reader(problem, _, _, _)?: return InputError(file: file, problem)
        case let .duplicatedKeysInMapping(_, context)?:
            return InputError(file: file, line: context.mark.line, column: context.mark.column, "the object has a duplicate member")
        default: return InputError(file: file, "the text is not YAML")
        }
    }

    private static func isIndentedWithTab(line: Int, of bytes: [UInt8]) -> Bool {
        let text = bytes.split(separator: 0x0A, omittingEmptySubsequences: false).dropFirst(max(0, line - 1)).first
        return text?.first { $0 != 0x20 } == 0x09
    }

    private struct Conversion {
        let file: String
        var values = 0

        func error(_ node: Node, _ message: String) -> InputError {
            InputError(file: file, line: node.mark?.line ?? 0, column: node.mark?.column ?? 0, message)
        }

        mutating func document(_ node: Node, depth: Int) throws(InputError) -> Document {
            values += 1
            guard values <= InputLimits.values else { throw error(node, YAMLReader.tooManyValues) }
            guard depth > 0 else { throw error(node, "nested too deeply") }
            switch node {
            case let .scalar(scalar): return try value(scalar, node)
            case let .sequence(nodes):
                var documents: [Document] = []
                for node in nodes { documents.append(try document(node, depth: depth - 1)) }
                return .array(documents)
            case let .mapping(pairs):
                var members: [Document.Member] = []
                for (key, value) in pairs {
                    guard case let .scalar(name) = key else { throw error(key, "a member's name must be a text") }
                    let document = try document(value, depth: depth - 1)
                    // A template with an empty variable would clear what the key limits.
                    guard document != .null || value.scalar?.string.lowercased() == "null" else {
                        throw error(key, "\(name.string) has no value; give it one, or write null to clear it")
                    }
                    members.append(.init(name.string, document))
                }
                return .object(members)
            case .alias: throw error(node, "the alias refers to no earlier anchor")
            }
        }

        /// Kinds that a tag can say a scalar in quotation marks to be.
        private static let tags: [Tag.Name] = [.int, .float, .bool, .null]

        /// A scalar in quotation marks or with the tag `!!str` is a text. A plain one is what YAML 1.2 makes of it; dates stay texts, and so do the words
        /// `yes`, `no`, `on`, `off`, and digits with a leading zero, which are codes.
        private func value(_ scalar: Node.Scalar, _ node: Node) throws(InputError) -> Document {
            let tag = scalar.tag.rawValue
            let isPlain = scalar.style == .plain || scalar.style == .any
            guard tag != Tag.Name.str.rawValue, isPlain || Self.tags.contains(where: { $0.rawValue == tag }) else {
                return .string(scalar.string)
            }
            switch scalar.string {
            case "", "~", "null", "Null", "NULL": return .null
            case "true", "True", "TRUE": return .bool(true)
            case "false", "False", "FALSE": return .bool(false)
            default: break
            }
            let text = scalar.string
            let digits = text.utf8.drop { $0 == UInt8(ascii: "-") }
            guard let first = digits.first, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(first), text.utf8.count - digits.count <= 1,
                digits.count == 1 || first != UInt8(ascii: "0") || digits.dropFirst().first == UInt8(ascii: "."),
                text.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) || "+-.eE".utf8.contains($0) })
            else { return .string(text) }
            if let number = Int64(text) { return .int(number) }
            if digits.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) {
                throw error(node, "the number needs more than 64 bits; write it in quotation marks")
            }
            if let number = Double(text), number.isFinite, text.utf8.last != UInt8(ascii: ".") { return .double(number) }
            return .string(text)
        }
    }
}
