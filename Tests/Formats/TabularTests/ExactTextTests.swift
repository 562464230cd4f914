import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// Where a file says that a cell means exactly its text, it does.
@Suite struct ExactTextTests {
    private func values(_ text: String) throws -> [String] {
        let read = try SampleFileTests.read(InputFile(Array(text.utf8), name: "f"))
        return read.records.flatMap { record in
            [String(decoding: record.key, as: UTF8.self)]
                + record.values.compactMap { value in value.1.text.map { "\(value.0.rawValue)=\($0)" } }
        } + read.rejects.map { "\($0.column ?? "") \($0.rule)" }
    }

    /// Whatever it looks like: a number that was shortened, letters that were lost.
    @Test func quotationMarksThatNothingAsksForCallATextExact() throws {
        #expect(try values("ma_so,ten\n1,\"1.2E+11\"\n") == ["1", "1=1.2E+11"])
        #expect(try values("ma_so,ten\n1,\"Xu?ng m?c\"\n") == ["1", "1=Xu?ng m?c"])
        #expect(throws: FileRefusal.self) { try values("ma_so,ten\n1,Xu?ng m?c\n") }
        // Here they stand around everything.
        #expect(throws: FileRefusal.self) { try values("\"ma_so\",\"ten\"\n\"1\",\"Xu?ng m?c\"\n") }
        #expect(throws: FileRefusal.self) { try values("\"ma_so\",\"ten\"\n\"1\",\"1.2E+11\"\n") }
    }

    @Test func aStringOfJSONIsExact() throws {
        #expect(try values(#"{"ma_so":"=\"1\"","ten":"1.2E+11"}"#) == ["=\"1\"", "1=1.2E+11"])
    }

    @Test func quotationMarksAroundAFractionProveTheDecimalSign() throws {
        #expect(
            try values("ma_so,dien_tich\n1,\"4.567\"\n2,1.250\n") == ["1", "4=4.567", "2", "4=1.25"])
        #expect(
            try values("ma_so;dien_tich\n1;\"4,567\"\n2;1,25\n") == ["1", "4=4.567", "2", "4=1.25"])
        #expect(try values("ma_so;dien_tich\n1;\"4,567\"\n") == ["1", "4=4.567"])
        #expect(try values("ma_so;dien_tich;san_luong\n1;\"4,567\";\n2;;1,250\n").last == "5=1.250")
        #expect(throws: FileRefusal.self) { try values("ma_so,dien_tich\n1,4.567\n") }
    }

    /// With a date as only an own export writes it, a comma between semicolons begins a fraction.
    @Test func semicolonsHaveAnOwnFormToo() throws {
        let text = "ma_so;dien_tich;ngay_cap\n1;4,567;2026-04-03\n2;1e+16;\n"
        #expect(try values(text).filter { $0.hasPrefix("4=") } == ["4=4.567", "4=1e+16"])
    }

    /// It would replace what the file's writer was not shown.
    @Test func aWithheldValueIsNeverAText() throws {
        #expect(try values("ma_so,ten\n1,\"{\"\"withheld\"\":true}\"\n") == ["ten withheld"])
        let text = "ma_so,ngay_cap,dien_tich\n1,2026-04-03,4.567\n2,\"{\"\"withheld\"\":true}\",\n"
        #expect(try values(text) == ["1", "8=2026-04-03", "4=4.567", "ngay_cap withheld"])
    }

    @Test func theFirstRecordIsNoNumberingOfColumns() throws {
        let text = "ma_so,ten,xa,lao_dong\n1,2,3,4\n"
        #expect(try values(text) == ["1", "1=2", "2=3", "3=4"])
        #expect(try values("Mã số,Tên cơ sở,Mã xã,Số lao động\n1,2,3,4\n").isEmpty)
    }

    @Test func listsAreReadFromJSONWithoutDetectionToo() throws {
        let names = SampleFileTests.names
        func elements(_ cell: String) throws -> Value? {
            let file = InputFile(Array("ma_so,nganh\n1,\(cell)\n".utf8), name: "f")
            let records = try FileRecords.exact(TextBlocks(file), .csv, names: names, requiresAll: false)
            guard case let .record(record)? = try records.next()?.outcome else { return nil }
            return record.values.first?.1
        }
        #expect(try elements("\"[\"\"a|b\"\",\"\"\"\"]\"") == .list(["a|b", ""]))
        #expect(try elements("[x]|y") == .list(["[x]", "y"]))
    }
}
