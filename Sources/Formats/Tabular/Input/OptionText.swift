/// A text with options of an import in it. These are written as `kho` takes them, `--decimal comma`, or as the parts of
/// a form over HTTP, `decimal=comma`.
package struct OptionText: Equatable, Sendable, ExpressibleByStringInterpolation {
    fileprivate enum Part: Equatable, Sendable {
        case text(String)
        case option(String, String?)
    }

    private var parts: [Part] = []

    package init(stringLiteral text: String) { parts = [.text(text)] }
    package init(stringInterpolation: StringInterpolation) { parts = stringInterpolation.parts }

    /// `"\(option: "decimal", "comma") if 1.250 is more than a thousand"`
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var parts: [Part] = []

        package init(literalCapacity: Int, interpolationCount: Int) {}
        package mutating func appendLiteral(_ text: String) { parts.append(.text(text)) }
        package mutating func appendInterpolation(_ text: String) { parts.append(.text(text)) }
        package mutating func appendInterpolation(options: [OptionText]) {
            parts += options.map(\.parts).joined(separator: [.text(" ")])
        }
        package mutating func appendInterpolation(option name: String, _ value: String? = nil) {
            parts.append(.option(name, value))
        }
    }

    /// The options that it names, for a page that offers them as choices.
    package var options: [(name: String, value: String?)] {
        parts.compactMap { part in
            guard case let .option(name, value) = part else { return nil }
            return (name, value.map { Self.word($0, of: name) })
        }
    }

    /// The text for a user at a terminal.
    package var commandLine: String {
        parts.reduce(into: "") { text, part in
            switch part {
            case let .text(words): text += words
            case let .option(name, value): text += "--" + name + (value.map(Self.argument) ?? "")
            }
        }
    }

    /// What follows an option's name, quoted where a shell needs that. A value in single quotation marks is left as it
    /// is.
    private static func argument(_ value: String) -> String {
        let (bytes, mark) = (value.utf8, UInt8(ascii: "'"))
        let lead = bytes.first == UInt8(ascii: "-") ? "=" : " "
        let isPlain = bytes.allSatisfy {
            $0 >= 0x80 || ($0 | 0x20) &- 0x61 < 26 || "0123456789-_./:=@+,%".utf8.contains($0)
        }
        if isPlain && !bytes.isEmpty || bytes.count > 2 && bytes.first == mark && bytes.last == mark {
            return lead + value
        }
        let parts = bytes.split(separator: mark, omittingEmptySubsequences: false)
        return lead + "'" + parts.map { String(Substring($0)) }.joined(separator: #"'\''"#) + "'"
    }

    /// The text for a client that sends a form.
    package var form: String {
        parts.reduce(into: "") { text, part in
            switch part {
            case let .text(words): text += words
            case let .option(name, value): text += name + (value.map { "=" + Self.word($0, of: name) } ?? "")
            }
        }
    }

    /// A separator by its name: `curl -F` ends a value at a semicolon, and a form keeps quotation marks.
    private static func word(_ value: String, of name: String) -> String {
        guard name == "lists" || name == "separator" else { return value }
        return ["','": "comma", "';'": "semicolon", "'|'": "bar"][value] ?? value
    }
}
