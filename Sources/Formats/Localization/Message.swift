import Core

/// A sentence for people that keeps its template and its arguments apart, so that only the template is translated.
///
///     let message: Message = "there is no context \"\(name)\" in \(path)"
///
/// has the template `there is no context "%1" in %2` in `vi.po`. An interpolated `Message` or error is translated too.
/// Any other argument is a value and is copied; a figure gets the notation of the language.
package struct Message: Equatable, Sendable, ExpressibleByStringInterpolation, CustomStringConvertible {
    enum Argument: Sendable {
        case value(String)
        case message(Message)
        /// A finished English sentence, in which only patterns can find the values.
        case relayed(String)
        /// What stands alone in a table.
        case word(String)

        var english: String {
            switch self {
            case .value(let text), .relayed(let text), .word(let text): text
            case .message(let message): message.description
            }
        }
    }

    /// The text around the arguments: one more than there are arguments.
    private(set) var literals = [""]
    private(set) var arguments: [Argument] = []

    package init(stringLiteral text: String) { literals = [text] }

    package init(stringInterpolation: StringInterpolation) { self = stringInterpolation.message }

    private init(_ argument: Argument) { append(argument) }

    /// A sentence that was finished elsewhere: by a node, a lower module or the argument parser.
    package static func relayed(_ sentence: String) -> Message { Message(Argument.relayed(sentence)) }

    /// A relayed sentence that begins with a known value, such as a path.
    package static func relayed(_ sentence: String, beginningWith value: String) -> Message {
        guard sentence.utf8.starts(with: value.utf8) else { return .relayed(sentence) }
        return "\(value)\(words: String(decoding: sentence.utf8.dropFirst(value.utf8.count), as: UTF8.self))"
    }

    /// A word or findings as the cell of a table has them.
    package static func word(_ word: String) -> Message { Message(Argument.word(word)) }

    /// Text that is never translated.
    package static func verbatim(_ text: String) -> Message { Message(.value(text)) }

    /// Gives a literal its type.
    package init(_ message: Message) { self = message }

    /// What an error says. Its values are kept apart if it is a `MessageError`.
    package init(_ error: any Error) { self = (error as? any MessageError)?.sentence ?? .relayed("\(error)") }

    /// The message, followed by the known name that `name` probably means, if there is one.
    package func suggesting(_ name: String, among names: [String]) -> Message {
        NearestName.of(name, among: names).map { "\(self); did you mean \"\($0)\"?" } ?? self
    }

    /// The message in English.
    package var description: String { filled(\.english) }

    /// Messages are equal if they read the same.
    package static func == (a: Message, b: Message) -> Bool { a.description == b.description }

    /// The literals with each argument as `text` writes it.
    func filled(_ text: (Argument) -> String) -> String {
        zip(arguments, literals.dropFirst()).reduce(literals[0]) { $0 + text($1.0) + $1.1 }
    }

    private mutating func append(_ argument: Argument) {
        arguments.append(argument)
        literals.append("")
    }

    /// Collects the template and the arguments of a literal.
    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var message: Message = ""

        package init(literalCapacity: Int, interpolationCount: Int) {}

        package mutating func appendLiteral(_ literal: String) { message.literals[message.arguments.count] += literal }

        /// Makes one of a few fixed words a part of the template, as in `"\(words: kind.name) \(code)"`.
        package mutating func appendInterpolation(words: String) { appendLiteral(words) }

        /// A value within a command to paste, quoted for the shell where it needs that.
        package mutating func appendInterpolation(shell word: String) {
            let isPlain = word.utf8.allSatisfy { byte in
                byte >= 0x80 || (0x61...0x7A).contains(byte | 0x20) || "0123456789-_./:=@+,%".utf8.contains(byte)
            }
            let parts = word.utf8.split(separator: UInt8(ascii: "'"), omittingEmptySubsequences: false)
            let quoted = "'" + parts.map { String(Substring($0)) }.joined(separator: #"'\''"#) + "'"
            message.append(.value(isPlain && !word.isEmpty ? word : quoted))
        }

        package mutating func appendInterpolation(_ value: String) { message.append(.value(value)) }

        package mutating func appendInterpolation(_ phrase: Message) { message.append(.message(phrase)) }

        package mutating func appendInterpolation<Value>(_ value: Value) {
            message.append((value as? any Error).map { .message(Message($0)) } ?? .value("\(value)"))
        }
    }
}

/// An error that can say itself as a `Message`.
package protocol MessageError: Error {
    /// The error's `description`, with its values apart.
    var sentence: Message { get }
}

extension FileError: MessageError {
    package var sentence: Message { "\(words: operation) \(path): \(Message.relayed(reason))" }
}
