/// What `node.status` says of a node that archives. Ages are by the node's clock.
package struct ArchiveStatus: AdminObject {
    /// The age of the oldest committed command or logged line that is not stored; 0 if all are.
    package var lagSeconds: Int64 = 0
    /// How often the node's pieces of this cluster have skipped entries.
    package var gaps: Int64 = 0
    /// The node's pieces are stored through this index; nil on a query node, and before the first piece.
    package var storedIndex: Int64?
    /// For how long the node has archived this cluster, restarts included.
    package var archivingSeconds: Int64 = 0
    /// The age of the last successful drill; nil if none is noted.
    package var drillAgeSeconds: Int64?
    /// The query nodes of which that drill found marks and no log.
    package var drillMissed: [String]?
    /// The age of the last drill, if it has failed.
    package var drillFailedSeconds: Int64?
    /// The age of the newest backup that has left the outbox; nil without one.
    package var backupAgeSeconds: Int64?
    /// The time since the archive began or had its last gap, while it has no stored backup from which its newest
    /// pieces can be replayed; otherwise nil, as on a query node.
    package var secondsWithoutBackup: Int64?
    /// The path of a backup or a day of pieces that is kept longer than the answers to erasures say.
    package var overdue: String?
    /// Whether the folder has no outbox, and is on the disk of the node's data.
    package var isOnDataDisk: Bool = false
    /// Why the alarm `ARCHIVE` is raised, and what to do; nil if it is not.
    package var trouble: String?
    /// Whether that is since the archive has a history that the cluster has lost.
    package var hasLostHistory: Bool = false
    /// Whether the node archives in spite of its trouble. It is not sent.
    package var goesOn: Bool = false

    package init() {}

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        coder.required("lagSeconds", &lagSeconds)
        coder.required("gaps", &gaps)
        coder.optional("storedIndex", &storedIndex)
        coder.required("archivingSeconds", &archivingSeconds)
        coder.optional("drillAgeSeconds", &drillAgeSeconds)
        coder.optional("drillMissed", &drillMissed)
        coder.optional("drillFailedSeconds", &drillFailedSeconds)
        coder.optional("backupAgeSeconds", &backupAgeSeconds)
        coder.optional("secondsWithoutBackup", &secondsWithoutBackup)
        coder.optional("overdue", &overdue)
        coder.flag("onDataDisk", &isOnDataDisk)
        coder.optional("trouble", &trouble)
        coder.flag("lostHistory", &hasLostHistory)
    }
}
