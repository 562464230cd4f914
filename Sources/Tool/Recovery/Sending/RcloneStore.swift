import Console
import Core
import Glibc
import JSON
import Localization

/// The off-site store, reached by one run of rclone for each call.
package struct RcloneStore: RemoteStore, Sendable {
    private static let patience: [String] = ["--retries", "1", "--contimeout", "10s", "--timeout", "60s"]
    /// The sender repeats a read in its next round, and an administrator sees the cause sooner.
    private static let reading: [String] = ["--low-level-retries", "3"]
    /// rclone would check each upload by its version, which needs s3:GetObjectVersion. rclone 1.53 lacks the option,
    /// and ignores the variable. In one zone, the times of a listing sort as text.
    private static let environment: [String: String] = ["RCLONE_S3_NO_HEAD": "true", "TZ": "UTC"]
    /// The status with which rclone says that a folder does not exist.
    private static let noFolder: Int32 = 3
    /// Lines of rclone's that an error shows.
    private static let shownLines: Int = 3

    /// `REMOTE:BUCKET` of rclone, or an absolute path.
    package let address: String
    private let programs: CapturedPrograms
    /// An empty file in the sender's folder, which says that a file was stored whole at this address.
    private let mark: String?

    /// The store that `KHO_ARCHIVE_TO` names.
    ///
    /// - Parameter folder: the archive folder whose files are sent.
    package init(for folder: String? = nil, by programs: CapturedPrograms) throws(CommandError) {
        let address = Environment.value("KHO_ARCHIVE_TO") ?? ""
        self.address = address
        self.programs = programs
        mark = folder.map { OutboxDelivery.secondName(of: $0 + "/.store", for: Array(address.utf8)) }
        // rclone takes anything without a colon for a local folder, and makes it. Files would count as stored there.
        guard isFolder || address.contains(":") else {
            throw .configuration("\(address) is no folder", remedy: "correct KHO_ARCHIVE_TO")
        }
    }

    package var isFolder: Bool { address.hasPrefix("/") }

    /// A bucket checks the MD5 that comes with an upload. Its ETag is no MD5 under SSE-KMS, so rclone must not compare it.
    private var writing: [String] { isFolder ? [] : ["--ignore-checksum"] }

    package func list(_ folder: String) throws(CommandError) -> [StoredFile] {
        guard let text = try listing(["lsjson", "--no-mimetype", "--use-server-modtime"], of: folder) else { return [] }
        guard let entries = (try? JSONReader.document(text, file: folder))?.array else {
            throw failure("the listing is incomplete", at: folder)
        }
        return entries.map { entry in
            StoredFile(
                name: entry["Name"]?.string ?? "",
                bytes: entry["IsDir"] == true ? nil : entry["Size"]?.int.map(Int.init),
                storedAt: entry["ModTime"]?.string ?? "")
        }
    }

    package func paths(below folder: String) throws(CommandError) -> [String] {
        let text = try listing(["lsf", "--recursive", "--files-only"], of: folder) ?? []
        return text.split(separator: UInt8(ascii: "\n")).map { folder + "/" + String(decoding: $0, as: UTF8.self) }
    }

    /// Nil if there is no such folder. With the callers' options rclone sends no request for each file.
    private func listing(_ words: [String], of folder: String) throws(CommandError) -> [UInt8]? {
        // SeaweedFS lists a folder only with a final slash.
        let target = address + "/" + (folder.isEmpty ? "" : folder + "/")
        var text: [UInt8] = []
        let result = try rclone(words + [target] + Self.reading) { text += $0 }
        if result.status == Self.noFolder, !folder.isEmpty {
            // A bucket that does not exist gives the same status.
            _ = try list("")
            return nil
        }
        try check(result, at: folder)
        return text
    }

    /// The files are sealed, so their readers find damage without the ETag.
    package func download(_ paths: [String], to folder: String) throws(CommandError) {
        let words = ["copy", "--checksum", "--ignore-checksum", "--use-server-modtime", "--transfers", "16"]
        let input = Self.lines(paths)
        try check(rclone(words + ["--files-from-raw", "-", address, folder], input: input), at: "")
    }

    package func download(_ path: String, _ take: ([UInt8]) -> Void) throws(CommandError) {
        try check(rclone(["cat", address + "/" + path] + Self.reading, output: take), at: path)
    }

    package func upload(_ paths: [String], from folder: String) throws(CommandError) {
        let words = ["copy", "--no-traverse", "--immutable", "--order-by", "name", "--files-from-raw", "-"]
        try check(rclone(words + writing + [folder, address], input: Self.lines(paths)), at: paths.first ?? "")
    }

    package func matching(_ paths: [String], in folder: String) throws(CommandError) -> [String] {
        let words = ["check", "--one-way", "--download", "--match", "-", "--files-from-raw", "-", folder, address]
        var text: [UInt8] = []
        // The status is 1 if a file differs. A line that was cut names no file.
        _ = try rclone(words + Self.reading, input: Self.lines(paths)) { text += $0 }
        let found = Set(String(decoding: text, as: UTF8.self).split(separator: "\n"))
        return paths.filter { found.contains($0[...]) }
    }

    package func write(_ bytes: [UInt8], to path: String) throws(CommandError) {
        // rclone would put a long input into a temporary file, or send it without its MD5.
        let words = ["rcat", "--streaming-upload-cutoff", "\(bytes.count / 1_024 + 1)k", address + "/" + path]
        try check(rclone(words + writing, input: bytes), at: path)
    }

    package func copy(_ path: String, to copy: String) throws(CommandError) {
        try check(rclone(["copyto", address + "/" + path, address + "/" + copy] + writing), at: copy)
    }

    package func remove(_ path: String) throws(CommandError) {
        try check(rclone(["deletefile", address + "/" + path]), at: path)
    }

    /// rclone syncs nothing, so a power cut could take a file or its directories from a folder.
    package func sync(_ paths: [String]) throws(CommandError) {
        guard isFolder, let first = paths.first else { return }
        try checkMounted()
        var all: Set<String> = [address]
        for parts in paths.map({ $0.split(separator: "/") }) {
            for end in parts.indices { all.insert(address + "/" + parts[...end].joined(separator: "/")) }
        }
        try check(programs.run("sync", all.sorted(by: >)), at: first)
        // A full disk must not stop the sending that frees it.
        if let mark, !FileAccess.exists(mark) { try? FileAccess.create(mark, [], mode: 0o640) }
    }

    private static func lines(_ paths: [String]) -> [UInt8] { Array(paths.map { $0 + "\n" }.joined().utf8) }

    private func rclone(
        _ words: [String], input: [UInt8] = [], output: ([UInt8]) -> Void = { _ in }
    ) throws(CommandError) -> (status: Int32, errors: String) {
        if isFolder { try checkMounted() }
        return try programs.run(
            "rclone", words + Self.patience, environment: Self.environment, input: input, output: output)
    }

    /// The folder of a disk that is not mounted is missing or empty. Files would count as stored there, and a lost history
    /// would not be seen.
    private func checkMounted() throws(CommandError) {
        guard let names = try? SystemDisk.shared.names(in: address) else {
            throw .configuration("\(address) is no folder", remedy: "mount it, or correct KHO_ARCHIVE_TO")
        }
        guard let mark, names.isEmpty, FileAccess.exists(mark) else { return }
        throw .configuration(
            "\(address) has had files, and is now empty", remedy: "mount it; if its files are lost, delete \(mark)")
    }

    private func check(_ result: (status: Int32, errors: String), at path: String) throws(CommandError) {
        guard result.status != 0 else { return }
        let lines = result.errors.split(separator: "\n").suffix(Self.shownLines)
        throw failure("the store has failed", at: path, details: lines.map { .verbatim(String($0)) })
    }
}
