import Console
import Core
import Imports
import KhoClient
import Localization
import Records

/// The output of `kho import --diff`. CSV has every change, and is written while the file is read. The other formats
/// have the counts and the examples.
package final class ImportDiff {
    private let dataset: DatasetDescription
    private var csv: CSVOutput?

    private static let columns: [Table.Column] = [
        .init("CHANGE", "change", .words), .init("LINE", "line"), .init("KEY", "key"), .init("FIELD", "field"),
        .init("OLD", "old"), .init("NEW", "new"),
    ]

    /// Writes the header of CSV.
    package init(of dataset: DatasetDescription, as format: OutputFormat) {
        self.dataset = dataset
        guard format == .csv else { return }
        csv = CSVOutput(on: Terminal.current())
        StandardStreams.write(csv?.header(Self.columns.map(\.member)) ?? "")
    }

    /// For `Importer.takeChanges`.
    package func take(_ changes: [RecordChange]) {
        guard csv != nil else { return }
        let rows = changes.flatMap(rows)
        StandardStreams.write(csv?.text(of: rows, Self.columns) ?? "")
    }

    /// Adds the mirror's removals, unless the import would make none. Returns what is left to print.
    package func finish(_ summary: ImportSummary, _ mirror: MirrorPlan?) -> Report? {
        var plan = summary.plan
        let conflicts = plan.count(.conflict, .gone)
        for surplus in summary.hasUnreadableKey ? [] : mirror?.surplus ?? [] {
            plan.add(surplus.change(in: dataset.id))
            take([surplus.change(in: dataset.id)])
        }
        guard csv == nil else { return nil }
        let counts: [(name: String, records: Int)] = [
            ("new", plan.count(.new)), ("changed", plan.count(.changed)), ("unchanged", plan.unchanged),
            ("removed", plan.count(.removed)), ("rejected", summary.progress.rejected), ("conflicts", conflicts),
            // For scripts of release 0.8.0.
            ("outdated", 0),
        ]
        let fields = plan.columns(of: dataset.schema)
        let examples = plan.examples(.new, .changed, .removed, .conflict, .gone)
        if RecordChange.Kind.allCases.reduce(0, { $0 + plan.count($1) }) > examples.count {
            StandardStreams.note("these are the first changes; -o csv lists all")
        }
        var members: [Document.Member] = [.init("dataset", .string(dataset.code))]
        members += counts.map { .init($0.name, .int(Int64($0.records))) }
        members += [
            .init("fields", .object(fields.map { .init($0.field.name, .int(Int64($0.records))) })),
            .init("new_keys", .array(plan.newKeys.map { .string($0) })),
            .init("examples", .array(examples.flatMap(rows))),
        ]
        var report = Report(schema: "kho.import.diff/1", body: .object(members))
        if !examples.isEmpty {
            report.rows = "examples"
            report.columns = Self.columns
        }
        report.lines = { _ in
            let byField = fields.map { "\($0.field.name) \($0.records)" }.joined(separator: ", ")
            return (counts.prefix(5) + counts.dropFirst(5).filter { $0.records > 0 }).map {
                ($0.name, String($0.records) + ($0.name == "changed" && !fields.isEmpty ? " (\(byField))" : ""))
            }
        }
        return report
    }

    /// One for each value that changes, and at least one.
    private func rows(of change: RecordChange) -> [Document] {
        let cells: [RecordChange.Cell?] = change.cells
        return (cells.isEmpty ? [nil] : cells).map { cell in
            [
                "change": .string("\(change.kind)"), "line": change.line > 0 ? .int(Int64(change.line)) : .null,
                "key": .string(change.key),
                "field": cell.flatMap { dataset.schema.field($0.field) }.map { .string($0.name) } ?? .null,
                "old": RecordRows.document(of: cell?.old ?? .null), "new": RecordRows.document(of: cell?.new ?? .null),
            ]
        }
    }
}
