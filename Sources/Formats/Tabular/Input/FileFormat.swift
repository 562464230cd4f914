/// What is in a file, whatever it is called.
package enum FileFormat: String, Sendable, CaseIterable {
    case csv
    /// Objects of JSON: one a line, one after the other, in a list, or in a list within an object.
    case json
    case workbook = "xlsx"
}
