import Testing

@testable import Localization

@Suite struct NotationTests {
    private let vietnamese = Localization(.vietnamese)

    @Test(arguments: [
        ("0", "0"), ("999", "999"), ("1000", "1.000"), ("1,234,567", "1.234.567"), ("0.8", "0,8"),
        ("-12345.678", "-12.345,678"),
    ])
    func aNumberGetsVietnameseSeparators(_ english: String, _ written: String) {
        #expect(vietnamese.number(english) == written && Localization(.english).number(english) == english)
    }

    @Test(arguments: [
        ("1023.5 KiB", "1.023,5 KiB"), ("0.3 ms", "0,3 ms"), ("1.25 s", "1,25 giây"), ("2h 03m", "2 giờ 3 phút"),
        ("1.5 MiB/s", "1,5 MiB/giây"),
    ])
    func aMeasureIsWrittenAsInVietnam(_ english: String, _ written: String) {
        #expect(vietnamese.measure(english) == written && Localization(.english).measure(english) == english)
    }

    @Test(arguments: [
        ("2026-12-26T06:30:07Z", "2026-12-26T13:30:07+07:00", "26/12/2026 13:30:07+07:00"),
        ("2026-12-31T17:00:00.250Z", "2027-01-01T00:00:00.250+07:00", "01/01/2027 00:00:00.250+07:00"),
        ("2028-02-28T23:59:59Z", "2028-02-29T06:59:59+07:00", "29/02/2028 06:59:59+07:00"),
        ("0001-01-01T00:00:00Z", "0001-01-01T07:00:00+07:00", "01/01/0001 07:00:00+07:00"),
        ("9999-12-31T23:59:59Z", "9999-12-31T23:59:59Z", "9999-12-31T23:59:59Z"),
    ])
    func aTimeIsThatOfVietnamWithItsOffset(_ time: String, _ english: String, _ written: String) {
        #expect(Localization(.english).measure(time) == english)
        #expect(vietnamese.measure(time) == written)
    }

    @Test(arguments: ["written at T", "from T to T.", "~ until T→T", "T – T", "T", "(expires T)", "keys[0].until T: x"])
    func aTerminalShowsTheTimesOfASentenceWithTheOffset(_ form: String) {
        let text = form.replacing("T", with: "2026-12-26T06:30:07Z")
        let shown = form.replacing("T", with: "2026-12-26T13:30:07+07:00")
        let terminal = Localization(.english, showsLocalTimes: true)
        for result in [terminal.text(.relayed(text)), terminal.word(text), terminal.lines(text)] {
            #expect(result == shown)
        }
        #expect(Localization(.english).sentence(text) == text)
    }

    @Test(arguments: ["has no record T that", "T already exists", "is \"T\"", "scan --from T", "a time, such as T"])
    func aTerminalLeavesKeysAndExamples(_ form: String) {
        let text = form.replacing("T", with: "2026-12-26T06:30:07Z")
        #expect(Localization(.english, showsLocalTimes: true).sentence(text) == text)
    }

    @Test func aVietnameseTerminalShowsTheOffsetToo() {
        let terminal = Localization(.vietnamese, showsLocalTimes: true)
        #expect(
            terminal.text("from \("2027-12-31T05:00:00.100Z") until \("2027-12-31T05:00:00.900Z")")
                == "từ 31/12/2027 12:00:00.100+07:00 đến 31/12/2027 12:00:00.900+07:00")
    }

    @Test(arguments: [
        "", " ", "-", ".", "0.3.0", "127.0.0.1", "00123", "1,23", "1,2,3", "1234,567", "1.", "1e-05", "n1", "١٢٣٤",
        "5 records", "2026-12-26T06-30-07Z", "2026-12-26T06:30:07Z.kho",
    ])
    func otherTextsAreNoFigures(_ text: String) {
        #expect(vietnamese.number(text) == text && vietnamese.measure(text) == text)
    }

    /// The same sentence as a `Message` and as a node relays it.
    private func expect(_ message: Message, _ written: String, line: SourceLocation = #_sourceLocation) {
        #expect(vietnamese.text(message) == written, sourceLocation: line)
        #expect(vietnamese.sentence(message.description) == written, sourceLocation: line)
    }

    @Test func figuresOfSentencesAreRewritten() {
        let time = "2026-12-26T06:30:07Z"
        expect("\(12_480) records", "12.480 bản ghi")
        expect("\(1_200) of \(24_000) lines", "1.200/24.000 dòng")
        expect("\("n1") by \("60,000")", "n1 chậm 60.000 mục")
        expect("\("n1") is back after \(1.5) s", "n1 trở lại sau 1,5 giây")
        expect("\("n1") is not back after \("120s")", "n1 không trở lại sau 120 giây")
        expect("\("3,000") records, \("1,500/s")", "3.000 bản ghi, 1.500/giây")
        expect("the file has more than \("2.5 MiB")", "tệp lớn hơn 2,5 MiB")
        expect("no answer; issuer \("a") at \(time)", "không trả lời; bên phát hành a lúc 26/12/2026 13:30:07")
    }

    /// As an entry is usually written at first.
    @Test func aFigureNeedsNoSpecialMark() {
        let entry = POFile.Entry(id: "%1 has %2 records at %3, %4 old, port %5", translation: "%1|%2|%3|%4|%5")
        let text = PhraseTable([entry]).translation(
            of: "1,000 has 5000 records at 2026-12-26T06:30:07Z, 45s old, port 7402")
        #expect(text == "1,000|5.000|26/12/2026 13:30:07|45 giây|7402")
    }

    @Test(arguments: ["12345", "1,000", "0.8", "10s", "2026-12-26T06:30:07Z"])
    func whatIsTypedBackStays(_ text: String) {
        expect("delete record \(text) of \("d")", "xóa bản ghi \(text) của d")
        expect("\(text) already exists", "\(text) đã tồn tại")
        expect("there is no context \"\(text)\"", "không có ngữ cảnh \"\(text)\"")
        expect("kho get d \(text)", "kho get d \(text)")
        expect("(default: \(text))", "(mặc định: \(text))")
    }

    @Test func numbersThatNameSomethingStay() {
        expect("there is no error \(8_123)", "không có lỗi 8123")
        expect("\("n1") runs khod \("0.3")", "n1 chạy khod 0.3")
        expect("dataset \("2026")", "tập dữ liệu 2026")
        expect("type the number of records to remove, \(1_200), to go on:", "gõ số bản ghi cần xóa, 1200, để tiếp tục:")
    }

    @Test func aTermOfWholeDaysEndsWithItsLastDay() {
        let (midnight, noon) = ("2027-12-31T17:00:00Z", "2027-12-31T05:00:00Z")
        #expect([midnight, noon].map(vietnamese.end(ofTerm:)) == ["hết 31/12/2027", "31/12/2027 12:00:00+07:00"])
        expect("from \(midnight) until \(midnight)", "từ 01/01/2028 00:00:00 đến hết 31/12/2027")
        let change = vietnamese.word("~ key RS256 until \(noon), was \(midnight)")
        #expect(change == "~ khóa RS256 đến 31/12/2027 12:00:00, trước đây hết 31/12/2027")
    }

    @Test func aNameBeforeAFigureStaysBeforeIt() {
        expect("\("admin")  \(364) days left", "admin  còn 364 ngày")
    }
}
