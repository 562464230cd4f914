import Core
import Records

/// Why a file is not read, or not any further: the fault, its location and the remedy. It names no value of the file.
package struct FileRefusal: Error, Equatable, Sendable {
    /// The column's name; nil where it concerns a row or the file as a whole.
    package var column: String?
    /// The line, or the row of a sheet, from 1; 0 where it concerns the file as a whole.
    package var line: Int
    package var message: String
    package var remedy: OptionText?
    /// What the system refused, if that is the cause.
    package var cause: FileError?
    /// A column that names no field, if that is the cause.
    package var unknownField: String?
    /// The fields that would take the new columns of a query, if these are the cause.
    package var newFields: [FieldDefinition] = []
    /// The dataset from which the workbook was exported, by name or else by code, if its restrictions are the cause.
    package var restrictedSource: String?

    package init(_ message: String, column: String? = nil, line: Int = 0, remedy: OptionText? = nil) {
        self.column = column
        self.line = line
        self.message = message
        self.remedy = remedy
    }

    /// The same refusal, caused by a column of this name that names no field.
    package func lacking(field name: String) -> FileRefusal {
        var refusal = self
        refusal.unknownField = name
        return refusal
    }

    package init(_ cause: FileError) {
        self.init(cause.description)
        self.cause = cause
    }
}
