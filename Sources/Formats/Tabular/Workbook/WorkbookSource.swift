import Core
import Records

/// What the second sheet of a workbook says of the first.
package struct WorkbookSource: Equatable, Sendable {
    /// The dataset's name.
    package var name: String
    package var code: String
    /// The dataset's owner.
    package var owner: String
    /// An address of the licence's text.
    package var licence: String?
    /// In milliseconds since 1970, before the first record was read: the workbook has every earlier change.
    package var time: Int64
    /// All fields that the reader sees: a title that could mean two of them is no column's name.
    package var fields: [FieldDefinition]
    package var keyTitle: String?
    /// The language of a `WithheldWord`. All other texts are the same in every language.
    package var isVietnamese: Bool
    /// Makes it a workbook for editing, which has a `VersionColumn`.
    package var versionKey: VersionKey?
    /// See `VersionColumn.index`.
    package var index: LogIndex = LogIndex(0)

    /// - Parameters:
    ///   - owner: the owning agency's code, for when its name is not known.
    ///   - summary: what its owner says of the dataset.
    package init(
        name: String, code: String, owner: String, summary: DatasetSummary?, time: Int64, fields: [FieldDefinition],
        keyTitle: String? = nil, isVietnamese: Bool = true
    ) {
        self.name = name
        self.code = code
        self.owner = summary.flatMap { $0.ownerName.isEmpty ? nil : $0.ownerName } ?? owner
        licence = summary?.about?.licence
        self.time = time
        self.fields = fields
        self.keyTitle = keyTitle
        self.isVietnamese = isVietnamese
    }

    /// The names of the columns, the key's first: the title, if it leads back to that column alone; else the name.
    func header(_ columns: RecordColumns) -> [String] {
        // Folds a title as people type it: case, accents, spaces and punctuation make no difference.
        func plain(_ text: String) -> String { String(text.plainTitle.filter { $0 != " " }) }
        let key = [(columns.keyName, keyTitle ?? "")]
        var uses: [String: Int] = [:]
        for (name, title) in key + fields.map({ ($0.name, $0.title) }) {
            for text in Set([plain(name), plain(title)]) { uses[text, default: 0] += 1 }
        }
        return (key + columns.fields.map { ($0.name, $0.title) }).map { name, title in
            plain(title).isEmpty || uses[plain(title)] != 1 ? name : title
        }
    }
}
