import Archive
import Core
import Glibc

/// The backups of a node's archive folder that a drill has found in the store. Each has an empty file
/// `nodes/NODE/NAME.found`, which outlives a dropped backup so that its day still counts for `--keep`.
struct FoundBackups {
    private static let suffix: String = ".found"

    /// As they were when this was made.
    let entries: [BackupFolder.Entry]
    /// Ends with a slash.
    private let marks: String

    /// Reads the marks; none if their folder cannot be read.
    init(in folder: BackupFolder) {
        let path = ArchiveFolder(folder.path).workPath("", of: folder.node)
        let names: [String] = (try? SystemDisk.shared.names(in: path)) ?? []
        var found: [BackupFolder.Entry] = []
        for name in names where name.hasSuffix(Self.suffix) {
            if let entry = folder.entry(String(name.dropLast(Self.suffix.count))) { found.append(entry) }
        }
        entries = found
        marks = path
    }

    /// Marks a backup. One that cannot be marked stays for as long as `--keep` says.
    func add(_ entry: BackupFolder.Entry) { try? FileAccess.create(marks + entry.name + Self.suffix, [], mode: 0o644) }

    func remove(_ entry: BackupFolder.Entry) { unlink(marks + entry.name + Self.suffix) }

    /// The folder's backups with those that were dropped before its newest verified one, the oldest first.
    func withDropped(_ local: [BackupFolder.Entry]) -> [BackupFolder.Entry] {
        let newest: Int64 = local.last(where: { $0.isVerified })?.time ?? .min
        let dropped = entries.filter { $0.time < newest && !local.contains($0) }
        return (local + dropped).sorted { $0.time < $1.time }
    }

    /// The folder's backups that the store makes needless. The two newest verified ones stay. So does the newest that
    /// was found, by which the node knows that its pieces have a stored backup.
    func spare(among local: [BackupFolder.Entry], now: Int64) -> [BackupFolder.Entry] {
        // A backup that a wrong clock has dated ahead takes the place of no other.
        let verified = local.filter { $0.isVerified && $0.time - now <= 3_600_000 }
        let found = verified.filter { entries.contains($0) }
        let kept: [BackupFolder.Entry] = Array(verified.suffix(2)) + Array(found.suffix(1))
        return found.filter { !kept.contains($0) }
    }
}
