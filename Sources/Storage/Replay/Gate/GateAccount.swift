import Archive
import Catalogue
import Core
import Store

/// For every history that is related to some data: which entries must exist, and which are settled or were read.
///
/// It only collects `evidence`, from four sources: files, descents, notes of ends, and notes of lost histories. `gaps` is
/// always `Evidence.gaps(in: evidence)`. The module's README draws three examples.
package struct GateAccount: Sendable {
    package let source: Branch.Source
    package private(set) var evidence: [Evidence] = []
    package private(set) var gaps: [Gap] = []
    /// Those that have entries which the data lacks: its own continuation first, then the others by descent.
    package private(set) var histories: [HistoryAccount] = []
    /// Every history in reach.
    package private(set) var lines: [ArchivedCluster] = []
    /// How far a cluster that is founded now has taken each relative into account. It reads on after a gap.
    package private(set) var seen: [Descent.Relative]
    /// A node that has stopped archiving when the data's cluster was put back. No file shows a second loss after that.
    package private(set) var stoppedArchiver: String?
    /// The data's own: what it has inherited, and what its founding has dealt with.
    private let descent: Descent?
    /// Those of all clusters in reach. They show that entries exist.
    private let descents: [Descent]
    private let notes: [NotedEnd]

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
        self.notes = notes
        let own = all.first { $0.id == source.cluster }
        descent = source.descent ?? own?.descent
        descents = all.compactMap(\.descent)
        seen = [Descent.Relative(source.cluster, seen: source.point.index, at: source.point.time)]
        for cluster in all where ignored.contains(cluster.id) {
            // Only its time tells the end of one history from the entry of another.
            let ends = Histories(of: cluster).lines.map(\.cluster.end)
            seen += ends.map { Descent.Relative(cluster.id, seen: $0.index, at: ends.count > 1 ? $0.time : nil) }
        }

        for cluster in (own.map { [$0] } ?? []) + all.filter({ $0.id != source.cluster && !ignored.contains($0.id) }) {
            add(cluster, ownEnd: own?.end)
        }
        addAbsentClusters(besides: all.map(\.id), ignoring: ignored)
        addLostHistoryOfTheData()
        gaps = Evidence.gaps(in: evidence)
        trustSuccessors()
    }

    // MARK: Clusters with files

    /// - Parameter ownEnd: the last archived entry of the data's cluster.
    private mutating func add(_ cluster: ArchivedCluster, ownEnd: ArchivePoint?) {
        let isOwn = cluster.id == source.cluster
        if isOwn, case .noted(let node, let end)? = cluster.fork, end.place == .folder { stoppedArchiver = node }
        let notes = notes.filter { $0.cluster == cluster.id }
        let known = isOwn ? [source.witness] : descent?.witnesses(of: cluster.id, isSettled: true) ?? []
        let witnesses = known + descents.flatMap { $0.witnesses(of: cluster.id, isSettled: false) }
        let found = Histories(of: cluster, witnesses: witnesses, noted: notes.map(\.last))
        let isForked = found.lines.count > 1
        let claimed = indexThatEachMustReach(of: found.lines, notes: notes, in: cluster)

        for (number, line) in found.lines.enumerated() {
            let shared = line.settled ?? source.point.index
            let continuesData = isOwn && shared >= source.point.index
            let branch =
                continuesData ? nil : Branch(line, isForked: isForked, besides: source, with: descent, ownEnd: ownEnd)
            var last = continuesData ? source.point.index : branch?.start
            // A history whose parting is unknown is read as a whole, from where the cluster's files begin.
            if branch?.isPlaced == false, line.cluster.firstArchived <= cluster.firstArchived {
                last = line.cluster.firstArchived
            }
            let history = HistoryAccount(line, line: number, as: branch, settled: last, claimed: claimed)
            evidence += history.evidence
            seen += history.seen(isForked: isForked)
            lines.append(history.cluster)
            if history.hasEntries { histories.append(history) }
        }
        if isForked { addUnplaced(notes, and: found, of: cluster, known: known) }
        addLostHistory(of: cluster, isForked: isForked, known: known)
    }

    /// An entry with a time is a witness of one history. An index alone may be of any, so each must reach it.
    private func indexThatEachMustReach(
        of lines: [Histories.Line], notes: [NotedEnd], in cluster: ArchivedCluster
    ) -> LogIndex {
        let undated = descents.compactMap { descent in
            let dated = descent.witnesses(of: cluster.id, isSettled: false).map(\.last.index)
            return descent[cluster.id].flatMap { dated.contains($0.seen) ? nil : $0.seen }
        }
        // The name of a noted or damaged piece is such an index, if no history reaches it.
        let furthest = lines.map(\.end).max() ?? LogIndex(0)
        let unreached = (notes.map(\.last) + [cluster.end.index]).filter { $0 > furthest }
        return (undated + unreached).max() ?? LogIndex(0)
    }

    /// In a cluster with several histories, a noted piece or a file may belong to none of those that the files show.
    ///
    /// - Parameter known: the entries that the data has, or that its founding has read.
    private mutating func addUnplaced(
        _ notes: [NotedEnd], and found: Histories, of cluster: ArchivedCluster, known: [Witness]
    ) {
        // A founding notes several entries of a cluster only if it has sorted its files into histories. It has then
        // judged the earlier files, and expiry may since have removed the pieces that joined them.
        let judged = known.count > 1 ? known.map(\.last.time).max() : nil
        if let first = found.lastGuess, first.time > judged ?? .zero {
            evidence.append(Evidence(existingBefore: first, of: cluster.id))
        }
        // Through this index, all histories that go on are settled or have expired.
        let open = found.lines.filter { $0.end > $0.settled ?? LogIndex(0) }.map { $0.settled ?? LogIndex(0) }
        let past = max(open.min() ?? found.lines.compactMap(\.settled).max() ?? LogIndex(0), cluster.firstArchived)
        for note in notes {
            let history = Evidence.History.noted(piece: note.path)
            let isThere = cluster.pieces.contains {
                $0.first...$0.last == note.indexes && (try? cluster.read($0)) != nil
            }
            evidence.append(Evidence(.settled, through: past, in: history, of: cluster.id))
            for fact in isThere ? [Evidence.Fact.exists, .read] : [.exists] {
                evidence.append(Evidence(cluster: cluster.id, history: history, fact: fact, indexes: note.indexes))
            }
        }
    }

    // MARK: Lost histories

    /// A node has noted in the archive that the cluster has lost the entries through an end.
    private mutating func addLostHistory(of cluster: ArchivedCluster, isForked: Bool, known: [Witness]) {
        guard let fork = cluster.fork, let end = fork.lostEnd else { return }
        func add(_ fact: Evidence.Fact) {
            evidence.append(Evidence(fact, through: end.index, at: end.time, in: .lost(fork), of: cluster.id))
        }
        add(.exists)
        // It is then one of the histories with files, which has its own evidence.
        if isForked, cluster.hasPiece(endingWith: end) { add(.read) }
        let isSeen = known.contains { $0.last.index == end.index && $0.last.time == end.time }
        let hasExpiredSinceFounding = descent?[cluster.id] != nil && end.index <= cluster.firstArchived
        if end.isAccepted || isSeen || hasExpiredSinceFounding { add(.settled) }
    }

    /// The data itself may say that a node has found a lost history, which the files in reach do not show.
    private mutating func addLostHistoryOfTheData() {
        guard let node = source.finderOfLostHistory, lines.count(where: { $0.id == source.cluster }) < 2 else { return }
        let isNoted = Evidence.gaps(in: evidence).contains { gap in
            if case .lost = gap.history { gap.cluster == source.cluster } else { false }
        }
        guard !isNoted else { return }
        let fork = HistoryFork.noted(node: node, LostEnd(index: source.point.index, in: .store))
        evidence.append(Evidence(.exists, through: source.point.index, in: .lost(fork), of: source.cluster))
    }

    // MARK: Clusters without files

    /// Descents and notes name clusters of which no file is in reach.
    private mutating func addAbsentClusters(besides present: [ClusterID], ignoring ignored: [ClusterID]) {
        let noted = notes.filter { $0.cluster == source.cluster }.map { Descent.Relative($0.cluster, seen: $0.last) }
        let claims = Descent(of: source.cluster, knowing: descents.flatMap(\.relatives) + noted).relatives
        for claim in claims where !present.contains(claim.cluster) {
            let id = claim.cluster
            guard !ignored.contains(id) else {
                seen.append(Descent.Relative(id, seen: claim.seen))
                continue
            }
            evidence.append(Evidence(.exists, through: claim.seen, in: .absent, of: id))
            if id == source.cluster {
                evidence.append(
                    Evidence(.settled, through: source.point.index, at: source.point.time, in: .absent, of: id))
            } else if let known = descent?[id] {
                evidence.append(Evidence(.settled, through: known.seen, in: .absent, of: id))
            }
        }
    }

    // MARK: Replays

    /// Notes that a history has changes of the catalogue after this entry, which no replay reaches.
    mutating func noteUnreplayed(_ history: HistoryAccount, after point: ArchivePoint?) {
        let cluster = history.cluster
        let last = point?.index ?? history.start
        let time = point?.time ?? history.time(notAfter: last)
        let hasBackup = lines.contains { $0.id == cluster.id && !$0.backups.isEmpty }
        let replay = Evidence.History.replay(line: history.line, hasBackup: hasBackup)
        evidence.append(Evidence(.exists, through: cluster.end.index, at: cluster.end.time, in: replay, of: cluster.id))
        evidence.append(Evidence(.read, through: last, at: time, in: replay, of: cluster.id))
        gaps = Evidence.gaps(in: evidence)
        // The first is the data's own last entry.
        seen = seen.prefix(1) + seen.dropFirst().filter { $0.cluster != cluster.id || $0.seen <= last }
        if let point { seen.append(Descent.Relative(cluster.id, seen: point.index, at: point.time)) }
    }

    // MARK: Successors

    /// A cluster that has fenced the data's cluster or an ancestor is no trial, nor is one that has fenced that.
    private mutating func trustSuccessors() {
        var genuine = [source.cluster] + (descent?.ancestors.map(\.cluster) ?? [])
        for number in histories.indices
        where histories[number].fences.contains(where: { !$0.isLifted && genuine.contains($0.cluster) }) {
            histories[number].branch?.hasFenced = true
            genuine.append(histories[number].cluster.id)
        }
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

extension Descent {
    /// The entries of that cluster which it names with their times.
    fileprivate func witnesses(of cluster: ClusterID, isSettled: Bool) -> [Witness] {
        seenEntries.filter { $0.cluster == cluster }.compactMap { entry in
            entry.time.map { Witness(ArchivePoint(index: entry.seen, time: $0), isSettled: isSettled) }
        }
    }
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
