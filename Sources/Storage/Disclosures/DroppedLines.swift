import Core
import Records

/// The ids that the `dropped` lines of one file withdraw.
struct DroppedIDs: Equatable {
    private static let event: BytePattern = BytePattern(Array(#""event":"dropped""#.utf8))
    /// The place of a line's time, whose bytes sort as the times do.
    private static let time: Range<Int> = 9..<33

    /// By id, the latest time up to its `dropped` line.
    var times: [UInt64: Int64] = [:]
    private var latestText: [UInt8] = []

    /// The latest time of any line; 0 without one.
    var latest: Int64 {
        get { TimestampText.parse(String(decoding: latestText, as: UTF8.self)) ?? 0 }
        set { latestText = Array(TimestampText.write(newValue, alwaysInMilliseconds: true).utf8) }
    }

    static func == (a: DroppedIDs, b: DroppedIDs) -> Bool { a.times == b.times && a.latest == b.latest }

    /// Takes the next line.
    mutating func take(_ bytes: UnsafeRawBufferPointer) {
        guard bytes.count > Self.time.upperBound, bytes[Self.time.lowerBound] == UInt8(ascii: "2") else { return }
        if latestText.lexicographicallyPrecedes(bytes[Self.time]) {
            latestText.replaceSubrange(latestText.indices, with: bytes[Self.time])
        }
        guard Self.event.occursInOpening(of: bytes), let line = DisclosureLine(parsing: [UInt8](bytes)),
            line.event == .dropped, line.id != 0, times[line.id] == nil
        else { return }
        // A time that cannot be read withdraws nothing.
        times[line.id] = TimestampText.parse(String(decoding: latestText, as: UTF8.self))
    }
}

/// The ids that `dropped` lines withdraw. Such a line follows those of its id, in their file or in the next one. So a
/// search that finds a line first has both files read through, unless they have summaries.
///
/// It counts only if no line before it is a minute newer than the withdrawn one. Otherwise a line that somebody appends
/// could hide an old read, and break no mark.
struct DroppedLines {
    private static let delayMillisecondsMax: Int64 = 60_000

    /// By id, the latest time up to its `dropped` line.
    private var ids: [UInt64: Int64] = [:]
    private var latest: (log: UInt64, time: Int64) = (0, 0)
    /// The files that were read through, with their bytes at that time.
    private(set) var ends: [LogFile: UInt64] = [:]
    private var open: (lines: FileLines, found: DroppedIDs)?

    /// Whether a line of this id and time is withdrawn.
    func contains(_ id: UInt64, at time: Int64) -> Bool {
        ids[id].map { $0 - time < Self.delayMillisecondsMax } ?? false
    }

    /// Reads some lines of the first of these files that is not read through. Returns false if there is none.
    mutating func readSome(of files: [LogFile], in folder: LogFolder) -> Bool {
        guard let file = files.first(where: { ends[$0] == nil }) else { return false }
        if open == nil, let contents = folder.summary(of: file)?.contents {
            take(contents.dropped, of: file, bytes: contents.end.inLines)
            return true
        }
        var found = open?.found ?? DroppedIDs()
        do throws(DiskError) {
            let lines = if let known = open.take() { known.lines } else { try folder.lines(of: file) }
            for _ in 0..<1_024 where ends[file] == nil {
                if try lines.next({ found.take($0) }) == nil { take(found, of: file, bytes: lines.offset) }
            }
            if ends[file] == nil { open = (lines, found) }
        } catch {
            // The search reports the file. Until then it finds too much rather than too little.
            take(found, of: file, bytes: .max)
        }
        return true
    }

    private mutating func take(_ found: DroppedIDs, of file: LogFile, bytes: UInt64) {
        if latest.log != file.log { latest = (file.log, 0) }
        ids.merge(found.times.mapValues { max($0, latest.time) }) { first, _ in first }
        latest.time = max(latest.time, found.latest)
        ends[file] = bytes
    }
}
