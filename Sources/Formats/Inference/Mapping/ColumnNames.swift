// This SPI exposes the normalisation that the standard library uses for comparisons.
@_spi(_Unicode) import Swift

import Core
import Records
import Tabular

/// Finds what a column is for by what a file calls it: the name or title of the key or a field, however it is written.
package struct ColumnNames: Sendable {
    package let schema: Schema
    package private(set) var keyName: String
    package let keyTitle: String?
    /// The targets by name or title, without case, accents, spaces and punctuation. Nil where two fields share one.
    private var byFoldedName: [String: Reading.Target?] = [:]
    /// The letters of a title with its accents, by the same name.
    private var accents: [String: [Unicode.Scalar]] = [:]
    /// The folded names that have look-alike letters, by what they look like.
    private var byAppearance: [String: String] = [:]

    package init(schema: Schema, keyName: String, keyTitle: String? = nil) {
        self.schema = schema
        self.keyName = keyName
        self.keyTitle = keyTitle
        add(keyName, .key)
        if let keyTitle {
            add(keyTitle, .key)
            accents[Self.folded(keyTitle)] = Self.letters(keyTitle)
        }
        for field in schema.fields { add(field.name, .field(field)) }
        for field in schema.fields where !field.title.isEmpty {
            add(field.title, .field(field))
            accents[Self.folded(field.title)] = Self.letters(field.title)
        }
    }

    /// The names as they were before the key got its title.
    var withoutKeyTitle: ColumnNames { ColumnNames(schema: schema, keyName: keyName) }

    /// The same names, with the key called as this header calls it: so the header is known when it comes again.
    func callingKey(as header: [Reading.Column]) -> ColumnNames {
        var names = self
        if keyTitle != nil, let key = header.first(where: { $0.target == .key }) { names.keyName = key.name }
        return names
    }

    private mutating func add(_ name: String, _ target: Reading.Target) {
        let (name, appearance) = (Self.folded(name), Self.folded(LookAlikes.replacing(in: name)))
        guard !name.isEmpty else { return }
        if appearance != name { byAppearance[appearance] = name }
        if let known = byFoldedName[name] {
            if known != target { byFoldedName[name] = .some(nil) }
        } else {
            byFoldedName[name] = target
        }
    }

    /// The key of `byFoldedName` for a file's name. Look-alike letters count only if nothing matches without them.
    private func lookupKey(_ name: String) -> String {
        let folded: String = Self.folded(name)
        guard byFoldedName[folded] == nil else { return folded }
        let appearance: String = Self.folded(LookAlikes.replacing(in: name))
        return byFoldedName[appearance] == nil ? byAppearance[appearance] ?? folded : appearance
    }

    private static func folded(_ name: String) -> String {
        String(String.UnicodeScalarView(name.plainTitle.unicodeScalars.filter { $0 != " " }))
    }

    /// The letters and accents of a name, sorted: `Hoá đơn` is `Hóa đơn`, and `Chú` is not `Chủ`.
    private static func letters(_ name: String) -> [Unicode.Scalar] {
        LookAlikes.replacing(in: name).lowercased()._nfd
            .filter { $0.properties.isAlphabetic || $0.properties.generalCategory == .nonspacingMark }.sorted()
    }

    /// The names that a file may use.
    package var names: [String] { [keyName] + schema.fields.map(\.name) }

    /// Finds a column's target by its exact name, compared as bytes.
    package func exactTarget(of name: String) -> Reading.Target {
        if name.utf8.elementsEqual(keyName.utf8) { return .key }
        return schema.field(named: name).map { .field($0) } ?? .unknown
    }

    /// Finds a column's target by its exact name, or by another spelling of a name or title. Unknown if two fields
    /// match.
    package func target(of name: String) -> Reading.Target {
        let exact = exactTarget(of: name)
        if exact == .unknown, VersionColumn(heading: name) != nil { return .none }
        let folded = lookupKey(name)
        guard exact == .unknown, case let target?? = byFoldedName[folded] else { return exact }
        // Accents that are written must match.
        let letters = Self.letters(name)
        let hasAccents = letters.contains { !$0.isASCII }
        return hasAccents && accents[folded].map { $0 != letters } ?? false ? .unknown : target
    }

    /// What the name of a JSON member means in this dataset.
    func role(of name: String) -> JSONRows.MemberRole {
        let target: Reading.Target = target(of: name)
        return target == .key ? .key : target.isNamed ? .field : .unknown
    }

    /// Whether the name matches two fields.
    func isAmbiguous(_ name: String) -> Bool {
        if case .some(nil) = byFoldedName[lookupKey(name)] { true } else { false }
    }

    package func hint(_ name: String) -> String { NearestName.hint(name, among: names) }
}

extension Reading.Target {
    /// The field, if it is one.
    var field: FieldDefinition? { if case let .field(field) = self { field } else { nil } }
}
