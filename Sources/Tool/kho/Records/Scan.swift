import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Localization

/// `kho scan`
struct ScanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scan", abstract: "Read the records of a dataset in key order.",
        discussion: """
            Prints the records that you may see while it reads them. A withheld value matches no filter. If the node fails, the scan continues at another one.

            --timeout bounds each wait without progress, not the whole command.
            """)
    @OptionGroup var records: RecordOptions
    @OptionGroup var reading: ReadingOptions
    @OptionGroup var selection: SelectionOptions
    @Option(help: ArgumentHelp(
        "Order by this column, such as \"licence_date DESC\" or \"vi(owner)\" for the Vietnamese alphabet. Over 100,000 records need an index.",
        valueName: "column"))
    var order = ""
    @Option(help: ArgumentHelp("Maximum number of records.", valueName: "number"))
    var limit: UInt32?
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var text: ExactTextOption

    func run() async throws {
        let dialect = try text.dialect(bom: output.bom)
        let client = try await cluster.client()
        defer { client.close() }
        let (rows, options) = try await records.looked(up: client, reading)
        let selection = try await client.checking(rows.dataset.code, options.context) { () throws(CommandError) in
            let selection = try self.selection.selection(in: rows.dataset)
            if !order.isEmpty { try Self.check(order, of: rows.dataset) }
            return selection
        }
        var pages = RecordPages(rows: rows, format: output.output, terminal: .current(), dialect: dialect)
        StandardStreams.write(pages.begin())
        do throws(KhoError) {
            var records = client.scan(rows.dataset.id, selection, order: order, limit: limit, options).makeAsyncIterator()
            while let record = try await records.next() { StandardStreams.write(pages.take(record)) }
        } catch {
            StandardStreams.write(pages.flush())
            guard error.isNoIndex, case let .node(refusal) = error else { throw CommandError(error) }
            // Indexes may have been dropped during the scan.
            let dataset = (try? await client.describe(rows.dataset.id)) ?? rows.dataset
            let principal: String? = try? await client.identity().principal
            throw Self.noIndex(order, selection.filter, dataset, principal: principal, reason: refusal.detail)
        }
        StandardStreams.write(pages.end())
    }

    /// Throws unless the order names a field of the dataset or its key.
    static func check(_ order: String, of dataset: DatasetDescription) throws(CommandError) {
        let written = WrittenOrder(order)
        let (name, isDescending) = (written.name, written.isDescending)
        let key: String = KeyColumn.name(dataset.keyName, beside: dataset.schemaWithPausedFields)
        guard name != key else { return }
        if name == dataset.keyName {
            throw .usage("in an order, the name of this column is \(key)", remedy: "write --order \(shell: key + (isDescending ? " DESC" : ""))")
        }
        if order.hasPrefix("-") {
            throw .badData("a descending order ends in DESC", remedy: "write --order \(shell: String(name.dropFirst()) + " DESC")")
        }
        _ = try dataset.field(named: name)
    }

    /// Names the orders that there are, and the command by which an administrator sees why this is none.
    ///
    /// - Parameter principal: `role/agency/system`.
    static func noIndex(
        _ order: String, _ filter: String, _ dataset: DatasetDescription, principal: String?, reason: String = ""
    ) -> CommandError {
        let system = principal?.split(separator: "/").suffix(2).joined(separator: "/") ?? "AGENCY/SYSTEM"
        let orders = dataset.summary?.orders ?? []
        var error = CommandError(WireError.noIndex)
        if let kind = dataset.schema.field(named: WrittenOrder(order).name)?.kind, kind == .bytes || kind == .list {
            error.details = ["bytes and lists have no order"]
            error.remedy = "order by another field"
            return error
        }
        let isAlphabetical = WrittenOrder(order).isAlphabetical
        error.details = isAlphabetical ? ["no index serves vi()"] : ["a new index serves only when it is built"]
        if !reason.isEmpty { error.details.insert(.relayed(reason), at: 0) }
        if !orders.isEmpty { error.details.append("orders that an index serves: \(orders.joined(separator: ", "))") }
        error.remedy =
            filter.isEmpty
            ? "kho index explain \(dataset.code) --as \(system) --order \(shell: order)"
            : "kho index explain \(dataset.code) --as \(system) --where \(shell: filter) --order \(shell: order)"
        if isAlphabetical { error.remedy = "select fewer records, or order by fold() with an index" }
        return error
    }
}
