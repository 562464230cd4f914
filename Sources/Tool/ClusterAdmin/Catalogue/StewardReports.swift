import Catalogue
import Console
import KhoClient
import Localization

/// How listed datasets, and a steward's agreements, are shown.
package enum StewardReports {
    /// The table of the listed datasets that a search has found.
    package static func found(_ datasets: [Document]) -> Report {
        Report(
            schema: "kho.catalogue/1", body: ["datasets": .array(datasets)], rows: "datasets",
            columns: [
                .init("CODE", "code"), .init("OWNER", "owner"), .init("CLASS", "class"), .init("NAME", "name"),
                .init("CONTACT", "about.contact"),
            ])
    }

    /// The key and the fields of a listed dataset, as a table.
    package static func fields(of dataset: Document) -> Report {
        let key: Document = [
            "name": dataset["key"] ?? .null, "kind": .string(Localization.current.text("key, always given")),
            "sensitivity": dataset["keySensitivity"] ?? .null, "title": dataset["keyTitle"] ?? .null,
        ]
        let rows: [Document] = [key] + (dataset["fields"]?.array ?? [])
        return Report(
            schema: "kho.catalogue/1", body: ["fields": .array(rows)], rows: "fields",
            columns: [
                .init("FIELD", "name"), .init("KIND", "kind"), .init("SENSITIVITY", "sensitivity"),
                .init("TITLE", "title"),
            ])
    }

    /// A steward's agreements, with an administrator's columns and the `reason` for each agreement's present state.
    package static func list(_ agreements: [Document]) -> Report {
        let rows = agreements.map { agreement -> Document in
            let stamp = agreement[agreement["state"] == "suspended" ? "suspended" : "decided"]
            guard let reason = stamp?["reason"] else { return agreement }
            return .object((agreement.members ?? []) + [.init("reason", reason)])
        }
        return CatalogueReports.list(
            rows, kind: .agreement, columns: AgreementRows.columns + [.init("REASON", "reason")])
    }

    /// What an approval does not end: a term that is over, and pauses.
    package static func obstacles(to agreement: Document) -> [Message] {
        guard agreement["term"] != "past" else { return ["its term is over, so it grants nothing"] }
        let told = pauses(of: agreement)
        return told.isEmpty ? [] : told + ["an approval ends no pause; pause --cancel does"]
    }

    /// The same sentences as `pauses(of:in:)` for an administrator's list, whose objects keep a pause that is over.
    package static func pauses(among objects: [Document], of kind: ObjectKind, now: Int64) -> [Message] {
        objects.flatMap { object -> [Message] in
            guard let pause = object["meta"]?["pause"], let code = object["code"],
                let end = pause["until"]?.string.flatMap({ TimestampText.parse($0) }), now < end
            else { return [] }
            return pauses(
                of: kind == .dataset ? ["dataset": code, "datasetPause": pause] : ["code": code, "pause": pause])
        }
    }

    /// A sentence for each pause that is announced or in force: the agreement's own, and its dataset's.
    package static func pauses(of agreement: Document, in localization: Localization = .current) -> [Message] {
        [("pause", "agreement", "code"), ("datasetPause", "dataset", "dataset")].compactMap { member, kind, code in
            guard let pause = agreement[member], let span = StewardshipLines.span(of: pause, localization) else {
                return nil
            }
            let object: Message = "\(words: kind) \(agreement[code]?.string ?? "")"
            let reason = pause["announced"]?["reason"]?.string ?? ""
            return "\(object) has a pause \(span): \"\(reason)\""
        }
    }
}
