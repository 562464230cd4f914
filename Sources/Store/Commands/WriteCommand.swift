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

/// A `WriteCommand` where it lies in its entry: the form in which it is applied.
struct EncodedWrite {
    let header: WriteHeader
    /// Whose token it came by.
    let bearer: Bearer?
    let operations: [EncodedOperation]

    /// Nil if the command is no write, or malformed.
    init?(_ command: [UInt8]) {
        var reader = ByteReader(command.span.bytes)
        do throws(DecodingError) {
            let head = try Command.readHead(&reader)
            guard head.kind == Command.writeKind else { return nil }
            bearer = head.bearer
            header = try WriteHeader(from: &reader)
            operations = try EncodedOperation.readAll(from: &reader)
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
    }

    /// The command of such a write (`Command.write`), its operations encoded already: their count u16, then each as `WriteOperation` is laid out.
    ///
    /// - Parameter bearer: whose token it comes by.
    package static func encoded(
        by bearer: Bearer? = nil, principal: PrincipalID, session: SessionID, sequence: UInt64, policyIndex: LogIndex, operations: RawSpan
    ) -> [UInt8] {
        var out = ByteWriter(capacity: 64 + operations.byteCount)
        Command.writeHead(Command.writeKind, by: bearer, into: &out)
        out.write(principal.rawValue)
        out.write(session.rawValue)
        out.write(sequence)
        out.write(policyIndex.rawValue)
        out.write(raw: operations)
        return out.bytes
    }

    init(from reader: inout ByteReader) throws(DecodingError) {
        let header = try WriteHeader(from: &reader)
        (principal, session, sequence, policyIndex) = (header.principal, header.session, header.sequence, header.policyIndex)
        operations = []
        for _ in 0..<(try reader.readCount16(minimumSize: 10)) { operations.append(try WriteOperation(from: &reader)) }
    }
}
