import ArgumentParser
import Demo

/// `kho demo`
struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo", abstract: "Run a demonstration cluster on this machine.",
        discussion: """
            Starts three storage nodes and a query node with TLS, loads a code list and generated business households, queries them for several agencies over \
            one connection, kills the leader, lets a copy follow a change, and has a commune ask for data. The cluster then runs until Ctrl-C; its files are deleted at the end. Exit status 1 if a check fails.
            """)

    @Flag(help: "Exit after the checks instead of waiting for Ctrl-C.")
    var once = false
    @Flag(help: "Keep the directory with the nodes' files.")
    var keep = false
    @Option(help: ArgumentHelp("Number of business households to generate.", valueName: "n"))
    var households = 20_000

    mutating func validate() throws {
        guard (1_000...1_000_000).contains(households) else {
            throw ValidationError("--households must be from 1000 to 1000000")
        }
    }

    func run() async { await Demonstration.run(households: households, once: once, keep: keep) }
}
