import Catalogue
import Core
import Records

/// Whose write it is, and which.
struct WriteHeader: Equatable {
    var principal: PrincipalID
    var session: SessionID
    var sequence: UInt64
    var policyIndex: LogIndex

    init(from reader: inout ByteReader) throws(DecodingError) {
        principal = PrincipalID(try reader.readUInt32())
        session = SessionID(try reader.readUInt64())
        sequence = try reader.readUInt64()
        policyIndex = LogIndex(try reader.readUInt64())
    }
}

extension ByteReader {
    /// Passes over what follows an operation's key.
    @inline(__always)
    mutating func skipConditionAndFields() throws(DecodingError) {
        _ = try WriteCondition(from: &self)
        for _ in 0..<(try readCount16(minimumSize: 7)) {
            // Number and kind, and then the length.
            let length = Int32(truncatingIfNeeded: try readUInt56())
            _ = try readSpan(Int(max(0, length)))
        }
    }

    /// What may follow the operations of a write: `describedAt` u64, then flags u8 (1 `omitsRows`, 2 a mark), then the
    /// `ImportMark`. Without a mark, a number that is 0 is left out.
    mutating func readWriteTrailer(operations: Int) throws(DecodingError) -> (
        describedAt: LogIndex, omitsRows: Bool, mark: ImportMark?
    ) {
        let hasIndex = remaining > 1
        let index = hasIndex ? try readUInt64() : 0
        let hasFlags = !isAtEnd
        let flags = hasFlags ? try readUInt8() : 0
        guard !hasFlags || (1...3).contains(flags) else { throw .invalid(at: position - 1, "unknown flags of a write") }
        guard flags & 2 == 0 else {
            return (LogIndex(index), flags & 1 != 0, try ImportMark(from: &self, operations: operations))
        }
        guard !hasIndex || index != 0 else { throw .invalid(at: position - 8, "a write is described at 0") }
        return (LogIndex(index), hasFlags, nil)
    }
}

extension ByteWriter {
    /// See `ByteReader.readWriteTrailer`.
    fileprivate mutating func writeTrailer(_ describedAt: LogIndex, _ omitsRows: Bool, _ mark: ImportMark?) {
        if describedAt != LogIndex(0) || mark != nil { write(describedAt.rawValue) }
        guard omitsRows || mark != nil else { return }
        write(UInt8((omitsRows ? 1 : 0) | (mark == nil ? 0 : 2)))
        mark?.encode(into: &self)
    }
}

/// A `WriteCommand` where it lies in its entry: the form in which it is applied.
struct EncodedWrite {
    let header: WriteHeader
    /// Whose token it came by.
    let bearer: Bearer?
    let operations: [EncodedOperation]
    let describedAt: LogIndex
    let omitsRows: Bool
    let mark: ImportMark?

    /// Nil if the command is no write, or malformed.
    init?(_ command: [UInt8]) {
        var reader = ByteReader(command.span.bytes)
        do throws(DecodingError) {
            let head = try Command.readHead(&reader)
            guard head.kind == .write else { return nil }
            bearer = head.bearer
            header = try WriteHeader(from: &reader)
            operations = try EncodedOperation.readAll(from: &reader)
            (describedAt, omitsRows, mark) = try reader.readWriteTrailer(operations: operations.count)
            guard reader.isAtEnd else { return nil }
        } catch { return nil }
    }
}

/// Operations that take effect together or not at all.
package struct WriteCommand: Equatable, Sendable {
    package var principal: PrincipalID
    /// The session, and the write's number in it, from 1; a retry has the same number and is applied once. `SessionID.none`: a
    /// write that must not be retried.
    package var session: SessionID
    package var sequence: UInt64
    /// The policy that the edge checked against; for the record only, since applying checks again.
    package var policyIndex: LogIndex
    package var operations: [WriteOperation]
    /// The policy index at which the writer turned names into numbers: at a higher one the write is refused. 0: no check.
    /// Only where `Level.checksDescriptions`.
    package var describedAt = LogIndex(0)
    /// Whether the batch had further operations, which changed nothing. Only where `Level.notesOmittedRows`.
    package var omitsRows: Bool = false
    /// Nil unless the operations are rows of an import. Only where `Level.knowsLoads`.
    package var mark: ImportMark?

    package init(principal: PrincipalID, session: SessionID, sequence: UInt64, policyIndex: LogIndex, operations: [WriteOperation]) {
        self.principal = principal
        self.session = session
        self.sequence = sequence
        self.policyIndex = policyIndex
        self.operations = operations
    }

    func encode(into out: inout ByteWriter) {
        out.write(principal.rawValue)
        out.write(session.rawValue)
        out.write(sequence)
        out.write(policyIndex.rawValue)
        out.write(UInt16(operations.count))
        for operation in operations { operation.encode(into: &out) }
        out.writeTrailer(describedAt, omitsRows, mark)
    }

    /// The command of such a write (`Command.write`), its operations encoded already: their count u16, then each as `WriteOperation` is laid out.
    ///
    /// - Parameter bearer: whose token it comes by.
    package static func encoded(
        by bearer: Bearer? = nil, principal: PrincipalID, session: SessionID, sequence: UInt64, policyIndex: LogIndex, operations: RawSpan,
        describedAt: LogIndex = LogIndex(0), omitsRows: Bool = false, mark: ImportMark? = nil
    ) -> [UInt8] {
        var out = ByteWriter(capacity: 64 + operations.byteCount + 4 * (mark?.lines.count ?? 0))
        Command.writeHead(.write, by: bearer, into: &out)
        out.write(principal.rawValue)
        out.write(session.rawValue)
        out.write(sequence)
        out.write(policyIndex.rawValue)
        out.write(raw: operations)
        out.writeTrailer(describedAt, omitsRows, mark)
        return out.bytes
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let header = try WriteHeader(from: &reader)
        (principal, session, sequence, policyIndex) = (header.principal, header.session, header.sequence, header.policyIndex)
        operations = []
        for _ in 0..<(try reader.readCount16(minimumSize: 10)) { operations.append(try WriteOperation(from: &reader)) }
        (describedAt, omitsRows, mark) = try reader.readWriteTrailer(operations: operations.count)
    }
}
