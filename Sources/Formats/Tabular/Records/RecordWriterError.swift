import Core
import Records

/// Why a record was not written to a file, or the file not ended. The file is not whole then, and cannot go on.
package enum RecordWriterError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The bytes are no record of this key.
    case record(RecordError)
    /// A limit of workbooks is exceeded. The text says what is too large, and names no value.
    case limit(String)
    /// The texts of a workbook wait in a temporary file, which the system refuses.
    case temporaryFile(FileError)

    package var description: String {
        switch self {
        case let .record(error): "a record: \(error)"
        case let .limit(text): text
        case let .temporaryFile(error): error.description
        }
    }
}
