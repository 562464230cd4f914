import ArgumentParser
import ClusterAdmin
import Console
import Core
import Imports
import Inquiries
import KhoClient
import Localization
import Records

/// `kho dataset check`. It is a scan by a consumer, since administrators have no right to keys.
struct DatasetCheck: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "List the records that lack a required value, have an unknown code or contradict their key.",
        discussion: """
            Run it with a certificate of the dataset's owner: it scans the records that you may see, and is logged \
            like a scan. The list has keys and no values. Exit status 2 if there are faults.
            """)
    @Argument(help: "Dataset code.") var dataset: String
    @Option(
        help: ArgumentHelp(
            "Also list the records in which these fields are empty, comma-separated.", valueName: "names"))
    var empty: String?
    @OptionGroup var report: ReportOptions
    @OptionGroup var disclosure: DisclosureOptions
    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        // A key may be a person's number.
        let output = try report.open(try cluster.settings(), isPrivate: true)
        let client = try await cluster.consumerClient()
        defer { client.close() }
        let dataset = try await client.dataset(named: dataset)
        let wanted = empty == nil ? [] : try dataset.fields(named: empty)
        if let field = wanted.first(where: { dataset.writeOnly.contains($0.id) }) {
            throw CommandError.usage("--empty names \(field.name), which you may write but not read")
        }
        let fields = dataset.schema.fields.filter { !dataset.writeOnly.contains($0.id) }
        let lists = try await Self.wholeLists(Set(fields.compactMap(\.codeList)), client)
        let rules = fields.map { field in
            FaultSearch.Rule(
                field: field.id, whenEmpty: field.required ? .required : wanted.contains(field) ? .empty : nil,
                list: field.codeList.flatMap { lists.contains($0) ? $0 : nil })
        }.filter { $0.whenEmpty != nil || $0.list != nil }
        let keyRule = try await Self.keyRule(of: dataset.id, client)
        let read = fields.map(\.id).filter { id in keyRule.fields.contains(id) || rules.contains { $0.field == id } }
        var result = FaultReport(
            dataset: dataset, search: FaultSearch(rules: rules, keyRule: keyRule), hasRules: !read.isEmpty,
            unchecked: fields.filter { $0.codeList.map(lists.contains) == false }.map(\.name), time: WallClock.now())
        if !read.isEmpty { try await scan(read, client, into: &result) }
        // A code that was hidden meanwhile would look like one that is missing.
        guard try await Self.wholeLists(lists, client) == lists else { throw Self.rightsChanged }
        try output.write(result.document, data: result.data)
        if report.file != nil || report.output.output != .table {
            (result.advice + [FaultReport.scope]).forEach(StandardStreams.note)
        }
        guard result.search.faultCount > 0 else { return }
        throw CommandError.checkFailed(
            "dataset \(dataset.code) has faults",
            remedy: "correct the records with kho update, or add the codes to their lists")
    }

    private static func keyRule(of dataset: DatasetID, _ client: KhoClient) async throws(CommandError) -> KeyRule {
        do throws(KhoError) { return try await client.describeForImport(dataset).keyRule } catch {
            throw CommandError(error)
        }
    }

    /// Whether the caller can look up every key of this code list. Its class shows them all, or else nothing is hidden.
    private static func showsEveryKey(_ list: DatasetDescription) -> Bool {
        if list.summary?.figures != nil { return list.actions.contains(.get) }
        let isPaused = list.summary?.pause?.hasBegun == true
        return list.actions.contains(.get) && list.sharing != .sharedOnRequest && !isPaused
    }

    private static func wholeLists(
        _ lists: Set<DatasetID>, _ client: KhoClient
    ) async throws(CommandError) -> Set<DatasetID> {
        var whole: Set<DatasetID> = []
        do throws(KhoError) {
            for id in lists {
                guard let list = try await client.describe(id) else { continue }
                if showsEveryKey(list) { whole.insert(id) }
            }
        } catch { throw CommandError(error) }
        return whole
    }

    private func scan(_ fields: [FieldID], _ client: KhoClient, into result: inout FaultReport) async throws {
        let options = ReadOptions(fields: fields, context: disclosure.context)
        var batches = client.scan(result.dataset.id, batchRecords: UInt16(Limits.scanBatchRecords), options)
            .steadyBatches().makeAsyncIterator()
        let total = result.dataset.summary?.figures.map { Int($0.records) }
        var progress = Progress(ProgressState(title: "check", total: total, unit: "records"), on: Terminal.current())
        defer { progress.finish(result.search.records) }
        do {
            while let rows = try await batches.next() {
                for (list, keys) in try result.search.unknownCodes(in: rows) {
                    let found = try await client.multiGet(keys, from: list, ReadOptions(context: disclosure.context))
                    for (key, record) in zip(keys, found.value) { result.search.learn(key, isIn: list, record != nil) }
                }
                try result.search.add(rows)
                progress.update(result.search.records)
            }
        } catch let error as KhoError {
            let failure = CommandError(error)
            throw failure.number == ErrorCode.invalidToken.rawValue ? Self.rightsChanged : failure
        } catch let error as RecordError {
            throw CommandError(.brokenAnswer("a record: \(error)"))
        }
        result.index = batches.info?.appliedIndex.rawValue
    }

    private static var rightsChanged: CommandError {
        CommandError(
            ErrorCode.invalidToken.rawValue, "your rights have changed during the check", remedy: "repeat the command")
    }
}
