import ArgumentParser
import Records
import Testing

@testable import kho

/// The period that `kho requests` lists, at 10:30 in Vietnam.
struct RequestPeriodTests {
    @Test(arguments: [
        ("", "02T02:30", ""), ("--at 10:03", "02T03:02", "02T03:05"), ("--at 23:00", "01T15:59", "01T16:02"),
        ("--since 10:00 --until 12:00", "02T03:00", "02T05:00"), ("--until 9:00", "02T01:00", "02T02:00"),
        ("--at 2027-01-01T08:00", "01T00:59", "01T01:02"), ("--since 5m", "02T03:25", ""),
        ("--at 11h00", "01T03:59", "01T04:02"), ("--until 2027-01-01", "31T17:00", "01T17:00"),
    ])
    func aTimeOfDayIsItsLastOne(words: String, since: String, until: String) throws {
        let now = try #require(TimestampText.parse(withOffset: "2027-01-02T03:30:00Z"))
        let period = try RequestsCommand.parse(words.split(separator: " ").map(String.init)).period(now: now)
        func text(_ time: Int64?) -> String {
            time.map { String(TimestampText.write($0).dropFirst(8).prefix(8)) } ?? ""
        }
        #expect([text(period.since), text(period.until)] == [since, until])
    }
}
