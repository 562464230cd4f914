import Inference
import KhoClient
import Testing

@testable import Imports

/// `kho import --fill` writes only into empty fields of existing records.
@Suite struct FieldFillingTests {
    private final class Rows: RecordSource {
        private var rest: [MappedRecord]

        init(_ records: [MappedRecord]) { rest = records }

        func next() -> (line: Int, outcome: RecordMapping.Outcome)? {
            guard !rest.isEmpty else { return nil }
            let record = rest.removeFirst()
            return (record.line, .record(record))
        }
    }

    @Test func absentRecordsAndPresentValuesAreLeftAlone() throws {
        let name = FieldID(1)
        let note = FieldID(2)
        let old: [(FieldID, Value)] = [(name, .string("old")), (note, .string("lost"))]
        let rows = Rows([
            MappedRecord(line: 1, key: [1], values: old),
            MappedRecord(line: 2, key: [2], values: [(note, .null)]),
            MappedRecord(line: 3, key: [3], values: old),
        ])
        let target = FieldFilling.Target(modifiedAt: LogIndex(7), emptyFields: [note])
        let filling = FieldFilling(rows, dataset: DatasetID(3), targets: [[2]: target, [3]: target])
        let filled = MappedRecord(line: 3, key: [3], values: [(note, .string("lost"))])
        let first = try filling.next()?.outcome
        let second = try filling.next()?.outcome
        #expect(first == RecordMapping.Outcome.record(filled))
        #expect(second == nil)
        #expect(filling.skipped == 2)
        #expect(filling.leftEmpty == 1)
        let write = filling.plannedWrite(filled)
        #expect(write.kind == .update)
        #expect(write.condition == WriteCondition.modifiedAt(LogIndex(7)))
    }

    @Test func aLineOfAnotherPersonIsRejected() throws {
        let person = FieldID(1)
        let note = FieldID(2)
        let old: [(FieldID, Value)] = [(person, .string("024")), (note, .string("lost"))]
        func target(_ number: Value, empty: [FieldID]) -> FieldFilling.Target {
            FieldFilling.Target(modifiedAt: LogIndex(7), emptyFields: empty, person: number)
        }
        let targets: [[UInt8]: FieldFilling.Target] = [
            [1]: target(.string("024"), empty: [note]), [2]: target(.string("099"), empty: [note]),
            [3]: target(.null, empty: [note]), [4]: target(.null, empty: [person, note]),
        ]
        let rows = Rows((1...4).map { (line: Int) in MappedRecord(line: line, key: [UInt8(line)], values: old) })
        let filling = FieldFilling(rows, dataset: DatasetID(3), person: person, targets: targets)
        var filled: [Int] = []
        var rejected: [Int] = []
        while let row = try filling.next() {
            if case .record = row.outcome { filled.append(row.line) } else { rejected.append(row.line) }
        }
        #expect(filled == [1, 4])
        #expect(rejected == [2, 3])
    }
}
