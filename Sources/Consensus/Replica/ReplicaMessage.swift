import Core
import Cryptography
import Raft

/// What one node's replica says to another's. The first byte on the wire is the kind.
enum ReplicaMessage: Equatable, Sendable {
    case raft(RaftMessage)
    /// Commands for the leader, one at the least. `id`: the sender's number for them. Several have a kind of their own,
    /// and so has their answer.
    case forward(id: UInt64, payloads: [[UInt8]])
    /// Where each of them stands in the leader's log, and so where the sender will see it applied.
    case placed(id: UInt64, [Placement])
    /// The sender's space, for a voter.
    case spaceReport(SpaceReport)
    /// The leader asks for a report as soon as the receiver has applied this index.
    case spaceQuestion(LogIndex)
    /// The leader has refused a command for which the receiver lacks so many bytes.
    case spaceRefusal(bytes: Int)
    /// A snapshot begins. `transfer`: the sender's number for it.
    case snapshotBegin(transfer: UInt64, header: [UInt8])
    case snapshotChunk(transfer: UInt64, chunk: [UInt8])
    /// So many chunks were sent in all.
    case snapshotEnd(transfer: UInt64, chunks: UInt32)
    /// The receiver has every chunk before this one.
    case snapshotAck(transfer: UInt64, next: UInt32)
    case snapshotDone(transfer: UInt64, installed: Bool)
    /// The sender's state is damaged, and one that shows at least this index shall take its place.
    case snapshotWanted(atLeast: LogIndex)
    /// What the sender's state is, of a voter. `scheme`: of what the digest is made (`DigestScheme.current`); others are not comparable.
    case stateDigest(scheme: UInt8, StateDigest)
    /// The leader has applied this step of a long job, and asks to be told when the receiver has.
    case stepQuestion(LogPosition)
    /// The sender has applied the step at this index.
    case stepReport(LogIndex)
    /// The leader asks whether the receiver has prepared this index. Only one that has answers. From level 8 on.
    case buildQuestion(index: UInt32)
    case buildReport(index: UInt32)
    /// Asks a voter for its wall clock. `askedAt`: the sender's monotonic clock.
    case clockQuestion(askedAt: Int64)
    /// `wall`: milliseconds since 1970.
    case clockAnswer(askedAt: Int64, wall: Int64)
    /// How slow the sender is.
    case vitals(VitalsReport)

    /// Whether it is one of many large ones, which must not delay a heartbeat.
    var isBulk: Bool {
        switch self {
        case .snapshotBegin, .snapshotChunk, .snapshotEnd: true
        default: false
        }
    }

    /// Bytes that it has at the most: what is large is then copied once.
    private var bytesMax: Int {
        switch self {
        case let .raft(message): 1 + message.bytesMax
        case let .forward(_, payloads): payloads.reduce(16) { $0 + 4 + $1.count }
        case let .placed(_, placements): 16 + 17 * placements.count
        case let .snapshotBegin(_, bytes), let .snapshotChunk(_, bytes): 16 + bytes.count
        case .spaceReport: 80
        default: 64
        }
    }

    func encoded() -> [UInt8] {
        var out = ByteWriter(capacity: bytesMax)
        switch self {
        case let .raft(message):
            out.write(UInt8(1))
            message.encode(into: &out)
        case let .forward(id, payloads):
            out.write(UInt8(payloads.count == 1 ? 2 : 14))
            out.write(id)
            for payload in payloads {
                if payloads.count > 1 { out.write(UInt32(payload.count)) }
                out.write(raw: payload)
            }
        case let .placed(id, placements):
            out.write(placements.count == 1 ? placements[0].kind : 15)
            out.write(id)
            for placement in placements {
                if placements.count > 1 { out.write(placement.kind) }
                placement.encode(into: &out)
            }
        case let .spaceReport(report):
            out.write(UInt8(24))
            report.encode(into: &out)
        case let .spaceQuestion(index):
            out.write(UInt8(25))
            out.write(index.rawValue)
        case let .spaceRefusal(bytes):
            out.write(UInt8(26))
            out.write(byteCount: bytes)
        case let .snapshotBegin(transfer, header):
            out.write(UInt8(5))
            out.write(transfer)
            out.write(raw: header)
        case let .snapshotChunk(transfer, chunk):
            out.write(UInt8(6))
            out.write(transfer)
            out.write(raw: chunk)
        case let .snapshotEnd(transfer, chunks):
            out.write(UInt8(7))
            out.write(transfer)
            out.write(chunks)
        case let .snapshotAck(transfer, next):
            out.write(UInt8(8))
            out.write(transfer)
            out.write(next)
        case let .snapshotDone(transfer, installed):
            out.write(UInt8(9))
            out.write(transfer)
            out.write(installed)
        case let .snapshotWanted(index):
            out.write(UInt8(10))
            out.write(index.rawValue)
        case let .stateDigest(scheme, digest):
            out.write(UInt8(11))
            out.write(scheme)
            out.write(digest.index.rawValue)
            out.write(raw: digest.value.bytes)
        case let .clockQuestion(askedAt):
            out.write(UInt8(20))
            out.write(askedAt)
        case let .clockAnswer(askedAt, wall):
            out.write(UInt8(21))
            out.write(askedAt)
            out.write(wall)
        case let .vitals(report):
            out.write(UInt8(27))
            report.encode(into: &out)
        case let .stepQuestion(position):
            out.write(UInt8(12))
            out.write(position.index.rawValue)
            out.write(position.term.rawValue)
        case let .stepReport(index):
            out.write(UInt8(13))
            out.write(index.rawValue)
        case let .buildQuestion(index):
            out.write(UInt8(28))
            out.write(index)
        case let .buildReport(index):
            out.write(UInt8(29))
            out.write(index)
        }
        return out.bytes
    }

    init(decoding bytes: [UInt8]) throws(DecodingError) {
        self = try bytes.reading { reader throws(DecodingError) in
            switch try reader.readUInt8() {
            case 1: return .raft(try RaftMessage(decoding: try reader.readSpan(reader.remaining)))
            case 2: return .forward(id: try reader.readUInt64(), payloads: [try reader.copiedRest()])
            case let kind where kind == 3 || kind == 4: return .placed(id: try reader.readUInt64(), [try Placement(kind: kind, from: &reader)])
            case 5: return .snapshotBegin(transfer: try reader.readUInt64(), header: try reader.copiedRest())
            case 6: return .snapshotChunk(transfer: try reader.readUInt64(), chunk: try reader.copiedRest())
            case 7: return .snapshotEnd(transfer: try reader.readUInt64(), chunks: try reader.readUInt32())
            case 8: return .snapshotAck(transfer: try reader.readUInt64(), next: try reader.readUInt32())
            case 9: return .snapshotDone(transfer: try reader.readUInt64(), installed: try reader.readBool())
            case 10: return .snapshotWanted(atLeast: LogIndex(try reader.readUInt64()))
            case 11:
                let scheme = try reader.readUInt8()
                let index = LogIndex(try reader.readUInt64())
                let words = (try reader.readUInt64(), try reader.readUInt64(), try reader.readUInt64(), try reader.readUInt64())
                return .stateDigest(scheme: scheme, StateDigest(index: index, value: Digest(words: words)))
            case 12:
                let index = LogIndex(try reader.readUInt64())
                return .stepQuestion(LogPosition(index: index, term: Term(try reader.readUInt64())))
            case 13: return .stepReport(LogIndex(try reader.readUInt64()))
            case 14:
                let id = try reader.readUInt64()
                return .forward(id: id, payloads: try Self.group(&reader) { reader throws(DecodingError) in
                    let count = Int(try reader.readUInt32())
                    return try reader.readSpan(count).withUnsafeBytes { [UInt8]($0) }
                })
            case 15:
                let id = try reader.readUInt64()
                return .placed(id: id, try Self.group(&reader) { reader throws(DecodingError) in
                    try Placement(kind: try reader.readUInt8(), from: &reader)
                })
            case 20: return .clockQuestion(askedAt: try reader.readInt64())
            case 21:
                let (askedAt, wall) = (try reader.readInt64(), try reader.readInt64())
                guard wall.magnitude < 1 << 53 else { throw .invalid(at: 9, "no such time") }
                return .clockAnswer(askedAt: askedAt, wall: wall)
            case 24: return .spaceReport(try SpaceReport(from: &reader))
            case 25: return .spaceQuestion(LogIndex(try reader.readUInt64()))
            case 26: return .spaceRefusal(bytes: try reader.readByteCount())
            case 27: return .vitals(try VitalsReport(from: &reader))
            case 28: return .buildQuestion(index: try reader.readUInt32())
            case 29: return .buildReport(index: try reader.readUInt32())
            default: throw .invalid(at: 0, "unknown kind of message between replicas")
            }
        }
    }

    /// The rest of a message: from two members to `Limits.groupedCommands`.
    private static func group<Member>(
        _ reader: inout ByteReader, _ member: (inout ByteReader) throws(DecodingError) -> Member
    ) throws(DecodingError) -> [Member] {
        var members: [Member] = []
        while reader.remaining > 0 || members.count < 2 {
            guard members.count < Limits.groupedCommands else { throw .invalid(at: reader.position, "too many commands") }
            members.append(try member(&reader))
        }
        return members
    }
}

extension Placement {
    /// That of a message with this one alone.
    fileprivate var kind: UInt8 { if case .success = self { 3 } else { 4 } }

    fileprivate func encode(into out: inout ByteWriter) {
        switch self {
        case let .success(position):
            out.write(position.index.rawValue)
            out.write(position.term.rawValue)
        case let .failure(refusal): out.write(refusal.rawValue)
        }
    }

    fileprivate init(kind: UInt8, from reader: inout ByteReader) throws(DecodingError) {
        let start = reader.position
        if kind == 3 {
            let index = LogIndex(try reader.readUInt64())
            self = .success(LogPosition(index: index, term: Term(try reader.readUInt64())))
        } else {
            guard kind == 4, let refusal = ProposalRefusal(rawValue: try reader.readUInt8()) else { throw .invalid(at: start, "unknown refusal") }
            self = .failure(refusal)
        }
    }
}
