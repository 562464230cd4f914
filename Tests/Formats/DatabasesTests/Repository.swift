import Core
import Glibc
import Harness
import JSON
import Testing

/// A repository of `kho start` in a home directory of its own.
final class Repository {
    let home: TemporaryFolder
    var environment: [String: String]
    private let program: String

    init() throws {
        home = try TemporaryFolder(prefix: "kho-source")
        program = try BuiltPrograms.folder + "/kho"
        // Neither the zone nor the locale of the machine may change a value.
        environment = [
            "HOME": home.path, "TZ": "America/St_Johns", "LANG": "vi_VN", "KHO_UNTRANSLATED": home.path + "/new",
        ]
        let isStarted = try (0..<5).contains { _ in
            FileAccess.removeTree(home.path + "/data")
            return try run(["start", home.path + "/data", "--port", "\(Self.port())", "--background"]).status == 0
        }
        try #require(isStarted)
    }

    deinit {
        _ = try? run(["stop", home.path + "/data"])
        home.remove()
    }

    /// The first of ten ports that are probably free.
    static func port() -> Int { 10_000 + Int(SystemRandom.uint64() % 2_000) * 10 }

    func run(_ words: [String]) throws -> CommandResult {
        let result = try ChildProcess.run(program, words, environment: environment)
        let untranslated = (try? Files.text(home.path + "/new")) ?? ""
        #expect(untranslated.isEmpty, "vi.po lacks these sentences")
        return result
    }

    @discardableResult
    func succeed(_ words: [String], at line: SourceLocation = #_sourceLocation) throws -> CommandResult {
        let result = try run(words)
        try #require(result.status == 0, "\(result.output)\(result.errors)", sourceLocation: line)
        return result
    }

    /// Applies the dataset that is proposed for the source, and returns the proposal.
    @discardableResult
    func create(_ code: String, _ source: [String]) throws -> CommandResult {
        let proposal = try succeed(["dataset", "infer", "--code", code] + source)
        try Files.write(proposal.output, to: home.path + "/dataset.yaml")
        try succeed(["apply", "-f", home.path + "/dataset.yaml"])
        return proposal
    }

    func load(_ code: String, _ options: [String]) throws -> CommandResult {
        try run(["import", code, "--context", "owner"] + options)
    }

    /// Begins an import. It writes its messages to `log`.
    func begin(_ code: String, _ options: [String]) throws -> ChildProcess {
        try ChildProcess(
            program, ["import", code, "--context", "owner"] + options, environment: environment, errors: log)
    }

    var log: String { home.path + "/import.log" }

    /// The records as lines of JSON, by ascending key.
    func records(_ code: String) throws -> [String] {
        try succeed(["export", code, "--format", "jsonl", "--context", "owner"]).output.utf8.split(separator: 0x0A)
            .map { String(Substring($0)) }
    }
}
