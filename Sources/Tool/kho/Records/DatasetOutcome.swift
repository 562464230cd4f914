import ArgumentParser
import ClusterAdmin
import Console
import Core
import Imports
import Inference
import KhoClient
import Localization

/// `kho dataset outcome`
struct DatasetOutcome: AsyncParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "outcome", abstract: "Show what has become of a load.",
        discussion: """
            For an import that was interrupted. Only the system that sent the load can ask, for 24 hours. The state is \
            staging, committed, done or aborted. Rows that were rejected before they were staged are not listed.
            """)

    @Argument(help: "Dataset code.")
    var dataset: String
    @Argument(help: ArgumentHelp("Number of the load, as kho import has printed it.", valueName: "load"))
    var number: UInt64
    @OptionGroup var transfer: TransferOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let client = try await transfer.client(toWrite: true)
        defer { client.close() }
        let dataset = try await client.dataset(named: dataset)
        let status = try await status(of: dataset.id, firstReject: 0, by: client)
        var staged = status.rejects
        while staged.count < status.rejected {
            let page = try await self.status(of: dataset.id, firstReject: staged.count, by: client).rejects
            guard !page.isEmpty else { break }
            staged += page
        }
        let rejects = staged.map { Reject($0, column: $0.error.field.flatMap { dataset.schema.field($0)?.name }) }
        let rows = rejects.filter { $0.line < MirrorPlan.firstLine }.sorted { $0.line < $1.line }
        for reject in rows where output.output == .table {
            let cause = Message.relayed(reject.message)
            StandardStreams.tell("  \(Message("line \(String(reject.line)): \(cause)"))")
        }
        var members: [Document.Member] = [
            .init("dataset", .string(dataset.code)), .init("load", .int(Int64(clamping: number))),
            .init("state", .string("\(status.phase)")), .init("staged", .int(Int64(status.rows))),
            .init("applied", .int(Int64(clamping: status.applied - min(status.applied, UInt64(status.rejected))))),
            .init("rejected", .int(Int64(status.rejected))),
            .init("first_index", .int(Int64(status.firstIndex.rawValue))),
            .init("last_index", .int(Int64(status.lastIndex.rawValue))),
        ]
        if output.output == .json || output.output == .yaml {
            members.append(.init("rejects", .array(rows.map(document))))
        }
        output.print(Report(schema: "kho.dataset.outcome/1", body: .object(members)))
    }

    private func document(of reject: Reject) -> Document {
        [
            "line": .int(Int64(reject.line)), "column": reject.column.map { .string($0) } ?? .null,
            "rule": .string(reject.rule.description), "message": .string(reject.message),
        ]
    }

    private func status(of dataset: DatasetID, firstReject: Int, by client: KhoClient) async throws(CommandError)
        -> LoadStatus
    {
        do throws(KhoError) {
            return try await client.status(ofLoad: LogIndex(number), of: dataset, firstReject: UInt32(firstReject))
        } catch {
            guard error.isNode(.loadOutdated) else { throw CommandError(error) }
            throw .checkFailed(
                "the cluster knows no load \(String(number)) of this system and dataset from the last 24 hours",
                remedy: "kho archive writes, which lists the writes with their log indexes")
        }
    }
}
