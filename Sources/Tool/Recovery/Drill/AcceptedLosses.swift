import Archive
import Core
import Glibc
import Localization

/// Files or lines that are missing or changed in an archive.
struct Loss: Sendable {
    /// The same in every drill, wherever the archive is mounted and in any language.
    let id: String
    let message: Message
    /// Whether the store has only failed to answer for the file.
    var isUnanswered: Bool = false
}

/// What `kho archive verify --accept-loss` has found: the file `nodes/NODE/losses`.
struct AcceptedLosses: Equatable {
    /// A drill begins with no backup before this index.
    var start: LogIndex = LogIndex(0)
    var ids: Set<String> = []

    /// Empty if the file is missing or of another cluster.
    static func read(of series: PieceSeries) -> AcceptedLosses {
        let lines: [Substring] = ((try? FileAccess.text(path(series))) ?? "").split(separator: "\n")
        guard lines.count >= 2, ClusterID(lines[0]) == series.cluster, let start = UInt64(lines[1]) else {
            return .init()
        }
        return AcceptedLosses(start: LogIndex(start), ids: Set(lines.dropFirst(2).map { String($0) }))
    }

    /// The timer's drill can read the file whoever writes it.
    func write(of series: PieceSeries) throws(FileError) {
        let lines: [String] = ["\(series.cluster)", "\(start)"] + ids.sorted()
        try FileAccess.replace(Self.path(series), Array((lines.joined(separator: "\n") + "\n").utf8), mode: 0o644)
        chmod(Self.path(series), 0o644)
    }

    private static func path(_ series: PieceSeries) -> String { series.folder.workPath("losses", of: series.node) }
}
