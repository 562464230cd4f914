import AdminWire
import ArgumentParser
import Console
import KhoClient
import Localization
import Testing

@testable import ClusterAdmin
@testable import kho

/// The command lines of stewards, and what they are shown.
@Suite struct StewardCommandTests {
    @Test func wordsAreASearchAndExportStaysACommand() throws {
        let find = try Kho.parseAsRoot(["catalogue", "hộ", "kinh", "--context", "thue"])
        #expect((find as? CatalogueCommand.Find)?.words == ["hộ", "kinh"])
        #expect((try Kho.parseAsRoot(["catalogue", "find", "export"]) as? CatalogueCommand.Find)?.words == ["export"])
        #expect(try Kho.parseAsRoot(["catalogue", "export", "--to", "d"]) is CatalogueCommand.Export)
    }

    @Test func aWordOfASearchIsNoUnknownCommand() {
        #expect(UnknownCommand.error(in: ["catalogue", "doanh", "--wrong"]) == nil)
        #expect(UnknownCommand.error(in: ["catalogue", "exprot", "--to", "d"])?.remedy == "kho catalogue export")
    }

    @Test func anApprovalSendsWhatItsOptionsSayAndNothingElse() throws {
        func members(_ options: String...) throws -> Document {
            .object(try AgreementCommand.Approve.parse(["g"] + options).request().members)
        }
        #expect(try members() == [:])
        #expect(
            try members("--fields", "a, b", "--where", "c = 1", "--until", "2027-12-31", "--records-a-day", "5")
                == ["fields": ["a", "b"], "where": "c = 1", "until": "2027-12-31", "recordsADay": 5])
        // An empty shell variable must not approve everything: the node refuses these.
        #expect(try members("--fields", "", "--where", "") == ["fields": [], "where": ""])
    }

    @Test(arguments: [
        ("31/01/2027", "2027-01-31"), ("7/1/2027", "2027-01-07"), ("2027-01-20T05:00:00+07:00", "2027-01-19T22:00:00Z"),
        ("2027-01-31", "2027-01-31"), ("7d", "7d"), ("", ""),
    ])
    func aDayIsTakenAsAnOfficeWritesIt(_ typed: String, _ sent: String) throws {
        #expect(try VerbRequest(.approve).with(.until, moment: typed).members.first?.value == .string(sent))
    }

    @Test func aListTellsOfNoPauseThatIsOver() {
        let pause: Document = ["from": "2027-02-28T17:00:00Z", "until": "2027-03-02T17:00:00Z"]
        let listed: [Document] = [["code": "d", "meta": ["pause": pause]]]
        #expect([0, Int64.max].map { StewardReports.pauses(among: listed, of: .dataset, now: $0).count } == [1, 0])
    }

    @Test func aReasonIsComposed() {
        let sent = VerbRequest(.refuse).with(.reason, text: "ho\u{302}\u{300}").members.first?.value.string
        #expect(sent?.unicodeScalars.count == 2)
    }

    @Test(
        arguments: [
            ([], false), (["--cancel"], true), (["--cancel", "--urgent"], false), (["--cancel", "--until=d"], false),
            (["--from=d", "--until=d"], false), (["--until=d", "--reason=r"], false),
            (["--from=d", "--until=d", "--reason=r"], true), (["--urgent", "--until=d", "--reason=r"], true),
        ] as [([String], Bool)])
    func aPauseNeedsItsDaysAndAReason(_ options: [String], _ isTaken: Bool) {
        #expect(((try? AgreementCommand.Pause.parse(["g"] + options)) != nil) == isTaken)
        #expect(((try? DatasetCommand.Pause.parse(["d"] + options)) != nil) == isTaken)
    }

    @Test(arguments: ["{kind: agency, code: a}", "{kind: agreement, code: g}", "{kind: agreement, state: approved}"])
    func aFileThatIsNoRequestIsRefusedWithItsPlace(_ text: String) throws {
        let object = try #require(try ObjectFile.parse(Array(text.utf8), file: "r.yaml").first)
        let error = #expect(throws: CommandError.self) { try AgreementCommand.Propose.check(object) }
        #expect(error?.place == "r.yaml:1" && error?.status == .badData)
    }

    @Test func aListHasTheReasonOfThePresentStateAsText() {
        let stamps: [Document.Member] = [
            .init("decided", ["reason": "agreed"]), .init("suspended", ["reason": "\u{1B}[2Jwait"]),
        ]
        let report = StewardReports.list(["approved", "suspended"].map { .object([.init("state", $0)] + stamps) })
        #expect(report.body["agreements"]?.array?.map { $0["reason"] } == ["agreed", "\u{1B}[2Jwait"])
        #expect(!report.rendered(.table).contains("\u{1B}"))
    }

    @Test func aMissingMemberIsSaidInVietnamese() {
        let error = CommandError(WireError(.refused, path: "fields[0].sensitivity", detail: "missing"))
        #expect(error.text(in: Localization(.vietnamese)).contains("fields[0].sensitivity: bị thiếu"))
    }

    @Test func aPauseIsToldWithItsReasonUntranslated() {
        let pause: Document = [
            "from": "2027-02-28T17:00:00Z", "until": "2027-03-02T17:00:00Z",
            "announced": ["reason": "no such agreement"],
        ]
        let vietnamese = Localization(.vietnamese)
        let agreement = SeenAgreement(["code": "g", "dataset": "d", "datasetPause": pause])
        let told = StewardReports.pauses(of: agreement, in: vietnamese)
        let text = told.map(vietnamese.text).joined()
        #expect(told.count == 1 && text.hasPrefix("tập dữ liệu d "), "\(text)")
        #expect(text.contains("hết 02/03/2027") && text.hasSuffix("\"no such agreement\""), "\(text)")
    }
}
