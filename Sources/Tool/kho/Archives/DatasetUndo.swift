import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import Recovery
import Replay
import Standalone
import Transfer
import Undo

/// `kho dataset undo`
struct DatasetUndo: AsyncParsableCommand {
    static let configuration: CommandConfiguration = .init(
        commandName: "undo", abstract: "Undo a load or the writes of a period, and keep later ones.",
        discussion: """
            Needs the archive, the backup key and a certificate of the dataset's owner. kho import and kho archive \
            writes print the numbers of loads, and log indexes. Without --until, the period lasts until now. If several principals wrote \
            in it, --by or --all-writers is needed.

            Without --since, it lists the runs of writes of the last 24 hours, and asks which one to undo.

            Asks for confirmation. An interrupted undo can be repeated. The exit status is 2 if any record is not \
            undone, because it was written later or is refused.
            """)

    @Argument(help: "Dataset code.")
    var dataset: String
    @Option(help: ArgumentHelp("Undo this load, in place of a period.", valueName: "number"))
    var load: UInt64?
    @Option(help: ArgumentHelp("Log index or time of the first write.", valueName: "moment"))
    var since: String?
    @Option(help: ArgumentHelp("Log index or time of the last write (default: now).", valueName: "moment"))
    var until: String?
    @Option(help: ArgumentHelp("Undo only the writes of this principal.", valueName: "AGENCY/SYSTEM"))
    var by: String?
    @Flag(help: "Undo the writes of all principals.")
    var allWriters: Bool = false
    @Flag(help: "Show what would change. Write nothing.")
    var dryRun: Bool = false
    @Flag(help: "Continue even if the archive lacks the cluster's later writes.")
    var trustArchive: Bool = false
    @Flag(help: "Continue even if a later import may have confirmed some of the records.")
    var despiteLaterImports: Bool = false
    @Option(
        help: ArgumentHelp(
            "Skip the confirmation, but write nothing if more than n records would change.", valueName: "n"))
    var changeAtMost: Int?
    @Option(
        help: ArgumentHelp("List the records that are not undone in this CSV file.", valueName: "file"),
        completion: .file())
    var rejects: String?
    @Option(help: ArgumentHelp("Directory of the archive.", valueName: "directory"), completion: .directory)
    var archive: String?
    @OptionGroup var key: BackupKeyOption
    @OptionGroup var space: ScratchOptions
    @OptionGroup var output: OutputOptions
    @Option(help: ArgumentHelp("Query nodes, HOST[:7400], comma-separated.", valueName: "hosts"))
    var endpoints: String?
    @OptionGroup var identity: CertificateOptions
    @Option(help: ArgumentHelp("Abort after this time without progress, such as 10s or 2m.", valueName: "time"))
    var timeout: TimeSpan = .init(milliseconds: 60_000)
    @OptionGroup var context: ContextOptions

    func run() async throws {
        try DisclosureCommand.refuseRepeats(of: ["--load", "--since", "--until", "--by"])
        let period = try givenPeriod()
        if load == nil { period?.tell() }
        let reach: Reach = .init(
            endpoints: ReachOptions.split(endpoints), certificate: identity.cert, key: identity.certKey,
            ca: identity.ca)
        let access: ClusterAccess = .init(reach: reach, contextName: context.context, timeout: timeout)
        let place = try ArchivePlace.find(folder: archive, key: key.path, settings: access.settings)
        try ProtectedFiles.check(rejects, inputs: [place.key], settings: access.settings())
        let inventory = try ArchiveOptions.inventory(of: place.folder, key: place.key, reaching: period?.since ?? .end)
        let scratch: ArchiveScratch = try space.make(for: inventory.clusters)
        defer { scratch.remove() }
        let client: KhoClient = try await access.client(toWrite: true, waitsForLeader: true)
        defer { client.close() }

        let request = try await self.request(for: period, from: inventory, by: client, scratch: scratch.path)
        let plan: UndoPlan = try await UndoPreparation(request, of: dataset, by: client, from: inventory)
            .plan(in: scratch.path) { StandardStreams.note("waiting for the archive to get the last writes") }
        // The question may stay open for long. The plan's old records are in a file without a name.
        scratch.remove()
        let report: UndoReport = .init(plan)
        report.announce()
        if period == nil { try report.expectOneRun() }
        try report.checkUnmarkedDeletions()
        try report.checkLaterImports(areOverridden: despiteLaterImports)
        if !dryRun, plan.changes > 0 { try confirm(plan.changes) }
        let list: OutputFile? = try rejects.map { try OutputFile($0, isPrivate: true) }
        if let rejects { scratch.remove(onInterruption: OutputFile.part(of: rejects)) }
        // Before the first write, so that an interrupted undo is listed too.
        if !dryRun, plan.changes > 0 { try await report.audit(by: client) }
        let outcome: UndoOutcome? = dryRun ? nil : try await send(plan, by: client, report, scratch)
        let left: [UndoReject] = outcome?.rejects ?? plan.rejects
        report.tell(left, file: rejects)
        output.print(report.report(outcome))
        if let list { try UndoReject.write(left, to: list) }
        if let outcome { report.conclude(outcome) }
    }

    /// Nil if a person is to choose a run.
    private func givenPeriod() throws(CommandError) -> WritePeriod? {
        if let load {
            guard since == nil, until == nil, by == nil, !allWriters, load > 0 else {
                throw .usage("--load takes the number of a load, and excludes --since, --until, --by and --all-writers")
            }
            return WritePeriod(since: .index(LogIndex(load)))
        }
        if allWriters, by != nil || since == nil { throw .usage("--all-writers needs --since, and excludes --by") }
        if let since { return try WritePeriod(since: since, until: until) }
        guard until == nil, Confirmation.isPossible else {
            throw .usage("--since is needed with --until, and without a terminal", remedy: RunChoice.sinceAdvice)
        }
        return nil
    }

    private func request(
        for period: WritePeriod?, from inventory: ArchiveInventory, by client: KhoClient, scratch: String
    ) async throws -> UndoRequest {
        if let period {
            var request = UndoRequest(period, by: by, patience: timeout.duration, trustsArchive: trustArchive)
            request.takesAllWriters = allWriters
            request.load = load.map { LogIndex($0) }
            return request
        }
        // Refused before anybody is asked.
        _ = try await client.dataset(
            named: dataset, remedy: "for a deleted dataset, kho node extract with --definition")
        let id: ClusterID
        do throws(KhoError) { id = try await client.identity().clusterID } catch { throw CommandError(error) }
        let run = try await RunChoice.ask(of: dataset, by: by, cluster: id, in: inventory, scratch: scratch)
        run.period.tell()
        return UndoRequest(run.period, by: run.writer, patience: timeout.duration, trustsArchive: trustArchive)
    }

    private func confirm(_ count: Int) throws(CommandError) {
        guard let most = changeAtMost else {
            return try Confirmation.ask(
                for: count, "type the number of records to change, \(count), to go on:", act: "an undo",
                remedy: "--change-at-most \(count)")
        }
        guard count > most else { return }
        let (records, allowed): (String, String) = (HumanText.grouped(count), HumanText.grouped(most))
        throw .badData("\(records) records would change, and --change-at-most allows \(allowed); nothing was written")
    }

    private func send(
        _ plan: UndoPlan, by client: KhoClient, _ report: UndoReport, _ scratch: ArchiveScratch
    ) async throws(CommandError) -> UndoOutcome {
        scratch.say(onInterruption: report.wayToFinish)
        let bar: WorkBar = .init("undo", total: plan.changes, unit: "records")
        defer { if plan.changes > 0 { bar.finish() } }
        do throws(CommandError) {
            return try await UndoSender.send(plan, by: client, timeout: timeout.duration, progress: bar.update)
        } catch {
            var failure: CommandError = error
            failure.details.append(report.wayToFinish)
            throw failure
        }
    }
}
