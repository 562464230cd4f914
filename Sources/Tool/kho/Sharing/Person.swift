import ArgumentParser
import ClusterAdmin
import Console
import Core
import Inquiries
import KhoClient

/// `kho person`
struct PersonCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "person", abstract: "Collect the records about one person, to answer that person's request.",
        discussion: """
            Reads each dataset that names persons, with your own rights. The reads are logged with the case number. \
            A dataset that you cannot read in full is named, and the exit status is then 2.

            Read the answer before you hand it over: a record may name other people.
            """)
    @Argument(help: "The person's number.") var number: String
    @Option(
        name: .customLong("case"),
        help: ArgumentHelp("Case number of the request, for the disclosure log.", valueName: "number"))
    var caseNumber: String
    @Option(help: ArgumentHelp("Purpose of the request, for the disclosure log.", valueName: "text"))
    var purpose = ""
    @OptionGroup var report: ReportOptions
    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let person = try PersonNumber(number)
        guard !caseNumber.allSatisfy(\.isWhitespace) else { throw CommandError.usage("--case is empty") }
        guard caseNumber.utf8.count <= Limits.disclosureTextBytes else {
            throw CommandError.usage("--case has at most \(Limits.disclosureTextBytes) bytes")
        }
        let output = try report.open(try cluster.settings(), isPrivate: true)
        let client = try await cluster.consumerClient()
        defer { client.close() }
        let listed = try await StewardPort(cluster.access.forRecords()).listed(words: "")
        let visible: [DatasetDescription]
        do throws(KhoError) { visible = try await client.describe() } catch { throw CommandError(error) }

        var held = HeldData(person: person, caseNumber: caseNumber, visible: visible, listed: listed)
        await held.read(by: client, ReadOptions(context: RequestContext(purpose: purpose, caseNumber: caseNumber)))
        try output.write(held.document(at: WallClock.now()), data: held.report(as: report.output.output))
        if held.isUnmatched { PersonNumber.warnOfNoMatch() }
    }
}

extension ClusterOptions {
    /// A client for a report on records. To an administrator every dataset would seem to be missing.
    func consumerClient() async throws(CommandError) -> KhoClient {
        let client = try await client()
        if (try? access.forRecords().isConsumer()) == true { return client }
        client.close()
        throw CommandError(
            ErrorCode.denied.rawValue, "only a consumer's certificate has rights to records",
            remedy: "kho context show", status: .noPermission)
    }
}
