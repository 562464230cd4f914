import AdminWire
import Console
import Core
import KhoClient

/// Agreements as rows of a table, with whether each is in force.
package enum AgreementRows {
    /// The columns of `kho agreement list`.
    package static let columns: [Table.Column] = [
        .init("CODE", "code"), .init("DATASET", "dataset"), .init("CONSUMER", "consumerText"),
        .init("ACTIONS", "actions"),
        .init("STATE", "state", .words, shown: term), .init("UNTIL", "until", .end), .init("PURPOSE", "purpose"),
    ]

    /// Why an agreement is not in force, where its state does not say that; nil otherwise.
    static let term: @Sendable (Document) -> String? = { row in
        let agreement = SeenAgreement(row)
        if agreement.decided?.act == "withdraw" { return "withdrawn" }
        if agreement.decided?.act == "refuse" { return "refused" }
        return switch (agreement.state, agreement.term) {
        case (.proposed?, .past?), (.approved?, .past?), (.suspended?, .past?): "expired"
        case (.approved?, _) where agreement.isPaused: "paused"
        case (.approved?, .future?): "not yet valid"
        default: nil
        }
    }

    /// Agreements with the members `term` (`past`, `current` or `future`), `inForce` and, during a pause, `paused`, at
    /// a time of the log in milliseconds.
    static func withTerms(_ agreements: [Document], at now: Int64) -> [Document] {
        agreements.map { row in
            let agreement = SeenAgreement(row)
            let term: SeenAgreement.Term =
                (agreement.until ?? .max) <= now ? .past : (agreement.from ?? .min) > now ? .future : .current
            let isPaused = agreement.pause.map { $0.from <= now && now < $0.until } ?? false
            let isInForce = term == .current && agreement.state == .approved && !isPaused
            let paused: [Document.Member] = isPaused ? [.init("paused", true)] : []
            let added: [Document.Member] = [.init("term", .string(term.rawValue)), .init("inForce", .bool(isInForce))]
            return .object((row.members ?? []) + added + paused)
        }
    }

    /// Agreements with those members at the cluster's time, which may be behind every clock. Asks the
    /// nodes only if a term depends on it.
    package static func withTerms(_ agreements: [Document], _ administration: Administration) async throws(CommandError)
        -> [Document]
    {
        let isTimed = agreements.map { SeenAgreement($0) }.contains { ($0.from ?? $0.until) != nil || $0.pause != nil }
        guard isTimed else { return withTerms(agreements, at: 0) }
        let status = try await ClusterStatus.take(administration)
        return withTerms(agreements, at: status.nodes.compactMap { $0.replica?.logTime }.max() ?? 0)
    }
}
