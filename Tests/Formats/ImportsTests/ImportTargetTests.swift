import Inference
import KhoClient
import Testing

@testable import Imports

/// An import goes on through changes of the catalogue as long as its columns mean the same fields.
@Suite struct ImportTargetTests {
    private static let phone = FieldDefinition(id: FieldID(1), name: "phone", title: "Điện thoại", kind: .string)
    private static let note = FieldDefinition(id: FieldID(2), name: "note", kind: .string)
    private let records = [MappedRecord(line: 2, key: [65], values: [(FieldID(1), .string("0204"))])][...]

    private func dataset(_ fields: [FieldDefinition], at index: UInt64) -> DatasetDescription {
        var dataset = DatasetDescription(
            id: DatasetID(3), code: "d", name: "D", owner: "so", keyName: "code", sharing: .open,
            actions: [.get, .write], schema: Schema(version: 1, fields: fields))
        dataset.describedAt = LogIndex(index)
        return dataset
    }

    private func goesOn(with fields: [FieldDefinition]) throws -> Bool {
        let target = ImportTarget(dataset([Self.phone, Self.note], at: 5))
        try target.adopt(dataset(fields, at: 9))
        do throws(KhoError) { return try target.description(for: records).describedAt == LogIndex(9) } catch {
            #expect(error.isCatalogueChanged && error.description.contains("field phone"))
            return false
        }
    }

    @Test func onlyTheFieldsThatTheFileWritesMustStay() throws {
        var (renamed, retitled, heir) = (Self.phone, Self.phone, Self.note)
        (renamed.name, retitled.title, heir.title) = ("office_phone", "Số máy", Self.phone.title)
        #expect(try goesOn(with: [Self.phone]))
        #expect(try goesOn(with: [retitled, Self.note]))
        #expect(try !goesOn(with: [renamed, Self.note]))
        #expect(try !goesOn(with: [retitled, heir]))
        #expect(try !goesOn(with: [Self.note]))
    }

    @Test func aPausedFieldKeepsItsValue() {
        var paused: DatasetDescription = dataset([Self.phone], at: 5)
        paused.pausedRights = [PausedRights(until: "2099-01-01T17:00:00Z", actions: [], fields: [Self.note])]
        #expect(paused.fieldsKept(isWhole: false) == [Self.phone.id, Self.note.id])
    }

    @Test func aFieldThatBecomesReadableStopsIt() {
        var first = dataset([Self.phone, Self.note], at: 5)
        first.writeOnly = [Self.note.id]
        #expect(throws: KhoError.self) { try ImportTarget(first).adopt(dataset([Self.phone, Self.note], at: 9)) }
    }

    @Test func anotherDatasetOrTheLossOfReadingStopsIt() {
        let target = ImportTarget(dataset([Self.phone], at: 5))
        var (other, blind) = (dataset([Self.phone], at: 9), dataset([Self.phone], at: 9))
        (other.id, blind.actions) = (DatasetID(4), [.write])
        for found in [other, blind] { #expect(throws: KhoError.self) { try target.adopt(found) } }
    }
}
