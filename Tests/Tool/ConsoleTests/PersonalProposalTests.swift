import Core
import Foundation
import Records
import Tabular
import TestTraits
import Testing

@testable import Inference
@testable import Tabular

/// The sensitivities and the `person` of a proposal, and that it quotes nobody.
@Suite struct PersonalProposalTests {
    /// The first letter of the key's sensitivity, and of each field's.
    private func letters(_ file: InferredFile) -> String {
        "\(file.keySensitivity.name.prefix(1)) " + file.proposal.fields.map { $0.sensitivity.name.prefix(1) }.joined()
    }

    /// Infers with the first column as the key.
    private func keyed(_ text: String, header: Int? = nil) throws -> InferredFile {
        var options: ReadingHints = ReadingHints()
        (options.keyColumns, options.header) = ([String(text.prefix { $0 != "," && $0 != "\t" })], header)
        return try InferredFile(text: text, options)
    }

    /// Checks that no column is below its right sensitivity, and returns the sensitivities.
    private func check(_ table: GeneratedTable) throws -> [Sensitivity] {
        var options: ReadingHints = ReadingHints()
        options.keyColumns = [table.titles[0]]
        let proposal: DatasetProposal = try DatasetProposal(InputFile(Array(table.text.utf8), name: "f"), options)
        let yaml: String = proposal.yaml(code: "d", name: "d", owner: "a")
        let found: [Sensitivity] = [proposal.keySensitivity] + proposal.fields.map(\.sensitivity)
        let context: Comment = "\(table.text)\n\(yaml)"
        #expect(found.count == table.columns.count, context)
        #expect(zip(found, table.columns).filter { $0 < $1.least }.map(\.1.titles) == [], context)
        if table.columns.contains(where: { $0.least >= .personal }) {
            #expect(table.rows.joined().filter { $0.count > 4 && strstr(yaml, $0) != nil } == [], context)
        }
        return found
    }

    @Test(.slow) func noColumnOfTwoHundredListsOfPersonsIsInternal() throws {
        var random: SeededRandom = SeededRandom(seed: 1)
        for _ in 0..<200 { _ = try check(GeneratedTable(ofPersons: true, seed: random.next())) }
    }

    @Test(.slow) func atMostATenthOfTheColumnsOfAHundredListsOfThingsArePersonal() throws {
        var random: SeededRandom = SeededRandom(seed: 2)
        let all: [Sensitivity] = try (0..<100).flatMap { _ in
            try check(GeneratedTable(ofPersons: false, seed: random.next()))
        }
        #expect(all.count { $0 >= .personal } * 10 <= all.count)
    }

    @Test(arguments: [
        ("home-address-becomes-the-key.csv", "p psp", ""), ("old-and-new-numbers.csv", "p ppp", "so_cmnd_cccd"),
        ("personal-numbers-under-other-titles.csv", "p ppspp", "so_giay_to"),
    ])
    func theListsOfAnOfficeArePersonal(_ name: String, _ expected: String, _ person: String) throws {
        let path: String = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "../../Formats/TabularTests/Samples/" + name).standardized.path
        let file: InferredFile = try InferredFile(try InputFile(path: path))
        #expect(letters(file) == expected)
        #expect(file.proposal.person ?? "" == person)
        #expect(!file.yaml.contains("Mẫu"))
        #expect(!file.yaml.contains("0000"))
    }

    @Test(arguments: [
        ("Mã,Tên nhà thuốc,Họ và tên dược sĩ,Số nhân viên\nA1,Hoa Sen,Người Mẫu A,3\n", "i ipi", "what ten_nha_thuoc"),
        ("Mã,Tên nhà thuốc,Dược sĩ,Năm sinh\nA1,Hoa Sen,Lê Văn An,1980\n", "p ppp", "nam_sinh shows"),
        ("Mã,Tên trường,Họ và tên,Giải\nA1,THCS An Lạc,Lê Văn An,Nhất\n", "p ppp", "ho_va_ten shows"),
        ("Mã,Bệnh viện,Bác sĩ phụ trách,Chẩn đoán\nA1,Sản Nhi,Lê Văn An,Zona\n", "p pps", "about persons"),
        ("Mã,Tên chợ,Điện thoại,Di động\nA1,Thương,0204 3000 001,0912000001\n", "i iip", "landlines"),
        ("Mã,Tên chợ,Ghi chú\nA1,Thương,giao ông Lê Văn An\n", "i ip", "Personal, because"),
        ("Mã,Tên di tích,Tôn giáo\nA1,Chùa Bổ Đà,Phật giáo\n", "i ii", "what ten_di_tich"),
        ("Tỉnh,Giới tính,Dân số\nHà Nam,Nam,500\nHà Nội,Nữ,700\n", "i ii", "dan_so has statistics"),
        ("Mã,Giới tính,Số người ở cùng\nA1,Nam,5\nA2,Nữ,7\n", "p pp", "gioi_tinh shows"),
        ("Mã,Tên,Điểm\nA1,Lan,5\nA2,Hùng,6\nA3,Tuấn,7\n", "p pp", "ten shows"),
        ("Mã,Ai\nA1,Lê Văn An (bị đột quỵ)\n", "p s", "Sensitive, because"),
        ("Mã,Bệnh,Khoa\nA1,Zona,Nội\n", "p sp", "benh shows"),
        ("Mã,Bí thư xã\nA1,Lê Hoàng Mẫu\n", "p p", "bi_thu_xa shows"),
        ("Xã,Dân tộc Kinh,Dân tộc Tày\nLê Lợi,500,70\nTrần Phú,30,9\n", "i ii", "what xa"),
        ("Mã hồ sơ,Ai,Ngày cập nhật\nH1,bà Lan,2025-01-02\n", "i pi", "numbers documents"),
        ("Mã hồ sơ,Ai\nH-120000002,Y Thử Niê\n", "p p", "ai shows"),
        ("Mã thẻ BHYT,Xã\nHN2240000000001,An Lạc\n", "s p", "Sensitive, because"),
        ("Mã,Tiền ăn,Lượng\nA1,5,7\n", "i ii", "fields"), ("Mã,Tien an\nA1,Có\n", "p s", "tien_an shows"),
    ])
    func eachDecisionHasItsReason(_ text: String, _ expected: String, _ reason: String) throws {
        let file: InferredFile = try keyed(text)
        #expect(letters(file) == expected)
        #expect(file.yaml.contains(reason))
    }

    @Test(arguments: [
        ("Giám đốc,Đảng phái,Thâm niên", "Lê Văn An,Không,12", "ppp"),
        ("Loại,Giám đốc,Bằng,Mã số thuế,Vốn", "Tư,Lê Văn An,CKI,2400000001,5", "ippii"),
        ("Giám đốc,Địa chỉ,Loại", "Lê Văn An,Xã An Lạc,Tư", "pii"),
        ("Địa chỉ,Giám đốc,Địa chỉ hiện tại,Quê", "Xã Tân Mỹ,Lê Văn An,Xã An Lạc,Xã Song Mai", "ippp"),
        ("Địa chỉ chủ cơ sở,Chủ cơ sở", "Xã An Lạc,Lê Văn An", "pp"),
        ("Giám đốc,Ghi chú", "Lê Văn An,đang điều trị ung thư", "ps"),
        ("Ghi chú", "nghỉ vì ông Lê Văn An bị đột quỵ", "s"),
        ("Đảng phái,Giám đốc,Địa chỉ,Thâm niên,Diện tích", "Không,Lê Văn An,Xã An Lạc,12,80", "ppipi"),
        ("Giám đốc,Ngày kết nạp,Trường đào tạo,Loại bằng", "Lê Văn An,2001-03-15,Y Hà Nội,Khá", "pppp"),
        ("Giám đốc,Mã số thuế,Phụ cấp,Ngoại ngữ", "Lê Văn An,2400000001,500,Pháp", "pisp"),
        ("head_name,head_title,latitude", "Lê Văn An,Giám đốc,21.5", "ppi"),
        ("Dược sĩ,Ngày cấp,Số nhân viên", "Lê Văn An,2024-03-15,3", "pii"),
    ])
    func whatMayDescribeARepresentativeIsProtected(_ titles: String, _ cells: String, _ expected: String) throws {
        #expect(letters(try keyed("Mã,Tên cơ sở,\(titles)\nA1,Phòng khám Sen,\(cells)\n")) == "i i" + expected)
    }

    @Test(arguments: ["Đơn của ông Lê Văn An", "Xin học cho cháu Trần Gia Bảo", "Xét đồng chí Vũ Ba"])
    func textsThatMostlyNameSomebodyShowPersons(_ text: String) throws {
        #expect(letters(try keyed("Mã,Nội dung,Kết quả\nA1,\(text),Bác\n")) == "p pp")
    }

    @Test(arguments: ["LÝ DO TẠM DỪNG", "LY DO TAM DUNG", "ĐOÀN VIÊN NAM", "Phạm Vi Hoạt Động"])
    func aTitleMayBeginWithAFamilyName(_ title: String) throws {
        #expect(try keyed("Mã,Họ tên,\(title)\nA1,Lê An,5\n").yaml.contains(title))
    }

    @Test(arguments: ["Mã hộ", "SBD", "Mã học sinh"])
    func aRegistersOwnCodeIsPreferredAsTheKey(_ title: String) throws {
        let text: String = "CCCD,\(title),Ghi chú\n024000000001,H1,mới đến\n024000000002,H2,đã đi\n"
        #expect(try InferredFile(text: text).proposal.keyTitle == title)
    }

    @Test func personsAreFoundFarDownAndInASparseColumn() throws {
        let late: String = (0..<3_000).map { "K\($0),\($0 < 1_000 ? "trống" : "Lò Thị Mẫu"),5\n" }.joined()
        #expect(letters(try keyed("Mã,Cột,Số\n" + late)) == "p pp")
        let sparse: String = (0..<1_000).map { "K\($0),\($0 == 901 ? "024000000001" : ""),5\n" }.joined()
        #expect(letters(try keyed("Mã,Cột,Số\n" + sparse)) == "p pp")
    }

    @Test(arguments: [
        ("CCCD,Xã\n024000000001,An\n", "cccd"), ("Mã,Số\nA1,024000000001\n", "so"),
        ("Mã,Ngày cấp CCCD,CMND,CCCD\nA1,20/01/2021,120000002,024000000001\n", "cccd"),
        ("Mã,CCCD chủ hộ,CCCD\nA1,024000000002,024000000001\n", "cccd"),
        ("Mã,socmnd\nA1,120000002\nA2,24000000001\n", "socmnd"),
        ("Mã,Họ tên,CCCD của mẹ\nA1,Lê An,024000000001\n", ""), ("Mã,Họ tên,Số tài khoản\nA1,Lê An,024000000001\n", ""),
    ])
    func theCitizensOwnNumberIsThePerson(_ text: String, _ person: String) throws {
        let yaml: String = try keyed(text).yaml
        #expect(yaml.contains(person.isEmpty ? "skips this dataset" : "\nperson: \(person)\n"))
    }

    @Test(arguments: [
        "A1,Lê Văn Mẫu,Zona\nA2,Lò Thị Thử,Gút\nA3,Vũ Ba,Gút\n", "Môn,Lê Văn Mẫu,Trần Thị Mẫu\nToán,5,7\nVăn,6,8\n",
        "Môn,Lê Văn An,Hà Gia Mẫu\nToán,5,7\nVăn,6,8\n", "Môn,Lê Mẫu Cường,Vũ Mẫu\nToán,5,7\nVăn,6,8\n",
    ])
    func aPersonIsNoTitle(_ text: String) throws {
        let file: InferredFile = try keyed(text, header: 1)
        #expect(["mau", "zona"].filter { file.yaml.plainTitle.contains($0) } == [])
        #expect(file.proposal.warnings.contains { $0.contains("look like personal data") })
        #expect(file.records.count == 2)
    }

    @Test func onlyAListOfThingsIsQuoted() throws {
        #expect(try keyed("Mã,Tên hàng,Lô\nA1,Gạo,007\n").yaml.contains("007"))
        #expect(try !keyed("Mã,Họ tên,Lô\nA1,Lê An,007\n").yaml.contains("007"))
    }

    @Test(arguments: ["\u{D0}ịa chỉ", "\u{F0}ịa chỉ", "Đị\u{430} \u{441}hỉ", "ĐỊ\u{391} CHỈ", "Đị\u{FF41} chỉ"])
    func lookAlikeLettersMatchInBothDirections(_ title: String) throws {
        for (known, written) in [("Địa chỉ", title), (title, "Địa chỉ")] {
            let field: FieldDefinition = FieldDefinition(id: FieldID(1), name: "a", title: known, kind: .string)
            let names: ColumnNames = ColumnNames(schema: Schema(version: 1, fields: [field]), keyName: "ma")
            #expect(names.target(of: written) == .field(field))
            #expect(names.target(of: "\u{D0}ĩa chì") == .unknown)
        }
        #expect(try keyed("Mã,\(title)\nA1,b\n").proposal.fields.map(\.name) == ["dia_chi"])
    }
}
