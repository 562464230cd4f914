/// What is wrong in a text that somebody wrote, and where. Written `file:line:column: message`. It names no value.
package struct InputError: Error, Equatable, Sendable, CustomStringConvertible {
    package var file: String
    /// Counted from 1; 0 where it concerns the file as a whole.
    package var line: Int
    /// In characters (Unicode scalars) from 1; 0 where it concerns the line as a whole.
    package var column: Int
    package var message: String

    package init(file: String, line: Int = 0, column: Int = 0, _ message: String) {
        self.file = file
        self.line = line
        self.column = column
        self.message = message
    }

    package var description: String {
        line == 0 ? "\(file): \(message)" : column == 0 ? "\(file):\(line): \(message)" : "\(file):\(line):\(column): \(message)"
    }
}
