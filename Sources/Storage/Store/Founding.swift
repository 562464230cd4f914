import Core

/// What a cluster that begins with another's state changes of it; everything else stays.
package struct Founding: Sendable {
    /// Where the new log begins: far behind every index that the other cluster can have come to since. What has an index for its name (a session, a change that a
    /// condition asks for) would otherwise come to mean two things to whoever spoke to that cluster.
    package let position: LogPosition
    /// The time by which terms of rights are judged from now on; never before the state's own.
    package let time: LogTime
    package let membership: Membership
    /// What the new cluster's `Descent` adds to its parent's.
    package let relatives: [Descent.Relative]

    /// Indexes that are left out: more than a cluster writes in years.
    package static let gap: UInt64 = 1 << 32

    /// - Parameters:
    ///   - now: milliseconds since 1970.
    ///   - seen: the ends of the clusters that the restoration has taken into account.
    package init(after header: SnapshotHeader, with membership: Membership, now: Int64, seen: [Descent.Relative] = []) {
        position = LogPosition(index: LogIndex(header.applied.index.rawValue + Self.gap), term: header.applied.term)
        time = LogTime(milliseconds: max(header.time.milliseconds, now))
        self.membership = membership
        let index = header.applied.index
        relatives = seen + [Descent.Relative(header.cluster, inherited: index, seen: index)]
    }
}
