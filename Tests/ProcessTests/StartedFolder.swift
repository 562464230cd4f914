import Core
import Glibc
import Harness
import TestSupport
import Testing

@testable import Standalone
@testable import kho

/// A user with an empty home directory who runs `kho start`. Whatever it has started is killed when this is released.
final class StartedFolder {
    let home: TemporaryFolder
    /// Has a space and an apostrophe, so that a printed command works only if it is quoted.
    var path: String
    let port: Int
    var environment: [String: String]
    private let programs: String
    private var processes: [ChildProcess] = []

    init() throws {
        home = try TemporaryFolder(prefix: "kho-start")
        programs = try BuiltPrograms.folder
        path = home.path + "/An's data"
        environment = ["HOME": home.path, "NO_COLOR": "1", "PATH": "/usr/bin:/bin"]
        environment.merge(UntranslatedSentences(in: home.path).environment) { $1 }
        port = Self.freePorts()
    }

    deinit {
        for process in processes { process.destroy() }
        if let process = try? StartLock.holder(of: StartFolder(path)), process > 0 { kill(process, SIGKILL) }
        home.remove()
    }

    /// The first of a row, below those that the system hands out by itself. It ends in 0, so that a test can move a
    /// configuration to another row by replacing the other digits.
    static func freePorts() -> Int {
        while true {
            let port = 10_000 + Int(SystemRandom.uint64() % 2_000) * 10
            // Two more for `--stewards`.
            let row: [Endpoint] = (0..<FirstFiles.portCount + 2).map {
                Endpoint(host: FirstFiles.usualHost, port: port + $0)
            }
            if row.allSatisfy({ Ports.obstacle(toListeningOn: $0) == nil }) { return port }
        }
    }

    var arePortsFree: Bool {
        FirstFiles(host: FirstFiles.usualHost, port: port).addresses.allSatisfy { !Ports.isOpen($0) }
    }

    func run(_ words: String...) throws -> CommandResult { try run(words) }

    func run(_ words: [String]) throws -> CommandResult {
        defer { UntranslatedSentences(in: home.path).check() }
        return try ChildProcess.run(programs + "/kho", words, environment: environment)
    }

    /// Runs `kho` with the repository as its working directory.
    func runInside(_ words: String...) throws -> CommandResult {
        try ChildProcess.run("/usr/bin/env", ["-C", path, programs + "/kho"] + words, environment: environment)
    }

    /// Runs a command that must succeed.
    @discardableResult
    func expect(_ result: CommandResult, at line: SourceLocation = #_sourceLocation) throws -> CommandResult {
        try #require(result.status == 0, "\(result.output)\(result.errors)", sourceLocation: line)
        return result
    }

    func start() throws -> CommandResult { try run("start", path, "--port", "\(port)", "--background") }

    /// The same, also if the folder is a copy.
    func startCopy() throws -> CommandResult { try run("start", path, "--background", "--accept-copy") }

    /// The same as `start()`, from this working directory.
    func start(in directory: String) throws -> CommandResult {
        let words = [directory, programs + "/kho", "start", path, "--port", "\(port)", "--background"]
        return try ChildProcess.run("/bin/sh", ["-c", "cd \"$0\" && exec \"$@\""] + words, environment: environment)
    }

    /// Begins `kho start` without waiting for it. What it says is in `said`.
    func launch(_ options: String...) throws -> ChildProcess {
        let log = home.path + "/said"
        unlink(log)
        let process = try ChildProcess(
            programs + "/kho", ["start", path, "--port", "\(port)"] + options, environment: environment, output: log,
            errors: log)
        processes.append(process)
        return process
    }

    var said: String { (try? Files.text(home.path + "/said")) ?? "" }

    func wait(for text: String) async throws {
        try await until("kho start says \(text)", saying: { said }) { said.contains(text) }
    }

    /// Runs the commands that a start has printed in one shell, and returns their output.
    func paste(from start: CommandResult) throws -> String {
        let lines = start.output.split(separator: "\n").filter { $0.hasPrefix("  ") }
        let script = lines.joined(separator: "\n")
        return try expect(ChildProcess.run("/bin/sh", ["-ec", script], environment: environment)).output
    }

    /// Starts, and imports the folder's workbook as the dataset `example`, as the releases have documented it.
    func startWithWorkbook() throws {
        try expect(start())
        let (list, schema): (String, String) = (path + "/example.xlsx", home.path + "/example.yaml")
        try Files.write(expect(run("dataset", "infer", list)).output, to: schema)
        try expect(run("apply", "-f", schema))
        try expect(run("import", "example", "-f", list, "--context", "owner"))
    }

    /// The processes whose command lines name a file of the folder.
    var children: [pid_t] {
        Files.names(in: "/proc").compactMap { pid_t($0) }.filter {
            (try? Files.text("/proc/\($0)/cmdline"))?.contains(path + "/") == true
        }
    }
}
