import AdminWire
import ClusterAdmin
import Console
import Core
import Disclosures
import NodeFiles
import Store

/// A search of extracted logs that finds out, by the cluster's marks and gaps, what it may have missed.
package struct ArchivedSearch {
    /// Everything that may hide a read.
    package private(set) var gaps: [LogGap] = []
    /// The nodes whose logs are absent or have holes.
    package private(set) var unsearched: [String] = []
    /// The other gaps, as sentences for a person.
    package private(set) var losses: [String] = []
    /// Former members without an archived log that may have been storage nodes.
    package private(set) var undecided: [String] = []

    /// Searches the files, and passes the rows on piece by piece.
    ///
    /// - Parameter wereStorage: as for `ClusterLogs.hidingReads`.
    package init(
        _ query: LogQuery, in copy: LogFolder, _ note: ExtractionNote, _ cluster: ClusterLogs, wereStorage: [String],
        _ take: ([Document]) -> Void
    ) async throws(CommandError) {
        let known: [KnownGap] = await cluster.markNow().gaps.filter { $0.hidesReads(on: query.days) }
        var (marked, nodes): ([LogFile: UInt64], [UInt64: String]) = ([:], [:])
        let request = MarksRequest(since: query.days.lowerBound.start, until: nil)
        for kept in try await cluster.marks(request).marks.compactMap({ KeptMark($0) })
        where kept.days.lowerBound <= query.days.upperBound && LocalDay(at: kept.time) >= query.days.lowerBound {
            (marked[kept.file], nodes[kept.mark.log]) = (kept.mark.position.bytes, kept.mark.node)
        }
        let noted: [LogGap] = note.gaps(on: query.days)
        var found: [LogGap] = noted
        for (log, node) in nodes.sorted(by: { $0.key < $1.key }) where !copy.logs.contains(log) {
            let reason: String = "the copy has no file of the log \(Hex.encode(log)) of \(node)"
            found.append(LogGap(node: node, reason: reason, isSilence: true))
        }
        for log in copy.logs {
            let own: LogFolder = copy.without(Set(copy.logs).subtracting([log]))
            found += LogSearch(query, in: own, showsAll: false, marked: marked)
                .run(at: nodes[log] ?? Hex.encode(log), take)
        }
        (gaps, undecided) = try await cluster.hidingReads(found, wereStorage: wereStorage)
        unsearched = Set(gaps.map(\.node)).sorted()
        let others: [LogGap] =
            noted.filter(\.isWarning).map(\.plain) + known.map { LogGap(node: $0.node, reason: $0.sentence) }
        losses = others.map(\.reason)
        gaps += others
    }
}
