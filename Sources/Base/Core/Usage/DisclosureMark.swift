/// What a node tells the cluster about its disclosure log: a hash of a file so far, and the sums of the lines since
/// its mark before.
///
///     log u64 | node string16 | previous: file u32, bytes u64 | position: file u32, bytes u64 | SHA-256, 32 bytes
///     count u32, (day i32 | owner, dataset, principal string16 | requests, records, not found, downloads u64)…
///     count u32, (day i32 | agreement string16 | records u64)…
package struct DisclosureMark: Equatable, Sendable {
    /// A position between two lines of a log.
    package struct Position: Hashable, Comparable, Sendable {
        /// Files are numbered from 1.
        package var file: UInt32
        /// The offset in the uncompressed file.
        package var bytes: UInt64

        package init(file: UInt32, bytes: UInt64) { (self.file, self.bytes) = (file, bytes) }

        /// The position before the first file.
        package static let zero = Position(file: 0, bytes: 0)

        package static func < (a: Position, b: Position) -> Bool { (a.file, a.bytes) < (b.file, b.bytes) }
    }

    /// The sum of the `counts` lines of one day and key.
    package struct Usage: Equatable, Sendable {
        package var day: LocalDay
        package var key: UsageKey
        package var counts: ReadCounts

        package init(day: LocalDay, key: UsageKey, counts: ReadCounts) {
            (self.day, self.key, self.counts) = (day, key, counts)
        }
    }

    /// What counts against an agreement's `recordsADay`.
    package struct AgreementUsage: Equatable, Sendable {
        package var day: LocalDay
        package var agreement: String
        package var records: UInt64

        package init(day: LocalDay, agreement: String, records: UInt64) {
            (self.day, self.agreement, self.records) = (day, agreement, records)
        }
    }

    /// The log's random number.
    package var log: UInt64
    /// The name of the node that wrote the mark.
    package var node: String
    /// The position of the log's previous mark, or `Position.zero`.
    package var previous: Position
    package var position: Position
    /// SHA-256 of the first `position.bytes` bytes of the file.
    package var hash: [UInt8]
    /// The sums of reads, ascending by day and key.
    package var usage: [Usage]
    /// The charges to agreements, ascending by day and code.
    package var agreements: [AgreementUsage]

    package static let hashBytes = 32

    package init(
        log: UInt64, node: String, previous: Position, position: Position, hash: [UInt8], usage: [Usage] = [],
        agreements: [AgreementUsage] = []
    ) {
        invariant(hash.count == Self.hashBytes, "a hash of \(hash.count) bytes")
        (self.log, self.node, self.previous, self.position) = (log, node, previous, position)
        (self.hash, self.usage, self.agreements) = (hash, usage, agreements)
    }

    package func encode(into out: inout ByteWriter) {
        out.write(log)
        out.write16(node)
        for position in [previous, position] {
            out.write(position.file)
            out.write(position.bytes)
        }
        out.write(raw: hash)
        out.write(UInt32(usage.count))
        for row in usage {
            out.write(row.day.rawValue)
            for code in [row.key.owner, row.key.dataset, row.key.principal] { out.write16(code) }
            let counts = row.counts
            for number in [counts.requests, counts.records, counts.notFound, counts.downloads] { out.write(number) }
        }
        out.write(UInt32(agreements.count))
        for row in agreements {
            out.write(row.day.rawValue)
            out.write16(row.agreement)
            out.write(row.records)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        log = try reader.readUInt64()
        node = try reader.readString16()
        previous = Position(file: try reader.readUInt32(), bytes: try reader.readUInt64())
        position = Position(file: try reader.readUInt32(), bytes: try reader.readUInt64())
        hash = try reader.copiedBytes(Self.hashBytes)
        (usage, agreements) = ([], [])
        for _ in 0..<(try reader.readCount32(minimumSize: 42)) {
            let day = LocalDay(rawValue: Int32(bitPattern: try reader.readUInt32()))
            let key = UsageKey(
                owner: try reader.readString16(), dataset: try reader.readString16(),
                principal: try reader.readString16())
            let counts = ReadCounts(
                requests: try reader.readUInt64(), records: try reader.readUInt64(), notFound: try reader.readUInt64(),
                downloads: try reader.readUInt64())
            usage.append(Usage(day: day, key: key, counts: counts))
        }
        for _ in 0..<(try reader.readCount32(minimumSize: 14)) {
            let day = LocalDay(rawValue: Int32(bitPattern: try reader.readUInt32()))
            agreements.append(
                AgreementUsage(day: day, agreement: try reader.readString16(), records: try reader.readUInt64()))
        }
    }
}
