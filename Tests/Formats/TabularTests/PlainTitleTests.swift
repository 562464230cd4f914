import Core
import Records
import Testing

@testable import Inference

/// Titles that `Fold` would treat otherwise. Files that were imported before must get the same fields.
@Suite struct PlainTitleTests {
    @Test(arguments: [
        ("Số hộ", "Số hộ¹"), ("Số hộ", "\u{F0B7} Số\u{1}hộ"), ("Фамилия", "ФАМИЛИЯ"), ("Cư M'gar", "Cư M’gar"),
    ])
    func anotherSpellingOfATitleFindsItsField(_ title: String, _ written: String) {
        let field = FieldDefinition(id: FieldID(1), name: "a", title: title, kind: .string)
        let names = ColumnNames(schema: Schema(version: 1, fields: [field]), keyName: "key")
        #expect(names.target(of: written) == .field(field))
    }

    @Test func controlCharactersAndMarksGetIntoNoName() {
        #expect(ColumnTitle.names(["Số\u{1}hộ", "Te\u{1DC4}n", "Ðịa chỉ"]) == ["so_ho", "ten", "dia_chi"])
    }
}
