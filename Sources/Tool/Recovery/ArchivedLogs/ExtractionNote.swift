import ClusterAdmin
import Console
import Core
import JSON
import Records

/// What `kho archive logs` knows to be missing from the files that it has written. It stays beside them, so that every
/// later search says so too.
package struct ExtractionNote {
    /// Lines of a disclosure log that the archive lacks.
    struct Hole {
        var node: String
        var file: String
        /// No line of it is of a later day.
        var lastDay: LocalDay
    }

    var holes: [Hole] = []
    /// The time of the last line of each query node's log, in milliseconds since 1970, by `NODE/LOG`: a lost node's
    /// successor may have its name.
    var ends: [String: Int64] = [:]

    private static let name: String = "archive.json"

    init() {}

    /// Nil if the folder is no extraction.
    package init?(in folder: String) throws(CommandError) {
        let path: String = folder + "/" + Self.name
        guard !FileAccess.isMissing(path) else { return nil }
        guard let note = try? JSONReader.document(FileAccess.bytes(path), file: path),
            let holes = note["holes"]?.array, let ends = note["ends"]?.members
        else { throw .badData("\(path) is not as kho archive logs wrote it", remedy: "kho archive logs --help") }
        for end in ends { self.ends[end.name] = end.value.int ?? 0 }
        self.holes = holes.map { hole in
            let day: LocalDay = LocalDay(rawValue: Int32(clamping: hole["lastDay"]?.int ?? .max))
            return Hole(node: hole["node"]?.string ?? "", file: hole["file"]?.string ?? "", lastDay: day)
        }
    }

    func write(in folder: String) throws(FileError) {
        let holes: [Document] = holes.map {
            ["node": .string($0.node), "file": .string($0.file), "lastDay": .int(Int64($0.lastDay.rawValue))]
        }
        let ends: [Document.Member] = ends.sorted { $0.key < $1.key }.map { .init($0.key, .int($0.value)) }
        let text: String = JSONWriter.compact(["holes": .array(holes), "ends": .object(ends)])
        try FileAccess.create(folder + "/" + Self.name, Array((text + "\n").utf8), mode: 0o600)
    }

    /// The holes that may be of these days, and a warning for each log that ends before they do.
    package func gaps(on days: ClosedRange<LocalDay>) -> [LogGap] {
        var gaps: [LogGap] = holes.filter { $0.lastDay >= days.lowerBound }.map {
            LogGap(node: $0.node, reason: "the archive lacks lines of \($0.file)")
        }
        for (key, time) in ends.sorted(by: { $0.key < $1.key }) where LocalDay(at: time) <= days.upperBound {
            let node: String = String(key.prefix { $0 != "/" })
            let reason: String = "the archived log of \(node) ends at \(TimestampText.write(time / 1_000 * 1_000))"
            gaps.append(LogGap(node: node, reason: reason))
            gaps[gaps.count - 1].isWarning = true
        }
        return gaps
    }
}
