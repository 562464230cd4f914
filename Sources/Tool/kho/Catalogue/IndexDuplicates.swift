import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Tabular

extension IndexCommand {
    /// `kho index duplicates`. It is a scan by a consumer, since administrators have no right to keys or values.
    struct Duplicates: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the records that share values which should be unique.",
            discussion: """
                Run it with a certificate of the dataset's owner: it scans the records that you may see, and is logged \
                like a scan. It needs no index, so it also tells whether fields can be made unique. Exit status 2 if \
                there are duplicates.
                """)
        @Argument(help: "Dataset code.") var dataset: String
        @Argument(help: "Fields that are unique together, comma-separated; a text may be fold(name).")
        var fields: String
        @OptionGroup var disclosure: DisclosureOptions
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let client = try await cluster.client()
            defer { client.close() }
            let dataset = try await client.dataset(named: dataset)
            let columns = try Self.columns(fields, of: dataset)
            let options = ReadOptions(fields: columns.map(\.field), context: disclosure.context)
            let order = Self.order(for: columns, in: dataset)
            var search = DuplicateSearch(columns: columns, order: order?.column)
            do throws(KhoError) {
                let scan = client.scan(dataset.id, Selection(), order: order?.text ?? "", options)
                var records = scan.makeAsyncIterator()
                while let record = try await records.next() { search.add(key: record.key) { record[$0] } }
            } catch {
                throw CommandError(error)
            }
            let groups = search.groups()
            // Only a caller that sees everything is told the dataset's statistics.
            if dataset.summary != nil, dataset.summary?.figures == nil {
                StandardStreams.doubt(
                    "only what you may see was compared: the dataset's owner may find more duplicates")
            }
            if columns.contains(where: { $0.folding == .one }) {
                StandardStreams.doubt(
                    "fold() ignores only ASCII punctuation here; repeat this when the indexes are rebuilt")
            }
            output.print(Self.report(groups, dataset: dataset.code))
            guard !groups.isEmpty else { return }
            throw CommandError.checkFailed(
                "dataset \(dataset.code) has duplicates",
                remedy: "of the records with the same values, correct all but one with kho update")
        }

        /// An order that an index serves, and in which the search need not keep all records.
        static func order(for columns: [Column], in dataset: DatasetDescription) -> (column: Column, text: String)? {
            for column in DuplicateSearch.orders(for: columns) {
                guard let text = dataset.schema.field(column.field).map({ column.text($0.name) }) else { continue }
                if dataset.summary?.orders.contains(text) == true { return (column, text) }
            }
            return nil
        }

        static func columns(_ text: String, of dataset: DatasetDescription) throws(CommandError) -> [Column] {
            var columns: [Column] = []
            for part in text.split(separator: ",", omittingEmptySubsequences: false) {
                let (name, isFolded) = Column.parts(of: String(part))
                guard name != dataset.keyName else {
                    throw .usage("\(name) is the key, which is always unique", remedy: "name only fields")
                }
                let field = try dataset.field(named: name)
                let column = Column(field.id, folding: isFolded ? dataset.folding : nil)
                guard isFolded ? field.kind == .string : field.kind != .bytes && field.kind != .list else {
                    throw .usage("an index cannot have \(column.text(name))", remedy: "kho index duplicates --help")
                }
                columns.append(column)
            }
            return columns
        }

        private static func report(_ groups: [DuplicateSearch.Group], dataset: String) -> Report {
            let rows = groups.flatMap { group in
                group.keys.map { key -> Document in
                    ["values": group.values.document, "key": .string(RecordRows.text(of: key))]
                }
            }
            return Report(
                schema: "kho.index.duplicates/1", body: ["dataset": .string(dataset), "records": .array(rows)],
                rows: "records", columns: [.init("VALUES", "values"), .init("KEY", "key")])
        }
    }
}
