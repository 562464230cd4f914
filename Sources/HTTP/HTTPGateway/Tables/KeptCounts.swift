import Core
import KhoClient
import Synchronization

/// A count as far as it has come. Until it is complete, each of its numbers is a lower bound.
struct Tally: Equatable, Sendable {
    var records: UInt64 = 0
    /// The counts by the value as `RecordChoice.Filter` writes it.
    var groups: [String: UInt64] = [:]
    /// The token with which the next step continues.
    var token: [UInt8] = []
    var steps = 0
    /// The field has too many values, or too long ones. The count is then complete, and has no numbers.
    var isRefused = false
    /// Whether the disclosure log has one of its steps.
    var isLogged: Bool = false

    static let refused = Tally(steps: 1, isRefused: true)

    var isComplete: Bool { steps > 0 && token.isEmpty }
    /// The records that are in no group, since they withhold the field.
    var withheld: UInt64 { groups.values.reduce(records) { $0 - min($0, $1) } }

    mutating func add(_ step: Counted) {
        records += step.records
        for group in step.groups { groups[RecordChoice.Filter.text(of: group.value), default: 0] += group.records }
        token = step.token
        steps += 1
        if step.info.disclosure != 0 { isLogged = true }
    }
}

/// The counts of recent pages. Unfinished ones are kept too, so that the next request goes on where one has stopped.
final class KeptCounts: Sendable {
    struct Key: Hashable, Sendable {
        let dataset: DatasetID
        /// The policy index: no count outlives a change of rights.
        let policy: LogIndex
        let prefix: [UInt8]
        let filter: String
        /// A field's name; empty for none.
        let group: String
        /// Nil for the public.
        var scope: CallerCounts.Scope?
    }

    private struct Entry {
        let tally: Tally
        let countedAt: MonotonicTime
    }

    private let entries = Mutex<[Key: Entry]>([:])

    /// What is known of a count; one without a step if nothing is.
    func tally(of key: Key, now: MonotonicTime = .now()) -> Tally {
        entries.withLock { $0[key].flatMap { Self.isFresh($0, now) ? $0.tally : nil } } ?? Tally()
    }

    /// Keeps a count unless another request has come further with it. The oldest ones are evicted.
    func keep(_ tally: Tally, of key: Key, now: MonotonicTime = .now()) {
        guard tally.groups.count <= Limits.webKeptGroups else { return }
        entries.withLock { entries in
            if let known = entries[key], Self.isFresh(known, now), !tally.isComplete,
                known.tally.isComplete || known.tally.steps > tally.steps
            {
                return
            }
            entries[key] = Entry(tally: tally, countedAt: now)
            var groups = entries.values.reduce(0) { $0 + $1.tally.groups.count }
            while entries.count > Limits.webKeptCounts || groups > Limits.webKeptGroups,
                let oldest = entries.min(by: { $0.value.countedAt < $1.value.countedAt })
            {
                groups -= oldest.value.tally.groups.count
                entries[oldest.key] = nil
            }
        }
    }

    /// Drops a count that cannot go on.
    func forget(_ key: Key) { entries.withLock { $0[key] = nil } }

    private static func isFresh(_ entry: Entry, _ now: MonotonicTime) -> Bool {
        now < entry.countedAt.adding(milliseconds: UInt64(Limits.webKeptCountMilliseconds))
    }
}
