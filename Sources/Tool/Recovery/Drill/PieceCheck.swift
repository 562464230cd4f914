import Archive
import Backup
import Core
import Localization
import Replay

/// Finds the missing and changed pieces of a cluster's log, on the drill's days. Its methods block.
struct PieceCheck {
    let inventory: ArchiveInventory
    let cluster: ArchivedCluster
    let plan: DrillPlan
    let ends: NotedEnds
    let local: LocalDrill?
    let days: DrillDays
    private(set) var losses: [Loss] = []
    /// What may have expired, or may be on its way.
    private(set) var warnings: [Message] = []

    private var firstKept: LocalDay { ends.firstKeptDay(of: cluster.id, in: .pieces) ?? plan.since }

    /// Reads the pieces that the replay does not read.
    mutating func run(now: Int64) {
        for fault in inventory.faults {
            let isRecentBackup: Bool = fault.path.hasSuffix(".kho") && !DrillPlan.isBefore(plan.since, fault.path)
            add(loss(fault), fails: isRecentBackup || cluster.faults.contains(fault) && !mayHaveExpired(fault))
        }
        let earlier: [ArchivedPiece] = cluster.pieces.filter { $0.last <= plan.base?.point.index ?? LogIndex(0) }
        let faults: [ArchiveFault] = ParallelReads<ArchiveFault>.run(earlier) { [cluster] piece in
            do throws(ArchiveFault) { _ = try cluster.read(piece) } catch { return error }
            return nil
        }
        for fault in faults { add(loss(fault), fails: !mayHaveExpired(fault)) }
        for hole in PieceHole.all(in: cluster) { check(hole, now: now) }
        for piece in ends.missing(of: cluster.id, on: days) {
            let path: String = piece.description
            losses.append(Loss(id: path, message: "\(piece.node) has stored \(path), which is missing"))
        }
    }

    func loss(_ fault: ArchiveFault) -> Loss {
        let id = String(fault.path.dropFirst(inventory.folder.count + 1))
        return Loss(id: id, message: fault.sentence, isUnanswered: fault.isUnanswered)
    }

    /// Whether the file has gone since it was listed. A mount still shows its name then.
    private func mayHaveExpired(_ fault: ArchiveFault) -> Bool {
        guard case .piece(.frames(.unreadable)) = fault.cause else { return false }
        return FileAccess.isMissing(fault.path) || DrillPlan.isBefore(firstKept, fault.path)
    }

    /// The piece after a hole says whether the node has written pieces there.
    private mutating func check(_ hole: PieceHole, now: Int64) {
        let isSkipped = days.skips(.pieces) { day in
            DrillPlan.isBefore(day, hole.previous.path) && !DrillPlan.isBefore(day, hole.next.path)
        }
        guard !isSkipped else { return }
        let (first, last): (Moment, Moment) = (.index(hole.indexes.lowerBound), .index(hole.indexes.upperBound))
        let finding: Message = "\(hole.next.node) has no piece from \(first.phrase) to \(last.phrase)"
        let isOld: Bool = DrillPlan.isBefore(plan.since, hole.next.path)
        guard let span = try? cluster.read(hole.next).span, span.previousLast >= hole.indexes.lowerBound else {
            if !isOld { warnings.append(finding) }
            return
        }
        let isNoted: Bool = ends.indexes(of: hole.next.node, in: cluster.id)?.contains(span.previousLast) == true
        let isStored: Bool =
            isNoted && !DrillPlan.isBefore(firstKept, hole.previous.path) || !isOld && local?.hasStored(hole) == true
        let id: String = "\(hole.next.node)/\(hole.indexes.lowerBound)-\(hole.indexes.upperBound)"
        add(Loss(id: id, message: finding), fails: isStored || !hole.isExcused(span, isOld: isOld, now: now))
    }

    private mutating func add(_ loss: Loss, fails: Bool) {
        if fails { losses.append(loss) } else { warnings.append(loss.message) }
    }
}
