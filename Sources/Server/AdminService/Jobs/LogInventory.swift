import AdminWire
import Core
import Disclosures
import NodeFiles
import Store
import Wire

/// The files of the disclosure logs that a node has, and those that must exist somewhere by the marks of some days.
package struct LogInventory: Sendable {
    /// A node's name and folder.
    package struct Place: Sendable {
        let node: String
        let folder: String
        /// Files that were marked on earlier days may have been removed.
        package let keptFrom: LocalDay

        /// The place of a node today.
        package init(_ configuration: NodeConfiguration, _ log: DisclosureLog) {
            node = configuration.name
            folder = configuration.disclosures.folder
            let today = Int(LocalDay(at: log.now).rawValue)
            keptFrom = LocalDay(rawValue: Int32(clamping: today - configuration.disclosures.keepDays))
        }
    }

    let place: Place
    let folder: LogFolder
    let marked: [LogFile: UInt64]
    private(set) var logs: [LogPiece.Log]
    /// Logs that another member has marked last. Files of them in this folder are copies.
    let copied: Set<UInt64>
    let gaps: [KnownGap]
    /// This node's logs that have lost files of these days to `keep_days`.
    private(set) var expired: [UInt64] = []
    /// Other nodes' logs whose marks of these days have all expired.
    private(set) var expiredElsewhere: [LogPiece.Log] = []

    /// Reads the marks before the folder, since the file of a mark exists before the mark. Blocks.
    package init(
        of days: ClosedRange<LocalDay>, at place: Place, gaps: [KnownGap], _ store: StateStore
    ) throws(WireError) {
        func view<T>(_ body: (borrowing ReadView) throws(StoreError) -> T) throws(WireError) -> T {
            do throws(StoreError) { return try store.withReadView(body) } catch {
                throw WireError(.internal, detail: "\(error)")
            }
        }
        var marked: [LogFile: UInt64] = [:]
        var nodes: [UInt64: String] = [:]
        var old: [UInt64: (node: String, files: Set<LogFile>)] = [:]
        var copied: Set<UInt64> = []
        let keptFrom = place.keptFrom
        var summaries: [UInt64: LogSummary] = [:]
        let others = try view { view throws(StoreError) in try view.membership().members }
            .map(\.name).filter { $0 != place.node }
        for newest in try view({ view throws(StoreError) in try view.lastMarks() }) {
            if others.contains(newest.mark.node) { copied.insert(newest.mark.log) }
            let log = newest.mark.log
            var summary = LogSummary(newest.mark, gaps: gaps)
            for (first, last) in try view({ view throws(StoreError) in try view.outerMarks(ofLog: log) }) {
                var marks = [first, last]
                summary.add(marks)
                // The marks between matter only if the days end within the file, or all marks may be a storage node's.
                let endsWithin =
                    !KeptMark(last).days.overlaps(days) && KeptMark(last).days.upperBound >= days.lowerBound
                    && KeptMark(first).days.lowerBound <= days.upperBound
                if endsWithin || summary.isOfFormerStorage {
                    marks = try view { view throws(StoreError) in
                        try view.marks(ofLog: log, file: last.mark.position.file)
                    }
                    summary.add(marks)
                }
                for kept in marks.map({ KeptMark($0) }) where kept.days.overlaps(days) {
                    if !kept.hasExpired(keptFrom: keptFrom) {
                        (marked[kept.file], nodes[log]) = (kept.mark.position.bytes, newest.mark.node)
                    } else if days.lowerBound < keptFrom {
                        old[log, default: (newest.mark.node, [])].files.insert(kept.file)
                    }
                }
            }
            summaries[log] = summary
        }
        var folder: LogFolder
        do throws(DiskError) { folder = try LogFolder(place.folder) } catch {
            throw WireError(.refused, detail: "the folder \(error.path) cannot be read: \(error.reason)")
        }
        folder.usesSummaries = true
        let here = folder.without(copied).logs
        marked = marked.filter { !copied.contains($0.key.log) }
        let logs = Set(here + nodes.keys).sorted().map {
            summaries[$0]?.listed(isHere: here.contains($0))
                ?? LogPiece.Log(log: Hex.encode($0), node: place.node, isHere: true)
        }
        self.folder = folder
        self.marked = marked
        self.logs = logs
        self.copied = copied
        self.gaps = gaps
        self.place = place
        let present = Set(folder.files.map { LogFile(log: $0.log, number: $0.number) })
        for (log, (node, files)) in old.sorted(by: { $0.key < $1.key }) where !files.isSubset(of: present) {
            if here.contains(log) {
                expired.append(log)
            } else if nodes[log] == nil {
                let isOwn = node == place.node
                guard let named = summaries[log]?.listed(isHere: isOwn) else { continue }
                if isOwn { expired.append(log) }
                if isOwn { self.logs.append(named) } else { expiredElsewhere.append(named) }
            }
        }
    }

    /// A search of the files. It shows no key or value but those of the query.
    package func search(_ query: LogQuery, began: Int64) -> LogSearch {
        LogSearch(
            query, in: folder, showsAll: false, marked: marked, began: began,
            keptFrom: expired.isEmpty ? nil : place.keptFrom, copied: (copied, place.node))
    }

    /// The sums of the files, and what they lack.
    package func sums(
        of choice: ReaderCounter.Choice, by counter: ReaderCounter, until deadline: MonotonicTime
    ) -> (sums: ReaderSums, gaps: [String]) {
        let found = counter.sums(of: choice, in: folder, marked: marked, copied: (copied, place.node), until: deadline)
        return (found.sums, found.gaps + (expired.isEmpty ? [] : ["files have expired"]))
    }

    /// A piece that lists the logs, and the known gaps of these days.
    package func piece(on days: ClosedRange<LocalDay>) -> LogPiece {
        var piece = LogPiece()
        piece.logs = logs + expiredElsewhere
        piece.known = gaps.filter { $0.hidesReads(on: days) }.map(\.listed)
        return piece
    }
}
