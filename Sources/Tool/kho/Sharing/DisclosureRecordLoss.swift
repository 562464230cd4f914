import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Localization

extension DisclosureCommand {
    /// `kho disclosure record-loss`
    struct RecordLoss: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "record-loss", abstract: "Record that parts of the disclosure log are lost for good.",
            discussion: """
                Records what kho disclosure verify finds now. That check and the alarm then pass until the next loss. \
                Answers about those days still say that they may be incomplete. A record cannot be taken back.
                """)
        @Option(help: ArgumentHelp("What happened, for the audit file.", valueName: "text"))
        var reason: String
        @Flag(help: "Skip the confirmation.")
        var yes = false
        @OptionGroup var nodes: Nodes
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let logs: ClusterLogs = try await nodes.logs()
            await logs.markNow()
            let found: ClusterLogs.Findings = try await logs.verify { _ in }
            guard found.failures.isEmpty else {
                throw CommandError.checkFailed(
                    "not every log was checked", details: found.failures.map(\.message),
                    remedy: "start these members or remove them, then repeat the command")
            }
            if found.losses.isEmpty {
                StandardStreams.note("there is no loss to record")
            } else if yes {
                let request = RecordLossRequest(losses: found.losses.map(\.token), reason: reason)
                _ = try await logs.call(.disclosureRecord, request)
            } else {
                for loss in found.losses { StandardStreams.warn(Message.relayed(loss.text)) }
                throw CommandError.usage(
                    "these losses would be recorded for good", remedy: "put back any copy first, then add --yes")
            }
            let rows: [Document] = found.losses.map { ["node": .string($0.node), "problem": .string($0.text)] }
            output.print(
                Report(
                    schema: "kho.disclosure.losses/1", body: ["recorded": .array(rows)], rows: "recorded",
                    columns: [.init("NODE", "node"), .init("PROBLEM", "problem", .words)]))
        }
    }
}
