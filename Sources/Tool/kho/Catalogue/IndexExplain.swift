import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization

extension IndexCommand {
    /// `kho index explain`
    struct Explain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show which indexes a principal's query may use, and why it cannot use the others.",
            discussion: """
                A caller reads only ranges of an index in which it may see every entry. The answer comes from the \
                catalogue; no record is read. Exit status 2 if the query would be refused.
                """)
        @Argument(help: "Dataset code.") var dataset: String
        @Option(
            name: .customLong("as"),
            help: ArgumentHelp("Principal, or anonymous for the public.", valueName: "AGENCY/SYSTEM"))
        var principal: String
        @Option(
            name: .customLong("where"), help: ArgumentHelp("The filter of kho scan or kho count.", valueName: "filter"))
        var filter: String?
        @Option(help: ArgumentHelp("The order of kho scan.", valueName: "column"))
        var order: String?
        @Option(help: ArgumentHelp("The group of kho count.", valueName: "field"))
        var by: String?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func validate() throws {
            guard order != nil, by != nil else { return }
            throw ValidationError("--order is for a scan and --by for a count: give one of them")
        }

        func run() async throws {
            var query = IndexQuestion()
            (query.principal, query.dataset) = (principal, dataset)
            (query.filter, query.order, query.group) = (filter, order, by)
            let reply = try await cluster.administration().reply(.indexExplain, query, told: IndexCommand.told)
            let answer = reply.answer
            output.print(Self.report(reply.document, principal: principal))
            if let refusal = Self.refusal(answer, principal: principal) { throw refusal }
            for note in Self.notes(answer) { StandardStreams.note(note) }
        }

        /// What a query costs that no index serves, and what would help.
        static func notes(_ answer: IndexExplanation) -> [Message] {
            var notes: [Message] = []
            if !answer.indexes.contains(where: \.isPermitted) {
                notes.append("this question reads the whole dataset, unless its filter bounds the key")
            }
            if answer.sorts {
                notes.append(
                    "each batch is sorted without an index, and refused if it reads over \(Limits.sortedRecords) records"
                )
            }
            if !notes.isEmpty, let advice = advice(answer) { notes.append(advice) }
            return notes
        }

        /// Why the query would be refused, with the remedy; nil if it would be answered.
        static func refusal(_ answer: IndexExplanation, principal: String) -> CommandError? {
            guard let reason = answer.refusal else { return nil }
            var error = CommandError.checkFailed("this question would be refused", details: [.relayed(reason)])
            if reason != WireError.noIndex.english {
                error.remedy =
                    principal == "anonymous"
                    ? "kho dataset show \(answer.dataset)"
                    : "kho access explain --as \(principal) --dataset \(answer.dataset)"
            } else if answer.indexes.contains(where: { $0.ranges != nil }) {
                // The index would serve, but is not in use.
                error.remedy = "kho index list \(answer.dataset)"
            } else if let advice = advice(answer) {
                error.remedy = advice
            } else {
                error.details.append(
                    "an order needs values (= or IN) for all other fields of the row condition, at most two")
                error.remedy = "give those fields values in --where, or leave out --order"
            }
            return error
        }

        private static func advice(_ answer: IndexExplanation) -> Message? {
            guard !answer.needs.isEmpty else { return nil }
            let line = CatalogueReports.indexLine(fields: answer.needs)
            return answer.indexes.count < Limits.indexesPerDataset
                ? "add \(line) to the indexes of \(answer.dataset), and run kho apply"
                : "\(answer.dataset) can have no more indexes: replace one by \(line), and run kho apply"
        }

        private static func report(_ answer: Document, principal: String) -> Report {
            Report(
                schema: "kho.index.explain/1",
                body: .object([.init("principal", .string(principal))] + (answer.members ?? [])), rows: "indexes",
                columns: [
                    .init("INDEXED BY", "fields"), .init("PERMITTED", "permitted"), .init("RANGES", "ranges", .count),
                    .init("REASON", "because", .words),
                ],
                emphasis: { member, value in member != "permitted" ? nil : value == true ? .good : .dim })
        }
    }
}
