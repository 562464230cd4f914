import Core
import Records

/// The ids that `dropped` lines withdraw. Such a line follows those of its id, in their file or in the next one. So a
/// search that finds a line first has both files read through.
///
/// It counts only if no line before it is a minute newer than the withdrawn one. Otherwise a line that somebody appends
/// could hide an old read, and break no mark.
struct DroppedLines {
    private static let event: BytePattern = BytePattern(Array(#""event":"dropped""#.utf8))
    private static let delayMillisecondsMax: Int64 = 60_000
    /// The place of a line's time, whose bytes sort as the times do.
    private static let time: Range<Int> = 9..<33

    /// By id, the latest time up to its `dropped` line.
    private var ids: [UInt64: Int64] = [:]
    private var latest: (log: UInt64, text: [UInt8]) = (0, [])
    /// The files that were read through, with their bytes at that time.
    private(set) var ends: [LogFile: UInt64] = [:]
    private var open: FileLines?

    /// Whether a line of this id and time is withdrawn.
    func contains(_ id: UInt64, at time: Int64) -> Bool {
        ids[id].map { $0 - time < Self.delayMillisecondsMax } ?? false
    }

    /// Reads some lines of the first of these files that is not read through. Returns false if there is none.
    mutating func readSome(of files: [LogFile], in folder: LogFolder) -> Bool {
        guard let file = files.first(where: { ends[$0] == nil }) else { return false }
        if latest.log != file.log { latest = (file.log, []) }
        do throws(DiskError) {
            let lines = if let known = open.take() { known } else { try folder.lines(of: file) }
            for _ in 0..<1_024 where ends[file] == nil {
                if try lines.next({ take($0) }) == nil { ends[file] = lines.offset }
            }
            if ends[file] == nil { open = lines }
        } catch {
            // The search reports the file. Until then it finds too much rather than too little.
            ends[file] = .max
        }
        return true
    }

    private mutating func take(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count > Self.time.upperBound, bytes[Self.time.lowerBound] == UInt8(ascii: "2") else { return }
        if latest.text.lexicographicallyPrecedes(bytes[Self.time]) { latest.text = Array(bytes[Self.time]) }
        guard Self.event.occursInOpening(of: bytes), let line = DisclosureLine(parsing: [UInt8](bytes)),
            line.event == .dropped, line.id != 0
        else { return }
        ids[line.id] = ids[line.id] ?? TimestampText.parse(String(decoding: latest.text, as: UTF8.self))
    }
}
