import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization

/// `kho count`
struct CountCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "count", abstract: "Count the records of a dataset.")
    @Argument(help: "Dataset code.") var dataset: String
    @OptionGroup var selection: SelectionOptions
    @Option(
        help: ArgumentHelp("Count for each value of this field; at most 1,000 without a code list.", valueName: "field")
    )
    var by: String?
    @OptionGroup var reading: ReadingOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let client = try await cluster.client()
        defer { client.close() }
        let context = reading.disclosure.context
        let dataset = try await client.dataset(named: dataset, context: context)
        let (selection, field) = try await client.checking(dataset.code, context) { () throws(CommandError) in
            let selection = try self.selection.selection(in: dataset)
            return (selection, try by.map { name throws(CommandError) in try dataset.groupField(named: name) })
        }
        do throws(KhoError) {
            guard let field else {
                let reply = try await client.count(dataset.id, selection, reading.options())
                let members = Self.members(dataset, Int64(clamping: reply.value), reply.info)
                return output.print(Report(schema: Self.schema, body: .object(members), columns: [Self.records]))
            }
            let reply = try await client.countBy(field.name, in: dataset.id, selection, reading.options())
            let names = try await self.names(of: reply.value, in: field.codeList, client)
            output.print(Self.report(reply, names: names, by: field, in: dataset))
        } catch { throw CommandError(error) }
    }

    private static let schema = "kho.count/1"
    private static let records = Table.Column("RECORDS", "records", .count)

    private static func members(_ dataset: DatasetDescription, _ records: Int64, _ info: ReplyInfo) -> [Document.Member]
    {
        [
            .init("dataset", .string(dataset.code)), .init("records", .int(records)),
            .init("index", .int(Int64(clamping: info.appliedIndex.rawValue))),
        ]
    }

    /// A row for each group. A field with a code list always has the column `name`, so that files keep their form.
    ///
    /// - Parameter names: of the codes, by their bytes.
    static func report(
        _ reply: KhoReply<[KhoGroup]>, names: [[UInt8]: String], by field: FieldDefinition,
        in dataset: DatasetDescription
    ) -> Report {
        let hasNames = field.codeList != nil
        let groups = reply.value.map { group -> Document in
            var (value, name) = (Document.null, Document.null)
            if group.value == .withheld { value = .withheld }
            if case .bool(let truth) = group.value { value = .bool(truth) }
            if case .int64(let number) = group.value { value = .int(number) }
            if case .date(let date) = group.value { value = .string(date.text) }
            if case .string(let code) = group.value {
                (value, name) = (.string(code), names[Array(code.utf8)].map(Document.string) ?? .null)
            }
            let records = Document.int(Int64(group.records))
            return hasNames
                ? ["value": value, "name": name, "records": records] : ["value": value, "records": records]
        }
        let total = reply.value.reduce(Int64(0)) { $0 + Int64($1.records) }
        var body = members(dataset, total, reply.info)
        body += [.init("by", .string(field.name)), .init("groups", .array(groups))]
        var columns = [Table.Column.named(field.name.uppercased(), "value", RecordRows.style(field.kind)), records]
        if hasNames { columns.insert(Table.Column("NAME", "name"), at: 1) }
        return Report(schema: schema, body: .object(body), rows: "groups", columns: columns)
    }

    /// The field of a code list that names its codes, among those that the caller may get and that are not personal.
    static func nameField(of list: DatasetDescription) -> FieldDefinition? {
        guard list.actions.contains(.get) else { return nil }
        return list.schema.fields.filter { $0.sensitivity < .personal && !list.writeOnly.contains($0.id) }.nameField()
    }

    /// The names of the groups' codes, as far as the caller may get them.
    private func names(
        of groups: [KhoGroup], in list: DatasetID?, _ client: KhoClient
    ) async throws(KhoError) -> [[UInt8]: String] {
        // A value that is older than the field's code list need not be a key.
        let codes = groups.compactMap { $0.value.text.map { Array($0.utf8) } }
            .filter { (1...Limits.recordKeyBytes).contains($0.count) }
        guard let list, !codes.isEmpty,
            let described = try await client.description(list, consistency: reading.consistency.value).value,
            let field = Self.nameField(of: described)
        else { return [:] }
        let found = try await client.multiGet(codes, from: list, reading.options(fields: [field])).value
        var names: [[UInt8]: String] = [:]
        for (code, record) in zip(codes, found) { names[code] = record?[field.id]?.text }
        return names
    }
}

extension DatasetDescription {
    /// The visible field of this name, if records can be counted by it.
    func groupField(named name: String) throws(CommandError) -> FieldDefinition {
        if name != keyName {
            let field = try field(named: name)
            if groupFields.contains(field) { return field }
        }
        let filtered: Message =
            name == keyName ? "kho count \(code)" : "kho count \(code) --where \(shell: "\(name) IS NOT NULL")"
        var details: [Message] = [
            "groups need a bool, a field with a code list, or a string, int64 or date that is not personal"
        ]
        if !actions.contains(.scan) { details.append("groups without a code list need the right to scan the field") }
        if !groupFields.isEmpty { details.append("such fields: \(groupFields.map(\.name).joined(separator: ", "))") }
        throw .badData(
            "records cannot be counted by \(name)", details: details,
            remedy: groupFields.first.map { "kho count \(code) --by \($0.name)" } ?? filtered)
    }
}
