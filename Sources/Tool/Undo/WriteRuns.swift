import Core
import Records
import Replay

/// Groups writes into runs: those of one principal and session, without a long pause. One import is one run, and a
/// correction by another command is another.
struct WriteRuns {
    struct Run {
        let principal: String
        let first: ArchivePoint
        var last: ArchivePoint
        var puts: Int = 0, updates: Int = 0, deletions: Int = 0, erasures: Int = 0
        /// Whether it is an import that has left out unchanged rows.
        var omitsRows: Bool = false
        /// The number of its load, if it is one.
        var load: LogIndex?
    }

    private struct Writer: Hashable {
        let principal: String
        let session: SessionID
    }

    /// A longer pause ends a run. An import times out after the same time.
    private static let pauseMilliseconds: Int64 = 60_000

    /// By their first index.
    private(set) var all: [Run] = []
    /// The offset of each writer's last run.
    private var latest: [Writer: Int] = [:]

    /// The principals, sorted.
    var principals: [String] { Set(all.map(\.principal)).sorted() }

    mutating func add(_ write: AppliedWrite) {
        let writer: Writer = .init(principal: write.principal, session: write.session)
        var offset: Int = all.count
        if let known = latest[writer],
            write.load != nil
                || write.point.time.milliseconds - all[known].last.time.milliseconds <= Self.pauseMilliseconds
        {
            offset = known
        } else {
            all.append(Run(principal: write.principal, first: write.point, last: write.point, load: write.load))
            latest[writer] = offset
        }
        all[offset].last = write.point
        if write.omitsRows == true { all[offset].omitsRows = true }
        for operation in write.operations {
            switch operation.kind {
            case .put: all[offset].puts += 1
            case .update: all[offset].updates += 1
            case .delete where operation.isErasure: all[offset].erasures += 1
            case .delete: all[offset].deletions += 1
            }
        }
    }
}
