import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import Reports
import Wire

extension ReportCommand {
    /// What all reports share.
    struct Selection: ParsableArguments {
        @Option(help: ArgumentHelp("Only the datasets of this agency.", valueName: "code"))
        var agency: String?
        @OptionGroup var report: ReportOptions
        @OptionGroup var cluster: ClusterOptions

        /// Throws if an administrator names an unknown agency. A steward is told of no other agency.
        func open() async throws(CommandError) -> (output: ReportOutput, port: StewardPort) {
            try DisclosureCommand.refuseRepeats(of: ["--agency"])
            var output = try report.open(try cluster.settings())
            let port = try cluster.stewardPort()
            if port.isConsumer {
                output.selections = ["Only the datasets of the steward's agency are in this report."]
            } else if let agency, let administration = port.administration {
                let name = try await Self.name(ofAgency: agency, administration)
                output.selections = ["Only the datasets of \(name) are in this report."]
            }
            return (output, port)
        }

        private static func name(
            ofAgency code: String, _ administration: Administration
        ) async throws(CommandError) -> String {
            let agencies = try await administration.list(ListRequest(kind: "agency"))
            if let found = agencies.first(where: { $0["code"]?.string == code }) {
                return found["name"]?.string ?? code
            }
            let known = agencies.compactMap { $0["code"]?.string }
            let message = Message("there is no agency \(code)").suggesting(code, among: known)
            throw CommandError(ErrorCode.notFound.rawValue, message, remedy: "kho agency list")
        }
    }

    /// `kho report catalogue`
    struct CatalogueAnnex: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "catalogue", abstract: "List the listed datasets by owner, as an annex to a decision.")
        @OptionGroup var selection: Selection

        func run() async throws {
            let (output, port) = try await selection.open()
            let annex = try await Annex.whole { after async throws(CommandError) in
                let request = AnnexRequest(agency: selection.agency, after: after)
                return try await port.call(.annex, request.document, as: Annex.self)
            }
            let members = ["owner", "code", "name", "sharing", "description", "source", "frequency", "reviewed"]
            try output.write(
                ReportDocument(annex, in: output.language),
                data: ReportCommand.data("catalogue", annex.document, rows: "datasets", members))
            if let unlisted = annex.unlisted, !unlisted.isEmpty {
                StandardStreams.note("not listed, and so not in the report: \(unlisted.joined(separator: ", "))")
            }
        }
    }

    /// `kho report due`
    struct Due: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the reviews, renewals and answers that are due.",
            discussion: "A steward gets the duties of its own agency. The exit status is 2 if a duty is overdue.")
        @Option(help: ArgumentHelp("List agreements that end within this many days (default: 30).", valueName: "days"))
        var within: Int64?
        @OptionGroup var selection: Selection

        func run() async throws {
            let (output, port) = try await selection.open()
            var request = DueRequest(agency: selection.agency, within: within)
            request.isPaged = true
            var due = try await port.call(.due, request.document, as: DueList.self)
            while due.omitted != nil {
                request.after = due.duties.last
                let page = try await port.call(.due, request.document, as: DueList.self)
                due.duties += page.duties
                due.omitted = page.omitted
            }
            let members = ["agency", "duty", "dataset", "agreement", "consumer", "day", "overdue", "contact"]
            try output.write(
                ReportDocument(due), data: ReportCommand.data("due", due.document, rows: "duties", members))
            if due.duties.contains(where: \.isOverdue) { throw ExitCode(ExitStatus.checkFailed.rawValue) }
        }
    }

    /// `kho report sharing`
    struct Sharing: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Count requests and proposals by owner and by consumer.")
        @Argument(
            help: ArgumentHelp("A month such as 2026-11, a quarter such as 2026-Q4, or a year.", valueName: "period"))
        var month: String
        @OptionGroup var selection: Selection

        func run() async throws {
            let period = try DisclosureCommand.Period(month, mayBeQuarter: true)
            let (output, port) = try await selection.open()
            var warnings: [Message] = []
            if let administration = port.administration {
                warnings = try await ClusterLogs(administration).prepareStatistics(of: period.start..<period.end)
            }
            let request = MonthRequest(month: month, agency: selection.agency)
            var statistics = try await port.call(.sharing, request.document, as: SharingStatistics.self)
            // An administrator has the same gaps already, with their causes.
            if port.administration == nil {
                warnings = Completeness.uncounted(in: month, gaps: statistics.gaps, at: WallClock.now())
            }
            statistics.gaps = nil
            let body = (statistics.document.members ?? []) + [.init("warnings", warnings.map(\.description).document)]
            let members = [
                "agency", "name", "datasets", "agreements", "requests", "records", "downloads", "proposals", "approved",
                "refused", "late",
            ]
            try output.write(
                ReportDocument(statistics, in: output.language).lacking(Completeness(uncounted: warnings)),
                data: ReportCommand.data("sharing", .object(body), rows: "owners", members))
        }
    }

    /// `kho report readers`
    struct ReadersReport: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "readers", abstract: "Count the persons read, by system, officer, purpose and day.",
            discussion: "A steward gets the datasets of its own agency. The report is itself logged.")

        @Argument(help: ArgumentHelp("A month, a quarter or a year (default: this month).", valueName: "period"))
        var period: String?
        @Option(help: ArgumentHelp("Only this dataset.", valueName: "code"))
        var dataset: String?
        @OptionGroup var selection: Selection

        func run() async throws {
            try DisclosureCommand.refuseRepeats(of: ["--dataset"])
            if let period { _ = try DisclosureCommand.Period(period, mayBeQuarter: true) }
            let (output, port) = try await selection.open()
            var request = ReadersRequest()
            request.period = period
            request.agency = selection.agency
            request.dataset = dataset
            let readers = try await port.call(.readers, request.document, as: Readers.self)
            var document = ReportDocument(readers, in: output.language)
            if let dataset { document.notes.append("Only the dataset \(dataset) is in this report.") }
            let members = ["day", "dataset", "system", "officer", "purpose", "persons", "questions"]
            try output.write(document, data: ReportCommand.data("readers", readers.document, rows: "details", members))
        }
    }

    /// A node's answer for `-o`. A CSV file has these members of its rows.
    fileprivate static func data(_ name: String, _ body: Document, rows: String, _ members: [String]) -> Report {
        Report(schema: "kho.report.\(name)/1", body: body, rows: rows, columns: members.map { .named($0, $0) })
    }
}
