import Core
import Records

/// LOAD: `preamble | load u64 | verb`. WRITTEN answers all verbs but `status`; for `begin` its index is the load's
/// number. Each verb can be repeated.
package struct LoadRequest: WireMessage {
    /// Names the dataset.
    package var preamble: RequestPreamble
    /// 0 for `begin`.
    package var load: LogIndex
    package var verb: LoadVerb

    package init(preamble: RequestPreamble, load: LogIndex, verb: LoadVerb) {
        self.preamble = preamble
        self.load = load
        self.verb = verb
    }

    package var opcode: Opcode { .load }

    package func encode(into out: inout ByteWriter) {
        preamble.encode(into: &out)
        out.write(load.rawValue)
        verb.encode(into: &out)
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        preamble = try RequestPreamble(from: &reader)
        load = LogIndex(try reader.readUInt64())
        verb = try LoadVerb(from: &reader)
    }
}

/// LOADED, the status of a load.
///
///     info | phase u8 | first index u64 | last index u64 | rows u64 | applied u64 | rejected u32 |
///     count u16, (line u32, error bytes16) …
package struct LoadStatus: WireMessage {
    package enum Phase: UInt8, Sendable {
        /// Nothing has changed yet.
        case staging
        /// The cluster applies it by itself.
        case committed
        case done
        /// Nothing has changed, and nothing will.
        case aborted
    }

    /// A staged row that was not written.
    package struct Reject: Equatable, Sendable {
        package var line: UInt32
        package var error: WireError

        package init(line: UInt32, error: WireError) {
            self.line = line
            self.error = error
        }
    }

    package var info: ReplyInfo
    package var phase: Phase
    /// The log indexes of its commit and of its last step; 0 before them.
    package var firstIndex: LogIndex = LogIndex(0), lastIndex: LogIndex = LogIndex(0)
    /// The rows that were staged, and those of them that steps have passed.
    package var rows: UInt64 = 0, applied: UInt64 = 0
    package var rejected: UInt32 = 0
    /// At most `Limits.loadRejectsPage`, and none before it is done.
    package var rejects: [Reject] = []

    package init(info: ReplyInfo, phase: Phase) {
        self.info = info
        self.phase = phase
    }

    package var opcode: Opcode { .loaded }

    package func encode(into out: inout ByteWriter) {
        info.encode(into: &out)
        out.write(phase.rawValue)
        for number in [firstIndex.rawValue, lastIndex.rawValue, rows, applied] { out.write(number) }
        out.write(rejected)
        out.write(UInt16(rejects.count))
        for reject in rejects {
            out.write(reject.line)
            var error = ByteWriter(capacity: 256)
            reject.error.encode(into: &error)
            out.write16(error.bytes)
        }
    }

    package init(from reader: inout ByteReader) throws(DecodingError) {
        info = try ReplyInfo(from: &reader)
        guard let phase = Phase(rawValue: try reader.readUInt8()) else {
            throw .invalid(at: reader.position - 1, "unknown phase of a load")
        }
        self.phase = phase
        firstIndex = LogIndex(try reader.readUInt64())
        lastIndex = LogIndex(try reader.readUInt64())
        rows = try reader.readUInt64()
        applied = try reader.readUInt64()
        rejected = try reader.readUInt32()
        for _ in 0..<(try reader.readCount16(minimumSize: 6)) {
            rejects.append(try Reject(line: reader.readUInt32(), error: WireError(decoding: reader.copiedBytes16())))
        }
    }
}
