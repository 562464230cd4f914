import ArgumentParser
import Console
import KhoClient

// What a dataset's owner does through its steward, or an administrator for it.
extension DatasetCommand {
    /// `kho dataset review`
    struct Review: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Record that the catalogue describes datasets correctly.",
            discussion: "The time until the next review counts from now. kho report due lists what is due.")
        @OptionGroup var why: ReasonOption
        @OptionGroup var datasets: Subjects

        func run() async throws { try await datasets.use(VerbRequest(.review).with(.reason, text: why.reason)) }
    }

    /// `kho dataset confirm`
    struct Confirm: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Record that the records of datasets are current, although none has changed.",
            discussion: "The time until the next renewal counts from now. kho report due lists what is due.")
        @OptionGroup var why: ReasonOption
        @OptionGroup var datasets: Subjects

        func run() async throws { try await datasets.use(VerbRequest(.confirm).with(.reason, text: why.reason)) }
    }

    /// `kho dataset pause`
    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Announce days on which only the owner has access to datasets.",
            discussion: "The pause begins and ends by itself. Another one that covers it replaces it.")
        @OptionGroup var pause: PauseOptions
        @OptionGroup var datasets: Subjects

        func run() async throws {
            let answers = try await datasets.use(pause.request(.pauseDataset))
            guard pause.cancel, answers.contains(where: { $0["effect"] == "unchanged" }) else { return }
            StandardStreams.note("the pause of an agreement is ended by kho agreement pause --cancel")
        }
    }

    /// The datasets that a verb is about.
    struct Subjects: ParsableArguments {
        @Argument(help: ArgumentHelp("Dataset codes.", valueName: "code")) var codes: [String]
        @OptionGroup var preview: PreviewOption
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        /// Returns the nodes' answers.
        @discardableResult
        func use(_ verb: VerbRequest) async throws(CommandError) -> [Document] {
            try await verb.use(on: codes, isDryRun: preview.dryRun, try cluster.stewardPort(), output)
        }
    }
}
