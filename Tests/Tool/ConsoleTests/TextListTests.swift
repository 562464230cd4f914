import Core
import TestTraits
import Testing

@testable import Inference

/// Lists without numbers, whose titles are written like their values or recur among them.
@Suite struct TextListTests {
    /// Alternative titles, and six values.
    private typealias Column = (titles: String, values: String)

    private static let english: [Column] = [
        ("Fruit|Fresh Fruit|FRUIT|fruit", "Apple|Banana|Cherry|Mango|Pear|Plum"),
        ("Colour|Main Colour", "Red|Green|Red|Blue|Yellow|Green"),
        ("Landmark|Tourist Site", "Golden Gate|Big Ben|Eiffel Tower|Red Square|Ha Long Bay|Great Wall"),
        (
            "Question|Common question",
            "How do I apply|Where is the office|When is it open|What does it cost|Who may ask|Why wait"
        ),
        ("Team|Home Team", "Team Red|Team Blue|Team Green|Team Gold|Team Grey|Team Pink"),
        ("word|term", "cat|dog|word|bird|fish|cow"),
        ("ISO3|Alpha2", "VNM|LAO|KHM|THA|CHN|USA"),
        ("Author|Written By", "Mark Twain|Jane Austen|Leo Tolstoy|John Smith|Mary Shelley|Emily Bronte"),
        ("Line 1|Street", "12 High Street|4 Mill Lane|7 Park Road|88 King Street|1 Elm Way|3 Oak Road"),
    ]
    private static let vietnamese: [Column] = [
        ("Đặc sản|Đặc Sản|ĐẶC SẢN", "Vải thiều|Mì Chũ|Gà đồi|Bánh đa|Rượu Vân|Cam sành"),
        ("Làng nghề|Làng Nghề", "Làng Vân|Làng Thổ Hà|Làng Kế|Làng Đa Mai|Làng Chũ|Làng Sen"),
        ("Xuất xứ|Xuất Xứ|Địa Bàn", "Lục Ngạn|Yên Thế|Việt Yên|Lục Nam|Tân Yên|Yên Thế"),
        (
            "Bệnh viện|Bệnh viện tuyến trên",
            "Bệnh viện Bạch Mai|Bệnh viện mắt|Bệnh viện phổi|Bệnh viện nhi|Bệnh viện K|Bệnh viện sản"
        ),
        (
            "Người phụ trách|Người Phụ Trách|Lãnh Đạo|Cán Bộ Phụ Trách",
            "Nguyễn Văn An|Trần Thị Bình|Lê Văn Cường|Phạm Thị Dung|Vũ Văn Em|Đỗ Thị Hoa"
        ),
        ("Đạt|Kết quả", "Đạt|Không đạt|Đạt|Đạt|Không đạt|Đạt"),
        ("Phòng ban|Phòng Ban", "Phòng Kế Toán|Phòng Nhân Sự|Phòng Kỹ Thuật|Phòng Đào Tạo|Phòng Y Tế|Phòng Tư Pháp"),
        ("Hoạt động|Công khai", "Hoạt động|Tạm dừng|Hoạt động|Công khai|Hoạt động|Giải thể"),
    ]

    /// The lines of 120 lists, each with a header and six different rows.
    private func lists(seed: UInt64) -> [[String]] {
        var random: SeededRandom = SeededRandom(seed: seed)
        var lists: [[String]] = []
        while lists.count < 120 {
            let all: [Column] = lists.count.isMultiple(of: 2) ? Self.english : Self.vietnamese
            let chosen: ArraySlice<Column> = all.shuffled(using: &random).prefix(Int.random(in: 1...4, using: &random))
            let columns: [[Substring]] = chosen.map { titles, values in
                [titles.split(separator: "|").shuffled(using: &random)[0]] + values.split(separator: "|")
            }
            let lines: [String] = (0...6).map { row in columns.map { $0[row] }.joined(separator: ",") + "\n" }
            if Set(lines).count == lines.count { lists.append(lines) }
        }
        return lists
    }

    @Test(.slow) func aHeaderStaysOne() throws {
        for lines in lists(seed: 1) {
            let file: InferredFile = try InferredFile(text: lines.joined())
            // An import rejects a key that equals its title, and only `word` may have to be such a key.
            #expect(file.records.count == (file.keyColumns == "word" ? 5 : 6), "\(lines[0])")
        }
    }

    @Test(.slow) func aFirstRecordIsKeptOrNamedAndAPersonIsKept() throws {
        for lines in lists(seed: 2) {
            let file: InferredFile = try InferredFile(text: lines.dropFirst().joined())
            guard file.records.count < 6 else { continue }
            #expect(file.warned.contains("line 1 is taken for the header"), "\(lines[1])")
            #expect(["Mark Twain", "Nguyễn Văn An", "12 High Street"].filter { lines[1].contains($0) } == [])
        }
    }

    @Test(arguments: [
        "Xồng Pịt Páo,Bản Một\nLò Thị Hà,Bản Hai\nLò Văn Ba,Bản Ba\n", "Lan,Giỏi\nHùng,Khá\nTuấn,Yếu\n",
        "Cam,Quả,Lục Ngạn\nVải,Quả,Tân Yên\nCải,Rau,Lục Ngạn\n", "Cam,Quả\nVải,Quả\nNa,Quả\n",
        "Bệnh viện Bạch Mai\nBệnh viện mắt\nTrạm y tế Chũ\n", "Cam,http://a.vn\nVải,http://b.vn\nNa,http://c.vn\n",
    ])
    func whatNoTitleCouldBeShowsARecord(_ text: String) throws {
        #expect(try InferredFile(text: text).records.count == 3)
    }

    @Test func aLetterheadIsNoHeader() throws {
        let text: String = "Tỉnh Bắc Ninh,Xã An Lạc\nHọ tên,Diện\nLê Văn An,Hộ Nghèo\nVũ Thị Hà,Cận Nghèo\n"
        #expect(try InferredFile(text: text).proposal.keyName == "ho_ten")
    }
}
