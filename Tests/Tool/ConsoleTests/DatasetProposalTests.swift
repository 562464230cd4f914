import Core
import Records
import Testing

@testable import Inference
@testable import Tabular

/// What is proposed for the files that people bring.
@Suite struct DatasetProposalTests {
    /// The column `v` beside a key: its kind, its values as they are stored, and the options of the import.
    @Test(arguments: [
        (["00004", "12"], "string 00004;12"), (["101", "102(TROY)"], "string 101;102(TROY)"),
        (["12345678901234567890", "1"], "string 12345678901234567890;1"), (["+84912", "5"], "string +84912;5"),
        (["912 345 678", "913 000 111"], "string 912 345 678;913 000 111"), (["12E3", "5"], "string 12E3;5"),
        (["12", "NA", "-3"], "int64 12;;-3"), (["12", "đang cập nhật"], "int64 12; --null v=đang cập nhật"),
        (["3.359,80", "7,25"], "decimal 3359.80;7.25 --decimal v=comma"), (["21.0001", "3.5"], "double 21.0001;3.5"),
        (["1.250", "2.375"], "string 1.250;2.375"), (["2.5", "500.000"], "string 2.5;500.000"),
        (["1.1", "1.10"], "string 1.1;1.10"), (["1,2", "1,30"], "string 1,2;1,30"),
        (["1.25", "1.10"], "decimal 1.25;1.10"),
        (["1.5", "2,5"], "string 1.5;2,5"), (["500.000", "20.000"], "int64 500000;20000 --decimal v=comma"),
        (["25/12/1980", "3/4/1980"], "date 1980-12-25;1980-04-03"),
        (["3/4/1980", "5/6/1981"], "string 3/4/1980;5/6/1981"),
        (["03/04/1980", "05/06/1981"], "date 1980-04-03;1981-06-05 --dates v=dmy"),
        (["25/12/1980", "1954"], "string 25/12/1980;1954"), (["15/03/54", "20/04/25"], "string 15/03/54;20/04/25"),
        (["A00, A01", "D01"], "list A00|A01;D01 --lists v=comma"),
        (["12 Lê Lợi, Huế", "Số 3, Vinh"], "string 12 Lê Lợi, Huế;Số 3, Vinh"),
        (["Có", "Không"], "bool true;false"), (["Có", "Dừng"], "string Có;Dừng"), (["F", "F"], "string F;F"),
    ])
    func aColumnGetsAKindThatKeepsItsValues(_ cells: [String], _ expected: String) throws {
        let file = try InferredFile(text: "ma\tv\n" + cells.enumerated().map { "K\($0)\t\($1)\n" }.joined())
        let values = file.records.map { $0.values[0].1.text ?? "" }.joined(separator: ";")
        let words = [file.proposal.fields[0].kind.name, values] + file.proposal.options.arguments
        #expect(words.joined(separator: " ") == expected)
    }

    /// The key, the fields, the options, and the number of records.
    @Test(arguments: [
        ("STT,Số giấy phép,Tên\n1,GP-1,An\n2,GP-2,An\n", "so_giay_phep: ten --ignore STT 2"),
        (
            "TT,Xã,Năm,Dân số\n1,An,2024,51\n2,An,2025,52\n3,Hòa,2024,53\n",
            "key: xa nam dan_so --key-from xa,nam --ignore TT 3"
        ),
        ("Xã\nAn\nHòa\n", "key: xa --key-from xa 2"),
        ("UBND xã,,Quốc hiệu\nDANH SÁCH\n\nMã,Tên,Số tiền\nA1,An,5\nA2,Bình,7\n", "ma: ten so_tien 2"),
        (
            "Mã,Dân số,,Ghi chú\n,Nam,Nữ,\nA1,4,5,a\n",
            "ma: dan_so_nam dan_so_nu ghi_chu 1"
        ),
        (
            "Mã,A,,,\n,B,,C,\n,D,E,F,G\nK1,4,6,5,9\n",
            "ma: a_b_d a_b_e a_c_f a_c_g 1"
        ),
        (
            "Mã,Tên,Tên,,In\nA1,a,b,c,d\n",
            "ma: ten ten_2 column_4 column_in --header 1 --columns ma,ten,ten_2,column_4,column_in 1"
        ),
        ("Mã;Họ, tên\nA1;Lê, An\n", "ma: ho_ten 1"),
        (",name,city\n0,An,Hue\n1,Binh,Hue\n2,Cuc,Vinh\n", "name: city --ignore  3"),
        (#"{"name":"x","features":[{"properties":{"name":"a","n":1}}]}"#, "name: n 1"),
        (
            "BC\nTT,Mã,A,,,\n,,B,,C,\n,,D,,D,\n,,E,F,E,F\n,,(m),(m),(m),(m)\n(1),(2),(3),(4),(5),(6)\n1,K1,5,6,7,9\n",
            "ma: a_b_d_e_m a_b_d_f_m a_c_d_e_m a_c_d_f_m --ignore TT 1"
        ),
        ("A1,An,5\nA2,An,7\n", "column_1: column_2 column_3 --columns column_1,column_2,column_3 2"),
        (
            #"{"links":[{"rel":"a"}],"d":{"rows":[{"Id":7,"x":{"y":1},"n":"a"},{"Id":8,"n":"a"}]}}"#,
            "id: n --ignore x 2"
        ),
        (#"{"A1":{"ma":"A1","n":1},"A2":{"ma":"A2","n":1}}"#, "ma: n 2"),
    ])
    func theTableAndItsKeyAreFound(_ text: String, _ expected: String) throws {
        let file = try InferredFile(text: text)
        let words = [file.proposal.keyName + ":"] + file.proposal.fields.map(\.name) + file.proposal.options.arguments
        #expect((words + ["\(file.records.count)"]).joined(separator: " ") == expected)
        #expect(file.proposal.rejected == [])
    }

    @Test(arguments: [
        ("DonGia", ["440", "2350000"], ValueKind.int64), ("DonGia", ["-3", ""], .int64),
        ("MaXa", ["71", "9"], .string), ("v", ["007", "12"], .string), ("v", ["2400123456", "2400123457"], .string),
        ("group_key_2", ["213", "24"], .string),
    ])
    func digitsAreJudgedAlikeInJSONAndCSV(_ title: String, _ cells: [String], _ kind: ValueKind) throws {
        let csv: String = "ma,\(title)\n" + cells.enumerated().map { "K\($0),\($1)\n" }.joined()
        let json: String = cells.enumerated().map { #"{"ma":"K\#($0)","\#(title)":"\#($1)"}"# + "\n" }.joined()
        for text in [csv, json] {
            let file = try InferredFile(text: text)
            #expect(file.proposal.fields.map(\.kind) == [kind])
            #expect(file.records.map { $0.values[0].1.text ?? "" } == cells)
        }
    }

    @Test func zerosAtTheEndAreDroppedOnlyWhereTheySayNothing() throws {
        #expect(try InferredFile(text: "ma,v\nA,2.0\nB,1.25\n").proposal.fields.map(\.kind) == [.double])
        var options = ReadingHints()
        options.decimal.columns["v"] = .point
        #expect(try InferredFile(text: "ma,v\nA,2.50\nB,1.2\n", options).proposal.fields.map(\.kind) == [.double])
    }

    @Test(arguments: [true, false], ["_id", "id"])
    func theRecordsOfCKANAreFoundBesideItsFields(_ areFieldsFirst: Bool, _ id: String) throws {
        let fields = #""fields": [{"id": "ma", "type": "text"}, {"id": "ten", "type": "text"}]"#
        let rows = (1...5).map { #"{"\#(id)": \#($0), "ma": "X\#($0)", "ten": "An"}"# }
        let records = #""records": [\#(rows.joined(separator: ", "))]"#
        let lists = (areFieldsFirst ? [fields, records] : [records, fields]).joined(separator: ", ")
        let file = try InferredFile(text: #"{"success": true, "result": {\#(lists), "total": 5}}"#)
        #expect(file.records.count == 5)
    }

    @Test func aTotalThatBecomesARecordIsNamed() throws {
        let text = "Tên xã,Số hộ,Số khẩu\nXã A,10,41\nXã B,20,83\nXã C,35,120\nXã D,17,60\n"
        #expect(try InferredFile(text: text).proposal.doubts == [])
        let doubts = try InferredFile(text: text + "Toàn tỉnh,82,304\n").proposal.doubts
        #expect(doubts == ["line 6 as a record although it looks like a total or a heading"])
    }

    @Test func anImportWithoutTheColumnsOfAJoinedKeyAsksForThem() throws {
        let text = "TT,Xã,Năm,Dân số\n1,An,2024,51\n2,An,2025,52\n3,Hòa,2024,53\n"
        let names = try InferredFile(text: text).proposal.names
        let refusal = #expect(throws: FileRefusal.self) {
            try SurveyedFile(InputFile(Array(text.utf8), name: "f"), names: names)
        }
        #expect(refusal?.remedy?.commandLine.hasPrefix("--key-from") == true)
    }

    @Test func totalsAndSignaturesAreNamedAndSpoilNoKind() throws {
        let file = try InferredFile(
            text: "STT;Mã;Tên;Số tiền\n1;A1;An;5\n2;A2;Bình;7\n;Tổng cộng;;12\n;;;Người lập biểu\n")
        #expect(file.proposal.fields.map(\.kind) == [.string, .int64])
        #expect(file.records.count == 2)
        #expect(file.proposal.rejected.flatMap(\.lines) == [4, 5])
    }

    @Test func aRowThatOnlyLooksLikeATotalKeepsItsZeros() throws {
        let file = try InferredFile(text: "Mã,Tên,Số\nA1,An,5\nA2,Tổng,007\nA3,Cúc,6\n")
        #expect(file.records.map { $0.values[1].1 } == [.string("5"), .string("007"), .string("6")])
    }

    @Test func linesThatNothingTellsApartAreNamed() throws {
        let file = try InferredFile(text: "STT,Xã,Tên\n1,An,a\n2,An,b\n3,An,a\n")
        #expect(file.proposal.rejected.map(\.rule) == [.duplicateKey])
        #expect(file.proposal.rejected.flatMap(\.lines) == [4])
    }

    @Test func anUpperTableWithFewerColumnsIsRead() throws {
        let file = try InferredFile(text: "Mã,Tên,\nA1,An,\n,,\nMã,Tên,Tuổi\nA2,Bình,7\n")
        #expect(file.records.map(\.line) == [2, 5])
    }

    @Test func theCallerChoosesKeyAndNotation() throws {
        var options = ReadingHints()
        (options.keyColumns, options.decimal.columns) = (["Tên"], ["Diện tích": .comma])
        let file = try InferredFile(text: "Mã;Tên;Diện tích\nA1;An;1.250\n", options)
        #expect(file.proposal.keyTitle == "Tên")
        #expect(file.records.first?.values.last?.1 == .int64(1250))
        options.keyColumns = ["Tuổi"]
        #expect(throws: FileRefusal.self) { try InferredFile(text: "Mã;Tên\nA1;An\n", options) }
    }

    @Test func peopleArePersonalAndTheirValuesAreInNoComment() throws {
        let file = try InferredFile(
            text: "Số CCCD,Ai,Ngày sinh,Liên lạc,Xã\n001080000001,Lê Văn An,3/4/1980,0912345678,An Lạc\n")
        #expect(file.keySensitivity == .personal)
        #expect(file.proposal.fields.map(\.sensitivity) == [.personal, .personal, .personal, .personal])
        #expect(!file.yaml.contains("1980") && !file.yaml.contains("0912"))
    }

    /// The key's columns, and whether they are personal.
    @Test(arguments: [
        (
            "Họ tên,Ngày sinh,Lớp,Bàn\nLê An,31/12/1980,A,x1\nLê An,30/12/1980,A,x2\nVũ Ba,30/12/1980,B,x1\n",
            "lop,ban", true
        ),
        ("Họ tên,Lớp,Bàn\nLê An,A,x1\nLê Ba,A,x2\nVũ Ba,B,x1\n", "lop,ban", true),
        ("Số CCCD,Mã hồ sơ\n001080000001,H1\n001080000002,H2\n", "ma_ho_so", false),
        ("Họ tên,Lớp,Số tiền\nLê An,A,5\nLê Ba,A,70\n", "ho_ten", true),
        (
            "Họ tên,Ngày sinh,Số tiền\nLê An,31/12/1980,5\nLê An,30/12/1980,70\nVũ Ba,30/12/1980,9\n",
            "ho_ten,ngay_sinh", true
        ),
    ])
    func aKeyIsPersonalOnlyWithAWarning(_ text: String, _ key: String, _ isPersonal: Bool) throws {
        let file = try InferredFile(text: text)
        let parts = file.proposal.options.keyColumns
        #expect((parts.isEmpty ? file.proposal.keyName : parts.joined(separator: ",")) == key)
        #expect(file.proposal.warnings.contains { $0.contains("personal") } == isPersonal)
        #expect(file.yaml.contains("Whoever sees a record") == isPersonal)
        #expect(file.keySensitivity == (isPersonal ? .personal : .internal))
    }

    @Test(arguments: [
        ("Mã xã", "4", "10234", ValueKind.string), ("Nơi", "7687", "07210", .string), ("Xã", "7687", "17210", .string),
        ("Nơi", "7687", "17210", .int64),
    ])
    func lostZerosAreMentioned(_ title: String, _ first: String, _ second: String, _ kind: ValueKind) throws {
        let file = try InferredFile(text: "Mã,\(title),Năm\nA1,\(first),2025\nA2,\(second),2026\n")
        #expect(file.proposal.fields.map(\.kind) == [kind, .int64])
        #expect(file.yaml.contains("--digits \(file.proposal.fields[0].name)=5") && !file.yaml.contains("--digits nam"))
        #expect(file.proposal.warnings.count { $0.contains("will ask for --digits") } == (second == "07210" ? 1 : 0))
        let keyed = try InferredFile(text: "\(title),Tên\n7687,a\n07210,a\n").proposal
        #expect(keyed.warnings.count { $0.contains("will ask for --digits") } == 1)
    }

    @Test func aWordForNoNumberStaysInATextColumn() throws {
        let file = try InferredFile(text: "Mã,Số tiền,Ghi chú\nA1,5,tốt\nA2,Không có,Không có\n")
        #expect(
            file.records.map { $0.values.map(\.1) } == [[.int64(5), .string("tốt")], [.null, .string("Không có")]])
    }

    @Test func controlCharactersOfAMemberAreEscapedInTheOptions() throws {
        let file = try InferredFile(text: #"[{"id":"A1","n":1,"a\u001b[2J\nb":{"y":1}}]"#)
        #expect(file.proposal.options.arguments == ["--ignore", #"a\u{1B}[2J\nb"#])
        #expect(file.records.count == 1)
    }

    @Test(arguments: [
        ("Mã thẻ", "1234567890123460000", "123", ValueKind.string), ("Thẻ", "1234567890123460000", "00123", .string),
        ("Thẻ", "1234567890123460000", "12345678901234567891", .string), ("Vốn", "1234567890123460000", "123", .double),
    ])
    func roundedCodesOfAWorkbookAreNoNumbers(_ title: String, _ rounded: String, _ text: String, _ kind: ValueKind) {
        var column = ColumnProfile()
        for (cell, bytes) in [(FileCell.Kind.roundedNumber, rounded), (.roundedNumber, rounded), (.text, text)] {
            Array(bytes.utf8).withUnsafeBytes { column.add(cell, $0, line: 2) }
        }
        #expect(
            KindChoice(column, ColumnTitle(title), name: "v", ReadingHints(), isKey: false, isText: false).kind == kind)
    }

    @Test func numbersAfterManyTextsStayTexts() throws {
        let file = try InferredFile(text: "ma,v\n" + (0..<200).map { "K\($0),\($0 < 70 ? "a" : "")\($0)\n" }.joined())
        #expect(file.records.count == 200 && file.records.last?.values[0].1 == .string("199"))
    }

    @Test func aWideTableWithALongTextFitsTheLimits() throws {
        let header = (0..<300).map { "cot \($0) x" }.joined(separator: ",")
        let cells = ["K1", String(repeating: "a", count: 70_000)] + Array(repeating: "b", count: 298)
        let file = try InferredFile(text: header + "\n" + cells.joined(separator: ",") + "\n")
        #expect(file.records.map(\.values.count) == [Limits.fieldsPerDataset])
        #expect(file.proposal.warnings == ["the last 44 columns are not imported: a dataset has at most 255 fields"])
    }

    @Test func theCodeComesFromTheFilesName() {
        #expect(DatasetProposal.codeAndName(ofFile: "a.b/DS nhà thuốc.xlsx") == ("ds-nha-thuoc", "DS nhà thuốc"))
        #expect(DatasetProposal.codeAndName(ofFile: "-").code == "dataset")
    }
}
