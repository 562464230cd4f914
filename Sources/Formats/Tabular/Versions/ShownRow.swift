import Core
import Records

/// A row as it was downloaded. Its version cannot give a value back, but it tells whether a cell had a certain one.
package struct ShownRow: Sendable {
    private let secret: VersionKey
    private let prefix: [UInt8]
    private let fields: [FieldID]
    private let digests: [UInt8]

    /// Nil unless the version is that of this key, and has a digest for each of the fields.
    package init?(_ version: RowVersion?, of key: [UInt8], fields: [FieldID], secret: VersionKey) {
        guard let version, version.digests.count == fields.count * VersionKey.cellBytes,
            version.key == secret.digest(of: key)
        else { return nil }
        self.secret = secret
        self.fields = fields
        prefix = VersionKey.prefix(for: key)
        digests = version.digests
    }

    /// Whether the cell had this value, apart from what a spreadsheet may lose of it. A field that was not downloaded
    /// counts as empty.
    package func had(_ value: Value, in field: FieldID) -> Bool {
        guard let index = fields.firstIndex(of: field) else { return value.afterSpreadsheet.kind == nil }
        let shown = digests[(index * VersionKey.cellBytes)...].prefix(VersionKey.cellBytes)
        func wasShown(_ text: String) -> Bool { shown.elementsEqual(secret.digest(of: text, in: field, after: prefix)) }
        return value.cellTexts.contains(where: wasShown) || value.unroundedTimes.contains { wasShown($0.cellTexts[0]) }
    }
}
