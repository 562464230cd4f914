import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

/// The options of every command that connects to a cluster.
struct ClusterOptions: ParsableArguments {
    @OptionGroup var reach: ReachOptions
    @OptionGroup var context: ContextOptions
    @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 10_000)

    var access: ClusterAccess { ClusterAccess(reach: reach.reach, contextName: context.context, timeout: timeout) }

    func settings() throws(CommandError) -> Settings { try access.settings() }
    func client(toWrite: Bool = false) async throws(CommandError) -> KhoClient {
        try await access.client(toWrite: toWrite)
    }
    func administration() throws(CommandError) -> Administration { try access.administration() }
    func stewardPort() throws(CommandError) -> StewardPort { try StewardPort(access) }
}

extension TimeSpan: ExpressibleByArgument {
    /// How the help shows a default.
    package var defaultValueDescription: String { description }
}
