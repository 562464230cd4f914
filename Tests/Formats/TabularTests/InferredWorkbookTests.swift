import Records
import Testing

@testable import Inference
@testable import Tabular

/// What is proposed for cells and names that only a workbook has.
@Suite struct InferredWorkbookTests {
    /// Two columns. A cell that is a number without a leading zero is written as one.
    private func workbook(_ title: String, _ cells: [String]) -> HandmadeWorkbook {
        func cell(_ text: String) -> String {
            Double(text) != nil && text.first != "0"
                ? "<c><v>\(text)</v></c>" : #"<c t="inlineStr"><is><t>\#(text)</t></is></c>"#
        }
        let rows = [["Mã", title]] + cells.enumerated().map { ["A\($0)", $1] }
        return HandmadeWorkbook(rows.map { "<row>\($0.map(cell).joined())</row>" }.joined())
    }

    private func proposal(_ workbook: HandmadeWorkbook) throws -> DatasetProposal {
        try DatasetProposal(InputFile(try workbook.container(), name: "f.xlsx"))
    }

    @Test func codesThatHaveLostDigitsAreRefusedAndOthersStayTexts() throws {
        let refusal = #expect(throws: FileRefusal.self) {
            try proposal(workbook("Mã thẻ", ["1.23456789012345E+18", "00123"]))
        }
        #expect(refusal?.remedy?.commandLine.contains("as text") == true)
        #expect(try proposal(workbook("Mã thẻ", ["123456789012345", "00123"])).fields.map(\.kind) == [.string])
    }

    @Test(arguments: [["1975", "25/12/1980"], ["1975", "1954"]])
    func datesBesideYearsBecomeTexts(_ others: [String]) throws {
        var made = workbook("Ngày sinh", ["7"] + others)
        made["xl/worksheets/sheet1.xml"] = made["xl/worksheets/sheet1.xml"]
            .replacing("<c><v>7</v></c>", with: #"<c t="d"><v>1990-02-28</v></c>"#)
        let proposal = try proposal(made)
        #expect(proposal.options.arguments == ["--dates", "ngay_sinh=ymd"])
        func values(_ options: ReadingHints) throws -> [Value] {
            let file = InputFile(try made.container(), name: "f.xlsx")
            return try SampleFileTests.read(file, options, names: proposal.names).records.map { $0.values[0].1 }
        }
        #expect(try values(proposal.options) == (["1990-02-28"] + others).map(Value.string))
        #expect(try values(ReadingHints()) == others.map(Value.string))
    }

    @Test func controlCharactersOfASheetsNameAreEscapedInTheOptions() throws {
        var made = workbook("Tên", ["An", "Hà"])
        made["xl/workbook.xml"] = made["xl/workbook.xml"].replacing("Dữ liệu", with: "a&#x9B;b")
            .replacing("</sheets>", with: #"<sheet name="c" sheetId="2" r:id="rId2"/></sheets>"#)
        made["xl/_rels/workbook.xml.rels"] = HandmadeWorkbook.relationships([
            ("worksheet", "worksheets/sheet1.xml"), ("worksheet", "worksheets/sheet2.xml"),
        ])
        made["xl/worksheets/sheet2.xml"] = made["xl/worksheets/sheet1.xml"]
        let proposal = try proposal(made)
        #expect(proposal.options.arguments == ["--sheet", #"a\u{9B}b"#])
        #expect(proposal.records == 2)
    }
}
