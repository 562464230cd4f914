import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Transfer

/// What importing and exporting have in common: how to reach the cluster, and how long to be patient.
struct TransferOptions: ParsableArguments {
    @OptionGroup var reach: ReachOptions
    @OptionGroup var context: ContextOptions
    @Option(help: ArgumentHelp("Abort after this time without progress, such as 10s or 2m.", valueName: "time"))
    var timeout = TimeSpan(milliseconds: 60_000)

    /// Throws if `output` is a file that must not be overwritten.
    func protect(from output: String?, inputs: [String] = []) throws(CommandError) {
        try ProtectedFiles.check(output, inputs: inputs, settings: try Settings.current(reach, context))
    }

    func client(toWrite: Bool = false) async throws(CommandError) -> KhoClient {
        let access = ClusterAccess(reach: reach.reach, contextName: context.context, timeout: timeout)
        return try await access.client(toWrite: toWrite, waitsForLeader: true)
    }
}
