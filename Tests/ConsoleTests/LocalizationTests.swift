import Core
import Files
import Messages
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
                STATE    TRẠNG THÁI   TÊN        ĐẠT  yes
                healthy  bình thường  no answer  có   ‹không cung cấp›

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

    @Test func progressIsTranslated() {
        var state = ProgressState(title: "import", total: 240_000, unit: "lines")
        state.done = 120_000
        let line = state.line(elapsedMilliseconds: 3_000, columns: 80, bar: false, in: vietnamese)
        #expect(line == "nhập  50%  120,000/240,000 dòng  40,000/s  còn 3s")
    }
}
