import AdminWire
import Console
import Core
import Records

/// The row `erasure` of `kho cluster health`. It names a time only if that holds for every member. It never fails.
struct ErasureHealth {
    struct Member {
        var name: String
        /// Nil if it does not answer.
        var rewrite: RewriteStatus?
    }

    let members: [Member]
    /// This machine's clock.
    let now: Int64

    /// Nil if no member answers.
    var check: ClusterStatus.Check? {
        guard members.contains(where: { $0.rewrite != nil }) else { return nil }
        var (notes, warnings): ([String], [String]) = (summary, members.flatMap(Self.warnings))
        // Removals are replicated, so one member's list will do.
        for removal in members.compactMap(\.rewrite?.removals).max(by: { $0.count < $1.count }) ?? [] {
            if let percent = removal.percent {
                notes.append("deleted fields of \(removal.dataset) are being removed (\(percent) %)")
            } else {
                warnings.append("\(removal.dataset) keeps the values of deleted fields: kho cluster upgrade")
            }
        }
        return ClusterStatus.Check(
            name: "erasure", holds: true, warns: !warnings.isEmpty,
            finding: (notes + warnings).joined(separator: "; "))
    }

    /// By when a record that is erased now has left every member's state and log, as the answer to its person says.
    /// Nil if a member is unknown or behind.
    var lastDay: CalendarDate? {
        guard check?.warns == false, let days = members.compactMap(\.rewrite?.days).max() else { return nil }
        return CalendarDate(day: Int32(clamping: Int64(LocalDay(at: now).rawValue) + days))
    }

    private var summary: [String] {
        let all: [RewriteStatus] = members.compactMap(\.rewrite)
        guard all.count == members.count, all.allSatisfy({ $0.lostFolder == nil }) else { return [] }
        let times: [Int64] = all.compactMap { $0.cleanBefore(by: now) }
        guard times.count == all.count, let time = times.min() else {
            let first: [RewriteStatus] = all.filter { $0.cleanBefore == nil }
            guard first.allSatisfy({ $0.dueBy != nil && !$0.isOverdue }) else { return [] }
            return first.compactMap(\.dueBy).max().map { ["the first rewrites are due before \(Self.text($0))"] } ?? []
        }
        let exception: [String] = ["stored changes keep its key until a rewrite after they expire"]
        return ["no record deleted before \(Self.text(time)) is in a node's state or log"]
            + (all.contains(where: \.storesChanges) ? exception : [])
    }

    private static func warnings(of member: Member) -> [String] {
        let name: String = member.name
        guard let status = member.rewrite else { return ["unknown: \(name) does not answer"] }
        var warnings: [String] = []
        if status.days == 0 {
            warnings.append("\(name) keeps deleted records (rewrite_days = 0): kho node rewrite \(name)")
        }
        if status.isOverdue, let due = status.dueBy {
            let next: String = status.activity ?? "kho node rewrite \(name)"
            warnings.append("the rewrite of \(name) is overdue since \(text(due)): \(next)")
        }
        if let failure = status.failure {
            warnings.append("the rewrite of \(name) failed: \(failure)")
        } else if let obstacle = status.obstacle {
            warnings.append("the next rewrite of \(name) cannot begin: \(obstacle)")
        }
        if let folder = status.lostFolder {
            warnings.append("\(name) keeps records from before a recovery: remove \(folder)")
        }
        return warnings
    }

    private static func text(_ time: Int64) -> String { TimestampText.write(time / 1_000 * 1_000) }
}

extension RewriteStatus {
    /// `cleanBefore`, or an earlier time if the voters' clocks are over a minute ahead of `now`.
    func cleanBefore(by now: Int64) -> Int64? {
        let here: Int64 = now - (ageSeconds ?? 0) * 1_000
        return cleanBefore.map { $0 > here + 60_000 ? here : $0 }
    }
}

extension ClusterStatus {
    var erasure: Check? { erasureHealth.check }

    var erasureHealth: ErasureHealth {
        ErasureHealth(
            members: nodes.map { .init(name: $0.name, rewrite: $0.replica?.rewrite) },
            now: WallClock.now())
    }
}
