import Core

/// A file of a disclosure log: `8f2c6e1b00a1b2c3-000042.jsonl`, and `.jsonl.gz` once it is closed and compressed.
package struct LogFile: Hashable, Sendable {
    /// The log's random number.
    package var log: UInt64
    /// The file's number in its log, from 1.
    package var number: UInt32
    package var isCompressed: Bool

    package init(log: UInt64, number: UInt32, isCompressed: Bool = false) {
        (self.log, self.number, self.isCompressed) = (log, number, isCompressed)
    }

    /// Parses a log file's name; nil for any other name.
    package init?(name: String) {
        let parts = name.utf8.split { $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }.compactMap(String.init)
        guard parts.count >= 3, let log = UInt64(parts[0], radix: 16), let number = UInt32(parts[1]) else { return nil }
        self.init(log: log, number: number, isCompressed: parts.count == 4)
        guard name.utf8.elementsEqual(self.name.utf8) else { return nil }
    }

    package var name: String {
        let digits = String(number)
        let padded = String(repeating: "0", count: max(0, 6 - digits.count)) + digits
        return "\(Hex.encode(log))-\(padded).jsonl" + (isCompressed ? ".gz" : "")
    }

    /// The files of all logs in the folder, by log and number. Of a file in both forms the plain one: the other may be
    /// incomplete.
    package static func all(in folder: String, on disk: any Disk) throws(DiskError) -> [LogFile] {
        let files = try disk.names(in: folder).compactMap(LogFile.init(name:))
        let plain = Set(files.filter { !$0.isCompressed })
        return files.filter { !$0.isCompressed || !plain.contains(LogFile(log: $0.log, number: $0.number)) }
            .sorted { ($0.log, $0.number) < ($1.log, $1.number) }
    }
}
