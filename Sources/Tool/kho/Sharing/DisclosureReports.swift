import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Cryptography
import KhoClient
import Localization
import Records
import Reports

extension DisclosureCommand {
    /// `kho disclosure report`
    struct Usage: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "report", abstract: "Count all reads of a month or a year.",
            discussion: "A steward gets the reads of its own agency's datasets.")
        @Argument(help: ArgumentHelp("A month such as 2026-11, or a year.", valueName: "period"))
        var period: String
        @Option(help: ArgumentHelp("Columns to group by, comma-separated.", valueName: "columns"))
        var by = "owner,consumer,dataset"
        @Option(help: ArgumentHelp("Query nodes' addresses, for a steward.", valueName: "hosts"))
        var endpoints: String?
        @OptionGroup var nodes: Nodes
        @OptionGroup var output: OutputOptions

        func run() async throws {
            try DisclosureCommand.refuseRepeats(of: ["--by"])
            let period = try Period(period)
            let groups = by.split(separator: ",").map(String.init)
            guard Set(groups).isSubset(of: ["owner", "consumer", "dataset"]), Set(groups).count == groups.count else {
                throw CommandError.usage("--by must be some of owner,consumer,dataset, not \"\(by)\"")
            }
            let (sums, warnings) = try await sums(in: period, byConsumer: groups.contains("consumer"))
            let columns: [Table.Column] = [
                .init("REQUESTS", "requests", .count), .init("RECORDS", "records", .count),
                .init("NOT FOUND", "keysNotFound", .count), .init("DOWNLOADS", "downloads", .count),
            ]
            let body: Document = [
                "period": .string(self.period), "usage": .array(Self.rows(sums, by: groups)),
                "warnings": warnings.map(\.description).document,
            ]
            output.print(
                Report(
                    schema: "kho.disclosure.report/1", body: body, rows: "usage",
                    columns: groups.map { Table.Column($0.uppercased(), $0) } + columns,
                    completeness: Completeness(uncounted: warnings)))
        }

        /// As many sums as fit a frame with the longest codes.
        private static let pageSums: Int64 = 8_000

        private func sums(in period: Period, byConsumer: Bool) async throws(CommandError) -> (
            [UsageSum], warnings: [Message]
        ) {
            var access = nodes.access
            access.reach.endpoints = ReachOptions.split(endpoints)
            guard try !access.isConsumer() else {
                let request = MonthRequest(month: self.period)
                let list = try await StewardPort(access).call(.usage, request.document, as: UsageList.self)
                return (list.usage, Completeness.uncounted(in: self.period, gaps: list.gaps, at: WallClock.now()))
            }
            let logs = try await nodes.logs()
            let warnings = try await logs.prepareStatistics(of: period.start..<period.end)
            var request = UsageRequest(year: period.year, month: period.month)
            request.isByDataset = !byConsumer
            request.limit = Self.pageSums
            var sums: [UsageSum] = []
            while true {
                let page = try await logs.call(.disclosureUsage, request)
                sums += page
                guard page.count == Self.pageSums else { return (sums, warnings) }
                request.after = sums.last
            }
        }

        private static func rows(_ sums: [UsageSum], by groups: [String]) -> [Document] {
            let grouped = Dictionary(grouping: sums) { sum in
                groups.map {
                    $0 == "owner" ? sum.owner : $0 == "dataset" ? sum.dataset : DisclosurePages.consumer(sum.principal)
                }
            }
            return grouped.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map { codes, sums in
                func total(_ name: String, _ part: (UsageSum) -> Int64) -> Document.Member {
                    .init(name, .int(sums.reduce(0) { $0 &+ part($1) }))
                }
                let totals = [
                    total("requests", \.requests), total("records", \.records), total("keysNotFound", \.keysNotFound),
                    total("downloads", \.downloads),
                ]
                return .object(zip(groups, codes).map { Document.Member($0, .string($1)) } + totals)
            }
        }
    }

    /// `kho disclosure marks`
    struct Marks: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the hashes of the disclosure log that the cluster took in a month or a year.",
            discussion: """
                To confirm a mark: zcat -f FILE | head -c BYTES | sha256sum

                The SHA-256 of the list is that of the output with -o csv.
                """)

        @Argument(
            help: ArgumentHelp("A month such as 2026-11, a quarter such as 2026-Q4, or a year.", valueName: "period"))
        var period: String
        @OptionGroup var nodes: Nodes
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let period = try Period(period, mayBeQuarter: true)
            let logs = try await nodes.logs()
            let unmarked: [Message] = period.includesToday ? await logs.markNow().warnings : []
            let marks = try await logs.marks(MarksRequest(since: period.start, until: period.end)).marks
            let rows = marks.map { mark -> Document in
                [
                    "time": .string(TimestampText.write(mark.time, alwaysInMilliseconds: true)),
                    "node": .string(mark.node), "file": .string(mark.file), "bytes": .int(mark.bytes),
                    "sha256": .string(mark.sha256),
                ]
            }
            let members: [Document.Member] = [.init("period", .string(self.period)), .init("marks", .array(rows))]
            // Published hashes depend on these columns. BYTES is typed into a command, so it has no separators.
            var report = Report(
                schema: "kho.disclosure.marks/1", body: .object(members), rows: "marks",
                columns: [
                    .init("TIME", "time", .time), .init("NODE", "node"), .init("FILE", "file"),
                    .named("BYTES", "bytes"), .named("SHA-256", "sha256"),
                ], completeness: Completeness(unmarked))
            let hash = SHA256.digest(of: Array(report.rendered(.csv).utf8)).description
            report.body = .object(members + [.init("sha256", .string(hash))])
            output.print(report)
            let last: Message = "SHA-256 of the list: \(hash)"
            if output.output == .table { StandardStreams.say(last) }
            if output.output == .csv { StandardStreams.tell(last) }
        }
    }

    /// A month, a quarter or a year in Vietnam.
    struct Period {
        let year: Int64
        let month: Int64?
        /// Milliseconds since 1970; the end is not included.
        let start: Int64, end: Int64

        init(_ text: String, mayBeQuarter: Bool = false) throws(CommandError) {
            guard let months = CalendarMonth.period(text),
                mayBeQuarter || months.lowerBound.adding(2) != months.upperBound
            else {
                throw .usage(
                    mayBeQuarter
                        ? "the period must be a month such as 2026-11, a quarter such as 2026-Q4, or a year, not \"\(text)\""
                        : "the period must be a month such as 2026-11, or a year, not \"\(text)\"")
            }
            year = Int64(months.lowerBound.year)
            month = months.lowerBound == months.upperBound ? Int64(months.lowerBound.number) : nil
            (start, end) = (months.times.lowerBound.milliseconds, months.times.upperBound.milliseconds)
        }

        var includesToday: Bool { (start..<end).contains(WallClock.now()) }
    }
}
