import Core
import Testing

@testable import Inference
@testable import Tabular

/// A proposed key tells the rows apart, or the rows in its way are few and are named.
@Suite struct InferredKeyTests {
    private func table(_ header: String, rows: Int, _ row: (Int) -> String) -> String {
        ([header] + (1...rows).map(row)).joined(separator: "\n") + "\n"
    }

    @Test func aCodeWithAGapIsPreferredToACategory() throws {
        let file = try InferredFile.of("one-gap-in-each-good-column.csv")
        #expect(file.keyColumns == "so_giay_phep")
        #expect(file.records.count == 39)
        #expect(file.warned.contains("so_giay_phep, which is empty or repeated in 1 of 40 rows (lines 12)"))
    }

    @Test(arguments: ["a", "ạ"], [Limits.recordKeyBytes, Limits.recordKeyBytes + 3])
    func aNameMayBeAsLongAsAKey(_ letter: String, _ bytes: Int) throws {
        let long: String = String(repeating: letter, count: bytes / letter.utf8.count)
        let file = try InferredFile.of(table("Tên,Cơ quan", rows: 8) { "\($0 == 5 ? long : "Cấp phép \($0)"),Phòng A" })
        let fits: Bool = bytes <= Limits.recordKeyBytes
        #expect(file.keyColumns == "ten")
        #expect(file.rejectedLines == (fits ? [] : [6]))
        #expect(file.warned.contains("ten, which is invalid") == !fits)
    }

    @Test(arguments: ["\n", "\r\n", " \n\n\u{A0}"])
    func aLineBreakInANameIsASpace(_ gap: String) throws {
        let file = try InferredFile.of("Tên dự án,Xã\nMở chợ,An\n\"Xây mới\(gap)trạm bơm\",An\n\"Sửa\(gap)cầu\",An\n")
        #expect(file.storedKeys == ["Mở chợ", "Xây mới trạm bơm", "Sửa cầu"])
        #expect(file.warned.contains("line breaks in keys as spaces in column \"Tên dự án\" (first in line 3)"))
        let joined = try InferredFile.of("Xã,Tên\nAn,Chợ\nAn,\"Trạm\(gap)bơm\"\n") { $0.keyColumns = ["xa", "ten"] }
        #expect(joined.storedKeys == ["An~Chợ", "An~Trạm bơm"])
        #expect(joined.warned.contains("line breaks in keys as spaces"))
    }

    @Test func aTabInANameIsASpace() throws {
        let file = try InferredFile.of("Tên dự án,Xã\nMở chợ,An\nXây mới \ttrạm bơm,An\nSửa cầu,An\n")
        #expect(file.storedKeys == ["Mở chợ", "Xây mới trạm bơm", "Sửa cầu"])
        #expect(file.warned.contains("tabs and line breaks in keys as spaces"))
    }

    /// An import must find the records that release 0.5.0 stored under these keys.
    @Test(arguments: [("a  b", false), ("a\u{A0}b", false), ("a \u{3000}b", false), ("a\r\nb", true), (" a\nb", true)])
    func storedKeysKeepTheirWhiteSpace(_ key: String, _ isExact: Bool) throws {
        var reading: Reading = Reading(columns: [])
        reading.isExact = isExact
        let made: [UInt8] = try Array(key.utf8).withUnsafeBytes {
            try KeyText(reading: reading, digits: 0).key(.text, $0)
        }
        #expect(made == Array(key.utf8))
    }

    @Test(arguments: ["Số", "Thứ tự", "Mã", "ID", "STT"], [true, false])
    func aKeyThatCountsTheRowsIsNamed(_ title: String, _ counts: Bool) throws {
        let text: String = table("\(title),Loại", rows: 5) { "\(counts ? $0 : $0 * 7)\(title == "Số" ? "." : ""),a" }
        let file = try InferredFile.of(text) { $0.keyColumns = title == "STT" ? [title] : [] }
        #expect(file.records.count == 5)
        #expect(file.warned.contains("the key may only count the rows (\(file.keyColumns))") == counts)
    }

    @Test(arguments: [true, false])
    func longTextsAreTheLastResort(_ isUnique: Bool) throws {
        let prose: String = String(repeating: "theo quy định ", count: 18)
        let text: String = table("Thủ tục,Căn cứ,Nhóm,Đợt", rows: 8) {
            "\(prose)\(isUnique ? $0 : $0 / 2),\(prose)\($0 % 2),nhóm \($0 / 2),đợt \($0 % 2)"
        }
        let file = try InferredFile.of(text)
        #expect(file.keyColumns == "nhom,dot")
        #expect(file.records.count == 8)
    }

    @Test(arguments: [
        ("3 1 5 2 4", true), ("1 2 4 5 6", true), ("101 102 103 104", true), ("1 2 3 9", false),
        ("2021 2022 2023 2024", false), ("013 011 012 015", true), ("0001 0002 0003", true),
        ("2400000001 2400000002 2400000003 2400000004", false),
    ])
    func aCountIsKnownByItsValues(_ cells: String, _ counts: Bool) throws {
        let rows: [String] = cells.split(separator: " ").map { "\($0),a\n" }
        let file = try InferredFile.of("Mã,Loại\n" + rows.joined())
        #expect(file.warned.contains("the key may only count the rows") == counts)
    }

    @Test func aPersonsCodeIsPreferredToWhatIsUniqueByChance() throws {
        let text: String = (1...4).map { "Nguyễn Văn An,2\($0)/03/1980,02408000124\($0)\n" }.joined()
        #expect(try InferredFile.of(text).keyColumns == "column_3")
    }

    @Test func partsOfAKeyMayHaveGaps() throws {
        let file = try InferredFile.of(
            table("Mã xã,Năm,Loại", rows: 60) { "\($0 == 7 ? "" : "X\($0 / 3)"),\($0 == 9 ? "" : "202\($0 % 3)"),a" })
        #expect(file.keyColumns == "ma_xa,nam")
        #expect(file.rejectedLines == [8, 10])
    }

    @Test(arguments: [20, 4_200])
    func aCodeThatNearlyIsTheKeyIsNamed(_ rows: Int) throws {
        let file = try InferredFile.of(table("Mã,Tên kho", rows: rows) { "K\($0 == rows ? 1 : $0),Kho \($0)" })
        #expect(file.records.count == rows)
        #expect(file.warned.contains("ma would be a better key"))
        #expect(file.warned.contains("(lines \(rows + 1))"))
    }

    @Test func aPartIsFoundAfterManyUselessColumns() throws {
        let header = "abcdefghijklmnop".map { "loai_\($0)" }.joined(separator: ",")
        let file = try InferredFile.of(
            table(header, rows: 12) { "a \($0 % 2)," + String(repeating: "b,", count: 14) + "c \($0 / 2)" })
        #expect(file.keyColumns == "loai_a,loai_p")
        #expect(file.records.count == 12)
    }

    @Test(arguments: [
        ("STT,Loại\n1,a\n2,a\n3,a\n4,b\n", "stt", 4), ("Loại,Kho,Ghi chú\na,,\na,c,\na,,d\nb,,\n", "loai", 2),
    ])
    func noKeyIsProposedThatLosesManyRows(_ text: String, _ advised: String, _ records: Int) throws {
        let refusal = #expect(throws: FileRefusal.self) { try InferredFile.of(text) }
        #expect(refusal?.message.hasSuffix("loai, which is empty or repeated in 2 of 4 rows (lines 3, 4)") == true)
        #expect(refusal?.remedy?.commandLine.contains("--key-columns \(advised) ") == true)
        #expect(try InferredFile.of(text) { $0.keyColumns = [advised] }.records.count == records)
    }

    @Test func aListThatWasPastedTwiceKeepsItsKey() throws {
        let file = try InferredFile.of(table("Mã,Loại", rows: 8) { "K\($0 % 4),a" })
        #expect(file.keyColumns == "ma")
        #expect(file.rejectedLines == [6, 7, 8, 9])
    }

    @Test func rowsWithoutANumberCountWhereTheyAreMany() throws {
        let file = try InferredFile.of(
            table("STT,Mã kho,Tên hàng,Loại", rows: 12) { ($0 % 3 == 1 ? "\($0 / 3 + 1),K\($0)" : ",") + ",h \($0),a" })
        #expect(file.records.count == 12)
    }

    @Test(arguments: ["1\u{A0}210", "12.5(*)"])
    func amountsThatStayTextsAreNoCodes(_ amount: String) throws {
        #expect(try InferredFile.of("Xã,Rừng\nXã An,\(amount)\nXã Ba,16\nXã Cả,7\n").keyColumns == "xa")
    }

    @Test func anAmountInTheKeyIsNamed() throws {
        #expect(try InferredFile.of("Loại,Diện tích\na,1.5\na,2.5\n").warned.contains("amounts (dien_tich)"))
    }

    @Test func aCandidatesNumberIsNoAmount() throws {
        let file = try InferredFile.of(table("Năm,SBD,Toán", rows: 4) { "2018,400600\($0),\($0).5" })
        #expect(file.keyColumns == "sbd")
        #expect(!file.warned.contains("amounts"))
    }

    @Test func nameAndBirthDateComeBeforeTextsThatAreUniqueByChance() throws {
        let text: String = table("Họ tên,Ngày sinh,Ngoại ngữ,Nơi làm", rows: 4) {
            "Lê Văn \($0 < 3 ? "An" : "Ba"),2\($0)/03/1980,bậc \($0 % 2),tổ \($0 / 2)"
        }
        #expect(try InferredFile.of(text).keyColumns == "ho_ten,ngay_sinh")
    }

    @Test func untitledRowNumbersAreNoKeyThoughSomeRowsAreOdd() throws {
        let text: String = table(",STT,Kho", rows: 9) { "\($0 - 1),\($0 == 3 ? "chưa xếp" : "\($0)"),Kho số \($0)" }
        #expect(try InferredFile.of(text).keyColumns == "kho")
    }

    @Test func theCauseOfALostRowIsTheTrueOne() throws {
        #expect(try InferredFile.of("Mã,Loại\nK1,a\nK\u{AD}2,a\nK3,a\n").warned.contains("ma, which is invalid"))
        let twice = try InferredFile.of(table("Mã,Loại", rows: 8) { "K\($0 % 4),a" })
        #expect(twice.proposal.rejected.map(\.message) == ["an earlier line has the same key"])
    }

    @Test func noEncodingIsRecommendedForAHeaderThatHasLostLetters() {
        let bytes: [UInt8] = "Tên tr??ng,N?m\nH?c Vi?n Nhân Dân,2015\n".unicodeScalars.map { UInt8($0.value) }
        let refusal = #expect(throws: FileRefusal.self) { try InferredFile(InputFile(bytes, name: "f")) }
        #expect(refusal?.remedy?.commandLine.hasSuffix("the letters are lost in this file") == true)
    }

    @Test func aColumnOfInvalidTextsDoesNotHideAKey() throws {
        let text: String = "Kho,Lượng,Loại\nAn,15,a\u{AD}b\nAn,160,a\u{AD}b\nBa,15,c\nCả,160,c\n"
        #expect(try InferredFile.of(text).keyColumns == "kho,luong")
    }
}
