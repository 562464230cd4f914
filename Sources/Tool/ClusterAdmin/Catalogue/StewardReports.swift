import AdminWire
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
            let seen = SeenAgreement(agreement)
            guard let reason = (seen.state == .suspended ? seen.suspended : seen.decided)?.reason else {
                return agreement
            }
            return .object((agreement.members ?? []) + [.init("reason", .string(reason))])
        }
        return CatalogueReports.list(
            rows, kind: .agreement, columns: AgreementRows.columns + [.init("REASON", "reason")])
    }

    /// A sentence for each pause in an administrator's list that is not over.
    package static func pauses(among objects: [Document], of kind: ObjectKind, now: Int64) -> [Message] {
        objects.compactMap { object -> Message? in
            guard let pause = SeenPause("pause", of: object), now < pause.until else { return nil }
            return sentence(pause, of: kind, object.text("code"), .current)
        }
    }

    /// A sentence for each pause that is announced or in force: the agreement's own, and its dataset's.
    package static func pauses(of agreement: SeenAgreement, in localization: Localization = .current) -> [Message] {
        let own = agreement.pause.map { sentence($0, of: .agreement, agreement.code, localization) }
        let ofDataset = agreement.datasetPause.map { sentence($0, of: .dataset, agreement.dataset, localization) }
        return [own, ofDataset].compactMap { $0 }
    }

    private static func sentence(
        _ pause: SeenPause, of kind: ObjectKind, _ code: String, _ localization: Localization
    ) -> Message {
        let object: Message = "\(words: kind.name) \(code)"
        let span = StewardshipLines.span(from: pause.from, until: pause.until, localization)
        return "\(object) has a pause \(span): \"\(pause.announced.reason ?? "")\""
    }
}
