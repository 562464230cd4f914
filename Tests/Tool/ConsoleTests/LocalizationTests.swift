import Core
import Localization
import Tabular
import Testing

@testable import Console

@Suite struct LocalizationTests {
    private let vietnamese = Localization(.vietnamese)

    @Test func errorsAreTranslatedLineByLine() {
        var error = CommandError(2003, "the caller has no right to do this", remedy: "kho context show")
        error.object = "record \("no") in \("units")"
        #expect(
            error.text(in: vietnamese) + "\n" == """
                kho: lỗi KHO-2003: bản ghi no trong units: bên gọi không có quyền thực hiện
                  khắc phục: kho context show

                """)
        #expect(error.description.hasPrefix("kho: error KHO-2003: record no in units: the caller has"))
    }

    @Test func placeAndObjectAreNotTranslated() {
        var error = CommandError.badData("no answer").at("dataset 2026.csv:3")
        error.object = .verbatim("no answer")
        #expect(error.text(in: vietnamese) == "kho: lỗi KHO-8004: dataset 2026.csv:3: no answer: không trả lời")
    }

    @Test func whatSomebodyTypedIsQuotedAsItIs() {
        let error = CommandError.badData("invalid filter: expected a value", details: [.verbatim("no answer"), "   ^"])
        #expect(
            error.text(in: vietnamese) == """
                kho: lỗi KHO-8004: bộ lọc không hợp lệ: cần một giá trị
                  no answer
                     ^
                """)
    }

    /// A dataset may be full of words that Kho knows too.
    private var report: Report {
        Report(
            schema: "s/1",
            body: [
                "rows": [["name": "healthy", "state": "healthy", "note": "no answer", "ok": true, "seen": .withheld]]
            ],
            rows: "rows",
            columns: [
                .named("STATE", "name"), .init("STATE", "state", .words), .init("NAME", "note"), .init("OK", "ok"),
                .named("yes", "seen"),
            ])
    }

    @Test func dataStaysAsItIs() {
        #expect(
            report.rendered(.table, in: vietnamese) == """
                STATE    TRẠNG THÁI   TÊN        ĐÁNH GIÁ  yes
                healthy  bình thường  no answer  đạt       ‹không cung cấp›

                """)
    }

    @Test(arguments: [OutputFormat.json, .yaml, .csv]) func programsGetTheSame(_ format: OutputFormat) {
        #expect(report.rendered(format, in: vietnamese) == report.rendered(format, in: Localization(.english)))
    }

    @Test func aRecordsFieldsKeepTheirNames() {
        var record = Report(schema: "s/1", body: ["name": "yes", "records": 5])
        #expect(record.rendered(.table, in: vietnamese) == "tên         yes\nsố bản ghi  5\n")
        record.listed = record.body
        #expect(record.rendered(.table, in: vietnamese) == "name     yes\nrecords  5\n")
    }

    @Test func aCheckIsPassedOrNot() {
        let report = Report(
            schema: "s/1", body: ["rows": [["ok": true, "active": true], ["ok": false, "active": false]]], rows: "rows",
            columns: [.init("OK", "ok"), .init("ACTIVE", "active")])
        #expect(report.rendered(.table, in: vietnamese) == "ĐÁNH GIÁ   HOẠT ĐỘNG\nđạt        có\nkhông đạt  không\n")
        #expect(report.rendered(.table, in: Localization(.english)) == "OK   ACTIVE\nyes  yes\nno   no\n")
    }

    private static let time: Document = "2026-12-26T06:30:07Z"

    @Test func figuresOfATableAreVietnameseAndRecordsAreNot() {
        let row: Document = [
            "count": 12_480, "size": 1_536, "sync": .double(0.8), "until": Self.time, "code": Self.time, "port": 7_402,
        ]
        let report = Report(
            schema: "s/1", body: ["rows": [row]], rows: "rows",
            columns: [
                .init("", "count", .count), .init("", "count"), .init("", "size", .bytes),
                .init("", "sync", .milliseconds), .init("", "sync"), .init("", "until"), .init("", "code"),
                .init("", "port"), .named("", "count"), .named("", "sync"), .named("", "until"),
            ])
        #expect(
            report.rendered(.table, in: vietnamese) == """

                12.480  12.480  1,5 KiB  0,8 ms  0,8  26/12/2026 13:30:07+07:00  2026-12-26T06:30:07Z  7402  12480  \
                0.8  2026-12-26T06:30:07Z

                """)
        for format in [OutputFormat.json, .yaml, .csv] {
            #expect(report.rendered(format, in: vietnamese) == report.rendered(format, in: Localization(.english)))
        }
    }

    @Test func membersOfAListAreKnownByTheirNames() {
        var report = Report(
            schema: "s/1",
            body: [
                "index": 12_480, "records": 12_480, "logTime": 1_798_266_607_000, "effect": "created",
                "space": ["diskBytes": 1_536], "followers": [["node": 1_000, "state": "probe"], ["node": 2]],
            ])
        #expect(
            report.rendered(.table, in: vietnamese) == """
                vị trí                 12480
                số bản ghi             12.480
                thời gian của nhật ký  26/12/2026 13:30:07+07:00
                tác động               đã tạo
                dung lượng             toàn bộ đĩa: 1,5 KiB
                các nút theo sau       nút: 1000, trạng thái: đang dò vị trí; nút: 2

                """)
        report.listed = report.body
        #expect(report.rendered(.table, in: vietnamese) == report.rendered(.table, in: Localization(.english)))
    }

    @Test func progressIsTranslated() {
        var state = ProgressState(title: "import", total: 240_000, unit: "lines")
        state.done = 120_000
        let line = state.line(elapsedMilliseconds: 3_000, columns: 80, bar: false, in: vietnamese)
        #expect(line == "nhập  50%  120.000/240.000 dòng  40.000/giây  còn 3 giây")
        #expect(HumanText.width(state.line(elapsedMilliseconds: 3_000, columns: 50, bar: true, in: vietnamese)) < 50)
    }
}
