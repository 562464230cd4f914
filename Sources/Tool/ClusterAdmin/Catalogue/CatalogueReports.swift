import AdminWire
import Catalogue
import Console
import KhoClient

/// How catalogue objects and changes of them are shown.
package enum CatalogueReports {
    /// The table of the objects of one kind.
    package static func list(_ objects: [Document], kind: ObjectKind, columns: [Table.Column]) -> Report {
        let plural = kind.plural
        let rows = objects.map { object -> Document in
            var members = object.members ?? []
            switch kind {
            case .dataset: members.append(.init("fieldCount", .int(Int64(object["fields"]?.array?.count ?? 0))))
            case .agreement: members.append(.init("consumerText", .string(SeenAgreement(object).consumer)))
            case .group: members.append(.init("memberCount", .int(Int64(object.list("members").count))))
            case .issuer:
                let ends = object["keys"]?.array?.compactMap { $0["until"]?.string } ?? []
                members.append(.init("keyCount", .int(Int64(ends.count))))
                members.append(.init("keysUntil", ends.max().map { .string($0) } ?? .null))
            case .agency, .principal, .revocation, .rules: break
            }
            return .object(members)
        }
        return Report(schema: "kho.\(kind.name).list/1", body: .object([.init(plural, .array(rows))]), rows: plural, columns: columns)
    }

    /// One object; a dataset's fields as a table below its name.
    package static func show(_ document: Document, kind: ObjectKind) -> Report {
        guard kind == .dataset else {
            var report = Report(schema: "kho.\(kind.name)/1", body: document)
            report.listed = document
            if kind == .group {
                let lists = [("members", document.texts("members")), ("former members", document["meta"]?.texts("left") ?? [])]
                let names = [("code", document.text("code")), ("name", document.text("name"))]
                report.lines = { _ in names + lists.filter { !$1.isEmpty }.map { ($0, $1.joined(separator: ", ")) } }
            }
            if kind == .agreement { report.lines = { StewardshipLines(object: document, localization: $0).agreement } }
            return report
        }
        func text(_ name: String) -> String { document[name]?.string ?? "" }
        let title = document["keyTitle"] == nil ? "" : "\ntitle of the key: \(text("keyTitle"))"
        let changes = document["changes"] == true ? "\nchanges are kept for kho watch" : ""
        let care = document["listed"] == true ? "\nlisted: every registered system can find it" : ""
        let indexes = (document["indexes"]?.array ?? []).map { index in
            let (fields, unique) = (try? [String](document: index["fields"] ?? []), try? [String](document: index["unique"] ?? []))
            return "\nwith the index " + indexLine(fields: fields ?? [], unique: unique ?? [])
        }
        let builds = indexes.isEmpty ? "" : indexes.joined() + "\nkho index list \(text("code")) shows whether they are built"
        let retired = successors(of: document).map { "\nsuccessors of retired codes: \($0)" } ?? ""
        var report = Report(
            schema: "kho.dataset/1", body: document, rows: "fields",
            columns: [
                .init("FIELD", "name"), .init("KIND", "kind"), .init("REQUIRED", "required"), .init("SENSITIVITY", "sensitivity"),
                .init("CODE LIST", "codeList"), .init("TITLE", "title"),
            ],
            heading: "\(text("code"))  \(text("name"))  owner \(text("owner")), class \(text("class")), \(text("kind")), key \(text("key"))\(title)\(changes)\(care)\(builds)\(retired)")
        report.lines = { StewardshipLines(object: document, localization: $0).history }
        return report
    }

    /// The first successors of a code list, and their number if there are more; nil if it has none.
    static func successors(of dataset: Document) -> String? {
        guard let pairs = dataset["successors"]?.members, !pairs.isEmpty else { return nil }
        let first = pairs.prefix(3).map { "\($0.name) → \($0.value.string ?? "")" }
        return (first + (pairs.count > first.count ? ["… (\(pairs.count))"] : [])).joined(separator: ", ")
    }

    /// What changes did: `{kind, code, effect, index}` each, with `place` where it came from a file.
    package static func applied(_ results: [Document]) -> Report {
        let effect = Table.Column("EFFECT", "effect", .words, shown: { row in
            guard row["dryRun"] == true, row["effect"] != "unchanged" else { return nil }
            return row["effect"] == "created" ? "would be created" : "would be updated"
        })
        var columns: [Table.Column] = [.init("KIND", "kind", .words), .init("CODE", "code"), effect, .init("INDEX", "index", .count)]
        if results.contains(where: { $0["place"] != nil }) { columns.append(.init("FROM", "place")) }
        return Report(
            schema: "kho.apply/1", body: ["objects": .array(results)], rows: "objects", columns: columns, omittedInText: ["index"],
            emphasis: { member, value in member == "effect" && value != "unchanged" ? .good : nil })
    }

    /// An index as a dataset's file has it: `{fields: [licence_no, commune], unique: [licence_no]}`.
    package static func indexLine(fields: [String], unique: [String] = []) -> String {
        let more = unique.isEmpty ? "" : ", unique: [\(unique.joined(separator: ", "))]"
        return "{fields: [\(fields.joined(separator: ", "))]\(more)}"
    }
}

extension ObjectKind {
    /// The kind's name in the plural.
    package var plural: String { self == .agency ? "agencies" : self == .rules ? name : name + "s" }
}
