import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// Keys that are made of several columns, and keys that are found by their title.
@Suite struct JoinedKeyTests {
    private func read(_ text: String, _ columns: String...) -> String {
        SmallFile.read(text) { $0.keyColumns = columns }
    }

    private func surveyed(_ text: String, _ columns: [String]) throws(FileRefusal) -> SurveyedFile {
        var hints = ReadingHints()
        hints.keyColumns = columns
        return try SurveyedFile(InputFile(Array(text.utf8), name: "f"), names: SmallFile.names, hints)
    }

    @Test func differentPartsGiveDifferentKeys() {
        var texts: [[UInt8]] = [[]]
        for _ in 0..<3 { texts = [[]] + texts.flatMap { text in "a~-".utf8.map { text + [$0] } } }
        texts.removeFirst()
        var keys: Set<[UInt8]> = []
        for a in texts { for b in texts { for c in texts { keys.insert(KeyJoining.joined([a, b, c])) } } }
        #expect(keys.count == 39 * 39 * 39)
    }

    @Test func partsAreNamedByTitleNameOrHeadingAndRemainFields() {
        let file = "DANH SÁCH\nNăm,Xã,Tên\n2025,07,a~b\n2026,07,c\n"
        #expect(read(file, "xa", "nam") == "07~2025 2=07 1=a~b, 07~2026 2=07 1=c")
        #expect(read(file, "Năm", "Tên") == "2025~a~~-b 2=07 1=a~b, 2026~c 2=07 1=c")
        #expect(read("Xã,Tên\n07,a~b\n", "ten") == "a~b 2=07 1=a~b")
        #expect(read("ma_so,Tên\n1,a\n", "ma_so", "ten") == "1~a 1=a")
        #expect(
            SmallFile.read("Xã,Tên\n07,a\n") { ($0.keyColumns, $0.ignored) = (["xa", "ten"], ["Xã"]) } == "07~a 1=a")
        #expect(SmallFile.read("7,a\n") { ($0.keyColumns, $0.columns) = (["ten", "so"], ["so", "ten"]) } == "a~7 1=a")
        #expect(SmallFile.read("so,ten\n7,a\n") { ($0.keyColumns, $0.digits.all) = (["so", "ten"], 3) } == "007~a 1=a")
    }

    @Test(arguments: [
        "Năm;Số lao động;Vốn\n2026;12.500;1,5\n", "nam,lao_dong,von\n 2026 ,12500,1.50\n",
        #"{"nam": 2026, "lao_dong": 1.25e4, "von": 1.5}"#,
        #"{"data": [{"Năm": "2026", "lao_dong": "12500", "von": "1.5"}]}"#,
    ])
    func theNotationDoesNotChangeTheKey(_ file: String) throws {
        #expect(read(file, "Năm", "lao_dong", "von") == "2026~12500~1.500 3=12500 6=1.500")
        let keys = try surveyed(file, ["Năm", "lao_dong", "von"]).keys
        #expect(keys.count == 1 && keys.contains(Array("2026~12500~1.500".utf8)))
    }

    @Test(arguments: [(["xa", "ten"], "07687~a~~-b"), (["ten", "xa"], "~~-a~07687")])
    func aPartThatIsShorterThanTheStoredOnesIsRefused(_ columns: [String], _ stored: String) throws {
        var (hints, digits) = (ReadingHints(), CodeDigits())
        (hints.keyColumns, digits.parts) = (columns, KeyDigits(of: [Array(stored.utf8)]).parts)
        #expect(digits.parts == columns.map { $0 == "xa" ? 5 : 0 })
        let file = InputFile(Array("xa,ten\n7687,a\n".utf8), name: "f")
        #expect(throws: FileRefusal.self) { try SurveyedFile(file, names: SmallFile.names, hints, codeDigits: digits) }
        hints.digits.columns["xa"] = 5
        let keys = try SurveyedFile(file, names: SmallFile.names, hints, codeDigits: digits).keys
        #expect(keys.contains(Array((columns[0] == "xa" ? "07687~a" : "a~07687").utf8)))
        #expect(KeyDigits(of: [Array("10~2026".utf8)]).parts == [0, 0])
    }

    @Test func aWorkbookGivesTheSameKeys() throws {
        var hints = ReadingHints()
        hints.keyColumns = ["ma_so", "ngay_cap", "lao_dong", "von"]
        let keys = try ["workbook.xlsx", "excel-vietnamese-csv-utf-8.csv", "co-so.jsonl"].map { name in
            let read = try SampleFileTests.read(SampleFileTests.file(name), hints)
            return read.records.map { String(decoding: $0.key, as: UTF8.self) }
        }
        #expect(keys.allSatisfy { $0 == keys[0] && !$0.isEmpty }, "\(keys)")
    }

    @Test func emptyPartsRepeatedKeysAndTotalsAreRejected() {
        let file =
            "Xã,Năm,Số lao động\n07,2025,1\n07,,2\n,2025,3\n07,2025,4\n07,2026,5\nXã,Năm,Số lao động\nTổng,x,15\n"
        let rejects = "!missingKey, !missingKey, !duplicateKey, !missingKey, !missingKey"
        #expect(read(file, "xa", "Năm") == "07~2025 2=07 3=1, 07~2026 2=07 3=5, " + rejects)
        let long = String(repeating: "1", count: Limits.recordKeyBytes / 2)
        #expect(read("a,b\nx\(long),x\(long)\n", "a", "b") == "!keyTooLong")
    }

    @Test(arguments: [
        ("ma_so,xa,ten\n1,07,a\n", ["xa", "ten"], "--ignore ma_so"), ("xa,ten\n07,a\n", ["xa", "nam"], "headings"),
        ("xa,ten\n07,a\n", ["xa", "Xã"], "once"), ("xa,ten\n07,a\n", ["nam", "xa"], "--columns COLUMN,COLUMN"),
        ("xa,so\n07,1.2E+11\n", ["xa", "so"], "as text"), ("xa,so\n7687.0,a\n", ["xa", "so"], "as text"),
        ("xa,so\n07,7687.0\n", ["xa", "so"], "as text"),
    ])
    func aRefusalNamesTheWayOn(_ file: String, _ columns: [String], _ remedy: String) {
        let refusal = #expect(throws: FileRefusal.self) { try surveyed(file, columns) }
        #expect(refusal?.remedy?.commandLine.contains(remedy) == true, "\(String(describing: refusal))")
    }

    @Test func aMirrorKeepsWhatOnlyAGuessCallsNoRecord() throws {
        #expect(try surveyed("Xã,Tên\n(1),(2)\n07,a\n", ["xa", "ten"]).keys.contains(Array("(1)~(2)".utf8)))
        #expect(try surveyed("xa,ten,so\n07,\"a,1\n08,b\",2\n", ["xa", "so"]).keys.contains(Array("07~1".utf8)))
        #expect(try surveyed("Xã,Tên\n(1),(2)\n", ["xa", "ten"]).keys.count == 0)
    }

    @Test func anInterruptedImportKeepsTheColumns() {
        var hints = ReadingHints()
        hints.keyColumns = ["Tên, địa chỉ", "xa"]
        #expect(ReadingHints(hints.document) == hints)
    }

    // MARK: Titles

    private func titled(_ title: String) -> ColumnNames {
        ColumnNames(schema: SmallFile.names.schema, keyName: "ma_so", keyTitle: title)
    }

    @Test func theKeyIsFoundByItsTitleAlsoInASecondTable() {
        let names = titled("Số giấy phép")
        #expect(["SO GIAY PHEP", "Số giấy phép", "ma_so"].allSatisfy { names.target(of: $0) == .key })
        #expect(names.target(of: "Sổ giấy phép") == .unknown && titled("Tên").isAmbiguous("Tên"))
        let file = InputFile(Array("Số giấy phép,Tên\nA1,a\n\nSố giấy phép,Xã\nA2,07\n".utf8), name: "f")
        #expect(throws: FileRefusal.self) { try SurveyedFile(file, names: names) }
    }

    @Test(
        arguments: [
            (nil, "Số giấy phép", "ma_so Tên"), ("Số giấy phép", "Số giấy phép", "Số giấy phép Tên"),
            ("Tên", "Tên", "ma_so ten"), (nil, "Tên", "ma_so Tên"),
        ] as [(String?, String, String)])
    func anExportedWorkbookComesBack(_ then: String?, _ now: String, _ header: String) throws {
        let fields = SmallFile.names.schema.fields
        let columns = RecordColumns(keyName: "ma_so", fields: [fields[0]])
        var source = WorkbookTests.source(fields)
        source.keyTitle = then
        #expect(source.header(columns).joined(separator: " ") == header)
        let bytes = try RecordTextTests.written(.workbook(source), columns, [])
        let reading = try SurveyedFile(InputFile(bytes, name: "f"), names: titled(now)).reading
        #expect(reading.columns.map(\.target) == [.key, .field(fields[0])])
    }
}
