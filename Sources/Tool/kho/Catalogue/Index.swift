import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Localization

/// `kho index`
struct IndexCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "index", abstract: "Inspect the indexes of datasets.",
        discussion: "Indexes are listed in a dataset's file, under indexes, and are added or dropped by kho apply.",
        subcommands: [List.self, Explain.self, Advise.self, Duplicates.self])

    /// A node's refusal with its remedy.
    static func told(_ refusal: WireError) -> CommandError? {
        guard refusal.code == .notFound else { return nil }
        var error = CommandError(refusal)
        error.remedy = refusal.path == "dataset" ? "kho dataset list" : "kho principal list"
        return error
    }

    /// What each query node answers. One that does not leaves the result incomplete.
    private static func askQueryNodes<Request, Row>(
        _ call: AdminCall<Request, [Row]>, _ request: Request, _ status: ClusterStatus, _ administration: Administration
    ) async -> [Row] {
        let nodes = status.nodes.filter { $0.servesClients && $0.endpoint != nil }
        var rows: [Row] = []
        for (node, answer) in zip(nodes, await administration.askAll(nodes.compactMap(\.endpoint), call, request)) {
            switch answer {
            case .success(let own): rows += own
            case .failure(let error):
                StandardStreams.doubt("the requests of \(node.name) are not counted: \(CommandError(error).headline)")
            }
        }
        return rows
    }

    /// `kho index list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show how far indexes are built, and how often they are used.",
            discussion: """
                STATE is building, ready, or unused while records have keys that are too long for an index. USES \
                counts the requests since the start of each query node.
                """)
        @Argument(help: "Dataset code; without it, all datasets.") var dataset: String?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let (administration, request) = (try cluster.administration(), IndexListRequest(dataset: dataset))
            let indexes = try await administration.call(.indexList, request, told: IndexCommand.told)
            let status = try await ClusterStatus.take(administration, isBrief: true)
            let served = await IndexCommand.askQueryNodes(.indexList, request, status, administration)
            output.print(Self.report(indexes, served: served))
            for index in indexes where index.replacedBy != nil {
                let hasTwin: Bool = indexes.contains {
                    $0.number > index.number
                        && ($0.dataset, $0.fields, $0.unique) == (index.dataset, index.fields, index.unique)
                }
                if hasTwin {
                    StandardStreams.note(
                        "index \(index.number) is rebuilt for level 4; no new index of its dataset serves fold() until all are rebuilt"
                    )
                } else {
                    StandardStreams.note(
                        "index \(index.number) is replaced, and stays in force until its successor is built")
                }
            }
            for finding in indexes.flatMap(\.findings) { StandardStreams.warn(.relayed(finding)) }
            guard indexes.contains(where: { $0.state == .building }) else { return }
            for node in status.nodes where node.answer?.replica?.indexes.waitsForReader == true {
                StandardStreams.note("building waits for a backup, a verification or a snapshot on \(node.name)")
            }
            for name in status.lowOnSpace {
                if name == status.leader?.name {
                    StandardStreams.warn("building waits: the leader \(name) is low on space (kho help KHO-5006)")
                } else {
                    StandardStreams.warn("building waits: \(name) is low on space (kho help KHO-5006)")
                }
            }
        }

        /// - Parameter served: what all query nodes say.
        static func report(_ indexes: [IndexStatistics], served: [IndexStatistics]) -> Report {
            let rows = indexes.map { index -> Document in
                var index = index
                index.uses = served.reduce(0) { $0 + ($1.number == index.number ? $1.uses ?? 0 : 0) }
                // Below 100 until the build has ended.
                let passed = min(99, (index.entries + index.longKeys) * 100 / max(1, index.records))
                let built = Document.Member("percentBuilt", .int(index.state == .building ? passed : 100))
                return .object((index.document.members ?? []) + [built])
            }
            return Report(
                schema: "kho.index.list/1", body: ["indexes": .array(rows)], rows: "indexes",
                columns: [
                    .init("DATASET", "dataset"), .init("NUMBER", "number"), .init("INDEXED BY", "fields"),
                    .init("UNIQUE", "unique"), .init("STATE", "state", .words), .init("% BUILT", "percentBuilt"),
                    .init("ENTRIES", "entries", .count), .init("DUPLICATES", "duplicates", .count),
                    .init("USES", "uses", .count),
                ],
                emphasis: { member, value in member != "state" ? nil : value == "ready" ? .good : .warning })
        }
    }

    /// `kho index advise`
    struct Advise: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show the costliest queries without an index, and the index that each needs.",
            discussion: """
                Queries are counted since the start of each query node. To create an index, add its line under indexes \
                in the dataset's file, and run kho apply. The index includes the fields of the caller's row condition, \
                shown after UNDER. No value of a filter is kept.

                The table has the 20 costliest queries; -o json has all.
                """)
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            // A refusal must not look as if there were nothing to advise.
            _ = try await administration.call(.indexAdvise, NoBody(), told: IndexCommand.told)
            let status = try await ClusterStatus.take(administration, isBrief: true)
            let queries = await IndexCommand.askQueryNodes(.indexAdvise, NoBody(), status, administration)
            output.print(Self.report(queries, rowsMax: output.output == .table ? Self.tableRows : .max))
        }

        private static let tableRows = 20

        /// Adds up what several nodes say of one query.
        static func report(_ queries: [CostlyQuestion], rowsMax: Int = .max) -> Report {
            var sums: [CostlyQuestion] = []
            for one in queries {
                let index = sums.firstIndex {
                    ($0.dataset, $0.question) == (one.dataset, one.question) && $0.needs == one.needs
                }
                guard let index else {
                    sums.append(one)
                    continue
                }
                sums[index].requests += one.requests
                sums[index].microseconds += one.microseconds
            }
            let rows = sums.sorted { $0.microseconds > $1.microseconds }.prefix(rowsMax).map { sum -> Document in
                // A node that began to keep a query in mid-scan has not counted that request.
                let requests = max(1, sum.requests)
                return [
                    "dataset": .string(sum.dataset), "question": .string(sum.question), "requests": .int(requests),
                    "milliseconds": .double(Double(sum.microseconds) / 1_000), "needs": sum.needs.document,
                    "line": sum.needs.isEmpty ? .null : .string("- " + CatalogueReports.indexLine(fields: sum.needs)),
                ]
            }
            return Report(
                schema: "kho.index.advise/1", body: ["questions": .array(rows)], rows: "questions",
                columns: [
                    .init("DATASET", "dataset"), .init("QUESTION", "question"), .init("REQUESTS", "requests", .count),
                    .init("TIME", "milliseconds", .milliseconds), .init("LINE TO ADD", "line"),
                ])
        }
    }
}
