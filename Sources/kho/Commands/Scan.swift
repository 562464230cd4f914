import ArgumentParser
import Console
import KhoClient

/// `kho scan`
struct ScanCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "scan", abstract: "Read the records of a dataset in key order.",
        discussion: """
            Prints the records that you may see while it reads them. A withheld value matches no filter. If the node fails, the scan continues at another one.

            --timeout bounds each wait without progress, not the whole command.
            """)
    @OptionGroup var records: RecordOptions
    @OptionGroup var selection: SelectionOptions
    @Option(help: ArgumentHelp("Maximum number of records.", valueName: "number"))
    var limit: UInt32?
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let client = try await cluster.client()
        defer { client.close() }
        let (rows, options) = try await records.looked(up: client)
        let selection = try selection.selection(in: rows.dataset)
        var pages = RecordPages(rows: rows, format: output.output, terminal: .current())
        StandardStreams.write(pages.begin())
        do throws(KhoError) {
            var records = client.scan(rows.dataset.id, selection, limit: limit, options).makeAsyncIterator()
            while let record = try await records.next() { StandardStreams.write(pages.take(record)) }
        } catch {
            StandardStreams.write(pages.flush())
            throw CommandError(error)
        }
        StandardStreams.write(pages.end())
    }
}
