import Inference
import KhoClient
import Testing

@testable import Imports

/// Records of a code list that name each other wait for those that they name.
@Suite struct HeldRecordsTests {
    static let dataset = DatasetDescription(
        id: DatasetID(3), code: "units", name: "Đơn vị", owner: "so", keyName: "code", sharing: .open, actions: [.get],
        schema: Schema(
            version: 1,
            fields: [
                FieldDefinition(id: FieldID(1), name: "name", kind: .string),
                FieldDefinition(id: FieldID(2), name: "parent", kind: .string, codeList: DatasetID(3)),
                FieldDefinition(id: FieldID(3), name: "type", kind: .string, codeList: DatasetID(4)),
            ]))

    /// As `child<parent`.
    func held(_ text: String) -> HeldRecords {
        var held = HeldRecords(of: Self.dataset)
        for (line, pair) in text.split(separator: " ").enumerated() {
            let parts = pair.split(separator: "<").map(String.init)
            let record = MappedRecord(
                line: line, key: Array(parts[0].utf8),
                values: [(FieldID(1), .string("a")), (FieldID(2), .string(parts[1]))])
            let waits = held.hold(record)
            #expect(waits)
        }
        return held
    }

    func keys(_ records: [MappedRecord]) -> String {
        records.map { String(decoding: $0.key, as: UTF8.self) }.joined(separator: " ")
    }

    @Test(arguments: [
        ("b<a c<b d<b e<a", ["b e", "c d"], ""), ("e<d d<c c<b b<a", ["b", "c", "d", "e"], ""),
        ("a<a b<a", ["a", "b"], ""),
        ("a<b b<a c<a d<x", ["d"], "a b c"),
    ])
    func eachFollowsWhatItNames(_ text: String, _ groups: [String], _ circle: String) {
        var records = held(text)
        #expect(records.bytes > 0)
        let released = records.release()
        #expect(released.groups.map(keys) == groups)
        #expect(keys(released.circle) == circle)
        let nothing = records.release()
        #expect(records.bytes == 0 && nothing.groups.isEmpty && nothing.circle.isEmpty)
    }

    /// Null is no code, and another list is there before.
    @Test func whoNamesNoneDoesNotWait() {
        let some: [(FieldID, Value)] = [(FieldID(2), .null), (FieldID(3), .string("x"))]
        var other = Self.dataset
        other.id = DatasetID(9)
        for (dataset, values) in [(Self.dataset, some), (other, [(FieldID(2), .string("x"))])] {
            var held = HeldRecords(of: dataset)
            let waits = held.hold(MappedRecord(line: 1, key: [1], values: values))
            #expect(!waits)
        }
    }
}
