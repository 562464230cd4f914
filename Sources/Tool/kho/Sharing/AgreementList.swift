import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import Core
import KhoClient

extension AgreementFilter.Term: ExpressibleByArgument {}

extension AgreementCommand {
    /// `kho agreement list`
    struct List: AsyncParsableCommand {
        static var configuration: CommandConfiguration { ListObjects<AgreementNoun>.configuration }

        @Option(help: ArgumentHelp("List only the agreements about this dataset.", valueName: "code"))
        var dataset: String?
        @Option(
            help: ArgumentHelp(
                "List only those of this consumer. An agency includes its systems.", valueName: "agency[/system]"))
        var consumer: String?
        @Option(help: ArgumentHelp("List only those whose period is past, current or future.", valueName: "term"))
        var term: AgreementFilter.Term?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            if try cluster.access.isConsumer() { try await listForSteward() } else { try await listForAdministrator() }
        }

        private func listForSteward() async throws {
            let agreements = try await cluster.stewardPort().agreements(dataset: dataset).filter(isChosen)
            output.print(StewardReports.list(agreements))
            // Each agreement of a dataset has that dataset's pause.
            var told: Set<String> = []
            for pause in agreements.flatMap({ StewardReports.pauses(of: SeenAgreement($0)) }) {
                if told.insert(pause.description).inserted { StandardStreams.note(pause) }
            }
        }

        private func listForAdministrator() async throws {
            let administration = try cluster.administration()
            var request = ListRequest(kind: ObjectKind.agreement.name, meta: true)
            request.dataset = dataset
            request.consumer = consumer
            request.term = term?.rawValue
            let found = try await administration.list(request)
            let agreements = try await AgreementRows.withTerms(found, administration)
            output.print(CatalogueReports.list(agreements, kind: .agreement, columns: AgreementNoun.columns))
            for pause in StewardReports.pauses(among: agreements, of: .agreement, now: WallClock.now()) {
                StandardStreams.note(pause)
            }
            guard agreements.isEmpty else { return }
            let party = consumer?.utf8.contains(UInt8(ascii: "/")) == true ? "principal" : "agency"
            await UnknownCodes.warn(of: [("dataset", dataset), (party, consumer)]) { try await administration.list($0) }
        }

        /// The method of stewards filters only by the dataset.
        private func isChosen(_ agreement: Document) -> Bool {
            let system = agreement.text("consumer")
            let agency = agreement.filled("consumerAgency") ?? String(system.prefix { $0 != "/" })
            let parties = [agency, system] + SeenAgreement(agreement).members.filter { !$0.isFormer }.map(\.code)
            return consumer.map { asked in parties.contains { $0 == asked || $0.hasPrefix(asked + "/") } } != false
                && (term == nil || term?.rawValue == agreement.text("term"))
        }
    }
}
