/// A piece of HTML. What is interpolated into it stays text, whatever it holds:
///
///     let row: HTML = "<td class=\"name\">\(dataset.name)</td>"
///
/// Works on scalars: a quotation mark with a combining mark after it is one `Character`, and still ends an attribute.
package struct HTML: ExpressibleByStringInterpolation, Sendable {
    package var text: String
    package var bytes: [UInt8] { Array(text.utf8) }

    package init(stringLiteral value: String) { text = value }
    package init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

    /// A row of large figures, each below its title. It needs `PaperStyle.tables`.
    package static func totals(_ totals: [(title: String, figure: String)]) -> HTML {
        let items: [HTML] = totals.map { "<li>\($0.title) <b>\($0.figure)</b></li>" }
        return items.isEmpty ? "" : "<ul class=\"totals\">\(items)</ul>\n"
    }

    package struct StringInterpolation: StringInterpolationProtocol {
        fileprivate var text = ""

        package init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(literalCapacity * 2) }

        package mutating func appendLiteral(_ literal: String) { text += literal }
        package mutating func appendInterpolation(_ piece: HTML) { text += piece.text }
        package mutating func appendInterpolation(_ pieces: [HTML]) { for piece in pieces { text += piece.text } }
        package mutating func appendInterpolation(_ value: String) { HTML.append(value, to: &text) }

        /// Appends a user's text in isolation, so that its bidi controls do not affect what follows.
        package mutating func appendInterpolation(isolated value: String) {
            text += "<bdi>"
            HTML.append(value, to: &text)
            text += "</bdi>"
        }
    }

    private static func append(_ value: String, to text: inout String) {
        for scalar in value.unicodeScalars {
            switch scalar {
            case "<": text += "&lt;"
            case ">": text += "&gt;"
            case "&": text += "&amp;"
            case "\"": text += "&quot;"
            case "'": text += "&#39;"
            // HTML has no other control characters.
            case "\t", "\n", "\r", " "...: text.unicodeScalars.append(scalar)
            default: text += "\u{FFFD}"
            }
        }
    }
}
