import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Localization

extension CatalogueCommand {
    /// `kho catalogue [WORDS]`
    struct Find: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Search the listed datasets.",
            discussion: """
                Every registered system may search. If one dataset is found, or the word is a dataset's code, its \
                fields are shown too.
                """)
        @Argument(
            help: ArgumentHelp("Words that must all occur; case and tone marks are ignored.", valueName: "word"))
        var words: [String] = []
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let text = words.joined(separator: " ")
            let datasets = try await cluster.stewardPort().listed(words: text)
            output.print(StewardReports.found(datasets))
            if datasets.isEmpty {
                StandardStreams.note(text.isEmpty ? "no dataset is listed" : "no listed dataset has all of these words")
                StandardStreams.note("kho dataset list shows the datasets that you have rights to, listed or not")
            }
            let meant = datasets.count == 1 ? datasets.first : datasets.first { $0["code"] == .string(text) }
            guard output.output == .table, let meant else { return }
            StandardStreams.write("\n")
            if let description = meant["about"]?["description"]?.string {
                StandardStreams.write(HumanText.escaped(description) + "\n\n")
            }
            output.print(StewardReports.fields(of: meant))
        }
    }
}
