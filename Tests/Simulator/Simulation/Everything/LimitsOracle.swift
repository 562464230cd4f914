import Core
import Records

/// What a read costs at one index, by "Daily limits" in docs/reference/disclosure-log.md. Only `count` is personal.
struct LimitsOracle {
    let moment: RightsHistory.Moment
    let usage: ModelUsage
    let action: String
    let asked: Set<FieldID>

    private func limit(of grant: Policy.Grant) -> Int64? {
        moment.agreements.first { $0.code == grant.agreement }?.recordsADay
    }

    /// The asked fields that these grants show of the record; nil if they hide it.
    private func shown(of record: ModelState.Record, by grants: [Policy.Grant]) -> Set<FieldID>? {
        Rights(grants: grants).shown(of: record, for: action)?.intersection(asked)
    }

    /// The grants that show personal data of the record.
    private func disclosing(_ record: ModelState.Record) -> [Policy.Grant] {
        moment.rights.grants.filter { shown(of: record, by: [$0])?.contains(Policy.count) == true }
    }

    /// Whether a limited agreement shows personal data of the record, and the unlimited grants show just the same.
    func isSpared(_ record: ModelState.Record) -> Bool {
        let grants: [Policy.Grant] = moment.rights.grants
        return disclosing(record).contains { limit(of: $0) != nil }
            && shown(of: record, by: grants) == shown(of: record, by: grants.filter { limit(of: $0) == nil })
    }

    /// Nil if the record is hidden, whatever is spent.
    func cost(of record: ModelState.Record) -> ReadCost? {
        guard let fields = shown(of: record, by: moment.rights.grants) else { return nil }
        guard fields.contains(Policy.count), !isSpared(record) else { return .charged([]) }
        let usable: [Policy.Grant] = disclosing(record).filter {
            Int64(usage.charged[$0.agreement ?? ""] ?? 0) < limit(of: $0) ?? .max
        }
        return usable.isEmpty
            ? .refused : .charged(usable.filter { limit(of: $0) != nil }.compactMap(\.agreement).sorted())
    }
}
