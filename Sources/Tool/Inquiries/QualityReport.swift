import AdminWire
import Console
import Core
import KhoClient
import Localization
import Reports

/// What `kho report quality` writes.
package struct QualityReport {
    /// The datasets of one owner follow each other.
    var datasets: [DatasetQuality]
    var time: Int64
    var index: Int64

    /// The report as of this time (milliseconds since 1970) and log index.
    package init(datasets: [DatasetQuality], time: Int64, index: Int64) {
        self.datasets = datasets
        self.time = time
        self.index = index
    }

    /// The report for people.
    package var document: ReportDocument {
        ReportDocument(
            title: "Quality of data", time: time, logIndex: UInt64(clamping: index),
            sections: [overview, fields, years])
    }

    /// CSV has a row for each field, and JSON has the fields within their datasets.
    package func data(as format: OutputFormat) -> Report {
        let stamp: [Document.Member] = [.init("time", .int(time)), .init("index", .int(index))]
        guard format == .csv else {
            return Report(schema: Self.schema, body: .object(stamp + [.init("datasets", datasets.document)]))
        }
        let rows = datasets.flatMap { dataset in
            let head: [Document.Member] = [
                .init("owner", .string(dataset.owner)), .init("dataset", .string(dataset.dataset)),
                .init("records", .int(dataset.records)),
            ]
            return dataset.fields.map { Document.object(head + ($0.document.members ?? [])) }
        }
        let columns = ["owner", "dataset", "records", "name", "required", "empty", "codeList", "notInList"]
        return Report(
            schema: Self.schema, body: ["fields": .array(rows)], rows: "fields",
            columns: columns.map { .named($0, $0) })
    }

    private static let schema = "kho.report.quality/1"

    private var overview: ReportSection {
        var groups: [ReportSection.Group] = []
        for (index, dataset) in datasets.enumerated() {
            if index == 0 || datasets[index - 1].owner != dataset.owner {
                groups.append(.init(title: Self.title(dataset.ownerName, dataset.owner), rows: []))
            }
            let unknown = dataset.fields.compactMap(\.notInList)
            let words = dataset.lacks.map(Message.word)
            let lacks = words.first.map { first in words.dropFirst().reduce(first) { "\($0), \($1)" } }
            groups[groups.count - 1].rows.append([
                .text(dataset.dataset), .text(dataset.name), .count(dataset.records),
                dataset.changedAt.map { .day(at: $0) } ?? .empty,
                unknown.isEmpty ? .empty : .count(unknown.reduce(0, +)), lacks.map { .message($0) } ?? .empty,
            ])
        }
        let records = datasets.reduce(0) { $0 + $1.records }
        let unknown = datasets.flatMap(\.fields).compactMap(\.notInList).reduce(0, +)
        return ReportSection(
            title: "Datasets", columns: ["dataset", "name", "records", "last change", "unknown codes", "not stated"],
            groups: groups, total: [.message(.word("total")), .empty, .count(records), .empty, .count(unknown)])
    }

    private var fields: ReportSection {
        let groups = datasets.filter { $0.records > 0 && !$0.fields.isEmpty }.map { dataset in
            let rows = dataset.fields.map { field -> [ReportCell] in
                [
                    .text(field.name), field.title.isEmpty ? .empty : .text(field.title),
                    field.isRequired ? .message(.word("yes")) : .empty, .count(field.empty),
                    .share(field.empty, of: dataset.records), field.codeList.map { .text($0) } ?? .empty,
                    field.notInList.map { .count($0) } ?? .empty,
                ]
            }
            return ReportSection.Group(title: Self.title(dataset.name, dataset.dataset), rows: rows)
        }
        return ReportSection(
            title: "Fields",
            notes: ["Empty means without a value. An unknown code is one that is not in the field's code list now."],
            columns: [
                "field", "title", "required", "empty", ReportColumn("share empty", hasBars: true), "code list",
                "unknown codes",
            ], groups: groups)
    }

    private var years: ReportSection {
        let groups = datasets.filter { $0.records > 0 }.map { dataset in
            ReportSection.Group(
                title: Self.title(dataset.name, dataset.dataset),
                rows: dataset.years.map {
                    [.text("\($0.year)"), .count($0.records), .share($0.records, of: dataset.records)]
                })
        }
        return ReportSection(
            title: "Records by the year of their last write",
            columns: ["year", "records", .named("%", hasBars: true)], groups: groups)
    }

    private static func title(_ name: String, _ code: String) -> Message {
        .verbatim(name.isEmpty || name == code ? code : "\(name) (\(code))")
    }
}
