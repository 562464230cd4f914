import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

/// The options of every command that connects to a cluster.
///
/// It repeats those of `ReachOptions` and has no option group. A debug build of the parser validates a group again for
/// each group around it, so each level of nesting makes a command's start and its help four times slower.
struct ClusterOptions: ParsableArguments {
    @Option(help: ConnectionHelp.endpoints) var endpoints: String?
    @Option(help: ConnectionHelp.adminEndpoints) var adminEndpoints: String?
    @Option(help: ConnectionHelp.cert, completion: .file()) var cert: String?
    @Option(help: ConnectionHelp.certKey, completion: .file()) var certKey: String?
    @Option(help: ConnectionHelp.ca, completion: .file()) var ca: String?
    @Option(help: ConnectionHelp.context) var context: String?
    @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 10_000)

    var access: ClusterAccess {
        let reach = Reach(
            endpoints: ReachOptions.split(endpoints), adminEndpoints: ReachOptions.split(adminEndpoints),
            certificate: cert, key: certKey, ca: ca)
        return ClusterAccess(reach: reach, contextName: context, timeout: timeout)
    }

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
