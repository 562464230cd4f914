import Core
import Records
import TestSeed
import TestTraits
import Testing

@testable import Inference
@testable import Tabular

/// Random records as other programs and people write them. Each file is read right, or refused as a whole; no value is ever misread.
@Suite struct OtherWritersTests {
    static let names = ColumnNames(
        schema: Schema(
            version: 1,
            fields: [
                .init(id: FieldID(1), name: "ten", title: "Tên", kind: .string),
                .init(id: FieldID(2), name: "lao_dong", title: "Số lao động", kind: .int64),
                .init(id: FieldID(3), name: "dien_tich", title: "Diện tích", kind: .double),
                .init(id: FieldID(4), name: "von", title: "Vốn", kind: .decimal, scale: 3),
                .init(id: FieldID(5), name: "hoat_dong", title: "Hoạt động", kind: .bool),
                .init(id: FieldID(6), name: "ngay_cap", title: "Ngày cấp", kind: .date),
                .init(id: FieldID(7), name: "cap_nhat", title: "Cập nhật", kind: .timestamp),
            ]), keyName: "ma_so")

    /// How a program or a person writes.
    struct Writer: Sendable {
        let name: String
        var separator = ","
        var hasTitles = false
        var decimal = "."
        /// Between thousands; nil for none.
        var group: String?
        /// Always so many places of a fraction.
        var places: Int?
        var truths = ["true", "false"]
        var date: @Sendable (Int, Int, Int) -> String = { "\($0)-\(two($1))-\(two($2))" }
        var time: @Sendable (String, Int) -> String = { "\($0)T\(two($1 / 60)):\(two($1 % 60)):00Z" }
        /// Minutes east of UTC of its times.
        var zone = 0
        var quotesAll = false
        var null = ""
    }

    static func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }

    static let writers: [Writer] = [
        Writer(name: "kho"),
        Writer(
            name: "Excel in Vietnamese", separator: ";", hasTitles: true, decimal: ",", truths: ["TRUE", "FALSE"],
            date: { "\(two($2))/\(two($1))/\($0)" }, time: { "\($0) \(two($1 / 60)):\(two($1 % 60))" }, zone: 420),
        Writer(
            name: "Excel in Vietnamese, grouped", separator: ";", decimal: ",", group: ".", truths: ["TRUE", "FALSE"],
            date: { "\(two($2))/\(two($1))/\($0)" }, time: { "\($0) \(two($1 / 60)):\(two($1 % 60))" }, zone: 420),
        Writer(
            name: "American Excel", truths: ["TRUE", "FALSE"], date: { "\($1)/\($2)/\($0)" },
            time: { date, minutes in
                let hour = minutes / 60
                return "\(date) \(hour % 12 == 0 ? 12 : hour % 12):\(two(minutes % 60)) \(hour < 12 ? "AM" : "PM")"
            }, zone: 420),
        Writer(
            name: "American, grouped", group: ",", places: 2, truths: ["TRUE", "FALSE"], date: { "\($1)/\($2)/\($0)" },
            time: { "\($0) \(two($1 / 60)):\(two($1 % 60))" }, zone: 420),
        Writer(
            name: "PostgreSQL", truths: ["t", "f"], time: { "\($0) \(two($1 / 60)):\(two($1 % 60)):00+07" }, zone: 420,
            null: "\\N"),
        Writer(
            name: "pandas", places: 1, truths: ["True", "False"], time: { "\($0) \(two($1 / 60)):\(two($1 % 60)):00" },
            zone: 420),
        Writer(name: "quotes everywhere", truths: ["1", "0"], quotesAll: true),
        Writer(
            name: "people", separator: "\t", hasTitles: true, decimal: ",", group: ".", truths: ["Có", "Không"],
            date: { "\(two($2))/\(two($1))/\($0)" }, time: { "\($0) \(two($1 / 60)):\(two($1 % 60))" }, zone: 420),
    ]

    /// A number in thousandths, without more places than it has unless the writer always writes some.
    static func number(_ thousandths: Int, _ writer: Writer) -> String {
        var whole = String(thousandths / 1_000)
        if let group = writer.group {
            var place = whole.count - 3
            while place > 0 {
                whole.insert(contentsOf: group, at: whole.index(whole.startIndex, offsetBy: place))
                place -= 3
            }
        }
        let digits = String(String(thousandths % 1_000 + 1_000).dropFirst())
        var fraction = digits
        while fraction.last == "0", fraction.count > writer.places ?? 0 { fraction.removeLast() }
        return fraction.isEmpty ? whole : whole + writer.decimal + fraction
    }

    struct Row {
        var name, key: String
        var workers, area, capital: Int
        var isActive: Bool
        var year, month, day, minutes: Int
    }

    static func row(_ number: Int, _ random: inout SeededRandom) -> Row {
        func size() -> Int {
            Int.random(
                in: 0..<[10, 1_000, 20_000, 5_000_000].randomElement(using: &random).unsafelyUnwrapped, using: &random)
        }
        return Row(
            name: ["Chợ Rừng", "Tiệm may, sửa đồ", "Quán \"Hương\"", "An"].randomElement(using: &random) ?? "",
            key: "CS-\(number)", workers: size(),
            area: size() * 1_000 + [0, 500, 250, 125].randomElement(using: &random).unsafelyUnwrapped,
            capital: size() * 1_000 + [0, 500, 50, 999].randomElement(using: &random).unsafelyUnwrapped,
            isActive: Bool.random(using: &random),
            year: Int.random(in: 1_950...2_030, using: &random), month: Int.random(in: 1...12, using: &random),
            day: Int.random(in: 1...28, using: &random), minutes: Int.random(in: 0..<1_440, using: &random))
    }

    static func text(_ rows: [Row], _ writer: Writer) -> String {
        func cell(_ text: String) -> String {
            let isSpecial = text.contains(writer.separator) || text.contains("\"")
            guard writer.quotesAll || isSpecial else { return text }
            return "\"" + text.split(separator: "\"", omittingEmptySubsequences: false).joined(separator: "\"\"") + "\""
        }
        let fields = names.schema.fields
        let header = writer.hasTitles ? ["Mã số"] + fields.map(\.title) : ["ma_so"] + fields.map(\.name)
        var integers = writer
        integers.places = nil
        let lines =
            [header]
            + rows.map { row in
                let date = writer.date(row.year, row.month, row.day)
                return [
                    row.key, row.name, number(row.workers * 1_000, integers), number(row.area, writer),
                    number(row.capital, writer),
                    writer.truths[row.isActive ? 0 : 1], date, writer.time(date, row.minutes),
                ]
            }
        return lines.map { $0.map(cell).joined(separator: writer.separator) + "\r\n" }.joined()
    }

    static func values(_ row: Row, _ writer: Writer) throws -> [Value] {
        let day = try #require(CalendarDate(year: row.year, month: row.month, day: row.day))
        return [
            .string(row.name), .int64(Int64(row.workers)), .double(Double(row.area) / 1_000),
            .decimal(.init(unscaled: Int64(row.capital), scale: 3)),
            .bool(row.isActive), .date(day),
            .timestamp((Int64(day.day) * 1_440 + Int64(row.minutes - writer.zone)) * 60_000),
        ]
    }

    /// The share of refused files by size: one row has little evidence, twenty have enough.
    @Test(.slow, arguments: [(1, 0.75), (5, 0.35), (20, 0.02), (60, 0)])
    func noValueIsMisread(_ count: Int, _ refusedMost: Double) throws {
        let seed = TestSeed.value
        var random = SeededRandom(seed: seed)
        let files = 40
        for writer in Self.writers {
            var refused = 0
            for _ in 0..<files {
                let rows = (1...count).map { Self.row($0, &random) }
                let text = Self.text(rows, writer)
                let read: SampleFileTests.Read
                do {
                    read = try SampleFileTests.read(InputFile(Array(text.utf8), name: "f.csv"), names: Self.names)
                } catch is FileRefusal {
                    refused += 1
                    continue
                }
                try #require(read.rejects.isEmpty, "seed \(seed), \(writer.name): \(read.rejects.prefix(3))\n\(text)")
                try #require(
                    try read.records.map { $0.values.map(\.1) } == rows.map { try Self.values($0, writer) },
                    "seed \(seed), \(writer.name)\n\(text)")
            }
            #expect(
                Double(refused) <= refusedMost * Double(files),
                "seed \(seed), \(writer.name): \(refused) of \(files) files refused")
        }
    }
}
