import AdminWire
import Compression
import Core
import Glibc
import JSON
import Records
import Wire

/// Reads the administrative commands of a node's audit file, and of the files that logrotate has made of it in the same
/// folder: `audit.jsonl.1`, `audit.jsonl-20261226.gz`. Blocks; its memory is one page.
package struct AuditReader {
    let path: String
    /// Bytes of commands after which a page ends: an eighth of a frame.
    var pageBytes = 1 << 20
    /// Bytes read after which a page ends, so that a file full of denials does not make the request time out.
    var scanBytes = 256 << 20

    /// Creates a reader for the audit file at `path` and its rotated files.
    package init(path: String) { self.path = path }

    /// The file of the request's position is gone: it was compressed or deleted since the previous page.
    package struct Rotated: Error {}

    /// Bytes of the longest line that is read. A command names at most 100 changes.
    private static let lineBytesMax = 256 << 10

    private struct File {
        let path: String
        let inode: Int64
        /// Milliseconds since 1970.
        let modified: Int64
    }

    /// The commands from the request's position on, oldest file first.
    package func page(_ request: AuditRequest) throws(Rotated) -> AuditPage {
        var scan = Scan(request)
        var (files, gaps) = files(since: request.since)
        if let from = request.from {
            guard let first = files.firstIndex(where: { $0.inode == from.file }) else { throw Rotated() }
            files.removeFirst(first)
            gaps = []
        }
        scan.page.gaps = gaps
        for file in files where scan.page.next == nil {
            read(file, from: file.inode == request.from?.file ? request.from?.offset ?? 0 : 0, into: &scan)
        }
        return scan.page
    }

    /// What a page says of lost lines.
    package static func gap(of lines: Int64, before time: String) -> String {
        "lines that could not be written before \(time): \(lines)"
    }

    /// The files that may have lines of this time or later, and why others cannot be read.
    private func files(since: Int64?) -> (files: [File], gaps: [String]) {
        let name = Array(path.utf8.split(separator: UInt8(ascii: "/")).last ?? path.utf8[...])
        let folder = String(decoding: path.utf8.dropLast(name.count), as: UTF8.self)
        guard let current = Self.file(path) else { return ([], ["\(path) is not a regular file"]) }
        var gaps: [String] = [], names: [String] = []
        do throws(DiskError) { names = try SystemDisk.shared.names(in: folder.isEmpty ? "." : folder) } catch {
            gaps.append("\(error)")
        }
        var rotated: [File] = []
        for other in names where Self.isRotation(other, of: name) {
            guard let file = Self.file(folder + other), file.inode != current.inode, file.modified >= since ?? .min
            else { continue }
            if [".xz", ".bz2", ".zst", ".lz4", ".zip"].contains(where: other.hasSuffix) {
                gaps.append("\(file.path) is not compressed with gzip")
            } else {
                rotated.append(file)
            }
        }
        return (rotated.sorted { ($0.modified, $1.path) < ($1.modified, $0.path) } + [current], gaps)
    }

    /// logrotate appends a point or a hyphen, and a number or a date.
    private static func isRotation(_ other: String, of name: [UInt8]) -> Bool {
        let rest = Array(other.utf8.dropFirst(name.count))
        return other.utf8.starts(with: name) && rest.count > 1 && ".-".utf8.contains(rest[0])
            && (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(rest[1])
    }

    private static func file(_ path: String) -> File? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
        // Rounded up: the kernel stamps files with a coarse clock.
        let modified = (Int64(status.st_mtim.tv_sec) + 2) * 1_000
        return File(path: path, inode: Int64(truncatingIfNeeded: status.st_ino), modified: modified)
    }

    private func read(_ file: File, from offset: Int64, into scan: inout Scan) {
        var lines: GzipFile
        do { lines = try GzipFile(file.path, at: max(offset, 0)) } catch { return scan.page.gaps.append("\(error)") }
        var unreadable = 0, isInLongLine = false
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: Self.lineBytesMax) { buffer in
            while let line = lines.readLine(into: buffer) {
                scan.scannedBytes += line.count
                // Without a line feed it is too long, or the last one and still being written.
                let isEnded = line.last == UInt8(ascii: "\n")
                defer { isInLongLine = !isEnded }
                guard isEnded else { continue }
                if isInLongLine || !scan.take(line) { unreadable += 1 }
                if scan.keptBytes >= pageBytes || scan.scannedBytes >= scanBytes {
                    scan.page.next = AuditPosition(file: file.inode, offset: lines.offset)
                    break
                }
            }
        }
        if lines.hasFailed { scan.page.gaps.append("\(file.path) cannot be read to its end") }
        if unreadable > 0 { scan.page.gaps.append("\(file.path) has unreadable lines: \(unreadable)") }
    }
}

/// A page that is being filled.
private struct Scan {
    var page = AuditPage()
    var scannedBytes = 0
    var keptBytes = 0
    private let since: String?, until: String?

    init(_ request: AuditRequest) {
        since = request.since.map { TimestampText.write($0, alwaysInMilliseconds: true) }
        until = request.until.map { TimestampText.write($0, alwaysInMilliseconds: true) }
    }

    /// Adds the line to the page if it is a command of the time asked for. False if it is such a line and is damaged.
    mutating func take(_ line: UnsafeRawBufferPointer) -> Bool {
        // Most lines may be denials, which are not parsed. A text cannot hold these marks: its quotes are escaped.
        let isCommand = Self.has(line, "\"event\":\"administration\"") || Self.has(line, "\"event\":\"stewardship\"")
        guard isCommand || Self.has(line, "\"event\":\"linesLost\"") else { return true }
        guard let document = try? JSONReader.document(Array(line), file: ""), let time = document["time"]?.string
        else { return false }
        guard time >= since ?? "", until.map({ time < $0 }) != false else { return true }
        keptBytes += line.count
        if isCommand {
            guard let command = try? AuditAct(document: document) else { return false }
            page.acts.append(command)
        } else {
            page.gaps.append(AuditReader.gap(of: document["lines"]?.int ?? 0, before: time))
        }
        return true
    }

    private static func has(_ line: UnsafeRawBufferPointer, _ mark: StaticString) -> Bool {
        guard let start = line.baseAddress else { return false }
        // `GzipFile` writes a zero after the line.
        let text = start.assumingMemoryBound(to: CChar.self)
        return strstr(text, UnsafeRawPointer(mark.utf8Start).assumingMemoryBound(to: CChar.self)) != nil
    }
}
