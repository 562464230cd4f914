import Console
import Localization
import Reports
import Testing

@Suite struct ReportTextTests {
    @Test func groupsShareTheirColumnsAndNothingActsOnATerminal() {
        let section = ReportSection(
            title: "Datasets", columns: ["dataset", "records"],
            groups: [
                .init(title: .verbatim("A\u{1B}[2J"), rows: [[.text("a\nb"), .count(1_234)]]),
                .init(title: .verbatim("B"), notes: [.verbatim("note")], rows: [[.text("a long code")]]),
            ], total: [.message(.word("total")), .count(1_234)])
        let empty = ReportSection(title: "Faults", columns: ["key"])
        let document = ReportDocument(title: "Quality of data", time: 0, logIndex: nil, sections: [section, empty])
        let expected = #"""
            Quality of data
            As of 1970-01-01 07:00:00 (UTC+7)

            Datasets
            DATASET      RECORDS

            A\u{1B}[2J
            a\nb           1,234

            B
            note
            a long code        –
            total          1,234

            Faults
            None.

            """#
        #expect(document.text(in: Localization(.english)) == expected)
    }

    @Test func onlyProgramsAreToldTheLogIndex() {
        let english = Localization(.english)
        let write = Report(schema: "kho.write/1", body: ["key": "a", "index": 777], omittedInText: ["index"])
        #expect(write.rendered(.table, in: english) == "key  a\n")
        for format in [OutputFormat.json, .yaml, .csv] { #expect(write.rendered(format).contains("777")) }
        let report = ReportDocument(title: "Faults", time: 0, logIndex: 777, sections: [])
        #expect(!report.text(on: Terminal(), in: english).contains("777"))
    }
}
