import Console
import KhoClient
import Localization

/// `kho dataset list` and `show` for a consumer: the datasets as its rights show them.
///
/// Fields may be hidden, so the documents have schemas of their own, and `kho apply` does not read them.
package enum VisibleDatasets {
    private static let actions: [(action: DatasetActions, name: Document)] = [
        (.get, "get"), (.scan, "scan"), (.count, "count"), (.watch, "watch"), (.export, "export"), (.write, "write"),
        (.probe, "probe"), (.match, "match"),
    ]

    /// Asks a query node for the table of all datasets, or for the fields of the one with this code.
    package static func report(code: String? = nil, _ access: ClusterAccess) async throws(CommandError) -> Report {
        let client: KhoClient = try await access.client()
        defer { client.close() }
        let all: [DatasetDescription]
        do throws(KhoError) { all = try await client.describe() } catch { throw CommandError(error) }
        if let code { return show(document(of: try await client.dataset(named: code), among: all)) }
        let rows: [Document] = all.sorted { $0.code < $1.code }.map { document(of: $0, among: all) }
        return Report(
            schema: "kho.dataset.visible.list/1", body: ["datasets": .array(rows)], rows: "datasets",
            columns: [
                .init("CODE", "code"), .init("OWNER", "owner"), .init("CLASS", "class"), .init("FIELDS", "fieldCount"),
                .init("ACTIONS", "actions"), .init("NAME", "name"),
            ])
    }

    private static func show(_ dataset: Document) -> Report {
        var report: Report = CatalogueReports.show(dataset, kind: .dataset)
        var members = (dataset.members ?? []).filter { !["fields", "about", "successors"].contains($0.name) }
        if let brief = CatalogueReports.successors(of: dataset) { members.append(.init("successors", .string(brief))) }
        // Names of members, as the dataset's file has them in every language.
        var summary = Report(schema: "", body: dataset, omittedInText: ["fieldCount"])
        summary.listed = .object(members + (dataset["about"]?.members ?? []))
        (report.schema, report.heading, report.lines) = ("kho.dataset.visible/1", nil, nil)
        report.preface = summary.rendered(.table) + "\n"
        return report
    }

    private static func document(of dataset: DatasetDescription, among all: [DatasetDescription]) -> Document {
        let fields: [Document] = dataset.schema.fields.map { field in
            object([
                "name": text(field.name), "title": text(field.title), "kind": text(field.kind.name),
                "required": .bool(field.required), "sensitivity": text(field.sensitivity.name),
                "scale": field.kind == .decimal ? .int(Int64(field.scale)) : .null,
                "codeList": text(field.codeList.flatMap { id in all.first { $0.id == id }?.code }),
                "maxBytes": field.maxBytes.map { .int(Int64($0)) } ?? .null,
                "writeOnly": dataset.writeOnly.contains(field.id) ? true : .null,
            ])
        }
        let summary: DatasetSummary? = dataset.summary
        let retired = summary?.successors.pairs.map { Document.Member($0.retired, .string($0.successor)) } ?? []
        return object([
            "code": text(dataset.code), "name": text(dataset.name), "owner": text(dataset.owner),
            "class": text("\(dataset.sharing)"), "key": text(dataset.keyName), "keyTitle": text(dataset.keyTitle),
            "person": text(summary?.person), "changes": summary?.keepsChanges == true ? true : .null,
            "actions": .array(actions.filter { dataset.actions.contains($0.action) }.map(\.name)),
            "about": summary?.about.map(document) ?? .null, "fieldCount": .int(Int64(fields.count)),
            "fields": .array(fields), "successors": retired.isEmpty ? .null : .object(retired),
        ])
    }

    private static func document(of about: AboutDataset) -> Document {
        object([
            "nameEnglish": text(about.nameEnglish), "description": text(about.description),
            "descriptionEnglish": text(about.descriptionEnglish),
            "keywords": about.keywords.isEmpty ? .null : .array(about.keywords.map(Document.string)),
            "frequency": text(about.frequency.map { "\($0)" }), "licence": text(about.licence),
            "contact": text(about.contact), "source": text(about.source),
        ])
    }

    private static func text(_ value: String?) -> Document { value.map(Document.string) ?? .null }

    /// An object of the members that are not null.
    private static func object(_ members: KeyValuePairs<String, Document>) -> Document {
        .object(members.filter { $0.value != .null }.map { .init($0.key, $0.value) })
    }
}
