import Core
import Records

extension Level {
    /// Whether there are loads, and an erasure leaves the digest of its key.
    package var knowsLoads: Bool { self >= .eight }
}

/// An entry about a load. Its rows come in writes with an `ImportMark`.
///
///     principal u32 | dataset u32 | load u64 | rows u64 | bytes u64 | only deletes u8 |
///     action u8 (0 a verb, 1 step, 2 clear) | [verb]
package struct LoadCommand: Equatable, Sendable {
    package enum Action: Equatable, Sendable {
        /// By the writer.
        case verb(LoadVerb)
        /// By the leader: advances a committed load, and does nothing if it cannot go on now.
        case step
        /// By the leader: removes staged rows of an abandoned load.
        case clear

        var isCommit: Bool { if case .verb(.commit) = self { true } else { false } }
    }

    package var principal: PrincipalID
    package var dataset: DatasetID
    /// The load's number; 0 for `begin`.
    package var load: LogIndex
    package var action: Action
    /// What a commit or a step is expected to apply. They tell the entry's cost, and change no outcome.
    package var rows: UInt64 = 0, bytes: UInt64 = 0
    /// Likewise, of a commit: see `Load.onlyDeletes`.
    package var onlyDeletes: Bool = false

    package init(_ action: Action, of load: LogIndex, in dataset: DatasetID, by principal: PrincipalID) {
        self.action = action
        self.load = load
        self.dataset = dataset
        self.principal = principal
    }

    /// The rows that this entry itself applies.
    var appliedRows: UInt64 {
        action == .step || action.isCommit && Load.isSmall(rows: rows, bytes: bytes) ? rows : 0
    }

    func encode(into out: inout ByteWriter) {
        out.write(principal.rawValue)
        out.write(dataset.rawValue)
        for number in [load.rawValue, rows, bytes] { out.write(number) }
        out.write(onlyDeletes)
        guard case .verb(let verb) = action else { return out.write(UInt8(action == .step ? 1 : 2)) }
        out.write(UInt8(0))
        verb.encode(into: &out)
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        principal = PrincipalID(try reader.readUInt32())
        dataset = DatasetID(try reader.readUInt32())
        load = LogIndex(try reader.readUInt64())
        rows = try reader.readUInt64()
        bytes = try reader.readUInt64()
        guard max(rows, bytes) <= Limits.ownersStagedBytes else { throw .invalid(at: reader.position, "too many rows") }
        onlyDeletes = try reader.readBool()
        switch try reader.readUInt8() {
        case 0: action = .verb(try LoadVerb(from: &reader))
        case 1: action = .step
        case 2: action = .clear
        default: throw .invalid(at: reader.position - 1, "unknown action of a load")
        }
    }
}

extension LogEntry {
    /// The load whose commit it asks for; nil for any other entry.
    package var committedLoad: LogIndex? {
        guard kind == .command else { return nil }
        var reader = ByteReader(payload.span.bytes)
        guard (try? Command.readHead(&reader))?.kind == .load, let command = try? LoadCommand(from: &reader) else {
            return nil
        }
        return command.action.isCommit ? command.load : nil
    }
}

/// What one entry has applied of a load.
package struct LoadedRows: Equatable, Sendable {
    /// The entry's index, and the load's number.
    package let index: LogIndex, load: LogIndex
    package let principal: PrincipalID
    package let dataset: DatasetID
    package let operations: [WriteOperation]
    /// Whether the load has left out unchanged rows.
    package let omitsRows: Bool
}

extension StateStore {
    /// Like `stage`, and each entry that commits or advances a load has the outcome `loaded`.
    package func stageReportingLoads(_ entries: [LogEntry]) throws(StoreError) -> [CommandOutcome?] {
        guard !entries.isEmpty else { return [] }
        do throws(StoreError) { return try open.writer.apply(entries, reportingLoadedRows: true) } catch {
            throw open.generation.named(error)
        }
    }
}
