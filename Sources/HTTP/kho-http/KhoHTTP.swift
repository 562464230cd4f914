import ArgumentParser
import Configuration
import Core
import Glibc
import HTTPGateway
import StewardPages

/// Serves the repository over HTTP.
struct KhoHTTP: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kho-http", abstract: "Serve the repository over HTTP.",
        discussion: """
            Forwards requests to the query nodes of a Kho cluster, and stores nothing but caches. Runs in the \
            foreground until SIGTERM or SIGINT, logs answers to the standard output and everything else to the \
            standard error. Reloads its certificate files every 5 s, and at SIGHUP.
            Exit status: 0 stopped by a signal, 64 wrong usage, 69 port in use, 78 wrong configuration.
            """,
        version: Version.current)

    @Option(name: .long, help: "Configuration file (TOML).")
    var config = "/etc/kho/kho-http.toml"

    @Flag(name: .long, help: "Check the configuration file and the certificates, and exit.")
    var check = false

    @Option(
        name: .long,
        help: ArgumentHelp("Limit every timeout to this number of milliseconds; for tests.", visibility: .private))
    var patience: Int?

    @Flag(name: .long, help: ArgumentHelp("Take callers at every address; for kho start.", visibility: .private))
    var listenAll = false

    mutating func run() throws {
        let timeouts = patience.map { HTTPTimeouts(milliseconds: $0) } ?? HTTPTimeouts()
        guard check else {
            throw ExitCode(
                WebProcess.run(
                    configurationPath: config, timeouts: timeouts, listensAll: listenAll, stewardPages: StewardSite.init
                ))
        }
        let configuration: WebConfiguration
        do throws(ConfigurationError) {
            configuration = try WebConfiguration.load(config)
            for warning in configuration.warnings { WebProcess.say("warning: \(warning)") }
            do throws(StartError) {
                _ = try RunningService(configuration, timeouts: timeouts, stewardPages: StewardSite.init)
            } catch {
                throw ConfigurationError(file: config, line: 0, message: error.text)
            }
        } catch { throw ExitCode(WebProcess.refuse(error)) }
        guard UploadFolder(configuration).check() else { throw ExitCode(78) }
        print("\(config): no errors")
    }
}

@main
enum Main {
    static func main() {
        CoreDumps.configure()
        do {
            var command = try KhoHTTP.parseAsRoot(ProgramArguments.words)
            try command.run()
        } catch let code as ExitCode {
            exit(code.rawValue)
        } catch {
            // Help and the version come as errors too, and succeed.
            guard KhoHTTP.exitCode(for: error) != .success else { return print(KhoHTTP.fullMessage(for: error)) }
            WebProcess.say(
                "error KHO-8001: \(KhoHTTP.message(for: error).split(separator: "\n").joined(separator: " "))\n  try: kho-http --help"
            )
            exit(64)
        }
    }
}
