import Core

/// A part of a request or an answer of the administration port, which travels as a `Document`.
package protocol AdminValue: Equatable, Sendable {
    /// Throws if the document has another form. Unknown members are ignored: a newer peer may send more.
    init(document: Document) throws(MalformedDocument)
    var document: Document { get }
}

/// Where a document differs from the form of its type, and how.
package struct MalformedDocument: Error, Equatable, CustomStringConvertible {
    /// The path, as `members[2].name`; empty for the document itself.
    package var path = ""
    package var detail: String

    init(_ detail: String) { self.detail = detail }

    package var description: String { path.isEmpty ? detail : "\(path): \(detail)" }

    /// The same fault, seen from the object or array that holds the value under `step`.
    func below(_ step: String) -> MalformedDocument {
        var outer = self
        outer.path = step + (path.isEmpty || path.utf8.first == UInt8(ascii: "[") ? "" : ".") + path
        return outer
    }
}

extension Document: AdminValue {
    package init(document: Document) { self = document }
    package var document: Document { self }
}

extension Bool: AdminValue {
    package init(document: Document) throws(MalformedDocument) {
        guard let value = document.bool else { throw MalformedDocument("expected true or false") }
        self = value
    }

    package var document: Document { .bool(self) }
}

extension Int64: AdminValue {
    package init(document: Document) throws(MalformedDocument) {
        guard let value = document.int else { throw MalformedDocument("expected a whole number") }
        self = value
    }

    package var document: Document { .int(self) }
}

extension String: AdminValue {
    package init(document: Document) throws(MalformedDocument) {
        guard let value = document.string else { throw MalformedDocument("expected a text") }
        self = value
    }

    package var document: Document { .string(self) }
}

/// Nil is null.
extension Optional: AdminValue where Wrapped: AdminValue {
    package init(document: Document) throws(MalformedDocument) {
        self = document == .null ? .none : .some(try Wrapped(document: document))
    }

    package var document: Document {
        guard let value = self else { return .null }
        return value.document
    }
}

extension Array: AdminValue where Element: AdminValue {
    package init(document: Document) throws(MalformedDocument) {
        guard let elements = document.array else { throw MalformedDocument("expected a list") }
        self.init()
        for (index, element) in elements.enumerated() {
            do throws(MalformedDocument) { append(try Element(document: element)) } catch {
                throw error.below("[\(index)]")
            }
        }
    }

    package var document: Document { .array(map { $0.document }) }
}

/// An enum travels as its raw value.
extension AdminValue where Self: RawRepresentable<String> & CaseIterable {
    package init(document: Document) throws(MalformedDocument) {
        guard let value = Self(rawValue: try String(document: document)) else {
            throw MalformedDocument("expected one of \(Self.allCases.map { $0.rawValue }.joined(separator: ", "))")
        }
        self = value
    }

    package var document: Document { .string(rawValue) }
}
