import Console
import KhoClient
import Messages
import Testing

@testable import kho

/// What `kho agreement list` says of an agreement's state.
@Suite struct AgreementListTests {
    private static func agreement(_ code: String, _ members: Document) -> Document {
        .object([.init("code", .string(code)), .init("dataset", "d")] + (members.members ?? []))
    }

    private static let agreements = AgreementNoun.withTerms(
        [
            agreement("over", ["state": "approved", "until": "2020-01-01T00:00:00Z"]),
            agreement("later", ["state": "approved", "from": "9000-01-01T00:00:00Z"]),
            agreement("now", ["state": "approved", "from": "2020-01-01T00:00:00Z", "until": "9000-01-01T00:00:00Z"]),
            agreement("taken", ["state": "revoked", "until": "2020-01-01T00:00:00Z"]),
        ], at: 1_700_000_000_000)

    private static let report = CatalogueReports.list(agreements, kind: .agreement, columns: AgreementNoun.columns)

    /// After an outage the log's time is behind the caller's clock, and decides.
    @Test func termsGoByTheTimeOfTheLog() {
        #expect(Self.agreements.map { $0["inForce"] } == [false, false, true, false])
        let day = Self.agreement(
            "g", ["state": "approved", "from": "1970-01-02T00:00:00Z", "until": "1970-01-03T00:00:00Z"])
        let times: [Int64] = [86_399_999, 86_400_000, 172_799_999, 172_800_000]
        let terms = times.map { AgreementNoun.withTerms([day], at: $0)[0]["term"] }
        #expect(terms == ["future", "current", "current", "past"])
    }

    /// A state of `approved` alone would say that an agreement grants something whose term is over.
    @Test func aTableSaysWhoseTermIsNotNow() {
        let lines = Self.report.rendered(.table).split(separator: "\n").dropFirst()
        let states = ["expired", "not yet valid", "approved", "revoked"]
        #expect(lines.count == states.count)
        for (line, state) in zip(lines, states) { #expect(line.contains("  \(state)  "), "\(line)") }
    }

    /// What programs read is the state that was given.
    @Test func filesHaveTheStateItself() throws {
        for format in [OutputFormat.json, .yaml, .csv] {
            let text = Self.report.rendered(format)
            #expect(!text.contains("expired") && !text.contains("not yet valid"), "\(text)")
        }
    }

    @Test func aTermOfWholeDaysIsListedByItsLastDay() {
        var table = Table(columns: AgreementNoun.columns, rows: [["until": "2027-12-31T17:00:00Z"]])
        table.localization = Localization(.vietnamese)
        #expect(table.rendered().contains("hết 31/12/2027"))
    }
}
