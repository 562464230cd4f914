import Core
import Disclosures
import Glibc
import Store

/// Where a query node's disclosure log ends, kept in its data directory. No mark covers the last minutes of a log, so
/// only this tells an older copy from the log itself.
///
///     log | file | bytes | time of the last write or start | 1 after a proper stop
package struct DisclosureEnd: Sendable {
    package let file: CounterFile

    package init(directory: String) { file = CounterFile(path: directory + "/disclosure-end") }

    /// Notes the length of the open file after a durable batch.
    package func wrote(_ name: LogFile, bytes: UInt64, at time: Int64) {
        file.write([name.log, UInt64(name.number), bytes, UInt64(clamping: time), 0])
    }

    /// Notes a start. Call it once the result of `losses` is kept.
    package func start(at time: Int64) { wrote(LogFile(log: 0, number: 0), bytes: 0, at: time) }

    /// Notes that the last counts are written. Blocks.
    package func stop() {
        guard let numbers = file.read(count: 5) else { return }
        file.write(numbers.dropLast() + [1])
        file.sync()
    }

    /// Returns what was lost since the last process wrote. Blocks, and must run before the log is opened.
    ///
    /// - Parameter lastMark: a log's last mark in the node's state, which may be out of date.
    package func losses(
        in folder: String, of identity: NodeIdentity, now: Int64, lastMark: (UInt64) -> StoredMark?
    ) -> [KnownGap] {
        guard let numbers = file.read(count: 5) else { return [] }
        let name = LogFile(log: numbers[0], number: UInt32(clamping: numbers[1]))
        let (end, time) = (DisclosureMark.Position(file: name.number, bytes: numbers[2]), Int64(clamping: numbers[3]))
        var gaps: [KnownGap] = []
        if numbers[4] == 0 {
            // One gap a day, however often the node fails.
            let id: UInt64 = identity.incarnation.rawValue &+ UInt64(truncatingIfNeeded: LocalDay(at: now).rawValue)
            gaps.append(KnownGap(id: id, .countsLost, node: identity.name, from: time, until: now))
        }
        // Searches miss marked lines by themselves, and only until the files are back.
        let mark: StoredMark? = lastMark(name.log)
        if mark?.mark.position ?? .zero < end, !Self.has(end.bytes, of: name, in: folder) {
            // A file has the lines of one day.
            let isOneFile: Bool = name.number == mark?.mark.position.file ?? 1 || Self.has(1, of: name, in: folder)
            let from: Int64 = isOneFile ? time : mark?.nextLineTimeMin ?? 0
            gaps.append(
                KnownGap(id: name.log ^ numbers[3], .logShortened, node: identity.name, from: from, until: time))
        }
        return gaps
    }

    /// Whether either form of the file has so many bytes of lines.
    private static func has(_ bytes: UInt64, of name: LogFile, in folder: String) -> Bool {
        var status = stat()
        if stat(folder + "/" + name.name, &status) == 0, status.st_size >= bytes { return true }
        if let lines = try? JournalLines.of(folder + "/" + name.name, on: SystemDisk.shared), lines.end >= bytes {
            return true
        }
        let compressed = LogFile(log: name.log, number: name.number, isCompressed: true)
        guard let lines = try? LogFileReader(compressed, in: folder, on: SystemDisk.shared) else { return false }
        while lines.offset < bytes, (try? lines.next { _ in true }) == true {}
        return lines.offset >= bytes
    }
}
