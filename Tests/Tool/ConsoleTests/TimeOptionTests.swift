import Core
import Localization
import Records
import Testing

@testable import Console

/// Days, moments and ages as people type them.
@Suite struct TimeOptionTests {
    private func moment(_ text: String, isEnd: Bool = false) throws -> String? {
        try TimeOption.moment(text, of: "--since", isEnd: isEnd, now: 864_000_000).map { TimestampText.write($0) }
    }

    @Test(arguments: ["2027-03-01", "01/03/2027", "1/3/2027", "01/3/2027"])
    func aDayIsOneInVietnam(_ text: String) throws {
        #expect(try moment(text) == "2027-02-28T17:00:00Z")
        #expect(try moment(text, isEnd: true) == "2027-03-01T17:00:00Z")
        #expect(try TimeOption.catalogueText(text, of: "--until") == "2027-03-01")
    }

    @Test(arguments: [
        "2027-03-01T01:30:00Z", "2027-03-01T08:30:00+07:00", "2027-03-01T10:30:00+09:00", "01/03/2027 08:30:00",
        "2027-03-01 8:30", "2027-03-01 08:30:00 (UTC+7)",
    ])
    func aMomentIsIncludedAtTheEnd(_ text: String) throws {
        #expect(try moment(text) == "2027-03-01T01:30:00Z")
        #expect(try moment(text, isEnd: true) == "2027-03-01T01:30:00.001Z")
        #expect(try TimeOption.catalogueText(text, of: "--until") == "2027-03-01T01:30:00Z")
    }

    @Test(arguments: [Language.english, .vietnamese], [Table.Style.plain, .time])
    func aTimeOfATableIsReadBack(_ language: Language, _ style: Table.Style) throws {
        let time = "2026-12-31T18:00:02.114Z"
        let columns: [Table.Column] = [.init("", "firstTime", style)]
        let report = Report(schema: "s/1", body: ["firstTime": .string(time)], columns: columns)
        let cell = String(report.rendered(.table, in: Localization(language)).dropFirst().dropLast())
        #expect(cell.hasSuffix("01:00:02.114+07:00"))
        #expect(try moment(cell) == time)
        for format in [OutputFormat.json, .yaml, .csv] { #expect(report.rendered(format).contains(time)) }
    }

    @Test(arguments: [Language.english, .vietnamese])
    func aTimestampOfARecordIsReadBackAndItsTextsStay(_ language: Language) throws {
        let (time, local) = ("2026-12-31T18:00:02.114Z", "2027-01-01T01:00:02.114+07:00")
        let row: Document = ["a": .string(time), "b": .string(time)]
        let columns: [Table.Column] = [.named("", "a", RecordRows.style(.timestamp)), .named("", "b")]
        let table = Report(schema: "s/1", body: row, columns: columns)
        #expect(table.rendered(.table, in: Localization(language)) == "\n\(local)  \(time)\n")
        var list = Report(schema: "s/1", body: row)
        list.listed = row
        list.timestamps = ["a"]
        #expect(list.rendered(.table, in: Localization(language)) == "a  \(local)\nb  \(time)\n")
        #expect(list.rendered(.csv) == table.rendered(.csv))
        #expect(TimestampText.parse(withOffset: local) == TimestampText.parse(time))
    }

    @Test(arguments: ["1d", "24h", "1440m"])
    func anAgeCountsBackFromNow(_ text: String) throws {
        #expect(try moment(text) == "1970-01-10T00:00:00Z")
        #expect(try moment(text, isEnd: true) == "1970-01-10T00:00:00Z")
    }

    @Test(arguments: ["31/02/2027", "29/2/2027", "01/31/2027", "0/1/2027", "2027-02-31", "2027-02-31T08:00:00Z"])
    func aDayThatDoesNotExistIsNamed(_ text: String) throws {
        let error = try #require(throws: CommandError.self) { try moment(text) }
        let day: Substring = text.prefix(10)
        #expect(error.message.description == "--since: the day \"\(day)\" does not exist")
        #expect(Localization(.vietnamese).text(error.message) == "--since: ngày \"\(day)\" không tồn tại")
        #expect(error.status == .usage)
        let refusal = try #require(throws: CommandError.self) { try TimeOption.catalogueText(text, of: "--since") }
        #expect(refusal.message == error.message)
        #expect(refusal.status == .badData)
    }

    @Test(arguments: ["", "d", "7", "-1d", "2026/12/01", "1/3/27", "3/2027", "2027-03-01T25:00:00Z", "2027-03-01x"])
    func otherTextsAreRefusedWithExamples(_ text: String) throws {
        let error = try #require(throws: CommandError.self) { try moment(text) }
        #expect(error.message.description.hasPrefix("--since must be a time such as"))
    }
}
