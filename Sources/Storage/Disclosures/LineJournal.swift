import Core
import Glibc

/// Makes the last lines of an open file durable in its place. A sync of a file that has grown also commits the file
/// system's journal, which costs a second flush. This file never grows, and the log's own never ends in zeros.
///
///     (CRC-32C of the rest u32 | offset in the log's file u64 | length u32 | bytes)…
///
/// Records continue each other from the start on. What follows them is older, and already synced in the log's file.
struct LineJournal {
    fileprivate static let headBytes: Int = 16
    private static let pageBytes: Int = 4_096

    private let file: any OpenFile
    private let disk: any Disk
    private let identity: FileStamp.Identity
    private let capacity: Int
    private var position: Int = 0
    private var record: ByteWriter = ByteWriter()

    /// The journal of `NAME.jsonl` is `NAME.journal`, which `*.jsonl*` does not match.
    static func path(of file: String) -> String { file.dropLast("jsonl".count) + "journal" }

    /// The name of the log's file, if this is the name of a journal.
    static func file(of name: String) -> String? {
        name.hasSuffix(".journal") ? LogFile(name: name.dropLast("journal".count) + "jsonl")?.name : nil
    }

    /// Creates the journal of the log's file at this path, durably.
    init(of path: String, bytes: Int, in folder: any OpenFolder, on disk: any Disk) throws(DiskError) {
        file = try disk.makePrivateFile(Self.path(of: path))
        self.disk = disk
        identity = try FileStamp(of: file).identity
        capacity = bytes
        // One large write would make large pages in the cache, which every sync then writes whole.
        let zeros = [UInt8](repeating: 0, count: Self.pageBytes)
        for offset in stride(from: 0, to: bytes, by: Self.pageBytes) { try file.write(zeros, at: offset) }
        try file.syncData()
        try folder.sync()
    }

    /// A large batch gains little, and would be written twice.
    func takes(_ bytes: Int) -> Bool {
        bytes <= Limits.disclosureJournalBatchBytes && position + Self.headBytes + bytes <= capacity
    }

    /// Writes and syncs a record. Returns false if another program has removed or replaced the journal. Then, and
    /// after an error, it must not be used again.
    mutating func add(_ bytes: [UInt8], at offset: Int) throws(DiskError) -> Bool {
        record.bytes.removeAll(keepingCapacity: true)
        record.write(UInt32(0))
        record.write(UInt64(offset))
        record.write(UInt32(bytes.count))
        record.write(raw: bytes)
        let checksum = record.bytes.withUnsafeBytes { CRC32C.of($0.bytes.extracting(droppingFirst: 4)) }
        record.bytes.withUnsafeMutableBytes { $0.storeBytes(of: checksum.bigEndian, as: UInt32.self) }
        try file.write(record.bytes, at: position)
        try file.syncData()
        position += record.count
        return try disk.stamp(of: file.path)?.identity == identity
    }

    /// Begins anew, once the log's file is synced.
    mutating func rewind() { position = 0 }
}

/// The lines in a `LineJournal`. After a power cut the log's file may lack them, or have zeros in their place.
package struct JournalLines {
    /// Their offset in the log's file.
    private(set) var start: Int = 0
    private(set) var bytes: [UInt8] = []

    /// The length of the log's file with them.
    package var end: Int { start + bytes.count }

    /// Takes the records up to the first that is torn or does not continue.
    package init(parsing journal: [UInt8]) {
        var reader = ByteReader(journal.span.bytes)
        while let checksum = try? reader.readUInt32(), let offset = try? reader.readInt64(),
            let count = try? reader.readUInt32(), count > 0, Int(count) <= reader.remaining
        {
            let lines = reader.position..<reader.position + Int(count)
            let covered = lines.lowerBound - LineJournal.headBytes + 4..<lines.upperBound
            guard checksum == CRC32C.of(journal.span.bytes.extracting(covered)), (0..<1 << 53).contains(offset) else {
                return
            }
            if bytes.isEmpty { start = Int(offset) }
            guard offset == end else { return }
            bytes += journal[lines]
            do { _ = try reader.readSpan(lines.count) } catch { return }
        }
    }

    /// Those of the log's file at this path. Nil without a journal, or if the file lacks earlier lines too.
    package static func of(_ path: String, on disk: any Disk) throws(DiskError) -> JournalLines? {
        let journal: [UInt8]
        do throws(DiskError) {
            journal = try disk.open(LineJournal.path(of: path), .read).read(Limits.disclosureJournalBytes, at: 0)
        } catch {
            guard error.errno == ENOENT else { throw error }
            return nil
        }
        let lines = JournalLines(parsing: journal)
        return try lines.start <= disk.stamp(of: path)?.bytes ?? -1 ? lines : nil
    }

    /// Moves the lines of a journal into their file, which is not open, and removes the journal.
    static func complete(_ path: String, on disk: any Disk) throws(DiskError) {
        guard try disk.exists(LineJournal.path(of: path)) else { return }
        if let lines = try of(path, on: disk) {
            let file = try disk.open(path, .readWrite)
            try file.write(lines.bytes, at: lines.start)
            try file.syncData()
        } else if try !disk.exists(path + ".gz") {
            // The earlier lines may yet be put back.
            return
        }
        try disk.remove(LineJournal.path(of: path))
    }

    /// Fills what a power cut has taken from a piece of the file, of which so many bytes were asked for.
    func fill(_ piece: inout [UInt8], at offset: Int, count: Int) {
        let range = (start..<end).clamped(to: offset..<offset + count)
        guard !range.isEmpty else { return }
        piece += repeatElement(0, count: max(0, range.upperBound - offset - piece.count))
        for index in range where piece[index - offset] == 0 { piece[index - offset] = bytes[index - start] }
    }
}
