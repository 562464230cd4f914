import AdminWire
import Console
import KhoClient

extension ClusterStatus {
    /// A daily backup and two hours to take it, as in the alert `KhoBackupOld`.
    static let backupSecondsMax: Int64 = 26 * 3_600

    /// The node that knows of the newest backup, and that backup's age in seconds.
    var newestBackup: (name: String, age: Int64)? {
        let ages = nodes.compactMap { node in node.replica?.backups.ageSeconds.map { (name: node.name, age: $0) } }
        return ages.min { $0.age < $1.age }
    }

    var backupKeyWarnings: [String] {
        BackupKeyHealth(nodes.compactMap { node in node.replica.map { (node.name, $0.backups) } }).warnings
    }

    /// The age of the newest stored backup's data, by the clock of the node that made it. Fails if there are records
    /// and no backup, unless a node's configuration waives it. Warnings of the key files come first.
    var backup: Check {
        let keys: [String] = backupKeyWarnings
        let all: [BackupStatus] = nodes.compactMap { $0.replica?.backups }
        let isMissing: Bool = newestBackup == nil && !archiveHealth.hasBackup
        let fails: Bool = isMissing && all.contains(where: \.hasRecords) && !all.contains(where: \.isWaived)
        func check(warns: Bool, _ finding: String) -> Check {
            let findings: String = (keys + [finding]).joined(separator: "; ")
            return Check(name: "backup", holds: !fails, warns: !fails && (warns || !keys.isEmpty), finding: findings)
        }
        // An archive needs a backup beside its pieces, and a backup slows a query node's clients.
        let able = nodes.filter { $0.replica?.backups.hasKey == true }
        let storage = able.filter { !$0.servesClients }
        let keyed = storage.first(where: { $0.replica?.archive != nil }) ?? storage.first ?? able.first
        if let newest = newestBackup {
            let age = HumanText.duration(seconds: Int(newest.age))
            guard newest.age > Self.backupSecondsMax else {
                return check(warns: false, "the newest is \(age) old, from \(newest.name)")
            }
            return check(warns: true, "the newest is \(age) old: kho node backup \(keyed?.name ?? newest.name) FILE")
        }
        if all.contains(where: \.isWaived) { return check(warns: false, "none is needed: [backup] required = false") }
        guard let keyed else {
            return check(warns: true, "no node that answers has a backup key: kho node backup-key --help")
        }
        return check(warns: true, "no node that answers knows of one: kho node backup \(keyed.name) FILE")
    }
}
