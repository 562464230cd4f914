import Records
import Wire

/// The filters of a file, one on each line, parsed as a node parses them.
package struct FilterList {
    /// In NFC and in the file's order, with repetitions.
    package private(set) var filters: [[UInt8]] = []
    /// The fields that any of the filters names.
    package private(set) var fields: FieldMask = .none
    /// The last line that was taken for a title or a header, and left out.
    package private(set) var headerLine: Int?

    /// Throws at the first line that is no filter of the dataset.
    package init(_ file: ListFile, of dataset: DatasetDescription) throws {
        let readable: [FieldDefinition] = dataset.readableFields
        try file.forEachRow(separator: nil) { row in
            var text: String = TextRules.normalised(try file.string(row.cells[0], line: row.line))
            while text.last == ";" || text.last == "," { text.removeLast() }
            var hasUnknownName: Bool = false
            var namesField: Bool = false
            do throws(ConditionError) {
                let condition: Condition = try Condition.parse(filter: text) { name in
                    let field: FieldDefinition? =
                        readable.first { $0.name == name }
                        ?? KeyColumn.resolve(name, keyName: dataset.keyName, beside: dataset.schema)
                    if field == nil { hasUnknownName = true } else { namesField = true }
                    return field
                }
                fields = fields.union(condition.fields)
                filters.append(Array(text.utf8))
            } catch {
                if filters.isEmpty, !namesField, Self.isTitle(text) {
                    headerLine = row.line
                    return true
                }
                // The parser quotes an unknown name, which may be a value that has lost its quotation marks.
                let cause: String = hasUnknownName ? "an unknown field" : error.message
                throw file.refusal(
                    line: row.line, "\(cause), at byte \(error.position + 1)",
                    remedy: "write FIELD = 'text', with plain spaces and straight quotation marks; the fields are "
                        + readable.map(\.name).joined(separator: ", "))
            }
            return true
        }
        guard !filters.isEmpty else {
            throw BenchError("\(file.name) has no filters", remedy: "write one on each line: FIELD = 'text'")
        }
    }

    /// Whether the text has words only, none of which compares.
    private static func isTitle(_ text: String) -> Bool {
        text.allSatisfy { $0.isLetter || " _:".contains($0) } && !text.uppercased().split(separator: " ").contains("IS")
    }
}

extension DatasetDescription {
    /// The fields that an answer can show.
    var readableFields: [FieldDefinition] { schema.fields.filter { !writeOnly.contains($0.id) } }
}
