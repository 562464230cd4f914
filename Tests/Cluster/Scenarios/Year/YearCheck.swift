import BenchLoad
import Core

/// Compares the readings of a year with its writes, its rights and its disclosure logs.
package struct YearCheck {
    private let history: YearHistory
    private let logs: DisclosureCheck

    package init(_ history: YearHistory, logs: DisclosureCheck) { (self.history, self.logs) = (history, logs) }

    /// The readings of these kinds that show more or less than the history allows.
    package func wrongAnswers(of kinds: [Reading.Kind]) -> [String] {
        violations(among: history.readings.filter { kinds.contains($0.kind) }) {
            objection(toRowsOf: $0) ?? objection(toChanges: $0)
        }
    }

    /// The readings with a record that lacks its line. Every grant has a personal field.
    package var missingLines: [String] {
        logs.brokenLines
            + violations(among: history.readings.filter { $0.kind != .copy }) { reading in
                reading.rows.first { !hasLine($0, of: reading) }.map {
                    "no line with the id \(String($0.disclosure, radix: 16)) has the facts of record \($0.number)"
                }
            }
    }

    /// The nodes that have shown more than this under the daily limit. A failover may forget the shares of others.
    package func excess(over limit: Int) -> [String] {
        let rows: [Reading.Row] = history.readings.filter { $0.kind == .limited }.flatMap(\.rows)
        return Dictionary(grouping: rows) { logs.node(of: $0.disclosure) ?? "" }.filter { $0.value.count > limit }
            .map { "\($0.key) has shown \($0.value.count) records" }.sorted()
    }

    /// The lines of readings that are not dated within these times, which are texts in UTC.
    package func misdated(outside times: ClosedRange<String>) -> [String] {
        logs.lines.values.joined().map { $0.object["time"]?.string ?? "" }.filter { !times.contains($0) }.sorted()
            .map { "a line has the time \($0)" }
    }

    /// What the readers must have met for the year to prove something, and have not.
    package var shortfalls: [String] {
        let readings: [Reading] = history.readings, lost: Range<UInt64> = history.failover?.lost ?? 0..<0
        var wanted: [(what: String, count: Int, least: Int)] = Reading.Kind.allCases.map { kind in
            let count: Int = readings.count { $0.kind == kind && !$0.rows.isEmpty }
            return ("readings \(kind.rawValue) with records", count, kind == .census ? 2 : 5)
        }
        wanted += [
            ("denials", readings.count(where: \.isDenied), 5),
            ("removals from copies", readings.count { !$0.removed.isEmpty }, 5),
            ("copies of a lost state", readings.count { $0.kind == .copy && lost.contains($0.indexes.lowerBound) }, 1),
        ]
        return wanted.filter { $0.count < $0.least }.map { "there were \($0.count) \($0.what), not \($0.least)" }
    }

    private func violations(among readings: [Reading], _ objection: (Reading) -> String?) -> [String] {
        readings.compactMap { reading in
            objection(reading).map {
                "\(reading.caller.system)'s reading \(reading.kind.rawValue) at \(reading.indexes): \($0)"
            }
        }
    }

    private func grants(of caller: Caller, at indexes: ClosedRange<UInt64>) -> [Grant?] {
        history.grants[caller.agency]?.possible(at: indexes, history.failover) ?? [nil]
    }

    private func versions(of number: Int, at indexes: ClosedRange<UInt64>) -> [YearHistory.Values?] {
        history.records[number]?.possible(at: indexes, history.failover) ?? [nil]
    }

    private func objection(toRowsOf reading: Reading) -> String? {
        let grants: [Grant?] = grants(of: reading.caller, at: reading.indexes)
        if reading.isDenied, grants.allSatisfy({ $0 != nil }) { return "it is denied despite a right" }
        var rows: ArraySlice<Reading.Row> = reading.rows[...]
        for number in reading.selected where rows.startIndex != reading.limit {
            let shown: YearHistory.Values? = rows.first?.number == number ? rows.removeFirst().values : nil
            let isRight: Bool = versions(of: number, at: reading.indexes).contains { record in
                grants.contains { grant in
                    guard let record, let grant, grant.covers(record["commune"], reading.caller.system) else {
                        return shown == nil
                    }
                    return shown?.count == grant.fields.count && grant.fields.allSatisfy { shown?[$0] == record[$0] }
                }
            }
            if !isRight { return "record \(number) " + (shown.map { "should not be \($0)" } ?? "is missing") }
        }
        return rows.first.map { "record \($0.number) is not selected, or out of order" }
    }

    private func objection(toChanges reading: Reading) -> String? {
        let (caller, index): (Caller, UInt64) = (reading.caller, reading.indexes.upperBound)
        for number in reading.removed {
            let wasVisible: Bool = versions(of: number, at: 0...index).compactMap(\.self).contains { record in
                grants(of: caller, at: reading.indexes).contains {
                    $0?.covers(record["commune"], caller.system) == true
                }
            }
            if !wasVisible { return "it tells the key of record \(number), which was never visible" }
        }
        guard let position = reading.position else { return nil }
        if let first = history.failover?.lost.upperBound, position.index < first, first <= index {
            return position.hasEnded ? nil : "its position outlives the failover"
        }
        let hasSameRight: Bool = grants(of: caller, at: min(position.index, index)...index).count == 1
        return position.hasEnded && hasSameRight ? "its copy begins anew without a reason" : nil
    }

    private func hasLine(_ row: Reading.Row, of reading: Reading) -> Bool {
        let (caller, gateway) = (reading.caller, ProvinceCatalogue.local.gateway)
        let facts: [String: String] = [
            "event": "read", "dataset": Citizens.code, "principal": "consumer/\(caller.agency)/\(caller.system)",
            "gateway": caller.hasToken ? "gateway/\(gateway.agency)/\(gateway.system)" : "",
            "case": reading.caseNumber, "endUser": reading.endUser,
        ]
        let rights: Set<String> = Set(grants(of: caller, at: reading.indexes).compactMap { $0?.agreement })
        let (key, person): (String, String) = (Citizens.key(row.number), Citizens.person(row.number))
        return (logs.lines[row.disclosure] ?? []).contains { line in
            // During a renewal, either agreement may have given the right.
            line.keys[key] == person && line.texts("right").count == 1 && line.texts("right").isSubset(of: rights)
                && line.texts("fields") == Set(Province.personalFields.filter { row.values[$0] != nil })
                && facts.allSatisfy { line.object[$0.key]?.string ?? "" == $0.value }
        }
    }
}
