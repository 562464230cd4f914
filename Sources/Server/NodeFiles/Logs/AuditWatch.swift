import Core
import Glibc

/// Notices that another program has taken the open audit file. A rotation that ends with a reload is no finding.
struct AuditWatch {
    private var bytes: off_t = 0
    /// The checks in a row at which the path did not name the open file.
    private var absences: Int = 0
    /// What has cost lines. It stays until the watch is replaced.
    private var loss: String?

    /// The age up to which a rotated file is taken for the copy of a truncated one.
    private static let copyMilliseconds: Int64 = 60_000

    init(loss: String? = nil) { self.loss = loss }

    /// What has happened to the file, as the end of a sentence. One absence may be the moment before a reload.
    var finding: String? { loss ?? (absences > 1 ? "was renamed or replaced" : nil) }

    /// Compares the open file with its path and with its last size. Blocks.
    mutating func check(_ descriptor: Int32, path: String) {
        var (opened, named): (stat, stat) = (stat(), stat())
        guard fstat(descriptor, &opened) == 0, opened.st_mode & S_IFMT == S_IFREG else { return }
        let isInPlace: Bool = stat(path, &named) == 0 && (named.st_dev, named.st_ino) == (opened.st_dev, opened.st_ino)
        absences = isInPlace ? 0 : absences + 1
        if opened.st_nlink == 0 {
            loss = "was removed"
        } else if opened.st_size < bytes,
            !AuditReader(path: path).hasRotatedFile(since: WallClock.now() - Self.copyMilliseconds)
        {
            loss = loss ?? "was truncated"
        }
        bytes = opened.st_size
    }
}
