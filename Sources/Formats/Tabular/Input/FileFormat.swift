/// A file's format, whatever its name says.
package enum FileFormat: String, Sendable, CaseIterable {
    case csv
    /// Objects of JSON: one a line, one after the other, in a list, or in a list within an object.
    case json
    case workbook = "xlsx"
}
