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
    static let term: @Sendable (Document) -> String? = { agreement in
        if (agreement["meta"] ?? agreement)["decided"]?["act"] == "withdraw" { return "withdrawn" }
        if (agreement["meta"] ?? agreement)["decided"]?["act"] == "refuse" { return "refused" }
        guard let state = agreement["state"]?.string, ["proposed", "approved", "suspended"].contains(state) else {
            return nil
        }
        if agreement["term"] == "past" { return "expired" }
        if agreement["paused"] == true, state == "approved" { return "paused" }
        return agreement["term"] == "future" && state == "approved" ? "not yet valid" : nil
    }

    /// Agreements with the members `term` (`past`, `current` or `future`), `inForce` and, during a pause, `paused`, at
    /// a time of the log in milliseconds.
    static func withTerms(_ agreements: [Document], at now: Int64) -> [Document] {
        agreements.map { agreement in
            func time(_ name: String) -> Int64? { agreement[name]?.string.flatMap { TimestampText.parse($0) } }
            let term = (time("until") ?? .max) <= now ? "past" : (time("from") ?? .min) > now ? "future" : "current"
            func pause(_ name: String) -> Int64? {
                agreement["meta"]?["pause"]?[name]?.string.flatMap { TimestampText.parse($0) }
            }
            let isPaused = (pause("from") ?? .max) <= now && now < (pause("until") ?? .min)
            let isInForce = term == "current" && agreement["state"] == "approved" && !isPaused
            let paused: [Document.Member] = isPaused ? [.init("paused", true)] : []
            return .object(
                (agreement.members ?? []) + [.init("term", .string(term)), .init("inForce", .bool(isInForce))] + paused)
        }
    }

    /// Agreements with those members at the cluster's time, which after an outage is days behind every clock. Asks the
    /// nodes only if a term depends on it.
    package static func withTerms(_ agreements: [Document], _ administration: Administration) async throws(CommandError)
        -> [Document]
    {
        guard agreements.contains(where: { $0["from"] != nil || $0["until"] != nil || $0["meta"]?["pause"] != nil })
        else { return withTerms(agreements, at: 0) }
        let status = try await ClusterStatus.take(administration)
        return withTerms(agreements, at: status.nodes.compactMap { $0.replica?.logTime }.max() ?? 0)
    }
}
