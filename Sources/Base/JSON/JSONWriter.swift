import Core

/// Documents as JSON text that is safe to print: escaped by `JSONEscaping.terminal`.
package enum JSONWriter {
    /// The document in one line.
    package static func compact(_ document: Document) -> String { text(document, indent: nil) }

    /// The document with a line for each member and element, two spaces deeper with each level; no line feed at the
    /// end.
    package static func indented(_ document: Document) -> String { text(document, indent: 0) }

    private static func text(_ document: Document, indent: Int?) -> String {
        var json = JSONText(.terminal)
        json.document(document, indent: indent)
        return String(decoding: json.bytes, as: UTF8.self)
    }
}
