import Archive
import Core
import Records

/// What the name of a piece of `logs/` says.
///
/// The pieces of one file have a new edition, `NAME~EDITION`, each time that the node opens its archive folder. That
/// folder may be a new one or an earlier copy, and the store refuses other bytes under a name that it has. A file that
/// no longer has its archived lines, as when a copy was put back, is archived from its beginning in the next edition.
struct ArchivedName {
    let file: String
    var edition: Int = 0
    var offset: UInt64 = 0

    private static let auditPrefix: String = "audit-"

    /// The file's beginning in a new edition: the seconds since 1970, or else the next after that of `last`.
    init(file: String, after last: PiecePath?, at now: Int64) {
        self.file = file
        // Readers take an edition for a UInt32.
        edition = Int(min(now / 1_000, 4_000_000_000))
        if let last { edition = max(edition, ArchivedName(last).edition + 1) }
    }

    init(_ piece: PiecePath) {
        guard case .file(let name, let offset) = piece.name else { unreachable("\(piece) is no piece of a file") }
        let parts: [Substring] = name.split(separator: "~")
        let number: UInt32? = parts.count == 2 ? UInt32(parts[1]) : nil
        (file, edition, self.offset) = (number == nil ? name : String(parts[0]), Int(number ?? 0), offset)
    }

    /// The name with its edition.
    var text: String { edition == 0 ? file : "\(file)~\(edition)" }

    /// The name of the audit file with this first line, such as `audit-2026-12-28T03-01-07.120Z.jsonl`.
    static func audit(beginningWith line: [UInt8]) -> String {
        let parts: [ArraySlice<UInt8>] = line.prefix(64).split(separator: UInt8(ascii: "\""))
        let time: Int64? = parts.dropFirst(3).first.flatMap { TimestampText.parse(String(decoding: $0, as: UTF8.self)) }
        // A power cut may have torn the line.
        let text: String = time.map { TimestampText.write($0, alwaysInMilliseconds: true) } ?? "\(CRC32C.of(line))"
        return auditPrefix + text.replacing(":", with: "-") + ".jsonl"
    }

    /// The day of the first line of the audit file with this name; nil for another name.
    static func day(ofAudit name: String) -> LocalDay? {
        name.hasPrefix(auditPrefix) ? LocalDay(folderName: String(name.dropFirst(auditPrefix.count).prefix(10))) : nil
    }
}
