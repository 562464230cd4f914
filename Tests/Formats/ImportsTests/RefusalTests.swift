import Inference
import KhoClient
import Testing

@testable import Imports

/// Which refusals of a batch reject one row, and which end the import.
@Suite struct RefusalTests {
    private let target = ImportTarget(
        DatasetDescription(
            id: DatasetID(3), code: "d", name: "D", owner: "so", keyName: "code", sharing: .open,
            actions: [.get, .write],
            schema: Schema(version: 1, fields: [FieldDefinition(id: FieldID(1), name: "number", kind: .string)])))

    /// Of the second of two new records, which have a value for this field. Nil if the import ends.
    private func reject(_ error: WireError, writing field: UInt16 = 1) -> Reject? {
        var error = error
        error.operation = 1
        let records = [4, 7].map { MappedRecord(line: $0, key: [UInt8($0)], values: [(FieldID(field), .string("x"))]) }
        return BatchSender.reject(records[...], .node(error), [[4], [7]], in: target)?.1
    }

    @Test func aDuplicateIsARejectWithItsLineAndColumn() {
        var error = WireError.duplicate
        error.field = FieldID(1)
        let expected = Reject(line: 7, column: "number", rule: .refused, message: "KHO-3010: \(error.english)")
        #expect(reject(error) == expected)
    }

    @Test func aRejectSaysWhatTheNodeSaid() {
        #expect(reject(WireError(.invalidRequest, detail: "the key is long"))?.message == "the key is long")
    }

    @Test func theLackOfProbeEndsAnImportOfTheUniqueFieldAndRejectsNewRecordsOfAnother() {
        let error = WireError(.denied, field: FieldID(1), detail: "ask for probe")
        #expect(reject(error) == nil)
        #expect(reject(error, writing: 2) == Reject(line: 7, rule: .refused, message: "ask for probe"))
    }
}
