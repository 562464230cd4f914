import AdminWire
import Catalogue
import Console
import KhoClient
import Localization

/// Says on the standard error what agreements grant, for a command that gives rights back by a code alone.
///
/// It reads the catalogue after the change, which nodes of every release can answer. A failure to read is a warning:
/// the change stands.
package struct Grants {
    let administration: Administration

    /// Reads the catalogue from these nodes.
    package init(administration: Administration) {
        self.administration = administration
    }

    /// What this agreement grants while it is approved.
    package func tell(ofAgreement code: String) async {
        do throws(CommandError) {
            Self.lines(of: try await show(.agreement, code)).forEach(StandardStreams.note)
        } catch {
            StandardStreams.warn("the rights could not be read; kho agreement show \(code)")
        }
    }

    /// What the approved agreements of this principal and of its agency grant while it is active.
    package func tell(ofPrincipal path: String) async {
        do throws(CommandError) {
            let principal = try await show(.principal, path)
            let all = try await administration.call(.catalogueList, ListRequest(kind: ObjectKind.agreement.name))
            Self.approved(all, for: principal).flatMap(Self.lines).forEach(StandardStreams.note)
        } catch {
            StandardStreams.warn("the rights could not be read; kho agreement list")
        }
    }

    private func show(_ kind: ObjectKind, _ code: String) async throws(CommandError) -> Document {
        try await administration.call(.catalogueShow, ShowRequest(kind: kind.name, code: code))
    }

    /// The agreements that are approved and have the principal as a party. Only a consumer can be one.
    static func approved(_ agreements: [Document], for principal: Document) -> [Document] {
        guard principal["role"] == "consumer", let agency = principal["agency"]?.string,
            let system = principal["code"]?.string
        else { return [] }
        return agreements.filter {
            $0["state"] == "approved"
                && ($0["consumer"] == .string("\(agency)/\(system)") || $0["consumerAgency"] == .string(agency))
        }
    }

    /// Who gets which actions on which fields and records, and for how long. A limit that is missing is said too.
    package static func lines(of agreement: Document) -> [Message] {
        func text(_ name: String) -> String? { agreement[name]?.string }
        func list(_ name: String) -> String {
            let names = agreement[name]?.array?.compactMap(\.string) ?? []
            return names.isEmpty ? "–" : names.joined(separator: ", ")
        }
        let (code, dataset) = (text("code") ?? "", text("dataset") ?? "")
        let consumer = text("consumer") ?? (text("consumerAgency") ?? "") + "/*"
        let records: Message = if let condition = text("where") { "records where \(condition)" } else { "every record" }
        let term: Message =
            switch (text("from").map(Localization.current.start), text("until").map(Localization.current.end)) {
            case (let from?, let until?): "valid from \(from) until \(until)"
            case (let from?, nil): "valid from \(from), without an end"
            case (nil, let until?): "valid until \(until)"
            case (nil, nil): "valid without an end"
            }
        let limit = agreement["recordsADay"]?.int.map {
            Message("at most \(HumanText.grouped($0)) records with personal data a day")
        }
        let key: Message? =
            ApprovalNotes.reads(agreement) ? text("key").map { Message("the key \($0) is always given") } : nil
        return [
            "agreement \(code) grants \(consumer) access to dataset \(dataset):",
            "granted actions: \(list("actions"))", "granted fields: \(list("fields"))", records, term,
        ] + [limit, key].compactMap { $0 }
    }
}
