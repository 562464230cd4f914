import Core
import Glibc

extension FileMarks {
    /// What the lines of these days after a mark have charged to each agreement. Checks the mark.
    func charges(on days: Set<LocalDay>, after last: DisclosureMark?) throws(Failure) -> [LocalDay: [String: UInt64]] {
        var marked: LogFileReader?
        if let last { marked = try reader(at: last)?.lines }
        var charges: [LocalDay: [String: UInt64]] = [:]
        // A clock may have been set, so the files are in no order of days.
        for file in files where file.number >= last?.position.file ?? 0 {
            guard let time = try? options.disk.firstTime(of: file, in: options.folder) else { continue }
            let day: LocalDay = LocalDay(at: time)
            guard days.contains(day) else { continue }
            let lines: LogFileReader
            if let marked, file.number == last?.position.file { lines = marked } else { lines = try open(file) }
            var byRight: [[UInt8]: UInt64] = [:]
            while try next(lines, { if let (right, charge) = Self.charge($0) { byRight[right, default: 0] += charge } })
            {}
            for (right, records) in byRight {
                var line = DisclosureLine(.read, principal: "")
                line.right = right.split { $0 == Self.quote || $0 == UInt8(ascii: ",") }
                    .map { String(decoding: $0, as: UTF8.self) }
                for code in line.agreements { charges[day, default: [:]][code, default: 0] += records }
            }
        }
        return charges
    }

    private static let quote = UInt8(ascii: "\"")

    /// The elements of a line's `right`, and `DisclosureLine.charge`.
    ///
    /// A start after a kill waits for ten minutes of lines, so they are not parsed. Member names can be searched for,
    /// since a quotation mark inside a string is escaped.
    private static func charge(_ line: UnsafeRawBufferPointer) -> (right: [UInt8], charge: UInt64)? {
        guard let right = end(of: #","right":["#, in: line) else { return nil }
        let codes = [UInt8](line[right...].prefix { $0 != UInt8(ascii: "]") })
        guard end(of: #","event":"read""#, in: line) != nil else {
            return end(of: #","event":"asked""#, in: line) == nil ? nil : (codes, 1)
        }
        guard var at = end(of: #","keys":["#, in: line) ?? end(of: #","notFound":["#, in: line) else { return nil }
        var quotes: UInt64 = 0
        while at < line.count, quotes % 2 == 1 || line[at] != UInt8(ascii: "]") {
            if line[at] == quote { quotes += 1 }
            at += line[at] == UInt8(ascii: "\\") ? 2 : 1
        }
        return (codes, quotes / 2 + (end(of: #","askedFields":["#, in: line) == nil ? 0 : 1))
    }

    /// The offset after the first occurrence of a text whose third byte is a letter, which is rarer than its first two.
    private static func end(of text: StaticString, in line: UnsafeRawBufferPointer) -> Int? {
        guard let base = line.baseAddress else { return nil }
        let (wanted, length) = (text.utf8Start, text.utf8CodeUnitCount)
        var from = 2
        while from < line.count, let found = memchr(base + from, Int32(wanted[2]), line.count - from) {
            let start = UnsafeRawPointer(found) - base - 2
            if start + length <= line.count, memcmp(base + start, wanted, length) == 0 { return start + length }
            from = start + 3
        }
        return nil
    }
}
