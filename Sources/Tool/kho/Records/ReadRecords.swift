import ArgumentParser
import ClusterAdmin
import Console
import Inference
import KhoClient

/// What every command about records takes beside the cluster.
struct DisclosureOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Purpose of the request, for the disclosure log.", valueName: "text"))
    var purpose = ""
    @Option(name: .customLong("case"), help: ArgumentHelp("Case number of the request, for the disclosure log.", valueName: "number"))
    var caseNumber = ""

    var context: RequestContext { RequestContext(purpose: purpose, caseNumber: caseNumber) }
}

/// How a read is made.
struct ReadingOptions: ParsableArguments {
    @Option(help: ArgumentHelp(
        "linearizable, or for open datasets stale:AGE, such as stale:5s.", valueName: "level"))
    var consistency = ConsistencyArgument(value: .linearizable)
    @OptionGroup var disclosure: DisclosureOptions

    func options(fields: [FieldDefinition]? = nil) -> ReadOptions {
        ReadOptions(fields: fields?.map(\.id), consistency: consistency.value, context: disclosure.context)
    }
}

/// `linearizable` or `stale:5s`.
struct ConsistencyArgument: ExpressibleByArgument, Equatable {
    var value: Consistency

    init(value: Consistency) { self.value = value }

    init?(argument: String) {
        if argument == "linearizable" {
            value = .linearizable
        } else if argument.hasPrefix("stale:"), let age = TimeSpan(argument: String(argument.dropFirst(6))) {
            value = .stale(maxAgeMilliseconds: UInt32(age.milliseconds))
        } else {
            return nil
        }
    }

    var defaultValueDescription: String { "linearizable" }
}

/// What `kho get` and `kho scan` take: of which dataset, and which fields.
struct RecordOptions: ParsableArguments {
    @Argument(help: "Dataset code.") var dataset: String
    @Option(help: ArgumentHelp("Fields to show, comma-separated (default: all visible).", valueName: "names"))
    var fields: String?

    /// The columns to show, and the options of the request.
    func looked(up client: KhoClient, _ reading: ReadingOptions) async throws -> (rows: RecordRows, options: ReadOptions) {
        let dataset = try await client.dataset(named: dataset, context: reading.disclosure.context)
        let shown = try await client.checking(dataset.code, reading.disclosure.context) { () throws(CommandError) in
            try dataset.fields(named: fields)
        }
        return (RecordRows(dataset: dataset, fields: shown), reading.options(fields: fields == nil ? nil : shown))
    }
}

/// `kho get`
struct GetCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "get", abstract: "Read one record.",
        discussion: """
            Only fields that your certificate gives a right to are shown. ‹withheld› (JSON: {"withheld":true}) is a \
            value that you may not see in this record. – (JSON: null) is a field without a value. Exit status 1 if \
            there is no such record, or you may not see it.
            """)
    @OptionGroup var records: RecordOptions
    @OptionGroup var reading: ReadingOptions
    @Argument(help: "Record key.") var key: String
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions
    @OptionGroup var text: ExactTextOption

    func run() async throws {
        let dialect = try text.dialect(bom: output.bom)
        let client = try await cluster.client()
        defer { client.close() }
        let (rows, options) = try await records.looked(up: client, reading)
        let reply: KhoReply<Record?>
        do throws(KhoError) {
            reply = try await client.get(KeyText.typed(key), from: rows.dataset.id, options)
        } catch {
            throw CommandError(error)
        }
        guard let record = reply.value else { throw Self.notFound(key, rows.dataset) }
        output.print(Self.report(record, rows, reply.info), as: dialect)
    }

    static func notFound(_ key: String, _ dataset: DatasetDescription) -> CommandError {
        CommandError(
            ErrorCode.notFound.rawValue, "dataset \(dataset.code) has no record \(key) that you may see",
            remedy: "kho scan \(dataset.code) --prefix \(shell: String(key.prefix(max(1, key.count / 2))))")
    }

    static func report(_ record: Record, _ rows: RecordRows, _ info: ReplyInfo) -> Report {
        let document = rows.document(of: record)
        var report = Report(
            schema: "kho.record/1",
            body: ["dataset": .string(rows.dataset.code), "index": .int(Int64(clamping: info.appliedIndex.rawValue)), "record": document],
            emphasis: RecordRows.emphasis)
        report.listed = .object([.init(rows.dataset.keyName, document["key"] ?? .null)] + (document["fields"]?.members ?? []))
        report.timestamps = rows.timestamps
        return report
    }
}

/// Which records.
struct SelectionOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Only keys with this prefix.", valueName: "text"))
    var prefix: String?
    @Option(help: ArgumentHelp("First key of the range.", valueName: "key"))
    var from: String?
    @Option(help: ArgumentHelp("End of the range; this key is not included.", valueName: "key"))
    var to: String?
    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("Filter, such as \"district = 'D01' AND workers >= 5\".", valueName: "filter"))
    var filter: String?

    func selection(in dataset: DatasetDescription) throws(CommandError) -> Selection {
        Selection(
            prefix: KeyText.typed(prefix ?? ""), from: KeyText.typed(from ?? ""), to: to.map { KeyText.typed($0) },
            filter: try filter.map { (text) throws(CommandError) in try dataset.filter(text) } ?? "")
    }
}
