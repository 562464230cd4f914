import Core
import Records

/// A `Write` where it lies in its frame. Operations are laid out in the log as they are here, so their bytes go on as
/// they came.
package struct WriteBody: ~Escapable {
    package let opcode: Opcode
    package let handle: UInt32
    package let session: SessionID
    package let sequence: UInt64
    /// The operations, at least one. They point into `bytes`.
    package let operations: [EncodedOperation]
    /// Their count u16, and the operations.
    package let bytes: RawSpan
    /// The policy index at which the writer's description was made; 0 if the body has none.
    package let describedAt: LogIndex
    /// See `Write.skipsUnchanged`.
    package let skipsUnchanged: Bool
    /// See `Write.omitsRows`.
    package let omitsRows: Bool
    /// See `Write.mark`.
    package let mark: ImportMark?

    /// Throws where `Write` does. Allocates the array of operations.
    @_lifetime(copy body)
    package init(opcode: Opcode, in body: RawSpan) throws(DecodingError) {
        var head = ByteReader(body)
        self.opcode = opcode
        handle = try RequestPreamble(from: &head).handle
        session = SessionID(try head.readUInt64())
        sequence = try head.readUInt64()
        let offset = head.position
        var reader = ByteReader(body.extracting(offset..<body.byteCount))
        guard (1...Limits.batchOperations).contains(Int(try head.readUInt16())) else {
            throw .invalid(at: offset, "a batch has 1 to 4,096 operations")
        }
        let operations = try EncodedOperation.readAll(from: &reader)
        guard opcode == .batch || operations.count == 1 && Write.opcode(for: operations[0].kind) == opcode else {
            throw .invalid(at: offset, "the operation is not the opcode's one")
        }
        let end = offset + reader.position
        let hasOptions = opcode == .batch && reader.remaining > 8
        describedAt = LogIndex(reader.remaining >= 8 ? try reader.readUInt64() : 0)
        let options = hasOptions ? try reader.readUInt8() : 0
        skipsUnchanged = options & Write.skipUnchangedBit != 0
        omitsRows = options & Write.omitsRowsBit != 0
        mark = options & Write.markBit == 0 ? nil : try ImportMark(from: &reader, operations: operations.count)
        self.operations = operations
        bytes = body.extracting(offset..<end)
    }
}
