import Archive
import Core
import Records
import Store

/// One history that has files in reach: the evidence that they give, and the erasures and fences in them.
package struct HistoryAccount: Sendable {
    /// An entry that asks for erasures. It may have been refused, or be a retry.
    typealias Request = (index: LogIndex, time: LogTime, operations: [WriteOperation])

    package let cluster: ArchivedCluster
    /// Nil if the history continues the restored data.
    package internal(set) var branch: Branch?
    /// Its number among the histories of its cluster.
    let line: Int
    /// The entries after this index are to be read.
    let start: LogIndex
    /// It has one `read` range for each unbroken run of pieces.
    private(set) var evidence: [Evidence] = []
    private(set) var requests: [Request] = []
    /// The newest statement on each cluster that it has fenced.
    private(set) var fences: [LoggedFence] = []
    private let witnessed: [ArchivePoint]

    /// Whether the files have entries after `start`.
    var hasEntries: Bool { cluster.end.index > start }

    /// Reads one sound piece for each entry that is not settled. Blocks.
    ///
    /// - Parameters:
    ///   - settled: the last settled entry; nil if the history begins at an unknown index before its files.
    ///   - claimed: a note or a descent says that it reaches this index.
    init(_ found: Histories.Line, line: Int, as branch: Branch?, settled: LogIndex?, claimed: LogIndex) {
        cluster = found.cluster
        self.branch = branch
        self.line = line
        witnessed = found.witnessed
        start = settled ?? cluster.firstArchived
        for last in [claimed, cluster.end.index] { add(.exists, through: last) }
        for point in witnessed + cluster.backups.map(\.point) { add(.exists, through: point.index, at: point.time) }
        if let settled { add(.settled, through: settled, at: time(notAfter: settled)) }
        readPieces()
    }

    private mutating func add(_ fact: Evidence.Fact, through last: LogIndex, at time: LogTime? = nil) {
        evidence.append(Evidence(fact, through: last, at: time, in: .files(line: line), of: cluster.id))
    }

    private mutating func readPieces() {
        let history = Evidence.History.files(line: line)
        var runs: [(first: ArchivePoint, last: ArchivePoint)] = []
        var (read, lastStamp): (LogIndex, EntryStamp?) = (start, nil)
        for piece in cluster.pieces where piece.last > read {
            let content: PieceContent
            do throws(ArchiveFault) { content = try cluster.read(piece) } catch {
                evidence.append(
                    Evidence(
                        cluster: cluster.id, history: history, fact: .damaged(error), indexes: piece.first...piece.last)
                )
                continue
            }
            let first = ArchivePoint(index: piece.first, time: content.span.firstTime)
            let last = ArchivePoint(index: piece.last, time: content.span.lastTime)
            if piece.first == read.next, let lastStamp, content.before?.fits(lastStamp) == false {
                // The indexes meet, but the piece follows another entry than the one that was read.
                evidence.append(Evidence(existingBefore: first, of: cluster.id))
                runs.append((first, last))
            } else if runs.isEmpty || piece.first.previous > read {
                runs.append((first, last))
            } else {
                runs[runs.count - 1].last = last
            }
            for entry in content.entries where entry.index > read && entry.kind == .command { take(entry) }
            read = piece.last
            lastStamp = content.entries.last.map(EntryStamp.init)
        }
        evidence += runs.map {
            Evidence(
                cluster: cluster.id, history: history, fact: .read, indexes: $0.first.index...$0.last.index,
                firstTime: $0.first.time, lastTime: $0.last.time)
        }
    }

    private mutating func take(_ entry: LogEntry) {
        let operations = Command.erasures(entry.payload)
        if !operations.isEmpty { requests.append((entry.index, entry.time, operations)) }
        guard Command.kind(of: entry.payload) == .fence, case .fence(let new)? = try? Command(decoding: entry.payload)
        else { return }
        fences.removeAll { $0.cluster == new.cluster && new.supersedes($0) }
        if !fences.contains(where: { $0.cluster == new.cluster }) { fences.append(new) }
    }

    /// What a cluster that is founded now notes of this history: the last entry before the first that it has not read.
    ///
    /// - Parameter isForked: whether the cluster has other histories.
    func seen(isForked: Bool) -> [Descent.Relative] {
        guard evidence.contains(where: { $0.fact == .settled }) else { return [] }
        var seen: [Descent.Relative] = []
        if let run = evidence.first(where: { $0.fact == .read }), run.indexes.lowerBound.previous <= start {
            seen = [Descent.Relative(cluster.id, seen: run.indexes.upperBound, at: run.lastTime)]
        } else if branch?.isPlaced != false {
            seen = [Descent.Relative(cluster.id, seen: start)]
        }
        // The data's last entry may be in no piece, and would then not show later which history it has had.
        if isForked, Evidence.gaps(in: evidence).isEmpty, let piece = cluster.pieces.last(where: { $0.last <= start }) {
            seen.append(Descent.Relative(cluster.id, seen: piece.last, at: cluster.point(at: piece.last).time))
        }
        return seen
    }

    /// The latest time that is known of this entry or an earlier one.
    func time(notAfter index: LogIndex) -> LogTime? {
        (witnessed + [cluster.point(at: index)]).filter { $0.index <= index && $0.time > .zero }.map(\.time).max()
    }
}

extension Evidence {
    /// Some history has entries before a file that begins with this one, and nothing shows which.
    init(existingBefore first: ArchivePoint, of cluster: ClusterID) {
        self.init(.exists, through: first.index.previous, at: first.time, in: .preceding(first), of: cluster)
    }
}
