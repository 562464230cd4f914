import Core
import Records
import Store
import Testing
import Wire

/// Writes go on as bytes: into the same command as if they had been taken apart.
@Suite struct WriteBodyTests {
    private let session = SessionID(77)

    private func put(_ dataset: UInt32, _ key: String, _ values: [Value] = [.string("Lục Ngạn"), .int64(-5), .null])
        -> WriteOperation
    {
        WriteOperation(
            kind: .put, dataset: DatasetID(dataset), key: Array(key.utf8),
            fields: values.enumerated().map { .init(FieldID(UInt16($0.offset + 1)), $0.element) })
    }

    private func body(_ operations: [WriteOperation]) -> (opcode: Opcode, bytes: [UInt8]) {
        let preamble = RequestPreamble(handle: 9, dataset: DatasetID(4))
        let write =
            operations.count == 1
            ? Write(operations[0], preamble: preamble, session: session, sequence: 12)
            : Write(batch: operations, preamble: preamble, session: session, sequence: 12)
        var out = ByteWriter()
        write.encode(into: &out)
        return (write.opcode, out.bytes)
    }

    /// Nil if the body is malformed.
    private func command(_ opcode: Opcode, _ bytes: [UInt8]) -> [UInt8]? {
        do throws(DecodingError) {
            let write = try WriteBody(opcode: opcode, in: bytes.span.bytes)
            return WriteCommand.encoded(
                principal: PrincipalID(3), session: write.session, sequence: write.sequence, policyIndex: LogIndex(40),
                operations: write.bytes)
        } catch { return nil }
    }

    @Test func theCommandIsThatOfItsValues() throws {
        let dates: [Value] = [
            .date(CalendarDate(day: 20_000)), .bool(true), .double(0.5), .bytes([0, 255]),
            .decimal(DecimalValue(unscaled: 12, scale: 1)),
        ]
        let all = [
            put(5, "a"), put(5, "b", dates), put(6, "a", []), put(5, "a", [.list(["a", "b"])]),
            put(5, "a", [.string("e\u{301}")]), put(5, ""),
            WriteOperation(kind: .put, dataset: DatasetID(5), key: [1], condition: .modifiedAt(LogIndex(4))),
            WriteOperation(kind: .update, dataset: DatasetID(5), key: [65]),
            WriteOperation(kind: .delete, dataset: DatasetID(5), key: [65]),
        ]
        for operations in all.map({ [$0] }) + [all] {
            let (opcode, bytes) = body(operations)
            let expected = Command.write(
                WriteCommand(
                    principal: PrincipalID(3), session: session, sequence: 12, policyIndex: LogIndex(40),
                    operations: operations))
            #expect(command(opcode, bytes) == expected.encoded())
            #expect(command(opcode, bytes + [7]) == expected.encoded(), "what a later client adds stays out of the log")
        }
    }

    @Test func whatIsMalformedMakesNoCommand() {
        let (opcode, bytes) = body([put(5, "a"), put(5, "b")])
        for length in bytes.indices {
            #expect(command(opcode, Array(bytes[..<length])) == nil, "\(length) of \(bytes.count) bytes")
        }
        #expect(command(.put, bytes) == nil && command(.update, body([put(5, "a")]).bytes) == nil)
        let (_, many) = body((0...Limits.batchOperations).map { put(5, "k\($0)", []) })
        #expect(command(.batch, many) == nil && command(.batch, body([]).bytes) == nil)
    }

    /// Nodes of earlier releases make values of an entry, and stop at one of which they cannot.
    @Test func withAnyByteChangedItIsTakenIfValuesCanBeMadeOfIt() {
        let values: [Value] = [
            .null, .bool(true), .string("日ở"), .list(["ở", ""]), .date(CalendarDate(day: 1)), .string("ở"),
        ]
        let (opcode, bytes) = body([put(5, "a", values)])
        for place in bytes.indices {
            for byte in UInt8.min...UInt8.max {
                var changed = bytes
                changed[place] = byte
                let write = try? changed.reading { reader throws(DecodingError) in
                    try Write(opcode: opcode, from: &reader)
                }
                guard let command = command(opcode, changed) else {
                    #expect(write == nil, "\(byte) at \(place)")
                    continue
                }
                guard case let .write(logged)? = try? Command(decoding: command), logged.operations == write?.operations
                else {
                    Issue.record("\(byte) at \(place)")
                    return
                }
            }
        }
    }
}
