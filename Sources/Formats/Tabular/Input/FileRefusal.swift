import Core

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

    package init(_ message: String, column: String? = nil, line: Int = 0, remedy: OptionText? = nil) {
        self.column = column
        self.line = line
        self.message = message
        self.remedy = remedy
    }

    package init(_ cause: FileError) {
        self.init(cause.description)
        self.cause = cause
    }
}
