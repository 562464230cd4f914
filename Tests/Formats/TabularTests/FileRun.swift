import Core
import Imports
import Records

@testable import Inference
@testable import Tabular

/// One reading of a file, with options as the command line and a form over HTTP take them.
struct FileRun {
    /// Whose dataset the file is read into.
    enum Target: Sendable {
        /// The one that is proposed for the file, with the proposed options.
        case inferred
        /// One with the fields of `FileRun.schema`, whose stored keys have so many digits.
        case dataset(key: String = "ma", digits: Int = 0)
    }

    static let schema: Schema = Schema(
        version: 1,
        fields: ([
            ("ten", .string), ("xa", .string), ("cccd", .string), ("so", .int64), ("a", .double), ("b", .double),
            ("tan", .decimal), ("ngay", .date), ("han", .date), ("luc", .timestamp), ("nganh", .list),
            ("hang", .list), ("bam", .bytes),
        ] as [(String, ValueKind)]).enumerated().map { index, field in
            FieldDefinition(
                id: FieldID(UInt16(index + 1)), name: field.0, title: field.1 == .double ? "Số đo" : field.0,
                kind: field.1, scale: field.1 == .decimal ? 3 : 0)
        })

    /// Everything that the user is told.
    private(set) var messages: [String] = []
    /// The records with `; ` between them, `_` for null and `!` for a rejected line; or `refused`.
    private(set) var values: String = "refused"
    /// The kinds of the proposed fields.
    private(set) var kinds: [ValueKind] = []

    init(_ text: String, _ target: Target, _ options: [(name: String, value: String)] = []) throws {
        try self.init(InputFile(Array(text.utf8), name: "f"), target, options)
    }

    init(_ file: InputFile, _ target: Target, _ options: [(name: String, value: String)] = []) throws {
        var arguments = ImportArguments()
        for (name, value) in options { try arguments.set(name == "key-columns" ? "key-from" : name, value) }
        do throws(FileRefusal) {
            switch target {
            case .inferred:
                let proposal = try DatasetProposal(file, arguments.hints)
                kinds = proposal.fields.map(\.kind)
                messages = proposal.warnings + proposal.notes + proposal.remarks.values.joined().map(\.text).sorted()
                try read(file, proposal.names, proposal.optionsKeepingCodes, CodeDigits())
            case let .dataset(key, digits):
                var stored = CodeDigits()
                (stored.keys, stored.isNew) = (digits, digits == 0)
                try read(file, ColumnNames(schema: Self.schema, keyName: key), arguments.hints, stored)
            }
        } catch { tell(error) }
    }

    func says(_ text: String) -> Bool { messages.contains { $0.contains(text) } }

    private mutating func tell(_ refusal: FileRefusal) {
        messages += [refusal.message, refusal.remedy?.commandLine].compactMap { $0 }
    }

    private mutating func read(
        _ file: InputFile, _ names: ColumnNames, _ hints: ReadingHints, _ stored: CodeDigits
    ) throws(FileRefusal) {
        let records: FileRecords
        if hints.isExact {
            guard let format = hints.format else { throw .formatUnknown(file.name) }
            records = try FileRecords.exact(
                TextBlocks(file), format, names: names, normalises: false, requiresAll: false)
        } else {
            let surveyed = try SurveyedFile(file, names: names, hints, codeDigits: stored)
            messages += surveyed.assumptions.map(\.commandLine)
            records = try surveyed.records(requiresAll: false)
        }
        if let omission = records.omission { tell(omission) }
        var lines: [String] = []
        while let (_, outcome) = try records.next() {
            switch outcome {
            case let .record(record):
                let cells: [String] = record.values.map { $0.1.text ?? "_" }
                lines.append(([String(decoding: record.key, as: UTF8.self)] + cells).joined(separator: " "))
            case let .rejected(rejects):
                lines.append("!")
                messages += rejects.map(\.message)
            }
        }
        values = lines.joined(separator: "; ")
    }
}
