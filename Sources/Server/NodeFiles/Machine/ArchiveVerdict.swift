import AdminWire
import Core

/// Grades one node's archive. The row `archive` of `kho cluster health` and the node's metrics both follow it, so that
/// alert rules repeat no threshold.
package struct ArchiveVerdict: Sendable {
    /// The raw values are those of the metric `kho_archive_health`.
    package enum Grade: Int, Sendable {
        case passes, warns, fails
    }

    private static let secondsWithoutBackupMax: Int64 = 2 * 3_600
    private static let drillSecondsWarned: Int64 = 48 * 3_600
    /// A backup is stored daily, and a bucket keeps it for three days at least.
    private static let backupSecondsWarned: Int64 = 36 * 3_600
    private static let backupSecondsMax: Int64 = 60 * 3_600

    private let status: ArchiveStatus
    /// A query node runs no drill.
    private let isQueryNode: Bool

    /// Grades what a node says of its archive.
    package init(_ status: ArchiveStatus, isQueryNode: Bool) {
        self.status = status
        self.isQueryNode = isQueryNode
    }

    /// Whether the node can write its archive.
    package var folder: Grade { status.trouble == nil ? .passes : .fails }

    /// Whether commands and logged lines are stored in time.
    package var lag: Grade {
        Self.grade(status.lagSeconds, warned: Limits.archiveLagSecondsWarned, max: Limits.archiveLagSecondsMax)
    }

    /// Whether a backup is stored from which the newest pieces can be replayed.
    package var backup: Grade {
        guard let seconds = status.secondsWithoutBackup else { return .passes }
        return seconds > Self.secondsWithoutBackupMax ? .fails : .warns
    }

    /// Whether new backups still reach the store.
    package var backupAge: Grade {
        Self.grade(status.backupAgeSeconds ?? 0, warned: Self.backupSecondsWarned, max: Self.backupSecondsMax)
    }

    /// Fails if the last drill has failed, and warns if none has passed for two days.
    package var drill: Grade {
        guard !isQueryNode else { return .passes }
        guard status.drillFailedSeconds == nil else { return .fails }
        return secondsWithoutDrill > Self.drillSecondsWarned ? .warns : .passes
    }

    /// Whether old files are removed within the term of erasures.
    package var expiry: Grade { status.overdue == nil ? .passes : .warns }

    /// The time since a drill last passed, or else since the node began to archive.
    package var secondsWithoutDrill: Int64 { status.drillAgeSeconds ?? status.archivingSeconds }

    private static func grade(_ seconds: Int64, warned: Int64, max: Int64) -> Grade {
        seconds > max ? .fails : seconds > warned ? .warns : .passes
    }
}
