import Console
import Core
import Glibc
import Records

/// Days on the command line: `30d`.
package struct DayCount: Sendable, Equatable {
    var days: Int

    init(days: Int) { self.days = days }

    /// Nil unless the text is 1d to 36500d.
    package init?(argument: String) {
        guard argument.hasSuffix("d"), let days = Int(argument.dropLast()), (1...36_500).contains(days) else {
            return nil
        }
        self.days = days
    }
}

/// The backups that a timer makes of one node: files whose names say when, and whether they were verified.
struct BackupFolder {
    let path: String
    let node: String

    struct Entry: Equatable {
        var name: String
        /// Milliseconds since 1970.
        var time: Int64
        var isVerified: Bool
        /// Whether the node followed no leader. Then `time` is that of the data.
        var isStale = false

        /// The day in Vietnam.
        var day: Int64 { BackupFolder.day(time) }
    }

    private static let end = ".kho", verifiedEnd = "-verified.kho", staleMark = "-stale-"

    static func day(_ time: Int64) -> Int64 { Int64(LocalDay(at: time).rawValue) }

    /// A backup's name, such as `n2-2026-12-24T15-00-00Z-verified.kho`: some file systems take no colon.
    func name(at time: Int64, isVerified: Bool) -> String {
        let text = TimestampText.write(time / 1_000 * 1_000).replacing(":", with: "-")
        return "\(node)-\(text)\(isVerified ? Self.verifiedEnd : Self.end)"
    }

    /// A stale backup's name, such as `n2-2026-12-24T15-00-00Z-stale-5120.kho`. It depends on the data alone, so that
    /// one state is kept once.
    func name(staleAt time: Int64, index: Int64) -> String {
        "\(name(at: time, isVerified: false).dropLast(Self.end.utf8.count))\(Self.staleMark)\(index)\(Self.end)"
    }

    func entry(_ name: String) -> Entry? {
        guard name.hasPrefix(node + "-"), name.hasSuffix(Self.end) else { return nil }
        let stem = name.dropLast(Self.end.utf8.count)
        if let mark = stem.ranges(of: Self.staleMark).last, UInt64(stem[mark.upperBound...]) != nil {
            return entry(String(stem[..<mark.lowerBound]) + Self.end).map {
                Entry(name: name, time: $0.time, isVerified: false, isStale: true)
            }
        }
        let isVerified = name.hasSuffix(Self.verifiedEnd)
        let text = name.dropFirst(node.utf8.count + 1).dropLast((isVerified ? Self.verifiedEnd : Self.end).utf8.count)
        guard let divider = text.firstIndex(of: "T") else { return nil }
        let time = TimestampText.parse(text[..<divider] + text[divider...].replacing("-", with: ":"))
        return time.map { Entry(name: name, time: $0, isVerified: isVerified) }
    }

    /// The node's backups, the oldest first.
    func entries() throws(CommandError) -> [Entry] {
        try names().compactMap(entry).sorted { $0.time < $1.time }
    }

    /// Locks the folder until the descriptor is closed. A lock file would belong to the user who ran first.
    func lock() throws(CommandError) -> Int32 {
        let folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard folder >= 0 else { throw unopened() }
        do throws(FileLock.Failure) { try FileLock.lock(folder) } catch {
            close(folder)
            guard case .system(_, let code) = error else { throw .usage("another backup to \(path) is in progress") }
            throw .file(FileError(operation: "lock", path: path, code: code))
        }
        return folder
    }

    /// Also locks `.lock`, as is needed across NFS. Only the folder's owner makes the file.
    /// Nil if it cannot be opened.
    func lockFile(in folder: Int32) throws(CommandError) -> Int32? {
        var status = stat()
        let creates = fstat(folder, &status) == 0 && status.st_uid == geteuid()
        let file = openat(folder, ".lock", O_RDWR | O_NOFOLLOW | O_CLOEXEC | (creates ? O_CREAT : 0), 0o640)
        guard file >= 0 else { return nil }
        if FileLock.lockUnlessTaken(file) { return file }
        close(file)
        throw .usage("another backup to \(path) is in progress")
    }

    private func unopened() -> CommandError {
        let error = FileError(operation: "open", path: path, code: errno)
        return .file(error, remedy: error.code == ENOENT ? "mkdir \(shell: path), for the user that runs khod" : nil)
    }

    /// The prefix of the folder in which releases up to 0.4.0 decrypted a backup to verify it.
    static let scratch = ".verify"

    /// The files that interrupted runs have left. A download that another command has in progress is not among them.
    func remains() throws(CommandError) -> [String] {
        try names().filter { name in
            if name.hasPrefix(Self.scratch) { return true }
            return name.firstRange(of: BackupDownload.mark).map { entry(String(name[..<$0.lowerBound])) != nil }
                ?? false
        }
    }

    private func names() throws(CommandError) -> [String] {
        guard let folder = opendir(path) else { throw unopened() }
        defer { closedir(folder) }
        var names: [String] = []
        while let entry = readdir(folder) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { $0.prefix { $0 != 0 }.map(\.self) }
            names.append(String(decoding: name, as: UTF8.self))
        }
        return names
    }

    /// The backups to delete. Kho keeps all of the last 24 hours, one for each of the last `keep` days that have any,
    /// and the newest verified one. Days without a backup do not count, so a clock that jumps ahead or a timer that
    /// stood still never empties the folder.
    ///
    /// A stale backup replaces no other, and may be the last copy of a lost cluster: it stays until a later one is
    /// verified and `keep` later days have a backup.
    ///
    /// - Parameter countingToday: as if today had a backup.
    static func surplus(_ entries: [Entry], keep: DayCount, now: Int64, countingToday: Bool = false) -> [Entry] {
        // A backup that a wrong clock has dated ahead stays, but takes the place of no other.
        let current = entries.filter { !$0.isStale && $0.time - now <= 3_600_000 }
        let verified = current.last(where: \.isVerified)
        // Until the new one is stored, the newest of all stays too.
        let last = [verified ?? current.last, countingToday ? current.last : nil]
        let days = Set(current.map(\.day) + (countingToday ? [day(now)] : [])).sorted().suffix(keep.days)
        return entries.filter { entry in
            guard !last.contains(entry), now - entry.time > 86_400_000 else { return false }
            if entry.isStale {
                return entry.time < verified?.time ?? .min && days.count(where: { $0 > entry.day }) == keep.days
            }
            guard days.contains(entry.day) else { return true }
            let sameDay = current.filter { $0.day == entry.day }
            return entry != sameDay.first(where: \.isVerified) ?? sameDay.first
        }
    }
}
