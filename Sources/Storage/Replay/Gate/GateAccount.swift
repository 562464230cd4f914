import Archive
import Catalogue
import Core
import Store

/// For every history that is related to some data: which entries must exist, and which were read.
///
/// Files, noted ends and descents say what must exist. An entry that must exist, was not read, and that the data has
/// neither inherited nor seen, is a gap. That is the only rule by which an archive is found incomplete.
package struct GateAccount: Sendable {
    package typealias Gap = HistoryAccount.Gap

    package let source: Branch.Source
    /// Those that have entries which the data lacks: its own continuation first, then the others by descent.
    package private(set) var histories: [HistoryAccount] = []
    /// Every history in reach.
    package private(set) var lines: [ArchivedCluster] = []
    package private(set) var gaps: [Gap] = []
    /// How far a cluster that is founded now has taken each relative into account. It reads on after a gap.
    package private(set) var seen: [Descent.Relative]
    /// A node that has stopped archiving when the data's cluster was put back. No file shows a second loss after that.
    package private(set) var stoppedArchiver: String?

    /// Reads all pieces that follow the data. Blocks.
    ///
    /// - Parameters:
    ///   - all: those of the data's name, by descent.
    ///   - ignored: clusters whose changes do not count. Their descents still tell of the others.
    package init(
        after source: Branch.Source, among all: [ArchivedCluster], ignoring ignored: [ClusterID] = [],
        notes: [NotedEnd] = []
    ) {
        self.source = source
        seen = [Descent.Relative(source.cluster, seen: source.point.index, at: source.point.time)]
        let clusters = all.filter { !ignored.contains($0.id) }
        let descent = source.descent ?? all.first { $0.id == source.cluster }?.descent
        let descents = all.compactMap(\.descent)
        seen += all.filter { ignored.contains($0.id) }.map { Descent.Relative($0.id, seen: $0.end.index) }
        for cluster in clusters.filter({ $0.id == source.cluster }) + clusters.filter({ $0.id != source.cluster }) {
            add(
                cluster, knownBy: descent, descents: descents, notes: notes.filter { $0.cluster == cluster.id },
                among: clusters)
        }
        if let node = source.finderOfLostHistory, gaps.isEmpty, lines.count(where: { $0.id == source.cluster }) < 2 {
            let fork = HistoryFork.noted(node: node, LostEnd(index: source.point.index, in: .store))
            gaps.append(
                Gap(cluster: source.cluster, indexes: LogIndex(0)...source.point.index, cause: .otherHistory(fork)))
        }
        // Of these clusters no file is in reach.
        let noted = notes.filter { $0.cluster == source.cluster }.map { Descent.Relative($0.cluster, seen: $0.last) }
        let claims = Descent(of: source.cluster, knowing: descents.flatMap(\.relatives) + noted).relatives
        for claim in claims where !all.contains(where: { $0.id == claim.cluster }) {
            let isOwn = claim.cluster == source.cluster
            let known = isOwn ? source.point.index : descent?[claim.cluster]?.seen
            if ignored.contains(claim.cluster) {
                seen.append(Descent.Relative(claim.cluster, seen: claim.seen))
            } else if claim.seen > known ?? (descent == nil ? source.firstOfGeneration : LogIndex(0)) {
                let indexes = (known?.next ?? LogIndex(0))...claim.seen
                gaps.append(Gap(cluster: claim.cluster, indexes: indexes, after: isOwn ? source.point.time : nil))
            }
        }
        trustSuccessors(of: [source.cluster] + (descent?.ancestors.map(\.cluster) ?? []))
    }

    private mutating func add(
        _ cluster: ArchivedCluster, knownBy descent: Descent?, descents: [Descent], notes: [NotedEnd],
        among clusters: [ArchivedCluster]
    ) {
        func witnesses(in descent: Descent?, isSettled: Bool) -> [Witness] {
            (descent?.seenEntries ?? []).filter { $0.cluster == cluster.id }.compactMap { entry in
                entry.time.map { Witness(ArchivePoint(index: entry.seen, time: $0), isSettled: isSettled) }
            }
        }
        let isOwn = cluster.id == source.cluster
        if isOwn, case .noted(let node, let end)? = cluster.fork, end.place == .folder { stoppedArchiver = node }
        let settled = isOwn ? [source.witness] : witnesses(in: descent, isSettled: true)
        let found = Histories(
            of: cluster, witnesses: settled + descents.flatMap { witnesses(in: $0, isSettled: false) },
            noted: notes.map(\.last))
        let isForked = found.lines.count > 1
        // Without a time, a claim is taken for one on the history that reaches furthest.
        let furthest = found.lines.indices.max { found.lines[$0].end < found.lines[$1].end }
        let claimed = (descents.compactMap { $0[cluster.id]?.seen } + notes.map(\.last)).max() ?? LogIndex(0)
        let count = gaps.count
        for (number, line) in found.lines.enumerated() {
            var branch: Branch? = Branch(line, isForked: isForked, besides: source, with: descent, among: clusters)
            var start = branch?.start
            if isOwn, line.settled ?? source.point.index >= source.point.index {
                (branch, start) = (nil, source.point.index)
            }
            // A history whose parting is unknown counts as a whole, and lacks what the others have before it.
            if start == nil, branch?.isPlaced == false, line.cluster.firstArchived <= cluster.firstArchived {
                start = line.cluster.firstArchived
            }
            let history = HistoryAccount(
                line, as: branch, after: start, through: number == furthest ? claimed : LogIndex(0))
            add(history)
            // The data's last entry may be in no piece, and would then not show later which history it has had.
            if isForked, history.gaps.isEmpty, let piece = line.cluster.pieces.last(where: { $0.last <= history.start })
            {
                seen.append(Descent.Relative(cluster.id, seen: piece.last, at: line.cluster.point(at: piece.last).time))
            }
        }
        // A founding that has read several of its entries has judged these files, before more of them expired.
        let judged = settled.count > 1 ? settled.map(\.last.time).max() : nil
        if let guess = found.lastGuess, guess.time > judged ?? .zero {
            gaps.append(.unproven(before: guess, of: cluster.id))
        }
        // A noted piece may be of any history that is not settled.
        let open = found.lines.filter { $0.end > $0.settled ?? LogIndex(0) }.map { $0.settled ?? LogIndex(0) }
        let first = open.min() ?? found.lines.compactMap(\.settled).max() ?? LogIndex(0)
        for note in notes where isForked && gaps.count == count && note.last > max(first, cluster.firstArchived) {
            guard !cluster.pieces.contains(where: { $0.first...$0.last == note.indexes }) else { continue }
            gaps.append(Gap(cluster: cluster.id, indexes: note.indexes))
        }
        // The founding has met the same note, unless that history has expired since.
        if let fork = cluster.fork, let end = fork.lostEnd, !end.isAccepted,
            !isForked || !cluster.hasPiece(endingWith: end),
            descent?[cluster.id] == nil || end.index > cluster.firstArchived,
            !settled.contains(where: { $0.last.index == end.index && $0.last.time == end.time })
        {
            gaps.append(
                Gap(cluster: cluster.id, indexes: LogIndex(0)...end.index, until: end.time, cause: .otherHistory(fork)))
        }
    }

    private mutating func add(_ history: HistoryAccount) {
        let id = history.cluster.id
        lines.append(history.cluster)
        if history.hasEntries { histories.append(history) }
        // Without a descent, a cluster that ended before the data is taken for an older generation.
        guard history.branch?.kinship != .probablyEarlier else {
            return seen.append(Descent.Relative(id, seen: history.cluster.end.index))
        }
        gaps += history.gaps
        if let read = history.readThrough {
            seen.append(Descent.Relative(id, seen: read.index, at: read.time))
        } else if history.gaps.first?.indexes.lowerBound != LogIndex(0), history.branch?.isPlaced != false {
            seen.append(Descent.Relative(id, seen: history.start))
        }
    }

    /// A cluster that has fenced the data's cluster or an ancestor is no trial, nor is one that has fenced that.
    private mutating func trustSuccessors(of line: [ClusterID]) {
        var genuine = line
        for number in histories.indices
        where histories[number].fences.contains(where: { !$0.isLifted && genuine.contains($0.cluster) }) {
            histories[number].branch?.hasFenced = true
            genuine.append(histories[number].cluster.id)
        }
    }

    /// Notes that no replay reaches a history's changes of the catalogue after this entry.
    mutating func noteUnreplayed(_ history: HistoryAccount, after point: ArchivePoint?) {
        let cluster = history.cluster
        let last = point?.index ?? history.start
        let hasBackup = lines.contains { $0.id == cluster.id && !$0.backups.isEmpty }
        gaps.append(
            Gap(
                cluster: cluster.id, indexes: last.next...cluster.end.index,
                after: point?.time ?? history.time(notAfter: last),
                until: cluster.end.time, cause: .unreplayed(hasBackup: hasBackup)))
        let own = seen.removeFirst()
        seen.removeAll { $0.cluster == cluster.id && $0.seen > last }
        seen.insert(own, at: 0)
        if let point { seen.append(Descent.Relative(cluster.id, seen: point.index, at: point.time)) }
    }

    /// Whether it has read all that a closed cluster has lost, so that the gate repeats it. What a gap has hidden may
    /// be of any cluster, so only an administrator settles that.
    package func repairs(_ closing: Closing) -> Bool {
        let end = LostEnd(index: closing.end, time: closing.endTime == .zero ? nil : closing.endTime)
        return gaps.isEmpty && closing.cause != .gap
            && lines.contains { line in
                guard line.id == closing.cluster, line.lastInPieces >= end.index else { return false }
                return closing.cause != .rewind || line.hasEntry(end)
            }
    }

    /// The last entry of the data's cluster and its successors.
    package var end: ArchivePoint {
        let later = histories.filter { $0.branch?.isSuccessor ?? true }
        let own = histories.filter { $0.cluster.id == source.cluster }.map(\.cluster.end) + [source.point]
        return later.last { $0.branch != nil }?.cluster.end ?? own.max { ($0.time, $0.index) < ($1.time, $1.index) }
            ?? source.point
    }
}

extension Branch.Source {
    /// Without a descent, clusters that end before this index are taken for its ancestors.
    fileprivate var firstOfGeneration: LogIndex { LogIndex(point.index.rawValue / Founding.gap * Founding.gap) }
}

extension ArchivedCluster {
    /// Whether a sound piece of any node has that entry.
    fileprivate func hasEntry(_ end: LostEnd) -> Bool {
        guard let time = end.time else { return true }
        return pieces.contains { piece in
            piece.first <= end.index && end.index <= piece.last
                && (try? read(piece))?.entries.contains { $0.index == end.index && $0.time == time } == true
        }
    }

    /// Whether a sound piece ends with the entry that a node has noted.
    fileprivate func hasPiece(endingWith end: LostEnd) -> Bool {
        guard let time = end.time else { return true }
        return pieces.contains { $0.last == end.index && (try? read($0))?.span.lastTime == time }
    }
}

extension Histories.Line {
    fileprivate var end: LogIndex { (witnessed.map(\.index) + [cluster.end.index]).max() ?? LogIndex(0) }
}
