import Testing

@testable import Inference
@testable import Tabular

/// Options for columns hold for these, and in both passes.
@Suite struct ColumnOptionTests {
    /// `--digits` by the field's name, or by the column's.
    @Test(arguments: ["ma_so", "Mã số"])
    func keysAreFilledUpAndComparedAlike(_ name: String) throws {
        var hints = ReadingHints()
        hints.digits.columns[name] = 5
        let file = InputFile(Array("Mã số;Tên\n7687;a\n07687;b\n".utf8), name: "f")
        let surveyed = try SurveyedFile(file, names: SmallFile.names, hints)
        #expect(surveyed.keys.contains(Array("07687".utf8)) && !surveyed.keys.contains(Array("7687".utf8)))
        #expect(SmallFile.read("Mã số;Tên\n7687;a\n07687;b\n") { $0 = hints } == "07687 1=a, !duplicateKey")
    }

    /// Of two columns for one field the one that is not named stays.
    @Test func oneOfTwoColumnsIsIgnored() throws {
        #expect(SmallFile.read("ma_so;ten;Tên\n1;a;b\n") { $0.ignored = ["Tên"] } == "1 1=a")
        #expect(SmallFile.read("Mã số;ma_so;ten\n1;A1;a\n") { $0.ignored = ["Mã số"] } == "A1 1=a")
        var hints = ReadingHints()
        hints.ignored = ["Mã số"]
        let file = InputFile(Array("Mã số;ma_so;ten\n1;A1;a\n".utf8), name: "f")
        #expect(try SurveyedFile(file, names: SmallFile.names, hints).keys.contains(Array("A1".utf8)))
    }

    /// What stands in a column that is left out refuses nothing.
    @Test func anIgnoredColumnRefusesNothing() {
        #expect(SmallFile.read("ma_so;ten;xa\n1;a;1.2E+11\n") { $0.ignored = ["xa"] } == "1 1=a")
    }

    /// An option wins over quotation marks that CSV does not need.
    @Test func optionsHoldInQuotationMarks() {
        let text = "ma_so;ten;xa;nganh\n1;\"a\";\"7687\";\"b,c\"\n2;\"-\";;\n"
        let read = SmallFile.read(text) {
            $0.digits.columns["xa"] = 5
            $0.lists.all = .comma
            $0.nulls = ["-"]
        }
        #expect(read == "1 1=a 2=07687 5=b|c, 2")
    }

    @Test func anOptionForNoColumnIsRefused() {
        #expect(SmallFile.read("ma_so;xa\n1;7687\n") { $0.digits.columns["xaa"] = 5 } == "refused")
    }
}
