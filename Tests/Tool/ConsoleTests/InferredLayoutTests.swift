import Records
import Testing

@testable import Inference
@testable import Tabular

/// Headers and footnotes are told from records.
@Suite struct InferredLayoutTests {
    @Test(arguments: [
        ("names-without-a-header.csv", 4), ("Lê Văn An\nVũ Thị Hà\nĐỗ Văn Ba\n", 3),
        ("LÊ VĂN AN;Nam\nVŨ THỊ HÀ;Nữ\nĐỖ VĂN BA;Nam\n", 3), ("An,1980\nHà,1975\nBa,1991\n", 3),
        ("Xã An Lạc,Huyện Đông\nXã Tân Lập,Huyện Tây\n", 2), ("Chợ Mới,12 Lê Lợi\nBến xe,3 Bà Triệu\n", 2),
        ("Thị trấn Chũ,Lục Ngạn\nXã An,Yên Thế\nXã Ba,Tân Yên\nXã Cả,Lục Nam\n", 4),
        ("nguyen van an,thon mot\ntran thi ha,xom hai\n", 2),
        ("LÊ VĂN AN,THÔN MỘT,THỢ\nVũ Thị Hà,Thôn Hai,Y tá\n", 2),
        ("an,an@example.org\nba,ba@example.org\n", 2), ("DANH SÁCH\n\nLê Văn An,Thôn Một\nVũ Thị Hà,Thôn Hai\n", 2),
        ("Lê Văn An,Thôn Một,\nVũ Thị Hà,Thôn Hai,0912000001\nĐỗ Văn Ba,Thôn Một,0912000002\n", 3),
    ])
    func aFirstLineLikeTheOthersIsARecord(_ source: String, _ records: Int) throws {
        let file = try InferredFile.of(source)
        #expect(file.records.count == records)
        #expect(file.proposal.fields.allSatisfy { $0.title.hasPrefix("column_") })
        #expect(file.warned.contains("no header was found"))
    }

    @Test(arguments: [
        "Họ Và Tên,Quê Quán\nLê Văn An,Hà Nam\nVũ Thị Hà,Hà Nam\n", "Xã,Huyện\nXã An,Huyện Đông\nXã Ba,Huyện Tây\n",
        "Họ tên,Nam,Nữ\nLê Văn An,Nam,\nVũ Thị Hà,,Nữ\n", "qua,mau\nCam,Vàng\nNho,Tím\n", "Quả,Giá\nCam,5\nNho,7\n",
        "Full Name,Home Town\nLe Van An,Ha Nam\nVu Thi Ha,Ha Noi\n", ",2024\nXã An,5\nXã Ba,7\n",
        "Mã số,no,no\n010,no,no\n011,yes,yes\n", "Tên,Loại\nCam,Quả\nTên,Loại\nCải,Rau\n",
    ])
    func aHeaderAboveTextsStaysOne(_ text: String) throws {
        let file = try InferredFile.of(text)
        #expect(file.records.count == 2)
        #expect(!file.warned.contains("header"))
    }

    @Test(arguments: [
        "Tourist Site,Main Colour\nBig Ben,Red\nRed Square,Green\nGreat Wall,Blue\n",
        "Fruit,Line 1\nApple,12 High Street\nPear,4 Mill Lane\nPlum,7 Park Road\n",
        "Team,Tourist Site\nTeam Red,Big Ben\nTeam Blue,Red Square\nTeam Gold,Great Wall\n",
        "Người Phụ Trách,Xuất Xứ\nLê Văn An,Lục Ngạn\nVũ Thị Hà,Yên Thế\nĐỗ Văn Ba,Tân Yên\n",
        "Xuất xứ,Đạt,Làng nghề\nLục Ngạn,Đạt,Làng Vân\nYên Thế,Không đạt,Làng Kế\nTân Yên,Đạt,Làng Sen\n",
    ])
    func oneTitleLikeItsValuesDoesNotMakeARecord(_ text: String) throws {
        #expect(try InferredFile.of(text).records.count == 3)
    }

    @Test func aFirstLineThatMayBeEitherIsNamed() throws {
        let text = "Táo,Đỏ\nCam,Vàng\nNho,Tím\n"
        let warned = try InferredFile.of(text).warned
        #expect(warned.hasPrefix("line 1 is taken for the header"))
        #expect(warned.hasSuffix("--columns column_1,column_2"))
        #expect(
            try InferredFile.of(text) { $0.columns = ["column_1", "column_2"] }.storedKeys == ["Táo", "Cam", "Nho"])
        #expect(try InferredFile.of(text) { $0.header = 1 }.warned == "")
    }

    @Test(arguments: [
        (",Dân số,\nXã,Nam,Nữ", "line 1 may name groups"),
        (",Dân số,\nĐơn vị: người\nXã,Nam,Nữ", "line 1 may name groups"),
    ])
    func aRowThatMayBelongToTheHeaderIsNamed(_ header: String, _ expected: String) throws {
        #expect(try InferredFile.of(header + "\nXã An,15,7\nXã Ba,16,9\n").warned.hasPrefix(expected))
    }

    @Test(arguments: [("Commune,Forest,Rice", 2), (",,\n,ha,tấn", 3), ("Xã Cả,ít,ít", 2)])
    func aRowWithWordsAboveNumbersIsRefused(_ rows: String, _ line: Int) {
        let text = "Xã,Rừng,Lúa\n\(rows)\nXã An,15,7\nXã Ba,16,9\n"
        #expect(#expect(throws: FileRefusal.self) { try InferredFile.of(text) }?.line == line)
    }

    private static let grouped = "Phố Nam|Phố Nữ|Quê Nam|Quê Nữ"

    /// An import finds the same titles, so it needs no option.
    @Test(arguments: [
        (",Phố,,Quê,\n,Nam,Nữ,Nam,Nữ", grouped), (",Phố,,Quê,\nXã,Nam,Nữ,Nam,Nữ", grouped),
        ("Xã,Phố,Phố,Quê,Quê\n,Nam,Nữ,Nam,Nữ", grouped), ("Xã,Phố,Phố,Quê,Quê\nXã,Nam,Nữ,Nam,Nữ", grouped),
        ("Dân số\n\n\" \",\"Phố\",\" \",\"Quê\",\" \"\n\" \",\"Nam\",\"Nữ\",\"Nam\",\"Nữ\"", grouped),
        (",Phố,,Quê,\nĐơn vị: người\nXã,Nam,Nữ,Nam,Nữ", grouped), (",Phố,,Quê,\nSơ bộ\nXã,Nam,Nữ,Nam,Nữ", grouped),
        ("Xã,Phố,,Quê,\n,,,,(ĐVT người)\n,Nam,Nữ,Nam,Nữ", grouped),
        (",Cây,,Con,,\nXã,Lúa,Ngô,Gà,Vịt,Điểm", "Cây Lúa|Cây Ngô|Con Gà|Con Vịt|Điểm"),
        ("Xã,Rừng,Dân số\n,km2,nghìn người", "Rừng km2|Dân số nghìn người"), ("Xã,Rừng,Điểm\n,ha,", "Rừng ha|Điểm"),
        ("Xã,Rừng,Lúa\nĐơn vị tính,ha,tấn", "Rừng ha|Lúa tấn"), (",2023,2024\nXã,ha,ha", "2023 ha|2024 ha"),
        (",Rừng,\n,2023,2024", "Rừng 2023|Rừng 2024"), (",2024,\n,Rừng,Lúa", "2024 Rừng|2024 Lúa"),
        (",2024,,,\n,Phố,,Quê,\n,Nam,Nữ,Nam,Nữ", "2024 Phố Nam|2024 Phố Nữ|2024 Quê Nam|2024 Quê Nữ"),
        ("Xã,2023,,,2024,\n,1,2,3,1,2", "2023 1|2023 2|2023 3|2024 1|2024 2"),
    ])
    func theRowsOfAHeaderAreJoined(_ header: String, _ titles: String) throws {
        let values = String(repeating: ",15", count: titles.split(separator: "|").count)
        let file = try InferredFile.of("\(header)\nXã An\(values)\nXã Ba\(values)\n")
        #expect(file.proposal.fields.map(\.title).joined(separator: "|") == titles)
        #expect(file.storedKeys == ["Xã An", "Xã Ba"])
        #expect(file.rejectedLines == [])
        #expect(file.proposal.options.arguments == [])
    }

    @Test(arguments: [
        ("years-above-units.xlsx", "2025 Dân số (Nghìn người)", 4), ("groups-above-columns.xlsx", "Nông thôn Nữ", 3),
    ])
    func theHeadersOfStatisticalWorkbooksAreJoined(_ name: String, _ lastTitle: String, _ records: Int) throws {
        let file = try InferredFile.of(name)
        #expect(file.proposal.fields.last?.title == lastTitle)
        #expect(!file.proposal.fields.contains { $0.kind == .string })
        #expect(file.storedKeys.map { $0.prefix(2) } == Array(repeating: "Xã", count: records))
    }

    @Test(arguments: ["Xã Cả,chưa có,chưa có", "Xã Cả,..,..", "Miền núi,,"], ["Xã", ""])
    func aFirstRecordWithoutNumbersIsNoPartOfTheHeader(_ row: String, _ title: String) throws {
        #expect(try InferredFile.of("\(title),Rừng,Lúa\n\(row)\nXã An,15,7\nXã Ba,16,9\n").records.count == 3)
    }

    @Test(arguments: [
        ("```\n", [4]), ("~~~\n", [4]), ("(*) Sơ bộ\n", [4]), ("Nguồn: Cục Thống kê,,\nvà các xã.,,\n", [4, 5]),
        ("Ghi chú:,Số liệu sơ bộ,\n", [4]),
        ("\nSố liệu do các xã báo cáo.\n", [5]), ("(1) Gồm lúa, ngô, khoai, sắn, lạc, đậu\n", [4]),
        ("\nsố liệu sơ bộ\ncủa năm trước\n", [5, 6]), ("* Một\n* Hai\n* Ba\n* Bốn\n* Năm\n", [4, 5, 6, 7, 8]),
    ])
    func footnotesAreNoRecords(_ notes: String, _ lines: [Int]) throws {
        let file = try InferredFile.of("Xã,Rừng,Lúa\nXã An,15,7\nXã Ba,16,9\n" + notes)
        #expect(file.storedKeys == ["Xã An", "Xã Ba"])
        #expect(file.proposal.fields.map(\.kind) == [.int64, .int64])
        #expect(file.rejectedLines == lines)
    }

    @Test func aShortTableIsFoundAboveQuotedFootnotes() throws {
        let file = try InferredFile.of("statistics-with-footnotes.csv")
        #expect(file.storedKeys == ["Xã An Lạc", "Xã Bình An"])
        #expect(file.rejectedLines == [7, 8, 9])
    }

    @Test func recordsThatResembleFootnotesAreKept() throws {
        #expect(
            try InferredFile.of("Xã,Loại\nXã An,a\n* Vùng cao\nXã Ba,b\n(*) Xã Cả,c\nXã Đa,\n").rejectedLines == [3])
        #expect(try InferredFile.of("ten,loai\n(a) An,a\n(b) Ba,\n").rejectedLines == [])
    }
}
