import Catalogue
import Console
import KhoClient
import Messages

/// How listed datasets, and a steward's agreements, are shown.
enum StewardReports {
    static func found(_ datasets: [Document]) -> Report {
        Report(
            schema: "kho.catalogue/1", body: ["datasets": .array(datasets)], rows: "datasets",
            columns: [
                .init("CODE", "code"), .init("OWNER", "owner"), .init("CLASS", "class"), .init("NAME", "name"),
                .init("CONTACT", "about.contact"),
            ])
    }

    /// The fields of a listed dataset, as a table.
    static func fields(of dataset: Document) -> Report {
        Report(
            schema: "kho.catalogue/1", body: dataset, rows: "fields",
            columns: [
                .init("FIELD", "name"), .init("KIND", "kind"), .init("SENSITIVITY", "sensitivity"),
                .init("TITLE", "title"),
            ])
    }

    /// As an administrator's list, with the `reason` for each agreement's present state.
    static func list(_ agreements: [Document]) -> Report {
        let rows = agreements.map { agreement -> Document in
            let stamp = agreement[agreement["state"] == "suspended" ? "suspended" : "decided"]
            guard let reason = stamp?["reason"] else { return agreement }
            return .object((agreement.members ?? []) + [.init("reason", reason)])
        }
        return CatalogueReports.list(
            rows, kind: .agreement, columns: AgreementNoun.columns + [.init("REASON", "reason")])
    }

    /// A sentence for each pause that is announced or in force: the agreement's own, and its dataset's.
    static func pauses(of agreement: Document, in localization: Localization = .current) -> [Message] {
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
