import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Transfer

/// What importing and exporting have in common: how to reach the cluster, and how long to be patient. It has no
/// option group, for the same reason as `ClusterOptions`.
struct TransferOptions: ParsableArguments {
    @Option(help: ConnectionHelp.endpoints) var endpoints: String?
    @Option(help: ConnectionHelp.adminEndpoints) var adminEndpoints: String?
    @Option(help: ConnectionHelp.cert, completion: .file()) var cert: String?
    @Option(help: ConnectionHelp.certKey, completion: .file()) var certKey: String?
    @Option(help: ConnectionHelp.ca, completion: .file()) var ca: String?
    @Option(help: ConnectionHelp.context) var context: String?
    @Option(help: ArgumentHelp("Abort after this time without progress, such as 10s or 2m.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 60_000)

    private var reach: Reach {
        Reach(
            endpoints: ReachOptions.split(endpoints), adminEndpoints: ReachOptions.split(adminEndpoints),
            certificate: cert, key: certKey, ca: ca)
    }

    /// Throws if `output` is a file that must not be overwritten.
    func protect(from output: String?, inputs: [String] = []) throws(CommandError) {
        try ProtectedFiles.check(output, inputs: inputs, settings: try Settings.current(reach, contextName: context))
    }

    func client(toWrite: Bool = false) async throws(CommandError) -> KhoClient {
        let access = ClusterAccess(reach: reach, contextName: context, timeout: timeout)
        return try await access.client(toWrite: toWrite, waitsForLeader: true)
    }
}
