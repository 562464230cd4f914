import ArgumentParser
import ClusterAdmin
import Console
import Inference
import KhoClient
import Localization

/// `absent`, `present`, `index:N` or `version:N`.
struct ConditionArgument: ExpressibleByArgument, Equatable {
    var value: WriteCondition

    init?(argument: String) {
        switch argument {
        case "absent": value = .absent
        case "present": value = .present
        default:
            guard let prefix = ["index:", "version:"].first(where: argument.hasPrefix),
                let index = UInt64(argument.dropFirst(prefix.count))
            else { return nil }
            value = .modifiedAt(LogIndex(index))
        }
    }
}

/// What every write takes.
struct WritingOptions: ParsableArguments {
    @Argument(help: "Dataset code.") var dataset: String
    @Argument(help: "Record key.") var key: String
    @Option(name: .customLong("if"), help: ArgumentHelp(
        "Write only if the record is absent, present, or at index:N (modifiedAt) or version:N of kho get -o json.",
        valueName: "condition"))
    var condition: ConditionArgument?
    @OptionGroup var disclosure: DisclosureOptions
    @OptionGroup var output: OutputOptions

    func write(_ kind: WriteOperation.Kind, _ arguments: FieldArguments, _ cluster: ClusterOptions) async throws {
        try await Self.write(kind, arguments, key, of: dataset, if: condition, disclosure, cluster, output)
    }

    /// Writes one record and reports the change.
    static func write(
        _ kind: WriteOperation.Kind, _ arguments: FieldArguments, _ key: String, of dataset: String, if condition: ConditionArgument?,
        _ disclosure: DisclosureOptions, _ cluster: ClusterOptions, _ output: OutputOptions
    ) async throws {
        let client = try await cluster.client(toWrite: true)
        defer { client.close() }
        var dataset = try await client.dataset(
            named: dataset, remedy: kind == .put ? remedy(forPutOf: arguments) : nil, context: disclosure.context)
        if kind == .put, arguments.json == nil, let field = FieldArguments.field(assignedBy: key, in: dataset.schema) {
            throw CommandError.usage(
                "\"\(key)\" would be taken as the key, not as field \(field.name)",
                remedy: "kho put DATASET KEY FIELD=VALUE; if this is the key, give the fields with --json")
        }
        let index: LogIndex
        do {
            index = try await client.write(to: &dataset, WriteOptions(context: disclosure.context)) { dataset in
                let schema = dataset.schemaWithPausedFields
                let fields = kind == .delete ? [] : try arguments.values(schema, keyName: dataset.keyName, complete: kind == .put)
                let operation = WriteOperation(
                    kind: kind, dataset: dataset.id, key: KeyText.typed(key), condition: condition?.value ?? .none,
                    fields: fields.map { .init($0.0, $0.1) })
                return [operation]
            }.value
        } catch let error as KhoError {
            throw told(error, "record \(key) in \(dataset.code)", dataset)
        } catch let error as CommandError {
            let missing = error.missingField.map(MissingRight.init(field:))
            await client.report(missing, in: dataset.code, context: disclosure.context)
            throw error
        }
        output.print(Report(
            schema: "kho.write/1",
            body: ["dataset": .string(dataset.code), "key": .string(key), "index": .int(Int64(clamping: index.rawValue))],
            omittedInText: ["index"]))
    }

    /// The remedy for a put into an unknown dataset. Without fields it is probably `kho put KEY VALUE`.
    static func remedy(forPutOf arguments: FieldArguments) -> Message {
        guard arguments == FieldArguments() else { return .datasetMayBeNew }
        return "kho put DATASET KEY FIELD=VALUE; a record belongs to a dataset and has named fields"
    }

    /// With a field's name instead of its number, and without the operation's place, of which there is one only.
    static func told(_ error: KhoError, _ target: Message, _ dataset: DatasetDescription) -> CommandError {
        guard case var .node(wire) = error else { return CommandError(error, target: target) }
        wire.operation = nil
        var told = CommandError(wire, target: target)
        if let rule = wire.rule, let field = wire.field.flatMap({ dataset.schema.field($0) }) { told.details = ["\(field.name): \(Message.relayed(rule.text))"] }
        if error.isDuplicate, let field = wire.field.flatMap({ dataset.schema.field($0) }) { told.details = ["the value of field \(field.name) is taken"] }
        return told
    }
}

/// Fields on the command line.
struct FieldOptions: ParsableArguments {
    @Argument(help: ArgumentHelp("Fields to write, such as name=An workers=5.", valueName: "field=value"))
    var words: [String] = []
    @Option(help: ArgumentHelp("Fields as a JSON object.", valueName: "object"))
    var json: String?
    @Option(name: .customLong("null"), help: ArgumentHelp("Field to set to null; may be repeated.", valueName: "field"))
    var nulls: [String] = []

    var arguments: FieldArguments { FieldArguments(words: words, json: json, nulls: nulls) }
}

/// `kho put`
struct PutCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "put", abstract: "Write a whole record.",
        discussion: "Creates the record or replaces it; fields that are not given become null. Needs the right to write every field. kho update changes single fields.")
    @OptionGroup var writing: WritingOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var fields: FieldOptions

    func run() async throws { try await writing.write(.put, fields.arguments, cluster) }
}

/// `kho update`
struct UpdateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "update", abstract: "Change fields of an existing record.")
    @OptionGroup var writing: WritingOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var fields: FieldOptions

    mutating func validate() throws {
        guard fields.arguments != FieldArguments() else { throw ValidationError("no fields to set: give FIELD=VALUE, --json or --null") }
    }

    func run() async throws { try await writing.write(.update, fields.arguments, cluster) }
}

extension KhoClient {
    /// Throws what a node would answer to a write, unless the caller may write in the dataset. A node logs the refusal.
    func requireWriting(of dataset: DatasetDescription, context: RequestContext? = nil) async throws(CommandError) {
        guard !dataset.actions.contains(.write) else { return }
        await report(MissingRight(.write), in: dataset.code, context: context)
        throw CommandError(dataset.pause(of: .write) ?? WireError(.denied), target: "dataset \(dataset.code)")
    }
}
