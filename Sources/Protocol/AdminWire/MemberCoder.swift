import Core

/// A struct that travels as an object. One function lists its members for both directions.
package protocol AdminObject: AdminValue {
    /// A blank value, which reading fills.
    init()
    /// Hands each member to the coder, in the order of the wire.
    mutating func codeMembers(_ coder: inout MemberCoder)
}

/// An object without members travels as null.
extension AdminObject {
    package init(document: Document) throws(MalformedDocument) {
        guard document == .null || document.members != nil else {
            throw MalformedDocument("expected an object with members")
        }
        var coder = MemberCoder(reading: document)
        self.init()
        codeMembers(&coder)
        if let fault = coder.fault { throw fault }
    }

    package var document: Document {
        var (coder, copy) = (MemberCoder(reading: nil), self)
        copy.codeMembers(&coder)
        return coder.written.isEmpty ? .null : .object(coder.written)
    }
}

/// Reads the members of an object into variables, or writes them from there.
package struct MemberCoder {
    /// The object that is read; nil while one is written.
    private let source: Document?
    fileprivate var written: [Document.Member] = []
    /// The first member that could not be read.
    fileprivate var fault: MalformedDocument?

    fileprivate init(reading source: Document?) { self.source = source }

    /// A member that is always sent. A value of an optional type may be null, but not missing.
    mutating func required<Value: AdminValue>(_ name: String, _ value: inout Value) {
        guard let source else { return written.append(.init(name, value.document)) }
        let found = source[name]
        do throws(MalformedDocument) { value = try Value(document: found ?? .null) } catch {
            fault = fault ?? error.below(name)
        }
        if found == nil { refuse(name, "it is missing") }
    }

    /// A member that is left out when it is nil, or that the last release does not send.
    mutating func optional<Value: AdminValue>(_ name: String, _ value: inout Value?) {
        if isPresent(name, value) { required(name, &value) }
    }

    /// A member that is null when it is nil, and that stored lines may lack.
    mutating func nullable<Value: AdminValue>(_ name: String, _ value: inout Value?) {
        if source == nil || isPresent(name, value) { required(name, &value) }
    }

    /// A member that is left out when it is false.
    mutating func flag(_ name: String, _ value: inout Bool) {
        var present: Bool? = value ? true : nil
        optional(name, &present)
        value = present == true
    }

    /// A required text that must not be empty.
    mutating func text(_ name: String, _ value: inout String) {
        required(name, &value)
        if value.isEmpty { refuse(name, "expected a text") }
    }

    /// An optional text that must not be empty.
    mutating func text(_ name: String, _ value: inout String?) {
        optional(name, &value)
        if value?.isEmpty == true { refuse(name, "expected a text") }
    }

    /// Members of this object that are all present or all absent. The member `marker` tells which.
    mutating func group<Group: AdminObject>(_ group: inout Group?, marker: String) {
        if isPresent(marker, group) { self.group(&group) }
    }

    /// Members of this object that must be present.
    mutating func group<Group: AdminObject>(_ group: inout Group?) {
        var value = group ?? Group()
        value.codeMembers(&self)
        group = value
    }

    /// Makes reading fail at this member, unless it has failed before.
    private mutating func refuse(_ name: String, _ detail: String) {
        fault = fault ?? MalformedDocument(detail).below(name)
    }

    private func isPresent<Value>(_ name: String, _ value: Value?) -> Bool {
        guard let source else { return value != nil }
        return source[name] != nil
    }
}
