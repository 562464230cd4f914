import Harness
import Testing

/// What `kho help examples` prints.
struct ExamplesOfHelp {
    /// The lines without their margin, by their command, such as `kho member add`.
    let lines: [String: [String]]

    init() throws {
        let words = ["KHO_LANG=en", "\(try BuiltPrograms.folder)/kho", "help", "examples"]
        let result = try ChildProcess.run("/usr/bin/env", words)
        try #require(result.status == 0, "\(result.errors)")
        var lines: [String: [String]] = [:]
        var command = ""
        for line in result.output.split(separator: "\n") {
            if line.hasPrefix(" ") {
                lines[command, default: []].append(String(line.dropFirst(4)))
            } else {
                command = String(line.dropLast())
            }
        }
        self.lines = lines
    }
}
