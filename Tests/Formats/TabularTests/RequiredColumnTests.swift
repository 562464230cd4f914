import Core
import Records
import Testing

@testable import Inference
@testable import Localization
@testable import Tabular

/// An unknown column may be a required field under another name. Leaving it out would reject every new record.
@Suite struct RequiredColumnTests {
    private func remedy(header: String) throws -> String {
        let fields: [FieldDefinition] = [
            .init(id: FieldID(1), name: "name", kind: .string),
            .init(id: FieldID(2), name: "commune", kind: .string, required: true),
        ]
        let names = ColumnNames(schema: Schema(version: 1, fields: fields), keyName: "ma")
        let file = InputFile(Array("\(header)\nA,An,Ba\n".utf8), name: "f")
        let refusal = try #require(throws: FileRefusal.self) {
            _ = try SurveyedFile(file, names: names, ReadingHints(), codeDigits: CodeDigits())
        }
        return try #require(refusal.remedy).commandLine
    }

    @Test(arguments: ["ma,name,xa_phuong", "ma,ghi_chu,xa_phuong"])
    func theRequiredFieldIsNamed(header: String) throws {
        let said = try remedy(header: header)
        #expect(said.hasPrefix("a required field has no column (commune): give its column that name in the header;"))
        #expect(said.contains("--ignore xa_phuong"))
        #expect(Vietnamese.sentences.translation(of: said) != nil)
    }

    @Test func anExtraColumnIsLeftOut() throws {
        #expect(try remedy(header: "ma,commune,ghi_chu") == "--ignore ghi_chu leaves the column out")
    }
}
