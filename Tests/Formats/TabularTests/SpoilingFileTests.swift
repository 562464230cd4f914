import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// A row or a value that would spoil stored data is refused.
@Suite struct SpoilingFileTests {
    @Test(arguments: [
        ("A,An,1\nB,Hà\nC,Lê,3\n", "A An 1; !; C Lê 3"), ("A,An,1\nB,Hà\n", "A An 1; !"),
        ("A,An\nB,Hà\nC,Lê,3\nD\n", "A An _; B Hà _; C Lê 3; !"),
    ])
    func aLineThatIsShorterThanMostIsRejected(_ rows: String, _ values: String) throws {
        #expect(try FileRun("ma,ten,so\n" + rows, .dataset()).values == values)
    }

    @Test func aLineNeedsNoCellsForColumnsWithoutNameOrValue() throws {
        #expect(try FileRun("ma,ten,,\nA,An,,\nB,Ba,,\nC,Cả\n", .dataset()).values == "A An; B Ba; C Cả")
    }

    @Test func anExportWithAShortCodeImportsAgain() throws {
        #expect(try FileRun(#"{"ma":"A","cccd":"99000000011"}"#, .dataset()).values == "A 99000000011")
        #expect(try FileRun(#"{"ma":"A","cccd":99000000011}"#, .dataset()).values == "refused")
    }

    @Test(arguments: [
        "Ghi chú,Mã,Họ tên,Lương,Phụ cấp\n,NV01,An,thỏa thuận,thỏa thuận\nmới,NV02,Bình,120,480\nmới,NV03,Chi,130,500\n",
        "Huyện,Xã,Số hộ,Số khẩu\n,Xã A,1950,2010\nYên Thế,Xã B,120,480\nTân Yên,Xã C,130,500\n",
    ])
    func aFirstRecordWithoutItsFirstCellIsNoTitle(_ text: String) throws {
        let run = try FileRun(text, .inferred)
        #expect(run.values == "refused" || run.values.contains(/NV01|Xã A/))
    }

    @Test func numbersThatHaveLostTheirZerosNeedAnOption() throws {
        let text = "ma,cccd\nA,99000000011\nB,99000000012\n"
        let refused = try FileRun(text, .dataset())
        #expect(refused.values == "refused" && refused.says("--digits cccd=12"))
        #expect(try FileRun(text, .dataset(), [("digits", "cccd=12")]).values == "A 099000000011; B 099000000012")
        #expect(try FileRun(text, .dataset(), [("digits", "cccd=1")]).values == "A 99000000011; B 99000000012")
        let inferred = try FileRun(text, .inferred)
        #expect(inferred.says("the import will ask for --digits"))
    }

    @Test func titlesThatAreTypedOverRowsAreNoRecords() throws {
        let titles = ",Đơn vị,Đã thu,Quý 3 năm\n,đo,2 quý,2026 so với\n,,năm,quý 3 năm\n,,2026,2025 (%)\n\n"
        let run = try FileRun(titles + "Lúa,Tấn,812.34,104.2468\nNgô,Tấn,909.47,105.6168\nSắn,Tấn,1.5,1.5\n", .inferred)
        #expect(run.values == "Lúa Tấn 812.34 104.2468; Ngô Tấn 909.47 105.6168; Sắn Tấn 1.5 1.5")
    }

    @Test(arguments: ["^", "~", "¦", "│", "\u{1F}"])
    func anyCharacterSeparates(_ sign: String) throws {
        let text = "ma^ten^so\nA^Một, Hai^1\nB^\"Ba─°\"^2\nC^Bốn─°^3\nD^Năm^4\n".replacing("^", with: sign)
        for target in [FileRun.Target.dataset(), .inferred] {
            #expect(try FileRun(text, target).says("the separator \(sign.showingHidden)"))
            let run = try FileRun(text, target, [("separator", sign.showingHidden)])
            #expect(run.values == "A Một, Hai 1; B Ba─° 2; C Bốn─° 3; D Năm 4")
        }
    }

    @Test(arguments: 1...12)
    func aSeparatorOfSeveralBytesMayCrossBlocks(_ blockBytes: Int) throws {
        let file = InputFile(Array("\"a│\"│─b│\n│\"c\"│d".utf8), name: "f")
        let reader = CSVRows(TextBlocks(file, blockBytes: blockBytes), separator: "│")
        var (row, texts) = (FileRow(), [[String]]())
        while try reader.next(&row) { texts.append(row.cells.map(row.text)) }
        #expect(texts == [["a│", "─b", ""], ["", "c", "d"]])
    }

    @Test func aTimeThatASpreadsheetHasRoundedIsNoEdit() throws {
        let (secret, field) = (VersionKey([1]), FieldID(1))
        let version = secret.version(of: [0x61], [(field, .timestamp(3_456))], fields: FieldMask([field]))
        let shown = try #require(ShownRow(version, of: [0x61], fields: [field], secret: secret))
        #expect([3_450, 3_456, 3_460].allSatisfy { shown.had(.timestamp($0), in: field) })
        #expect(![3_000, 3_457, 3_470].contains { shown.had(.timestamp($0), in: field) })
    }
}
