import Archive
import Backup
import Console
import Core
import Disclosures
import Glibc
import Localization
import NodeFiles
import Records

/// `kho archive logs`: writes an archive's disclosure logs and audit files into a new folder. Its methods block.
package struct LogExtraction {
    /// What was written for one node.
    private struct Sum {
        var logFiles: Int64 = 0
        var auditFiles: Int64 = 0
        var bytes: Int64 = 0
        /// The time of its disclosure log's last line.
        var end: Int64?
    }

    private let archive: ArchiveFolder
    private let key: BackupKey
    private let files: [ArchivedFile]
    private var sums: [String: Sum] = [:]
    private var note: ExtractionNote = ExtractionNote()
    /// What is missing from the files.
    package private(set) var faults: [Message] = []

    /// Finds the files of one node or of all. A restored cluster continues its predecessor's logs, so without
    /// `cluster` all clusters are taken, which must have one name.
    package init(_ path: String, key: BackupKey, cluster: ClusterID?, node: String?) throws(CommandError) {
        (archive, self.key) = (ArchiveFolder(path), key)
        var series: [PieceSeries] = []
        do throws(DiskError) {
            _ = try archive.disk.names(in: path)
            for id in try archive.clusters(in: .logs) { series += try archive.allSeries(of: id, in: .logs) }
            files = try ArchivedFile.all(
                in: series.filter { $0.node == node ?? $0.node && $0.cluster == cluster ?? $0.cluster })
        } catch { throw .file(error) }
        guard !files.isEmpty else {
            throw .file(
                "\(path) has no such archived logs",
                remedy: series.isEmpty ? "name the folder that holds logs/" : "ls \(shell: path)/logs/*")
        }
        try checkClusters()
    }

    /// Throws if the key opens no file, or the files are of different repositories.
    private func checkClusters() throws(CommandError) {
        var names: [ClusterID: String] = [:]
        var refusal: Message?
        for piece in files.flatMap({ $0.pieces.prefix(1) + $0.pieces.suffix(1) }) where names[piece.cluster] == nil {
            do throws(PieceError) {
                names[piece.cluster] = try PieceReader(piece, in: archive, key: key).description.origin.clusterName
            } catch { refusal = ArchivedFile.Fault.unreadable(piece, error).message }
        }
        if names.isEmpty, let refusal {
            throw .badData(
                "no archived log in \(archive.path) can be read", details: [refusal],
                remedy: "--backup-key with the file that kho node backup-key created")
        }
        guard Set(names.values).count > 1 else { return }
        let list: String = names.map { "\($1) (\($0))" }.sorted().joined(separator: ", ")
        throw .usage("the archive has logs of several clusters: \(list)", remedy: "choose one with --cluster-id")
    }

    /// The folder in which `folder` will be. Throws unless that can be written, and `folder` is new or empty.
    package static func folder(above folder: String) throws(CommandError) -> String {
        guard FileAccess.isMissing(folder) || (try? SystemDisk.shared.names(in: folder)) == [] else {
            throw .usage("\(folder) already exists", remedy: "--to with a new folder")
        }
        let above: String =
            (folder.hasPrefix("/") ? "/" : "./") + folder.split(separator: "/").dropLast().joined(separator: "/")
        guard access(above, W_OK) == 0 else { throw .file(DiskError("create", folder, errno)) }
        return above
    }

    /// Writes the files below `scratch`, which is on the same disk, and names their folder when it is complete.
    package mutating func write(to folder: String, by scratch: String) throws(CommandError) {
        let part: String = scratch + "/logs"
        do throws(DiskError) {
            guard mkdir(part, 0o700) == 0 else { throw DiskError("make", part, errno) }
            for file in files { try write(file, in: part) }
            do throws(FileError) { try note.write(in: part) } catch { throw DiskError("write", part, error.code) }
            try archive.disk.openFolder(part).sync()
            try archive.disk.rename(part, to: folder)
        } catch { throw .file(DiskError("write", folder, error.errno)) }
        faults += ArchivedFile.skipped(among: files).map { "the archive lacks lines of \($0.name)" }
    }

    private mutating func write(_ file: ArchivedFile, in folder: String) throws(DiskError) {
        let path: String = folder + "/" + (file.log == nil ? "\(file.node)-" : "") + file.name
        let output: any OpenFile = try archive.disk.open(path, .replace)
        chmod(path, 0o600)
        var (size, last): (Int, [UInt8]) = (0, [])
        let found: [ArchivedFile.Fault] = try file.read(from: archive, key: key) { lines throws(DiskError) in
            try output.write(lines, at: size)
            size += lines.count
            if !lines.isEmpty { last = lines }
        }
        try output.syncData()
        var sum: Sum = sums[file.node] ?? Sum()
        defer { sums[file.node] = sum }
        sum.bytes += Int64(size)
        faults += found.map(\.message)
        guard let log = file.log?.log else { return sum.auditFiles += 1 }
        sum.logFiles += 1
        if !found.isEmpty, let day = file.pieces.map(\.day).max() {
            note.holes.append(.init(node: file.node, file: file.name, lastDay: day))
        }
        let times = last.split(separator: 0x0A).reversed().lazy.compactMap {
            DisclosureLine(parsing: $0 + [0x0A])?.time
        }
        guard let time = times.first else { return }
        sum.end = max(time, sum.end ?? time)
        // A storage node shows no records, so the end of its log hides none.
        let first: PiecePath = file.pieces[0]
        if try !archive.nodes(of: first.cluster, in: .pieces).contains(first.node) {
            note.ends["\(file.node)/\(Hex.encode(log))"] = time
        }
    }

    /// A row for each node.
    package var report: Report {
        let rows: [Document] = sums.sorted { $0.key < $1.key }.map { node, sum in
            [
                "node": .string(node), "disclosureFiles": .int(sum.logFiles), "auditFiles": .int(sum.auditFiles),
                "bytes": .int(sum.bytes), "lastLine": sum.end.map { .string(TimestampText.write($0)) } ?? .null,
            ]
        }
        return Report(
            schema: "kho.archive.logs/1",
            body: ["nodes": .array(rows), "faults": .array(faults.map { .string($0.description) })], rows: "nodes",
            columns: [
                .init("NODE", "node"), .init("DISCLOSURE FILES", "disclosureFiles", .count),
                .init("LAST LINE", "lastLine", .time), .init("AUDIT FILES", "auditFiles", .count),
                .init("SIZE", "bytes", .bytes),
            ])
    }
}
