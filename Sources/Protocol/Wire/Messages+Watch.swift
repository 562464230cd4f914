import Core

/// Asks what has changed since a position:
/// `preamble | prefix bytes16 | from now bool | wait u16 | rows u16 | position bytes16`.
package struct Watch: WireMessage {
    /// The preamble's consistency is ignored: the answer is linearizable.
    package var preamble: RequestPreamble
    /// The prefix of the watched keys; empty for all.
    package var prefix: [UInt8]
    /// Where to start without a valid position: false for every record first, true for later changes only.
    package var fromNow: Bool
    /// How long the node keeps the request while there is nothing to tell; at most `Limits.watchWaitMilliseconds`.
    package var waitMilliseconds: UInt16
    /// The most rows of the answer; 0 for 512. The node sends no more than `Limits.scanBatchRecords`.
    package var rows: UInt16
    /// The position of the last answer that the client has processed; empty for none.
    package var position: [UInt8]

    package init(
        preamble: RequestPreamble, prefix: [UInt8] = [], fromNow: Bool = false, waitMilliseconds: UInt16 = 0,
        rows: UInt16 = 0, position: [UInt8] = []
    ) {
        (self.preamble, self.prefix, self.fromNow) = (preamble, prefix, fromNow)
        (self.waitMilliseconds, self.rows, self.position) = (waitMilliseconds, rows, position)
    }

    package var opcode: Opcode { .watch }

    package func encode(into out: inout ByteWriter) {
        preamble.encode(into: &out)
        out.write16(prefix)
        out.write(fromNow)
        out.write(waitMilliseconds)
        out.write(rows)
        out.write16(position)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        preamble = try RequestPreamble(from: &reader)
        prefix = try reader.copiedBytes16(max: Limits.recordKeyBytes)
        fromNow = try reader.readBool()
        waitMilliseconds = try reader.readUInt16()
        guard waitMilliseconds <= Limits.watchWaitMilliseconds else {
            throw .invalid(at: reader.position - 2, "the wait is too long")
        }
        rows = try reader.readUInt16()
        position = try reader.copiedBytes16(max: Limits.pageTokenBytes)
    }
}

/// The answer to WATCH: `info | begins bool | count u32, (key bytes16, found) … | whole bool | position bytes16`.
package struct Changes: WireMessage {
    package struct Row: Equatable, Sendable {
        package var key: [UInt8]
        /// The record, in the layout of `RecordLayout`. Nil: the caller does not see the record, or no longer.
        package var record: [UInt8]?

        package init(key: [UInt8], record: [UInt8]?) { (self.key, self.record) = (key, record) }
    }

    package var info: ReplyInfo
    /// Whether the position was missing or no longer valid, so that earlier answers do not count.
    package var begins: Bool
    /// The changes, in which a key may come more than once; the last counts.
    package var rows: [Row]
    /// With these rows the copy is what the caller may see at the applied index of `info`.
    package var isWhole: Bool
    /// The position for the next request. Sealed, and of use to this principal for this dataset, prefix and fields
    /// only.
    package var position: [UInt8]

    package init(info: ReplyInfo, begins: Bool, rows: [Row], isWhole: Bool, position: [UInt8]) {
        (self.info, self.begins, self.rows, self.isWhole, self.position) = (info, begins, rows, isWhole, position)
    }

    package var opcode: Opcode { .changes }

    package func encode(into out: inout ByteWriter) {
        var encoded = ByteWriter()
        for row in rows {
            encoded.write16(row.key)
            encoded.writeFound(row.record)
        }
        info.encode(into: &out)
        Self.encode(
            begins: begins, rows: rows.count, encoded.bytes, isWhole: isWhole, position: position, into: &out)
    }

    /// Appends what follows `info`, with rows that are laid out already.
    package static func encode(
        begins: Bool, rows: Int, _ bytes: [UInt8], isWhole: Bool, position: [UInt8], into out: inout ByteWriter
    ) {
        out.write(begins)
        out.write(UInt32(rows))
        out.write(raw: bytes)
        out.write(isWhole)
        out.write16(position)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        info = try ReplyInfo(from: &reader)
        begins = try reader.readBool()
        rows = []
        for _ in 0..<(try reader.readCount32(minimumSize: 3)) {
            rows.append(Row(key: try reader.copiedBytes16(), record: try reader.readFound()))
        }
        isWhole = try reader.readBool()
        position = try reader.copiedBytes16(max: Limits.pageTokenBytes)
    }
}
