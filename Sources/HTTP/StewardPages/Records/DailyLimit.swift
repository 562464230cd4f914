import AdminWire
import HTTPGateway
import KhoClient

/// How many personal records of another agency's dataset the steward can list in one day.
///
/// A download that runs into the limit gives no file, and has used the day up. So it is better not begun.
struct DailyLimit {
    private let site: ClerkSite
    /// What can be listed whichever the records are, and at best. These differ if agreements may cover different rows.
    private let records: UInt64, recordsMax: UInt64

    /// Nil unless every agreement that lists or counts records has a limit that all its records use up.
    init?(_ site: ClerkSite) async throws(Problem) {
        guard !site.isOwn else { return nil }
        let agreements = try await site.visit.agreements(about: site.dataset.code, with: site.visit.agency.code).filter
        {
            $0.standing == .inForce && [nil, site.visit.agency.principal].contains($0.system)
                && $0.actions.contains { $0 == "scan" || $0 == "count" }
        }
        func personal(_ agreement: SeenAgreement) -> [String] {
            ([agreement.key] + agreement.fields).filter(\.isPersonal).map(\.name)
        }
        func limit(_ agreement: SeenAgreement) -> UInt64 { UInt64(UInt32(clamping: agreement.recordsADay ?? 0)) }
        // A record is charged to every agreement that shows it, so limits do not add up. One that is spent ends the
        // list, unless another shows the same fields of all records.
        let ends: [UInt64] = agreements.flatMap { own in
            personal(own).map { field in
                agreements.filter { !$0.hasCondition && personal($0).contains(field) }.map(limit).reduce(
                    limit(own), max)
            }
        }
        guard agreements.allSatisfy({ $0.actions.contains("scan") && $0.recordsADay != nil && !personal($0).isEmpty }),
            let least = ends.min()
        else { return nil }
        self.site = site
        records = least
        recordsMax = agreements.contains(where: \.hasCondition) ? agreements.map(limit).reduce(0, +) : least
    }

    var warning: String {
        let limit = site.visit.words.number(records)
        return site.visit.say(
            """
            The daily limit is \(limit) records, and every page counts. A larger file cannot be downloaded: filter \
            the table first, or ask the providing agency for a higher limit.
            """)
    }

    /// Whether the file of this query surely has too many records. False without the right to count.
    func isExceeded(by query: [RequestTarget.Parameter], _ context: RequestContext) async -> Bool {
        guard site.dataset.actions.contains(.count) else { return false }
        func given(_ name: String) -> String { query.first { $0.name == name }?.value ?? "" }
        let selection = Selection(prefix: Array(given("prefix").utf8), filter: given("where"))
        let count = try? await site.visit.caller.client.count(site.dataset.id, selection, ReadOptions(context: context))
        return count?.value ?? 0 > recordsMax
    }
}
