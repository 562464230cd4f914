import AdminWire
import Catalogue
import Console
import KhoClient
import Localization

/// Says on the standard error what agreements grant, for a command that gives rights back by a code alone.
///
/// It reads the catalogue after the change. A failure to read is a warning: the change stands.
package struct Grants {
    let administration: Administration

    /// Reads the catalogue from these nodes.
    package init(administration: Administration) {
        self.administration = administration
    }

    /// What this agreement grants while it is approved.
    package func tell(ofAgreement code: String) async {
        do throws(CommandError) {
            Self.lines(of: SeenAgreement(try await show(.agreement, code))).forEach(StandardStreams.note)
        } catch {
            StandardStreams.warn("the rights could not be read; kho agreement show \(code)")
        }
    }

    /// What the approved agreements of this principal and of its agency grant while it is active.
    package func tell(ofPrincipal path: String) async {
        do throws(CommandError) {
            let principal = try await show(.principal, path)
            var request = ListRequest(kind: ObjectKind.agreement.name)
            request.consumer = principal["agency"]?.string
            let all = try await administration.list(request)
            Self.approved(all, for: principal).flatMap(Self.lines).forEach(StandardStreams.note)
        } catch {
            StandardStreams.warn("the rights could not be read; kho agreement list")
        }
    }

    private func show(_ kind: ObjectKind, _ code: String) async throws(CommandError) -> Document {
        try await administration.call(.catalogueShow, ShowRequest(kind: kind.name, code: code))
    }

    /// The agreements that are approved and have the principal as a party. Only a consumer can be one.
    static func approved(_ agreements: [Document], for principal: Document) -> [SeenAgreement] {
        guard principal["role"] == "consumer", let agency = principal["agency"]?.string,
            let system = principal["code"]?.string
        else { return [] }
        return agreements.map { SeenAgreement($0) }.filter {
            $0.state == .approved && ["\(agency)/\(system)", "\(agency)/*"].contains($0.consumer)
        }
    }

    /// Who gets which actions on which fields and records, and for how long. A limit that is missing is said too.
    package static func lines(of agreement: SeenAgreement) -> [Message] {
        func list(_ names: [String]) -> String { names.isEmpty ? "–" : names.joined(separator: ", ") }
        let records: Message =
            if let condition = agreement.condition { "records where \(condition)" } else { "every record" }
        let term: Message =
            switch agreement.period(in: .current) {
            case (let from?, let until?): "valid from \(from) until \(until)"
            case (let from?, nil): "valid from \(from), without an end"
            case (nil, let until?): "valid until \(until)"
            case (nil, nil): "valid without an end"
            }
        var lines: [Message] = [
            "agreement \(agreement.code) grants \(agreement.consumer) access to dataset \(agreement.dataset):",
            "granted actions: \(list(agreement.actions))", "granted fields: \(list(agreement.fieldNames))", records,
            term,
        ]
        if let limit = agreement.recordsADay {
            lines.append("at most \(HumanText.grouped(limit)) records with personal data a day")
        }
        if agreement.document["caseRequired"] == true { lines.append("personal data and match need a case number") }
        if agreement.reads, agreement.describesFields { lines.append("the key \(agreement.key.name) is always given") }
        return lines
    }
}

extension SeenAgreement {
    /// `agency/system`, `agency/*` for a whole agency, or `group:CODE`.
    var consumer: String { system ?? (group == nil ? consumerAgency + "/*" : consumerAgency) }

    /// The first and the last day, or the times where it does not begin or end at midnight in Vietnam.
    func period(in localization: Localization) -> (from: String?, until: String?) {
        (
            from.map { localization.start(ofTerm: TimestampText.write($0)) },
            until.map { localization.end(ofTerm: TimestampText.write($0)) }
        )
    }
}
