import Console
import KhoClient
import Localization
import Testing

@testable import ClusterAdmin
@testable import kho

/// What `kho agreement list` says of an agreement's state.
@Suite struct AgreementListTests {
    private static func agreement(_ code: String, _ members: Document) -> Document {
        .object([.init("code", .string(code)), .init("dataset", "d")] + (members.members ?? []))
    }

    private static let agreements = AgreementRows.withTerms(
        [
            agreement("over", ["state": "approved", "until": "2020-01-01T00:00:00Z"]),
            agreement("later", ["state": "approved", "from": "9000-01-01T00:00:00Z"]),
            agreement("now", ["state": "approved", "from": "2020-01-01T00:00:00Z", "until": "9000-01-01T00:00:00Z"]),
            agreement("taken", ["state": "revoked", "until": "2020-01-01T00:00:00Z"]),
        ], at: 1_700_000_000_000)

    private static let report = CatalogueReports.list(agreements, kind: .agreement, columns: AgreementRows.columns)

    /// After an outage the log's time is behind the caller's clock, and decides.
    @Test func termsGoByTheTimeOfTheLog() {
        #expect(Self.agreements.map { $0["inForce"] } == [false, false, true, false])
        let day = Self.agreement(
            "g", ["state": "approved", "from": "1970-01-02T00:00:00Z", "until": "1970-01-03T00:00:00Z"])
        let times: [Int64] = [86_399_999, 86_400_000, 172_799_999, 172_800_000]
        let terms = times.map { AgreementRows.withTerms([day], at: $0)[0]["term"] }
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
        var table = Table(columns: AgreementRows.columns, rows: [["until": "2027-12-31T17:00:00Z"]])
        table.localization = Localization(.english)
        #expect(table.rendered().contains(" 2027-12-31 "))
        table.localization = Localization(.vietnamese)
        #expect(table.rendered().contains("hết 31/12/2027"))
    }

    /// An administrator has the stamps in `meta`, and a steward beside the other members.
    @Test(arguments: [false, true])
    func stampsAreLinesForPeopleAndStayDocumentsForPrograms(inMeta: Bool) {
        let approval: Document = ["act": "approve", "at": "2027-01-04T18:00:00Z", "by": "a/s", "as": "steward"]
        let suspension: Document = [
            "act": "suspend", "at": "2027-01-04T01:00:00.500Z", "by": "o/a", "as": "administrator", "endUser": "cb-7",
            "reason": "no such agreement\n",
        ]
        let pause: Document = [
            "from": "2027-02-28T17:00:00Z", "until": "2027-03-02T17:00:00Z",
            "announced": ["act": "pause", "at": "2027-02-01T00:00:00Z", "by": "a/s", "as": "steward", "reason": "r"],
        ]
        let stamps: Document = ["decided": approval, "suspended": suspension, "pause": pause]
        let report = CatalogueReports.show(Self.agreement("g", inMeta ? ["meta": stamps] : stamps), kind: .agreement)
        #expect(
            report.rendered(.table, in: Localization(.english)) == """
                code          g
                dataset       d
                suspended on  2027-01-04T08:00:00.500+07:00, o/a (administrator, cb-7): "no such agreement\\n"
                approved on   2027-01-05T01:00:00+07:00, a/s (steward)
                pause         from 2027-03-01 until 2027-03-02
                announced on  2027-02-01T07:00:00+07:00, a/s (steward): "r"

                """)
        let vietnamese = report.rendered(.table, in: Localization(.vietnamese))
        let parts = [
            "phê duyệt lúc  05/01/2027 01:00:00+07:00, a/s (đầu mối)", "từ 01/03/2027 đến hết 02/03/2027", "no such",
        ]
        for part in parts { #expect(vietnamese.contains(part), "\(vietnamese)") }
        for format in [OutputFormat.json, .yaml, .csv] { #expect(report.rendered(format).contains("04T18:00:00Z")) }
    }
}
