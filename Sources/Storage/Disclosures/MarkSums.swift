import Core

/// The sums of the lines between two marks, as they are written or read.
package struct MarkSums: Equatable, Sendable {
    private struct Dated<Key: Hashable & Sendable>: Hashable, Sendable {
        let day: LocalDay
        let key: Key
    }

    private var reads: [Dated<UsageKey>: ReadCounts] = [:]
    private var charges: [Dated<String>: UInt64] = [:]

    package init() {}

    /// Rows that a mark would have.
    package var count: Int { reads.count + charges.count }

    /// Takes a line that has its time.
    package mutating func add(_ line: DisclosureLine) {
        let day = line.day ?? LocalDay(at: line.time)
        if line.event == .counts {
            let key = UsageKey(owner: line.owner, dataset: line.dataset, principal: line.principal)
            reads[Dated(day: day, key: key), default: ReadCounts()] += line.counts
        } else if line.charge > 0 {
            for code in line.agreements { charges[Dated(day: day, key: code), default: 0] &+= line.charge }
        }
    }

    /// The sums of reads, in the order of a mark.
    package var usage: [DisclosureMark.Usage] {
        reads.map { .init(day: $0.key.day, key: $0.key.key, counts: $0.value) }
            .sorted { ($0.day, $0.key) < ($1.day, $1.key) }
    }

    /// The charges to agreements, in the order of a mark.
    package var agreements: [DisclosureMark.AgreementUsage] {
        charges.map { .init(day: $0.key.day, agreement: $0.key.key, records: $0.value) }
            .sorted { ($0.day, $0.agreement) < ($1.day, $1.agreement) }
    }
}
