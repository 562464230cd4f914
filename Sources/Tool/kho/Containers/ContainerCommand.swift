import ArgumentParser
import Console
import Core
import Recovery

/// `kho node container`: what the scripts `kho-setup` and `kho-restore` of the image run. Each command can be repeated.
struct ContainerCommand: ParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "container", shouldDisplay: false,
        subcommands: [Secrets.self, Form.self, Keep.self, Restore.self, Outcome.self])

    /// The nodes of the cluster, as the environment lists them.
    struct Members {
        let storage: [String] = words(of: "STORAGE")
        let query: [String] = words(of: "QUERY")

        var all: [String] { storage + query }

        func host(of name: String) -> String { name + (Environment.value("DOMAIN") ?? "") }
    }

    /// The words of a variable; none if it is not set.
    static func words(of variable: String) -> [String] {
        (Environment.value(variable) ?? "").split(separator: " ").map(String.init)
    }

    /// Throws if the variable is not set.
    static func setting(_ variable: String) throws(CommandError) -> String {
        guard let value = Environment.value(variable), !value.isEmpty else {
            throw .configuration("the variable \(variable) is not set")
        }
        return value
    }
}

extension CapturedPrograms {
    /// Runs `kho` with this process's streams. If it fails, it has said why, and this throws its status.
    func kho(_ words: [String]) throws {
        let status = try runAttached(InstalledPrograms.own, words)
        guard status == 0 else { throw ExitCode(status) }
    }
}
