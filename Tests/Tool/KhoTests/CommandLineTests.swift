import ArgumentParser
import Console
import Core
import Foundation
import TestTraits
import Testing

@testable import ClusterAdmin
@testable import kho

/// What people type first works, or the error names the right command.
@Suite struct CommandLineTests {
    /// As the program takes these words.
    func parsed(_ line: String) throws -> any ParsableCommand {
        try Kho.parseAsRoot(CommonOptions.moved(line.split(separator: " ").map(String.init)))
    }

    func ending(_ line: String) -> (output: String, errors: String, status: Int32) {
        do {
            _ = try parsed(line)
            return ("taken", "", 0)
        } catch { return Ending.ending(of: error, words: line.split(separator: " ").map(String.init)) }
    }

    @Test func shortcutsAreTheCommandsTheyStandFor() throws {
        #expect(try parsed("status --watch") is ClusterCommand.Status)
        #expect(try parsed("node list") is MemberCommand.List)
        for line in ["member ls", "node ls"] { #expect(try parsed(line) is MemberCommand.List, "\(line)") }
        #expect(try parsed("agency ls") is ListObjects<AgencyNoun>)
        #expect(try parsed("principal ls") is ListObjects<PrincipalNoun>)
        #expect(try parsed("dataset ls") is ListObjects<DatasetNoun>)
        #expect(try parsed("agreement ls") is AgreementCommand.List)
        #expect(try parsed("cert ls") is CertCommand.List)
        #expect(try parsed("context ls") is ContextCommand.List)
    }

    @Test(arguments: [
        "--context a --timeout 3s -o json get units 01", "--context=a --timeout=3s get units 01 -o json",
        "get --context a units --timeout 3s 01 -o json",
        "get units 01 --context a --timeout 3s -o json", "--context a -o json --timeout 3s get -- units 01",
    ])
    func commonOptionsStandAnywhere(_ line: String) throws {
        let command = try #require(try parsed(line) as? GetCommand)
        #expect(command.records.dataset == "units" && command.key == "01")
        #expect(command.cluster.access.contextName == "a" && command.cluster.timeout == TimeSpan(milliseconds: 3_000))
        #expect(command.output.output == .json)
    }

    /// As a shell makes them of `catalogue/*.yaml`.
    @Test func filesFollowOneFlagOrOneEach() throws {
        for line in [
            "apply -f a.yaml b.yaml -o json", "apply -f a.yaml -f b.yaml", "apply --dry-run --file a.yaml b.yaml",
        ] {
            #expect((try parsed(line) as? ApplyCommand)?.apply.files.file == ["a.yaml", "b.yaml"], "\(line)")
        }
        #expect((try parsed("diff -f -") as? DiffCommand)?.files.file == ["-"])
        #expect(ending("diff").status == 64)
    }

    @Test func aRecordOrAllAreDeleted() throws {
        #expect((try parsed("delete units 01 --if present") as? DeleteCommand)?.key == "01")
        #expect((try parsed("delete units --all --dry-run") as? DeleteCommand)?.all == true)
        for line in ["delete units", "delete units 01 --all", "delete units --all --if present"] {
            #expect(ending(line).status == 64, "\(line)")
        }
    }

    @Test func commonOptionsStandBeforeAGroupAndInIt() throws {
        for line in ["--context a cluster status", "cluster --context a status", "cluster status --context a"] {
            #expect((try parsed(line) as? ClusterCommand.Status)?.cluster.access.contextName == "a", "\(line)")
        }
    }

    @Test(arguments: [
        ("nodes", "kho member list"), ("members", "kho member list"), ("health", "kho cluster health"),
        ("backup", "kho node backup"),
        ("restore f --key k", "kho node restore"), ("set units 01 name=a", "kho update DATASET KEY FIELD=VALUE"),
        ("verify", "kho cluster verify or kho node verify or kho archive verify or kho disclosure verify"),
        ("stauts", "kho status"), ("member lsit", "kho member list"), ("cluster nodes", "kho member list"),
        ("upgrade", "kho cluster upgrade"), ("nonsense", "kho --help"),
        ("member nonsense", "kho member --help"), ("--context a nodes", "kho member list"),
    ])
    func anUnknownCommandIsAnsweredWithTheRightOne(_ line: String, _ remedy: String) {
        let words = CommonOptions.moved(line.split(separator: " ").map(String.init))
        let error = UnknownCommand.error(in: words)
        #expect(error?.remedy?.description == remedy)
        #expect(error?.status == .usage)
        let ending = ending(words.joined(separator: " "))
        #expect(ending.status == 64 && ending.errors == error?.description)
    }

    @Test func theFirstConnectionIsExplained() {
        #expect(ending("login").errors.contains("try: kho context add NAME --admin-endpoints"))
        #expect(
            ending("--yes member remove n3").errors
                == "kho: error KHO-8001: --yes must come after the command\n  try: kho member --help")
    }

    /// What the table recommends is there, and what it answers to is not.
    @Test func everyRecommendedCommandExists() {
        for (tried, command) in UnknownCommand.known {
            #expect(
                UnknownCommand.error(in: tried.split(separator: " ").map(String.init)) != nil, "\(tried) is a command")
            guard command.hasPrefix("kho ") else { continue }
            #expect(
                UnknownCommand.error(in: command.split(separator: " ").dropFirst().map(String.init)) == nil,
                "\(command)")
        }
    }

    @Test func theVersionIsTheFirstLineOfTheVersionCommand() {
        let ending = ending("--version")
        #expect(ending.output == "kho \(Version.current)" && ending.status == 0)
    }

    /// Made once, since the parser goes through all commands for it.
    private static let completion: (output: String, errors: String, status: Int32) =
        CommandLineTests().ending("--generate-completion-script bash")

    /// In a shell, as after the command that `kho --help` names.
    @Test(
        .slow,
        arguments: [
            ("kho stat", "status"), ("kho status --wat", "--watch"), ("kho node li", "list"),
            ("kho node list --output ", "table json yaml csv"),
            ("kho get units 01 --cons", "--consistency"), ("kho member l", "list"),
        ])
    func bashCompletesCommands(_ line: String, _ expected: String) throws {
        let script = Self.completion
        #expect(script.status == 0)
        #expect(
            Ending.ending(of: CleanExit.helpRequest(Kho.self)).output.contains("kho --generate-completion-script bash"))
        let shell = Process()
        shell.executableURL = URL(fileURLWithPath: "/bin/bash")
        shell.arguments = ["--norc", "-s"]
        let input = Pipe(), output = Pipe()
        shell.standardInput = input
        shell.standardOutput = output
        try shell.run()
        let words = line.split(separator: " ", omittingEmptySubsequences: false).map { "'\($0)'" }
        let call = """

            COMP_LINE='\(line)' COMP_POINT=\(line.count) COMP_WORDS=(\(words.joined(separator: " "))) COMP_CWORD=\(words.count - 1)
            _kho kho \(words[words.count - 1]) \(words[words.count - 2])
            echo "${COMPREPLY[*]}"

            """
        input.fileHandleForWriting.write(Data((script.output + call).utf8))
        try input.fileHandleForWriting.close()
        let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        shell.waitUntilExit()
        #expect(text == expected + "\n")
    }
}
