import ArgumentParser
import ClusterAdmin
import Console
import Inference
import KhoClient
import Localization
import Records

/// `kho match`
struct MatchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "match", abstract: "Ask whether a record has these values.",
        discussion: """
            Prints yes with exit status 0, or no with exit status 2. A hidden record, a missing one and a wrong value \
            all give no. Give exactly the fields of your agreement; the owner may give any. Case, spacing and the \
            place of a tone mark do not count. Write a date as 1990-04-30, and null as an empty value.
            """)
    @Argument(help: "Dataset code.") var dataset: String
    @Argument(help: "Record key.") var key: String
    @Argument(help: ArgumentHelp("Values to compare, such as name=An born=1990-04-30.", valueName: "field=value"))
    var words: [String]
    @OptionGroup var disclosure: DisclosureOptions
    @Option(help: ArgumentHelp("The officer who asks, for the disclosure log.", valueName: "name"))
    var endUser: String = ""
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    /// The fields and their values. Only the node can check them: the caller's description may lack these fields.
    func values() throws(CommandError) -> [(field: String, text: String)] {
        try words.map { word throws(CommandError) in
            let scalars = (TextRules.isNFC(word) ? word : TextRules.normalised(word)).unicodeScalars
            guard let sign = scalars.firstIndex(of: "=") else {
                throw .usage("\"\(word)\" is not FIELD=VALUE", remedy: "put a value with spaces in quotation marks")
            }
            return (String(scalars[..<sign]), String(scalars[sign...].dropFirst()))
        }
    }

    func run() async throws {
        let values = try values()
        let context = RequestContext(purpose: disclosure.purpose, caseNumber: disclosure.caseNumber, endUser: endUser)
        let client = try await cluster.client()
        defer { client.close() }
        let id = try await client.dataset(named: dataset, context: context).id
        let isYes: Bool
        do throws(KhoError) {
            isYes = try await client.match(KeyText.typed(key), values, in: id, ReadOptions(context: context)).value
        } catch {
            throw CommandError(error)
        }
        if output.output == .table {
            StandardStreams.write((isYes ? Localization.current.yes : Localization.current.no) + "\n")
        } else {
            let body: Document = ["dataset": .string(dataset), "key": .string(key), "match": .bool(isYes)]
            output.print(Report(schema: "kho.match/1", body: body))
        }
        if !isYes { throw ExitCode(ExitStatus.checkFailed.rawValue) }
    }
}
