import Core
import Inference
import KhoClient
import Tabular

/// The changes that need a choice, and that the writer has chosen.
package struct ChosenChanges: Sendable {
    /// Those of these lines.
    package var lines: Set<Int> = []
    /// Every conflict of edited cells. A row without a version, or whose record has gone, needs its own choice.
    package var hasAllConflicts: Bool = false

    /// None is chosen.
    package init() {}

    /// Whether the change is to be written.
    package func writes(_ change: RecordChange) -> Bool {
        guard change.kind.needsChoice else { return true }
        return lines.contains(change.line) || hasAllConflicts && change.isEditedConflict
    }
}

/// The changes of a plan in a temporary file, so that a later import sends exactly these. Owned by one task.
///
/// The file has blocks of `length u32 | change …`, and a change is `kind u8 | line u64 | operation | operation |
/// isEditedConflict u8`. The second operation carries the old values. Only the process that wrote the file reads it.
package final class StoredChanges: RecordSource {
    private let input: InputFile
    private let chosen: ChosenChanges
    private var offset: Int = 0
    private var rest: ArraySlice<RecordChange> = []

    /// Begins at the file's first block.
    package init(_ input: InputFile, writing chosen: ChosenChanges = ChosenChanges()) {
        self.input = input
        self.chosen = chosen
    }

    /// The bytes to append to the file.
    package static func block(of changes: [RecordChange]) -> [UInt8] {
        var body = ByteWriter()
        for change in changes {
            body.write(change.kind.rawValue)
            body.write(UInt64(change.line))
            change.operation.encode(into: &body)
            WriteOperation(kind: .put, dataset: DatasetID(0), key: [], fields: change.old).encode(into: &body)
            body.write(change.isEditedConflict)
        }
        var out = ByteWriter(capacity: body.count + 4)
        out.write32(body.bytes)
        return out.bytes
    }

    /// The changes of the next block; nil at the end.
    package func nextBlock() throws(FileRefusal) -> [RecordChange]? {
        guard offset < input.size else { return nil }
        let length = try input.bytes(at: offset, count: 4).reduce(0) { $0 << 8 | Int($1) }
        let bytes = try input.bytes(at: offset + 4, count: length)
        offset += 4 + length
        do throws(DecodingError) {
            return try bytes.reading { reader throws(DecodingError) in
                var changes: [RecordChange] = []
                while !reader.isAtEnd {
                    guard let kind = RecordChange.Kind(rawValue: try reader.readUInt8()) else {
                        throw .invalid(at: reader.position - 1, "unknown kind of change")
                    }
                    changes.append(
                        RecordChange(
                            kind: kind, line: Int(clamping: try reader.readUInt64()),
                            operation: try WriteOperation(from: &reader), old: try WriteOperation(from: &reader).fields,
                            isEditedConflict: try reader.readBool()))
                }
                return changes
            }
        } catch { throw FileRefusal("the file changed while it was read") }
    }

    /// The next change that is to be written.
    package func next() throws(FileRefusal) -> (line: Int, outcome: RecordMapping.Outcome)? {
        while true {
            if var change = rest.popFirst() {
                if rest.first?.line == change.line { change = change.joined(with: rest.removeFirst()) }
                return (change.line, .record(change.record))
            }
            guard let block = try nextBlock() else { return nil }
            rest = block.filter(chosen.writes)[...]
        }
    }
}
