import ArgumentParser
import Configuration
import Core
import Glibc
import Node
import NodeFiles

/// The daemon: a storage node or a query node, as its configuration says.
struct Khod: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "khod", abstract: "Run a node of a Kho cluster.",
        discussion: """
            The configuration makes it a storage node or a query node. Runs in the foreground until SIGTERM or SIGINT and logs to the standard error.
            Exit status: 0 stopped by a signal, 64 wrong usage, 74 disk failure, 75 data directory in use or missing, 78 wrong configuration.
            """,
        version: Version.current)

    @Option(name: .long, help: "Configuration file (TOML).")
    var config = "/etc/kho/khod.toml"

    @Flag(name: .long, help: "Check the configuration file and the certificate files that it names, and exit.")
    var check = false

    @Flag(name: .long, help: "Start only if the data directory exists (kho node new creates it): its disk may not be mounted.")
    var existing = false

    @Option(name: .long, help: ArgumentHelp("Apply no later level than this one, as an older release; for tests of upgrades.", visibility: .private))
    var knownLevel: UInt16 = Level.newest.rawValue

    @Flag(name: .long, help: ArgumentHelp("Take [storage] encryption as none if it is not set; for kho start.", visibility: .private))
    var standalone = false

    @Flag(name: .long, help: ArgumentHelp("Take clients and administrators at every address; for kho start.", visibility: .private))
    var listenAll = false

    mutating func run() throws {
        guard check else {
            let level = min(.newest, Level(rawValue: knownLevel))
            throw ExitCode(
                NodeProcess.run(configurationPath: config, mayBegin: !existing, isStandalone: standalone, listensAll: listenAll, knownLevel: level))
        }
        let configuration: NodeConfiguration
        do throws(ConfigurationError) { configuration = try NodeConfiguration.load(config) } catch {
            throw ExitCode(NodeProcess.refuse(error))
        }
        for warning in configuration.disclosureWarnings + configuration.archiveWarnings + configuration.volumeWarnings {
            NodeProcess.sayWarning(warning)
        }
        do throws(NodeError) {
            for warning in try NodeCertificate.check(configuration) { NodeProcess.sayWarning(warning) }
            try configuration.enforceStorage()
        } catch { throw ExitCode(NodeProcess.lastWords(error)) }
        print("\(config): no errors")
    }
}

@main
enum Main {
    static func main() {
        CoreDumps.configure()
        do {
            var command = try Khod.parseAsRoot(ProgramArguments.words)
            try command.run()
        } catch let code as ExitCode {
            exit(code.rawValue)
        } catch {
            // Help and the version come as errors too, and succeed.
            guard Khod.exitCode(for: error) != .success else { return print(Khod.fullMessage(for: error)) }
            // 8001 is wrong usage for `kho` too.
            NodeProcess.sayError(8001, Khod.message(for: error).split(separator: "\n").joined(separator: " "), remedy: "khod --help")
            exit(64)
        }
    }
}
