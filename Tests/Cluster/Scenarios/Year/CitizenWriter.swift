import BenchLoad
import Core
import KhoClient

/// Makes the owner's updates, one after the other, and owns the year's history. The updates' indexes also bound
/// whatever tells no index of its own: commands, denials and answers over HTTP.
@Director final class CitizenWriter {
    var history: YearHistory = .init()
    /// The index of the last acknowledged update.
    private(set) var index: UInt64 = 0
    private(set) var updates: Int = 0
    private let site: YearSite
    private let citizens: Citizens

    init(_ site: YearSite, _ citizens: Citizens) { (self.site, self.citizens) = (site, citizens) }

    /// Whether only commands write this record. Their order among updates would be unknown.
    nonisolated static func leavesAlone(_ number: Int) -> Bool { number % 5 == 0 }

    /// Updates until the traffic ends. Half of the updates concern the copies, and one in four moves its citizen.
    func run(_ traffic: Traffic, seed: UInt64) async throws {
        var random: SeededRandom = .init(seed: seed)
        // The session repeats a write until its outcome is known, also across the failover.
        let client: KhoClient = try site.client(as: Caller.owner.system, deadline: .seconds(YearSite.patienceSeconds))
        defer { client.close() }
        let choices: [[Int]] = [Array(citizens.records.indices), citizens.neighbours(of: Citizens.copiedCommune)]
        var bounded: Int = 0
        while traffic.goesOn {
            let number: Int = random.pick(random.pick(choices))
            guard !Self.leavesAlone(number), let old = history.records[number]?.last else { continue }
            let values: YearHistory.Values = [
                "note": Citizens.text(DataShape.updatedField, of: number, stamp: UInt64(updates + 1)),
                "commune": Citizens.commune(of: number, hasMoved: random.next() % 4 == 0),
            ]
            let (before, answered, began) = (index, history.readings.count, ContinuousClock.now)
            let sentAt = site.now
            var isRepeated = false
            do throws(KhoError) {
                index = try await client.dataset(Citizens.code).update(Citizens.key(number), values).rawValue
            } catch {
                // No session outlives an outage of days, so nobody can tell the outcome of the update that spans it.
                guard case .outcomeUnknown = error, site.now - sentAt > Limits.sessionIdleMilliseconds else {
                    throw error
                }
                isRepeated = true
                index = try await client.dataset(Citizens.code).update(Citizens.key(number), values).rawValue
            }
            updates += 1
            // The update that spans the failover may have taken effect at both sites.
            let first: UInt64 = isRepeated || history.failover?.lost.contains(before) == true ? before + 1 : index
            history.records[number]?.append(old.merging(values) { $1 }, at: first...index)
            for reading in bounded..<answered where history.readings[reading].indexes.upperBound == .max {
                history.readings[reading].indexes = history.readings[reading].indexes.clamped(to: 0...index)
            }
            bounded = answered
            try await Task.sleep(until: began + .milliseconds(traffic.scenario.pauseMilliseconds))
        }
    }

    /// Waits for an update that is sent after this call, and returns its index.
    @discardableResult func nextIndex() async throws -> UInt64 {
        let wanted: Int = updates + 2
        try await site.wait(for: "an update") { updates >= wanted }
        return index
    }

    /// Runs a command, and notes that it has made these records and grants. Nil stands for none.
    @discardableResult func expect(
        records: [Int: YearHistory.Values?] = [:], grants: [String: Grant?] = [:],
        of command: () async throws -> Document
    ) async throws -> Document {
        var indexes: ClosedRange<UInt64> = index + 1...UInt64.max
        defer { note(records: records, grants: grants, at: indexes) }
        let report: Document = try await command()
        indexes = try await indexes.lowerBound...nextIndex()
        return report
    }

    func note(records: [Int: YearHistory.Values?] = [:], grants: [String: Grant?], at indexes: ClosedRange<UInt64>) {
        for (number, values) in records { history.records[number, default: .init()].append(values, at: indexes) }
        for (agency, grant) in grants { history.grants[agency, default: .init()].append(grant, at: indexes) }
    }
}
