import Testing

@testable import Inference
@testable import Tabular

/// Which rows are the header, and which are records.
@Suite struct HeaderRowTests {
    @Test func aRecordOfSmallNumbersDoesNotCountTheColumns() {
        let text = "ma_so,lao_dong,dien_tich,von\n1,2,3,4\n2,2,3,4\n"
        #expect(SmallFile.read(text).hasPrefix("1 3=2"))
    }

    @Test func namesForColumnsFindTheirSeparator() {
        let text = "CS-1;1,5;2,5\nCS-2;2,5;3,5\n"
        #expect(SmallFile.read(text) { $0.columns = ["ma_so", "dien_tich", "von"] } == "refused")
        let fields = "CS-1;a, b, c;d\nCS-2;e;f\n"
        #expect(SmallFile.read(fields) { $0.columns = ["ma_so", "ten", "xa"] } == "CS-1 1=a, b, c 2=d, CS-2 1=e 2=f")
    }

    @Test func aHeaderBelowNamesForColumnsIsNoRecord() {
        let text = "Mã hộ;Tên;Xã\n1;a;b\n"
        #expect(SmallFile.read(text) { $0.columns = ["ma_so", "ten", "xa"] } == "refused")
        let skipping = SmallFile.read("Sổ hộ\n\n" + text) {
            $0.columns = ["ma_so", "ten", "xa"]
            $0.header = 3
        }
        #expect(skipping == "1 1=a 2=b")
        let empty = SmallFile.read("Sổ hộ\nMã;T;X\n\n1;a;b\n") {
            $0.columns = ["ma_so", "ten", "xa"]
            $0.header = 3
        }
        #expect(empty == "1 1=a 2=b")
    }

    /// Letters of an old font name no column, so the cause is said.
    @Test func aHeaderInOldLettersIsNamed() throws {
        let text = "Mã số;Tên cơ sở\n1;Chợ Rừng\n"
        let inUTF8 = EncodingSamples.tcvn3(text)
        for (bytes, remedy) in [
            (EncodingSamples.latin1(inUTF8), "name its encoding"), (Array(inUTF8.utf8), "--encoding tcvn3"),
            (EncodingSamples.windows1258(text), "name its encoding"),
        ] {
            let refusal = #expect(throws: FileRefusal.self) {
                try SurveyedFile(InputFile(bytes, name: "f"), names: SmallFile.names)
            }
            #expect(refusal?.remedy?.commandLine.contains(remedy) == true, "\(String(describing: refusal))")
        }
    }

    /// Quotation marks are no obstacle to saying what is missing.
    @Test func aFileWithoutAHeaderIsNamed() {
        let refusal = #expect(throws: FileRefusal.self) {
            try SurveyedFile(InputFile(Array("\"1\",\"a\"\n".utf8), name: "f"), names: SmallFile.names)
        }
        #expect(refusal?.message.contains("no row names the key") == true)
    }
}
