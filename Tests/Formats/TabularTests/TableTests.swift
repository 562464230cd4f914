import Core
import Testing

@testable import Inference
@testable import Tabular

/// No sheet, table or end of a list is dropped without a word, and what a form has besides its records is no record.
@Suite struct TableTests {
    /// The keys, then `!` and the line of each row that is rejected.
    private func rows(_ file: InputFile, _ set: (inout ReadingHints) -> Void = { _ in }) throws -> String {
        var hints = ReadingHints()
        set(&hints)
        let read = try SampleFileTests.read(file, hints)
        let keys = read.records.map { String(decoding: $0.key, as: UTF8.self) }
        return (keys + Set(read.rejects.map(\.line)).sorted().map { "!\($0)" }).joined(separator: " ")
    }

    private func file(_ text: String) -> InputFile { InputFile(Array(text.utf8), name: "f") }

    private func omission(_ file: InputFile, _ set: (inout ReadingHints) -> Void = { _ in }) throws -> FileRefusal? {
        var hints = ReadingHints()
        set(&hints)
        return try SurveyedFile(file, names: SampleFileTests.names, hints).records(requiresAll: false).omission
    }

    @Test(arguments: [
        (
            "signatures-become-records.xlsx", " !9 !10",
            "the header above line 5 (--header), without column STT (--ignore)"
        ),
        ("form-with-a-merged-total.xlsx", " !8", "the header above line 5 (--header), without column STT (--ignore)"),
        ("column-letters-become-a-record.csv", "", "the header above line 3 (--header)"),
        ("names-below-titles-become-a-record.csv", "", "the header above line 3 (--header)"),
        ("title-in-square-brackets.csv", "", "the header above line 3 (--header)"),
        ("json-list-two-levels-deep.json", "", ""),
        ("geojson.json", "", "only the member \"properties\" of each object"),
        ("formula-on-another-sheet.xlsx", "", "only the sheet \"Danh sách\" and not \"Tổng hợp\" (--sheet)"),
    ])
    func theThreeRecordsAreFound(_ name: String, _ rejected: String, _ assumed: String) throws {
        #expect(try rows(SampleFileTests.file(name)) == "CS-0001 CS-0002 CS-0003" + rejected)
        #expect(try SampleFileTests.read(SampleFileTests.file(name)).assumed == assumed)
    }

    @Test(arguments: [
        ("hidden-old-sheet-is-taken.xlsx", "--sheet 'Năm nay' reads the visible sheet, --sheet 'Năm cũ' the hidden"),
        ("a-sheet-for-each-commune.xlsx", "--sheet 'Xã An Lạc' reads one of them"),
        ("second-table-has-a-column-more.csv", "--header 7 reads only the table from here on"),
        ("json-list-cut-off.json", "the whole file again"),
        ("three-columns-too-many.csv", "--ignore dia_chi --ignore dien_thoai --ignore thu_dien_tu leaves"),
    ])
    func aGuessIsRefusedWithTheWayOn(_ name: String, _ remedy: String) {
        let refusal = #expect(throws: FileRefusal.self) { try rows(SampleFileTests.file(name)) }
        #expect(refusal?.remedy?.commandLine.contains(remedy) == true, "\(String(describing: refusal))")
    }

    @Test func theAdviceWorks() throws {
        #expect(try rows(SampleFileTests.file("hidden-old-sheet-is-taken.xlsx")) { $0.sheet = "Năm cũ" } == "CS-0001")
        #expect(try rows(SampleFileTests.file("second-table-has-a-column-more.csv")) { $0.header = 7 } == "CS-0003")
        let decomposed = "Xa\u{303} An La\u{323}c"
        let communes = try SampleFileTests.file("a-sheet-for-each-commune.xlsx")
        #expect(try rows(communes) { $0.sheet = decomposed } == "CS-0001 CS-0002")
    }

    @Test(arguments: [("a b", " 'a b'"), ("l'an", #" 'l'\''an'"#), ("-1", "=-1"), ("Xã", " Xã"), ("','", " ','")])
    func anOptionCanBePasted(_ value: String, _ written: String) {
        let text: OptionText = "\(option: "sheet", value)"
        #expect(text.commandLine == "--sheet" + written && text.form == "sheet=" + value)
    }

    @Test func aFormNamesASeparatorByItsWord() {
        let text: OptionText = "\(option: "lists", "','") \(option: "lists", "';'") \(option: "lists", "'|'")"
        #expect(text.form == "lists=comma lists=semicolon lists=bar")
    }

    @Test func whatIsLeftOutByAGuessIsNamedAndKeepsFromMirroring() throws {
        let pages = try SampleFileTests.file("list-goes-on-in-a-second-sheet.xlsx")
        #expect(try SampleFileTests.read(pages).assumed == "only the sheet \"Trang 1\" and not \"Trang 2\" (--sheet)")
        #expect(try omission(pages)?.remedy?.commandLine.contains("--sheet 'Trang 1'") == true)
        #expect(try omission(pages) { $0.sheet = "Trang 1" } == nil)
        let above = file("CS-1,An\nma_so,ten\nCS-2,Hà\n")
        #expect(try SampleFileTests.read(above).assumed.hasPrefix("without what looks like records above the header"))
        #expect(try omission(above)?.line == 1)
        #expect(try omission(above) { $0.header = 2 } == nil)
        for name in ["workbook.xlsx", "title-rows-above-the-header.csv"] {
            #expect(try omission(SampleFileTests.file(name)) == nil)
        }
    }

    @Test func aLineWithACellTooManyIsRejected() throws {
        #expect(try rows(SampleFileTests.file("comma-in-a-number-shifts-the-cells.csv")) == "CS-0001 CS-0003 !3")
        #expect(try rows(file("ma_so,ten,ghi_chu\n1,An,a,\n2,Điện, nước,,\n3,Hà,,\n")) == "1 3 !3")
    }

    @Test(arguments: [
        ("CS-1,An,4\nTổng cộng,1 cơ sở,4\n", "CS-1 !3"), ("CS-1,An,4\nTotal,1 firm,4\n", "CS-1 !3"),
        ("CS-1,An,4\nCộng xã An Lạc,,4\nCS-2,Hà,5\nTỔNG SỐ: 2,,9\n", "CS-1 CS-2 !3 !5"),
        ("CS-1,An,4\nGIÁM ĐỐC,KẾ TOÁN,\nLê Văn An,Vũ Thị Hà,\n", "CS-1 !3 !4"),
        ("CS-1,An,4\n\"An Lạc, ngày 3 tháng 2 năm 2026\",x,\n", "CS-1 !3"),
        ("CS-1,An,4\n,,\nTRƯỞNG THÔN,BÍ THƯ,\nCS-2,Hà,5\n", "CS-1 CS-2 !4"),
        ("An Lạc,An,4\nNgười lập biểu,Chủ tịch,\n", "An Lạc !3"),
        ("-1,-2,-3\nCS-1,An,4\n", "CS-1"), ("1,2,3\nCS-1,An,4\n", "CS-1"), ("(1),(2),(3)=(1)+(2)\n7,An,4\n", "7"),
        ("ma_so,ten,lao_dong\nA,B,C\nCS-1,An,4\n", "CS-1"),
        ("A,B,1\nCS-1,An,4\nMÃ SỐ,TÊN CƠ SỞ,SỐ LAO ĐỘNG\nA,B,1\nCS-2,Hà,5\n", "CS-1 CS-2 !4 !5"),
        ("CS-1,An,4\nCộng trang 1,Toàn xã,4\n", "CS-1 !3"), ("CS-1,An,4\nNgười lập,Lê An,0912\n", "CS-1 !3"),
        // Records that look like those.
        ("1,2,3\n2,An,4\n", "1 2"), ("CS-1,An,4\nCONG,Cổng,5\n", "CS-1 CONG"),
        ("An Lạc,a,4\nCộng Hòa,b,5\nTổng công ty A,c,6\nGiám đốc,d,1\n", "An Lạc Cộng Hòa Tổng công ty A Giám đốc"),
        ("CS-1,An,4\nTổng số 1,Lê,4\n", "CS-1 Tổng số 1"), ("GD,An,1\nKế toán,Hà,2\n", "GD Kế toán"),
        ("CS-1,An,4\nNguồn 1,Giếng,7\n", "CS-1 Nguồn 1"),
        ("Thủ quỹ,a,1\nNgười lập lịch,b,2\n", "Thủ quỹ Người lập lịch"),
        ("CS-1,An,4\nQĐ 2,Cấp ngày 3 tháng 2 năm 2026,\n", "CS-1 QĐ 2"),
        ("CS-1,An,4\nNgười lập biểu,,\nCS 2,Hà,5\n", "CS-1 CS 2 !3"),
        ("CS-1,An,4\n,,\nCS 2,Tổng cộng,5\n", "CS-1 CS 2"),
    ])
    func recordsAreToldFromTheRestOfAForm(_ text: String, _ expected: String) throws {
        #expect(try rows(file("Mã số,Tên cơ sở,Số lao động\n" + text)) == expected)
    }

    @Test(arguments: [
        ("ma_so,lao_dong\nA,1\nA0111,5\n", "A A0111"), ("ma_so,lao_dong\n1,2\nCS-2,5\n", "1 CS-2"),
        ("ma_so\tlao_dong\nA\t1\nA0111\t5\n", "A0111 !2"), ("ma_so,lao_dong\nA,1\n0111,5\n", "0111 !2"),
        ("ma_so,lao_dong\n(1),(2)\nCS-2,5\n", "CS-2"),
        ("ma_so,hoat_dong\nCộng,true\nTổng số,false\nTổng số 1,true\n", "Cộng Tổng số Tổng số 1"),
        ("ma_so,hoat_dong\nCS-1,true\nTổng số\n", "CS-1 !3"),
        ("ma_so,lao_dong\nCS-1,4\nCộng,4\nCS-2,5\n", "CS-1 CS-2 !3"),
        ("ma_so,lao_dong\nCS-1,4\nTổng số 1,4\n", "CS-1 !3"),
        ("ma_so,xa\nCS-1,00101\nCS-2,00102\nTổng cộng,2 xã\n", "CS-1 CS-2 !4"),
        ("ma_so,ten\n1,An,\n2,Hà\n3,Lê,\n", "1 2 3"),
    ])
    func belowTheNamesOfFieldsNoRowIsLost(_ text: String, _ expected: String) throws {
        #expect(try rows(file(text)) == expected)
        #expect(try rows(file(text)) { $0.header = 1 } == expected)
    }

    /// Somebody has added these rows to an export, with or without a column that only an export writes so.
    @Test(arguments: [
        "Tổng cộng,2 cơ sở,9", "Tổng cộng,3 cơ sở,40", "Tổng cộng,Toàn xã,9", "Tổng cộng,x,9", "Total,,9", "Total,,10",
        "Tổng số: 2,,9", "Tổng số 2,,9", "Tổng số 2,2 cơ sở,9", "NGƯỜI LẬP BIỂU,GIÁM ĐỐC,",
    ])
    func aRowAddedToAnExportIsRejected(_ row: String) throws {
        #expect(try rows(file("ma_so,ten,lao_dong\nCS-1,An,4\nCS-2,Hà,5\n\(row)\n")) == "CS-1 CS-2 !4")
        let marked = "ma_so,ten,lao_dong,hoat_dong\nCS-1,An,4,true\nCS-2,Hà,5,false\n"
        #expect(try rows(file(marked + "\(row),\n")) == "CS-1 CS-2 !4")
    }

    @Test func aSubtotalBetweenValuesLikeThoseOfAnExportIsRejected() throws {
        let text = "ma_so,lao_dong,hoat_dong\nCS-1,4,true\nCộng xã An Lạc,4,\nCS-2,5,false\n"
        #expect(try rows(file(text)) == "CS-1 CS-2 !3")
    }

    @Test func aCaptionInACellDoesNotEndTheTable() throws {
        let rest = (2...7).map { "QĐ \($0),Xác nhận của xã\n" }.joined()
        #expect(try rows(file("Mã số,ten\nQĐ 1,\"a\nb\"\n" + rest)) == "QĐ 1 QĐ 2 QĐ 3 QĐ 4 QĐ 5 QĐ 6 QĐ 7")
        #expect(try rows(file("Mã số,ten\nQĐ 1,a\n\n" + rest)) == "QĐ 1 QĐ 6 QĐ 7 !4 !5 !6 !7")
    }

    @Test func formattedNumbersAreSortedAsTheyAreShown() throws {
        func text(_ text: String) -> String { #"<c t="inlineStr"><is><t>\#(text)</t></is></c>"# }
        func number(_ number: Int, _ style: Int) -> String { #"<c s="\#(style)"><v>\#(number)</v></c>"# }
        let cells: [[String]] = [
            ["STT", "Mã số", "Tên cơ sở", "Số lao động"].map(text), (1...4).map { number($0, 1) },
            [number(1, 2), number(7, 3), text("An")], [number(2, 2), number(8, 3), text("Hà")],
            ["", "Giám đốc", "Nguyễn A"].map(text),
        ]
        let sheet = cells.map { "<row>\($0.joined())</row>" }.joined()
        let workbook = try HandmadeWorkbook(sheet, formats: ["General", #"\(0\)"#, #"0\."#, #""CS-"0000"#]).container()
        #expect(try rows(InputFile(workbook, name: "f.xlsx")) == "CS-0007 CS-0008 !5")
    }

    @Test(arguments: ["ten,ma_so\nHà,CS-2", "ma_so,ghi_chu\nCS-2,x", "STT,Mã số,Tên cơ sở\n1,CS-2,Hà"])
    func aSecondTableWithOtherColumnsIsRefused(_ table: String) {
        let first = "ma_so,ten\n" + (1...40).map { "A-\($0),An\n" }.joined()
        let refusal = #expect(throws: FileRefusal.self) { try rows(file(first + table)) }
        #expect(refusal?.line == 42)
    }

    @Test(arguments: [
        #"{"data":[{"ma_so":"1"},{"ma_so":"2"}],"links":[{"rel":"next"}],"sort":{"ma_so":"asc"}}"#,
        #"{"links":[{"rel":"self"}],"a":{"b":{"rows":[{"ma_so":"1"},{"ma_so":"2"}]},"n":2}}"#,
        #"{"1": {"ma_so":"1"}, "2": {"ma_so":"2"}}"#, #"{"ok":true,"data":{"1":{"ma_so":"1"},"2":{"ma_so":"2"}}}"#,
        #"[{"id":7,"attributes":{"ma_so":"1"}},{"id":8,"attributes":{"ma_so":"2"}}]"#,
    ])
    func aListIsFoundAndMustBeWhole(_ text: String) throws {
        #expect(try rows(file(text)) == "1 2")
        let bytes = Array(text.utf8)
        for count in 1..<bytes.count {
            #expect(throws: FileRefusal.self, "\(count)") { try rows(InputFile(Array(bytes[..<count]), name: "f")) }
        }
    }

    @Test func aCommentAboveJSONIsNamedByItsLine() throws {
        let lines = Array("// 2026\n{\"ma_so\":\"1\",\"ten\":\"An\"}\n".utf8)
        #expect(try rows(InputFile(lines, name: "f.jsonl")) == "1 !1")
    }

    @Test func aSecondListDeepInTheFileIsRefused() {
        #expect(SmallFile.read(#"{"a":{"l":[{"ma_so":"1"}]},"b":{"l":[{"ma_so":"2"}]}}"#) == "refused")
        #expect(SmallFile.read(#"{"a":{"1":{"ma_so":"1"}},"b":{"2":{"ma_so":"2"}}}"#) == "refused")
    }
}
