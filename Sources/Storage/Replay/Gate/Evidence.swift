import Archive
import Core

/// One fact about a range of the entries of one history. `GateAccount` is a list of these.
///
/// Nothing else makes a gap: it is what exists, less what is settled, less what was read. See `gaps(in:)`.
package struct Evidence: Equatable, Sendable {
    /// Which history of the cluster is meant. Each is reckoned by itself, since two histories use the same indexes.
    package enum History: Equatable, Sendable {
        /// One that has files in reach, with its number among `Histories.lines`.
        case files(line: Int)
        /// The same for its changes of rights. They count as read only where a replay reaches them.
        case replay(line: Int, hasBackup: Bool)
        /// That of a cluster without any file in reach.
        case absent
        /// The one that a node has noted as lost.
        case lost(HistoryFork)
        /// The one with a piece that a note in `ends/` names, if the cluster has several.
        case noted(piece: String)
        /// The one that precedes a file which begins with this entry, if no common entry joins the file to another.
        case preceding(ArchivePoint)
    }

    package enum Fact: Equatable, Sendable {
        /// The history has these entries. A file, a note or a descent says so.
        case exists
        /// They need no reading: the data has inherited them, or an earlier restoration has dealt with them.
        case settled
        /// Sound pieces have them.
        case read
        /// This piece should have them. It changes no gap, and only explains one.
        case damaged(ArchiveFault)
    }

    package let cluster: ClusterID
    package let history: History
    package let fact: Fact
    /// From 0 if the fact holds from the history's beginning. No entry has the index 0.
    package let indexes: ClosedRange<LogIndex>
    /// The times of the first and the last entry, where they are known.
    package var firstTime: LogTime?
    package var lastTime: LogTime?
}

/// Entries that must exist, and that may be erasures or withdrawals which nobody repeats.
package struct Gap: Equatable, Sendable {
    package let cluster: ClusterID
    package let history: Evidence.History
    /// From 0 if the first index is not known.
    package let indexes: ClosedRange<LogIndex>
    /// They were written in this period. A bound is nil if nothing tells it.
    package let after: LogTime?
    package let until: LogTime?
    /// The damaged pieces that should have them.
    package let faults: [ArchiveFault]
}

extension Evidence {
    /// A fact about all entries through this one.
    init(_ fact: Fact, through last: LogIndex, at time: LogTime? = nil, in history: History, of cluster: ClusterID) {
        self.init(cluster: cluster, history: history, fact: fact, indexes: LogIndex(0)...last, lastTime: time)
    }

    /// The gaps of each history, ascending. The histories keep the order of the list.
    ///
    /// It checks that the list is well formed, whatever the archive's files say:
    /// - Whatever is read or damaged exists.
    /// - What is settled has no hole, so that one index can note it in the new cluster's descent.
    package static func gaps(in all: [Evidence]) -> [Gap] {
        var gaps: [Gap] = []
        var rest = all
        while let first = rest.first {
            func isOwn(_ one: Evidence) -> Bool { one.cluster == first.cluster && one.history == first.history }
            let own = rest.filter(isOwn)
            rest.removeAll(where: isOwn)
            func entries(_ fact: Fact) -> RangeSet<UInt128> { RangeSet(own.filter { $0.fact == fact }.map(\.range)) }
            let (existing, settled, read) = (entries(.exists), entries(.settled), entries(.read))

            let missing = existing.subtracting(settled).subtracting(read)

            let inFiles = RangeSet(own.filter { $0.fact != .settled }.map(\.range))
            invariant(inFiles.isSubset(of: existing), "a piece has entries that do not exist")
            invariant(settled.ranges.allSatisfy { $0.lowerBound == 0 }, "the settled entries have a hole")
            gaps += missing.ranges.filter { $0 != 0..<1 }.map { gap(of: $0, by: own) }
        }
        return gaps
    }

    /// Half-open, in numbers that cannot overflow.
    private var range: Range<UInt128> {
        UInt128(indexes.lowerBound.rawValue)..<UInt128(indexes.upperBound.rawValue) + 1
    }

    /// Dates missing entries by the nearest ones of their history whose times are known.
    private static func gap(of range: Range<UInt128>, by own: [Evidence]) -> Gap {
        let indexes = LogIndex(UInt64(range.lowerBound))...LogIndex(UInt64(range.upperBound - 1))
        let dated = own.flatMap { [($0.indexes.lowerBound, $0.firstTime), ($0.indexes.upperBound, $0.lastTime)] }
            .compactMap { index, time in time.map { ArchivePoint(index: index, time: $0) } }.filter { $0.time > .zero }
        return Gap(
            cluster: own[0].cluster, history: own[0].history, indexes: indexes,
            after: dated.filter { $0.index < indexes.lowerBound }.map(\.time).max(),
            until: dated.filter { $0.index >= indexes.upperBound }.map(\.time).min(),
            faults: own.compactMap {
                if case .damaged(let fault) = $0.fact, $0.range.overlaps(range) { fault } else { nil }
            })
    }
}
