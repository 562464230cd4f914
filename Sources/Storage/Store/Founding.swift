import Catalogue
import Core

/// What a cluster that begins with another's state changes of it; everything else stays.
package struct Founding: Sendable {
    /// What a restoration knows of the erasures and withdrawals that its data may lack.
    package struct Verdict: Sendable {
        /// Why the new cluster must begin closed; nil if nothing may be missing.
        package let closing: Closing?
        /// Whether the restoration has repeated what an earlier closing has lost.
        package let repairs: @Sendable (Closing) -> Bool

        package init(closing: Closing? = nil, repairs: @escaping @Sendable (Closing) -> Bool = { _ in false }) {
            self.closing = closing
            self.repairs = repairs
        }
    }

    /// Where the new log begins: far behind every index that the other cluster can have come to since. What has an index for its name (a session, a change that a
    /// condition asks for) would otherwise come to mean two things to whoever spoke to that cluster.
    package let position: LogPosition
    /// The time by which terms of rights are judged from now on; never before the state's own.
    package let time: LogTime
    package let membership: Membership
    /// What the new cluster's `Descent` adds to its parent's.
    package let relatives: [Descent.Relative]
    private let verdict: Verdict

    /// Indexes that are left out: more than a cluster writes in years.
    package static let gap: UInt64 = 1 << 32

    /// - Parameters:
    ///   - now: milliseconds since 1970.
    ///   - seen: the ends of the clusters that the restoration has taken into account.
    package init(
        after header: SnapshotHeader, with membership: Membership, now: Int64, seen: [Descent.Relative] = [],
        verdict: Verdict = Verdict()
    ) {
        self.verdict = verdict
        position = LogPosition(index: LogIndex(header.applied.index.rawValue + Self.gap), term: header.applied.term)
        time = LogTime(milliseconds: max(header.time.milliseconds, now))
        self.membership = membership
        let index = header.applied.index
        relatives = seen + [Descent.Relative(header.cluster, inherited: index, seen: index)]
    }

    /// The new cluster's catalogue: it is closed by the verdict, and by what was neither accepted nor repaired.
    func catalogue(after old: Catalogue) -> Catalogue {
        guard old.level.knowsClosings else { return old }
        let own = verdict.closing.map { [$0.made(at: position.index, time: time)] } ?? []
        var new = old
        new.replaceClosings(by: old.closedBy.filter { !verdict.repairs($0) } + own, at: position.index)
        return new
    }
}
