import ArgumentParser
import Console
import Core
import KhoClient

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

    func client() async throws(CommandError) -> KhoClient {
        let settings = try Settings.current(reach, context)
        guard let endpoints = settings.endpoints else { throw settings.missing("query nodes", flag: "--endpoints", variable: "KHO_ENDPOINTS") }
        let tls = try settings.tls()
        EventLoops.use(1)
        let connecting = KhoSettings(deadline: timeout.duration, program: "kho", programVersion: Version.current)
        let end = MonotonicTime.now().adding(milliseconds: timeout.milliseconds)
        while true {
            do throws(KhoError) {
                let client = try await KhoClient.connect(endpoints: endpoints.value.map(\.description), tls: tls, settings: connecting)
                if let now = try? await client.nodeTime() { CallerCertificate.warnOfExpiry(tls, at: now) }
                return client
            } catch {
                // A node that answers, and has no leader at this moment.
                guard error.isRefusedByANode, MonotonicTime.now() < end else {
                    throw CommandError(error)
                }
                try? await Task.sleep(nanoseconds: 100_000_000)
            }
        }
    }
}
