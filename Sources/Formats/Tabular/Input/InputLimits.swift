/// Bounds of what is read from files and pipes.
package enum InputLimits {
    /// Bytes of a file that is read whole: catalogue objects, commands.
    package static let fileBytes = 64 << 20
    /// Values in one such file, those that YAML's aliases repeat counted each time.
    package static let values = 1_000_000
    /// Bytes of one line of JSON lines: a record and its names.
    package static let lineBytes = 4 << 20
    /// Bytes of one cell of a CSV file: a record's.
    package static let cellBytes = 1 << 20
    /// Bytes of a row of CSV.
    package static let rowBytes = 16 << 20
    /// Cells of one row.
    package static let cells = 1_024
}
