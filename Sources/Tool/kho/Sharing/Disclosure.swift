import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import Disclosures
import Inquiries
import KhoClient
import Localization
import NodeFiles
import Records
import Recovery
import Reports
import Store

/// `kho disclosure`
struct DisclosureCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "disclosure", abstract: "Find out who was shown what.",
        subcommands: [Search.self, Usage.self, Marks.self, Verify.self, RecordLoss.self])

    /// How to reach the nodes. `--key` is a record's here, and never the certificate's.
    struct Nodes: ParsableArguments {
        @Option(
            help: ArgumentHelp("Nodes' administration addresses, HOST[:7402], comma-separated.", valueName: "hosts"))
        var adminEndpoints: String?
        @OptionGroup var identity: CertificateOptions
        @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
        var timeout = TimeSpan(milliseconds: 10_000)
        @OptionGroup var context: ContextOptions

        var access: ClusterAccess {
            let endpoints = ReachOptions.split(adminEndpoints)
            let reach = Reach(
                adminEndpoints: endpoints, certificate: identity.cert, key: identity.certKey,
                ca: identity.ca)
            return ClusterAccess(reach: reach, contextName: context.context, timeout: timeout)
        }

        func logs() async throws(CommandError) -> ClusterLogs { try await ClusterLogs(try access.administration()) }
    }

    /// The parser would keep the last value alone, and the answer would look as if nobody had read the others.
    static func refuseRepeats(of options: [String]) throws(CommandError) {
        for option in options where Kho.words.count(where: { $0 == option || $0.hasPrefix(option + "=") }) > 1 {
            throw .usage("\(option) is given more than once", remedy: "run the command once for each value")
        }
    }

    /// `kho disclosure search`
    struct Search: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the reads of personal data, node after node.",
            discussion: """
                Shows no key, number or filter value but the one that you ask for. The search is itself logged. If a \
                node, a file or a line is missing, the rest is listed and the exit status is 2. A steward can \
                search for one record of its own agency.
                """)
        @Option(help: ArgumentHelp("The number of a person, in all datasets.", valueName: "number"))
        var person: String?
        @Option(help: ArgumentHelp("Dataset code.", valueName: "code"))
        var dataset: String?
        @Option(help: ArgumentHelp("The key of a record; needs --dataset.", valueName: "key"))
        var key: String?
        @Option(help: ArgumentHelp("The agency or the system that asked.", valueName: "agency[/system]"))
        var consumer: String?
        @Option(help: ArgumentHelp("The agreement that gave the right.", valueName: "code"))
        var agreement: String?
        @Option(help: ArgumentHelp("The disclosure id that an answer had.", valueName: "id"))
        var id: String?
        @Option(help: ArgumentHelp("The first day, such as 2026-12-01.", valueName: "day"))
        var since: String?
        @Option(help: ArgumentHelp("The last day.", valueName: "day"))
        var until: String?
        @Option(help: DisclosureCommand.filesHelp, completion: .directory)
        var files: String?
        @Flag(help: "Write what the person of --person may be told: no end user, case or unlisted dataset.")
        var forPerson = false
        @Option(help: ArgumentHelp("A removed storage node, whose log --for-person does not need.", valueName: "node"))
        var wasStorage: [String] = []
        @OptionGroup var report: ReportOptions
        @OptionGroup var nodes: Nodes

        func run() async throws {
            try checkForPerson()
            let output = report.output
            try DisclosureCommand.refuseRepeats(of: [
                "--person", "--dataset", "--key", "--consumer", "--agreement", "--id", "--since", "--until", "--files",
            ])
            var request = LogSearchRequest()
            (request.person, request.dataset, request.key, request.id) = (person, dataset, key, id)
            (request.consumer, request.agreement) = (consumer, agreement)
            (request.since, request.until) = (
                try DisclosureCommand.day(since, of: "--since"), try DisclosureCommand.day(until, of: "--until")
            )
            let query: LogQuery
            do throws(WireError) { query = try LogQuery(request) } catch {
                throw CommandError.usage(
                    "--\(error.path): \(Message.relayed(error.detail))", remedy: "kho disclosure search --help")
            }
            guard !forPerson else { return try await answerPerson(request, query) }
            var pages = DisclosurePages(format: output.output, showsKeys: files != nil, isForSpreadsheet: output.bom)
            let gaps: [LogGap]
            var unsearched: [UnsearchedDataset]?
            if let files {
                let copy = try DisclosureCommand.folder(files)
                let search = LogSearch(query, in: copy, showsAll: true, marked: nil)
                let noted = try ExtractionNote(in: files)?.gaps(on: query.days)
                let ends: [LogGap] = noted ?? LogGap.openFiles(of: copy, on: query.days)
                gaps = ends.map(\.plain) + search.run(at: files) { StandardStreams.write(pages.take($0)) }
            } else if try nodes.access.isConsumer() {
                let reads = try await searchAsSteward(request)
                StandardStreams.write(pages.take(reads.lines.reversed()))
                gaps = []
            } else {
                let logs = try await nodes.logs()
                gaps = try await logs.search(request) { StandardStreams.write(pages.take($0)) }
                if pages.isEmpty { await doubtUnknownCodes(logs) }
                if person != nil, let all = try? await logs.list(ListRequest(kind: "dataset")) {
                    unsearched = UnsearchedDataset.all(among: all).filter { dataset == nil || $0.code == dataset }
                }
            }
            let more: [Document.Member] = person == nil ? [] : [UnsearchedDataset.member(unsearched)]
            StandardStreams.write(pages.end(gaps: gaps, more: more))
            UnsearchedDataset.advise(on: unsearched ?? [])
            gaps.warn()
        }

        /// A steward asks a query node, which gathers the lines of one record from all.
        private func searchAsSteward(_ request: LogSearchRequest) async throws(CommandError) -> RecordReads {
            guard key != nil, person == nil, id == nil else {
                throw .usage(
                    "a steward searches by a dataset and the key of a record",
                    remedy: "kho disclosure search --dataset CODE --key KEY")
            }
            let reads = try await StewardPort(nodes.access).call(.reads, request.document, as: RecordReads.self)
            var lack = Completeness(logHasGaps: reads.hasGaps)
            if reads.isCut {
                lack.add(
                    Completeness(["older reads are left out"], remedy: "choose other days with --since and --until"))
            }
            CommandDoubts.add(lack)
            return reads
        }

        private func doubtUnknownCodes(_ logs: ClusterLogs) async {
            let kind = consumer?.contains("/") == true ? "principal" : "agency"
            let asker = (kind, consumer == "anonymous" ? nil : consumer)
            await UnknownCodes.warn(of: [("dataset", dataset), ("agreement", agreement), asker]) {
                try await logs.list($0)
            }
        }
    }

    /// Takes a day or a moment as `kho audit` does. The log is searched by whole days, so it says how it was read.
    private static func day(_ text: String?, of option: String) throws(CommandError) -> String? {
        guard let time = try TimeOption.moment(text, of: option, isEnd: false) else { return nil }
        let date = CalendarDate(day: LocalDay(at: time).rawValue)
        TimeOption.day(date).tell(as: option, isEnd: option == "--until")
        return date.text
    }

    /// `kho disclosure verify`
    struct Verify: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check the files of the disclosure log against the cluster's marks.",
            discussion: """
                Names the first part of each log that does not match its mark. The exit status is then 2, as it is \
                when a log cannot be checked.
                """)
        @Option(help: ArgumentHelp("Accept that a log's first files are missing before this day.", valueName: "day"))
        var since: String?
        @Option(help: DisclosureCommand.filesHelp, completion: .directory)
        var files: String?
        @OptionGroup var nodes: Nodes
        @OptionGroup var output: OutputOptions

        func run() async throws {
            try DisclosureCommand.refuseRepeats(of: ["--files", "--since"])
            let since = try DisclosureCommand.day(since, of: "--since")
            let copy = try files.map(DisclosureCommand.folder)
            let logs = try await nodes.logs()
            let (unmarked, known): ([Message], [KnownGap]) = await logs.markNow()
            if copy == nil { CommandDoubts.add(Completeness(unmarked)) }
            var rows: [Document] = []
            var (gaps, isRecordable): ([LogGap], Bool) = ([], false)
            if let copy {
                gaps = try await verification(of: copy, logs, known: known).run(at: copy.path) { rows += $0 }
            } else {
                let found: ClusterLogs.Findings = try await logs.verify { rows += $0 }
                (gaps, isRecordable) = (found.gaps, found.failures.isEmpty && !found.losses.isEmpty)
            }
            if let since { rows = rows.map { Self.excused($0, before: since) } }
            for row in rows { Self.judgeCopy(row) }
            output.print(Self.report(rows, gaps))
            gaps.warn()
            let faults = rows.filter { $0["ok"] != true }
            let record: Message = "if no copy has what is missing, record that once with kho disclosure record-loss"
            if isRecordable { StandardStreams.note(record) }
            guard !faults.isEmpty else { return }
            let details = faults.map(Self.fault)
            let days = faults.compactMap { $0["missingBefore"]?.string }
            if days.count == faults.count, let day = days.max() {
                let command: Message =
                    files.map { "kho disclosure verify --since \(day) --files \(shell: $0)" }
                    ?? "kho disclosure verify --since \(day)"
                throw CommandError.checkFailed(
                    "files before \(day) are missing, as when they have expired under a lower keep_days",
                    details: details, remedy: command)
            }
            guard faults.contains(where: { $0["file"]?.string != nil }) else {
                throw CommandError.checkFailed(
                    "not every log was checked", details: details,
                    remedy: "repeat the command when all nodes answer, or give --files a newer copy from this cluster")
            }
            throw CommandError.checkFailed(
                "the files do not fit their marks", details: details,
                remedy: "keep the files as they are, and check a copy with kho disclosure verify --files FOLDER")
        }

        private func verification(of copy: LogFolder, _ logs: ClusterLogs, known: [KnownGap]) async throws
            -> LogVerification
        {
            let page = try await logs.marks(MarksRequest())
            let marks = page.marks.compactMap { KeptMark($0) }
            guard marks.count == page.marks.count else { throw CommandError(KhoError.brokenAnswer("marks")) }
            let byLog = Dictionary(grouping: marks, by: \.mark.log)
            let copied: [String] = marks.filter { copy.logs.contains($0.mark.log) }.map(\.mark.node)
            for log in byLog.keys.sorted() where !copy.logs.contains(log) {
                let node = byLog[log]?.last?.mark.node ?? ""
                let finding: Message = "the copy has no file of the log \(Hex.encode(log)) of \(node)"
                // A copy is one node's, and need not have the logs of others.
                if copied.contains(node) { StandardStreams.doubt(finding) } else { StandardStreams.warn(finding) }
            }
            let keptFrom = LocalDay(rawValue: Int32(clamping: page.keptFrom))
            return .of(copy, keptFrom: keptFrom, isCopy: true, gaps: known) { log, position in
                Array(byLog[log, default: []].drop { $0.mark.position <= position })
            }
        }

        /// The row without its fault, if that is only that files before the day are missing.
        static func excused(_ row: Document, before day: String) -> Document {
            guard let kept = row["missingBefore"]?.string, kept <= day else { return row }
            let mended: Document = [
                "ok": true, "file": .null, "from": .null, "problem": .null, "keptFrom": .string(kept),
            ]
            return .object((row.members ?? []).map { .init($0.name, mended[$0.name] ?? $0.value) })
        }

        private static func judgeCopy(_ row: Document) {
            if let file = row["partialFile"]?.string {
                StandardStreams.warn(
                    "\(file) lacks lines that its compressed form has: read only the .gz of such files")
            }
            guard let later = row["laterMarks"]?.int, later > 0, let log = row["log"]?.string else { return }
            if let end = row["copyEnds"]?.string {
                StandardStreams.doubt("the copy of the log \(log) ends at \(end); later marks not in it: \(later)")
            } else {
                StandardStreams.doubt("the copy of the log \(log) has no line; later marks not in it: \(later)")
            }
        }

        private static func fault(_ row: Document) -> Message {
            let file = row["file"]?.string ?? row["log"]?.string ?? ""
            let problem = Message.relayed(row["problem"]?.string ?? "")
            guard let from = row["from"]?.int, let to = row["to"]?.int else { return "\(file): \(problem)" }
            return "\(file), from byte \(from) to \(to): \(problem)"
        }

        private static func report(_ rows: [Document], _ gaps: [LogGap]) -> Report {
            Report(
                schema: "kho.disclosure.verify/1", body: .object([.init("logs", .array(rows))] + gaps.members),
                rows: "logs",
                columns: [
                    .init("LOG", "log"), .init("NODE", "node"), .init("OK", "ok"), .init("MARKS", "marks", .count),
                    .init("CHECKED", "markedBytes", .bytes), .init("NO MARK YET", "unmarkedBytes", .bytes),
                    .init("EXPIRED MARKS", "expiredMarks", .count), .init("KEPT FROM", "keptFrom"),
                    .init("FILE", "file"), .init("PROBLEM", "problem", .words),
                ], completeness: Completeness(gaps.completeness.reasons))
        }
    }

    private static var filesHelp: ArgumentHelp {
        ArgumentHelp("Read a copy of the log in this folder instead of the nodes' files.", valueName: "folder")
    }

    static func folder(_ path: String) throws(CommandError) -> LogFolder {
        let folder: LogFolder
        let remedy: Message = "name a copy of a node's folder of disclosures with --files"
        do throws(DiskError) { folder = try LogFolder(path) } catch {
            throw .file("the folder \(path) cannot be read: \(Message.relayed(error.reason))", remedy: remedy)
        }
        guard !folder.files.isEmpty else {
            throw .file("there is no file of a disclosure log in \(path)", remedy: remedy)
        }
        return folder
    }
}
