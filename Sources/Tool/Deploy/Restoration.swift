import AdminWire
import ClusterAdmin
import Console
import Core
import JSON
import Localization
import Records
import Recovery
import Replay

/// `kho restore`: begins a new cluster with the newest data that is left, and then deploys it at one site.
///
/// It only chooses the source. `kho node recover` or `kho node restore` runs there, and their gate decides. If that
/// refuses, the nodes have their data and run as before.
package struct Restoration {
    /// The site that is to serve; nil for the active one.
    package var site: String?
    /// The moment to go back to, as `--at` takes it.
    package var moment: String?
    /// The archive's cluster.
    package var clusterID: String?
    /// The values of `--ignore-erasures-of`.
    package var ignored: [String] = []
    /// The cluster's name, in the place of all questions.
    package var confirmation: String?
    /// Turns the refusals of the checks and of the gate into warnings.
    package var force: Bool = false
    /// Only lists the sources.
    package var isDryRun: Bool = false
    /// A rehearsal, which never takes the place of the old cluster.
    package var isTrial: Bool = false
    private let path: String

    /// Reads nothing yet.
    package init(path: String) { self.path = path }

    /// Runs the command. After an interruption it goes on where it stopped, unless it has a moment.
    package func run() async throws {
        try await Session.telling {
            let target = try moment.map { try Moment($0, of: "--at") }
            var file = try ClusterFile.load(path)
            let voters = file.voters.map(\.name)
            file.active = site ?? file.active
            try checkArguments(file)
            file.signOn?.registersIssuer = false
            do { try file.checkProxyFiles() } catch let error as CommandError {
                StandardStreams.warn(error.message)
                file.signOn = nil
            }
            let session = try await Session(file, for: .restore(force: force), isDryRun: isDryRun)
            session.isRehearsal = isTrial
            try checkIsSpare(session)
            var consent = Session.Consent(isDryRun: isDryRun, yes: confirmation != nil)
            let isOrdinary = target == nil && !isTrial && !session.found.hasLostHistory
            if isOrdinary, isRestored(session) {
                try session.checkIsCurrent()
                StandardStreams.note("the cluster has been restored already")
                if !isDryRun { try activate(file) }
            } else {
                if isOrdinary { try await checkIsLost(session, voters: voters) }
                guard try await begin(in: session, at: target, consent) else { return }
                consent.yes = true
                // Only the restored data tells the old cluster's addresses.
                if isTrial, !session.isTrial { try await session.run([.setAside(session.found.own.map(\.name))]) }
                try checkIsSpare(session)
            }
            _ = try await session.converge(consent) { step in
                guard case .add(let name) = step, let node = file[name], node.isQuery else { return }
                StandardStreams.say("\(name) serves clients at \(node.client)")
            }
            guard !isDryRun else { return }
            // Without --cluster, a person has been asked whether the old cluster is lost.
            if session.isTrial, !isTrial, confirmation != nil, try await session.findsOriginalLost() {
                StandardStreams.note("the old cluster neither answers nor archives, so this one takes over the archive")
                session.isOriginalLost = true
                _ = try await session.converge(consent)
            }
            try session.writeHandouts()
            session.warnOfRest()
            if let closed = session.found.status?.closed { throw closed.error }
            StandardStreams.say(
                isTrial ? "the rehearsal has succeeded" : "the cluster serves from site \(file.active)")
        }
    }

    /// Throws if a rehearsal would act on production's machines, or at its addresses.
    private func checkIsSpare(_ session: Session) throws(CommandError) {
        guard isTrial, session.found.clusterID != nil, !session.isTrial else { return }
        throw .usage(
            "\(path) names machines of the real cluster",
            remedy: "use --file with a copy that names only spare machines")
    }

    private func checkArguments(_ file: ClusterFile) throws {
        if let obstacle = file.obstacle(toActivating: file.active) { throw CommandError.usage(obstacle) }
        for id in ignored + [clusterID].compactMap(\.self) { _ = try Fencing.id(id) }
        if let confirmation { try checkName(confirmation, file) }
        let secrets = Secrets(of: file)
        let needed = [secrets.folder.certificate("ca"), secrets.folder.certificate("admin"), secrets.backupKeyPath]
        guard let lacking = needed.first(where: FileAccess.isMissing) else { return }
        throw CommandError.configuration(
            "\(lacking) does not exist", remedy: "put a copy of the secrets directory beside the file")
    }

    private func checkName(_ typed: String, _ file: ClusterFile) throws(CommandError) {
        guard typed != file.name else { return }
        throw .usage("the file is of cluster \(file.name), not of \"\(typed)\"; nothing was changed")
    }

    /// Whether an earlier run has begun the new cluster at this site.
    private func isRestored(_ session: Session) -> Bool {
        let own = session.found.own
        guard own.contains(where: { !$0.fences.predecessors.isEmpty }) else { return false }
        if own.count == 1, own[0].identity?.starts == 0 { return true }
        guard let status = session.found.status, status.leader != nil else { return false }
        return status.voters.allSatisfy { session.file[$0.name]?.site == session.file.active }
    }

    /// - Parameter voters: those of the file, which count if no member answers.
    private func checkIsLost(_ session: Session, voters: [String]) async throws(CommandError) {
        let found = session.found
        let names = found.status?.voters.map(\.name) ?? voters
        let isMajorityLeft = found.own.count { names.contains($0.name) } > names.count / 2
        var hasLeader = found.status?.leader != nil
        // Outdated nodes give no status.
        if !hasLeader, found.own.contains(where: \.isOutdated) {
            let leaders = try await Secrets(of: session.file).leaders(at: session.file.nodes.map(\.admin))
            hasLeader = leaders.contains { $0.clusterID == found.clusterID }
        }
        guard hasLeader || isMajorityLeft && !force else { return }
        if site == nil { session.warnOfOtherSite() }
        throw CommandError(
            8005, "a majority of the voters is left, so the cluster is not lost",
            remedy: "kho deploy starts or replaces nodes, and moves to the active site; --at goes back in time")
    }

    private func activate(_ file: ClusterFile) throws {
        let target = SymbolicLinks.file(at: path)
        let old = try FileAccess.text(target)
        let new = ClusterFile.text(old, activating: file.active)
        guard new != old else { return }
        // A file that cannot be written must not keep the cluster from serving.
        guard (try? FileAccess.replace(target, Array(new.utf8), mode: 0o644)) != nil else {
            return StandardStreams.doubt("set active to \(file.active) in \(path), which cannot be written")
        }
        StandardStreams.note("\(path) now has \(file.active) as its active site")
    }

    // MARK: The new cluster

    /// Chooses the source, asks, and gives one machine the new cluster's data. False after a dry run.
    private func begin(in session: Session, at target: Moment?, _ consent: Session.Consent) async throws -> Bool {
        let file = session.file
        let first = file.voters.filter { !session.found.absent.contains($0) }[0].name
        let survivors = session.found.own.filter { !$0.node.isQuery }.map(\.name)
        let preparation = Plan(preparing: [first] + survivors, readsData: target == nil, in: try session.situation())
        let canRead = session.found.machines.contains {
            $0.name == first && $0.report.has("file", MachineReport.transport)
        }
        if !preparation.steps.isEmpty, !(isDryRun && canRead) {
            if session.found.own.contains(where: \.isOutdated) {
                StandardStreams.note("these steps stop the old release; if the restoration is refused, run kho deploy")
            }
            try session.approve(preparation, consent)
            try await session.run(preparation.steps)
            try await session.inspect()
        }
        let source = target == nil ? try choose(in: session, readingOn: first) : nil
        let loss: Message = target?.phrase ?? TimeOption.phrase(source?.time ?? 0)
        StandardStreams.say("all writes after \(loss) are lost")
        if target == nil, !session.found.hasLostHistory {
            StandardStreams.warn("erasures and revocations after that time are lost too: repeat them afterwards")
        }
        // A rehearsal's nodes have the names of production's.
        let machines = session.found.machines.map { "\($0.name) \($0.node.host)" }.joined(separator: ", ")
        StandardStreams.note("this acts on these machines: \(machines)")
        guard !isDryRun else { return false }
        if confirmation == nil {
            guard Confirmation.isPossible else {
                throw CommandError.usage(
                    "this needs the cluster's name, and there is no terminal to ask on",
                    remedy: "--cluster \(file.name)")
            }
            StandardStreams.prompt("to stop its nodes and begin a new cluster, type the cluster's name:")
            try checkName(readLine()?.trimmed ?? "", file)
        }
        let founder = source?.node ?? first
        let wasArchived = session.found.isArchived
        let trial = session.isTrial ? session.found.clusterID : nil
        try found(on: founder, from: source, in: session)
        try activate(file)
        // The new cluster knows only the cluster of its data as a predecessor, which need not be the one that ran last.
        let others = session.found.machines.filter { $0.cluster != nil && $0.name != founder }.map(\.name)
        if !wasArchived { try session.withholdArchive(droppingTrial: trial) }
        // Their own kho sets their data aside.
        let outdated = try session.situation().machines.filter { others.contains($0.name) && !$0.hasPackages }
        let steps = [Step.install(outdated.map(\.name)), .setAside(others), .start([founder])]
        try await session.run(steps.filter { !$0.nodes.isEmpty })
        if source?.node != nil {
            StandardStreams.note("when the cluster is healthy, delete /var/lib/kho/data/lost on \(founder)")
        }
        try await session.inspect()
        return true
    }

    /// Stops the nodes, and runs `kho node recover` or `kho node restore` on one.
    private func found(on name: String, from source: RestoreSource?, in session: Session) throws {
        var words = ["restore"] + (moment.map { ["--at", $0] } ?? [])
        if source?.node != nil {
            words = [
                "recover", session.preflight.readers.contains(name) ? session.file.store.target : "", "--cluster",
                session.file.name,
            ]
        } else if let id = clusterID ?? source?.cluster {
            words += ["--cluster-id", id]
        }
        words += ignored.flatMap { ["--ignore-erasures-of", $0] } + (force ? ["--force"] : [])
        let machines = session.found.machines
        let stopped = machines.filter { $0.identity != nil || $0.name == name }
        let founder = machines.filter { $0.name == name }
        let earlier = (session.found.formerClusters + machines.compactMap(\.cluster)).unique
        do {
            try session.connections.expect(on: founder) { Bundle(["replace"] + earlier, for: $0.name) }
            try session.connections.expect(on: stopped) { Bundle(["stop"], for: $0.name) }
            try session.connections.expect(on: founder, sharing: .errors) { Bundle(words, for: $0.name) }
        } catch {
            _ = try? session.connections.run(on: machines.filter(\.runs)) {
                Bundle(["start_unit", "khod", "start"], for: $0.name)
            }
            throw error
        }
    }

    // MARK: The source

    /// Prints where each source ends, and returns the newest.
    private func choose(in session: Session, readingOn name: String) throws -> RestoreSource {
        let found = session.found
        let positions = try found.own.filter { !isTrial && clusterID ?? $0.cluster == $0.cluster }.compactMap {
            try position(of: $0, in: session)
        }
        var sources = positions.filter { session.file[$0.node ?? ""]?.isQuery == false }
        // The end of a lost history is not the newest data, whatever its index.
        if session.preflight.readers.contains(name), session.preflight.hasArchive, !found.hasLostHistory {
            let words = ["list"] + (clusterID.map { ["--cluster-id", $0] } ?? [])
            let reader = try session.connections.run(on: found.machines.filter { $0.name == name }) {
                Bundle(words, for: $0.name)
            }[0]
            // A damaged file makes the status 2, and the gate judges it.
            if let list = reader.document {
                sources += [try RestoreSource.archive(in: list, named: session.file.name, former: found.formerClusters)]
                    .compactMap(\.self)
            } else if !force {
                throw CommandError.failedStep(on: name, reader)
            }
        }
        guard let newest = RestoreSource.newest(of: sources) else {
            throw CommandError(
                8005, "neither a storage node nor the archive has data of cluster \(session.file.name)",
                remedy: "check the addresses and the archive in the file")
        }
        for source in sources {
            let end = ArchivePoint(index: LogIndex(UInt64(source.index)), time: LogTime(milliseconds: source.time))
                .phrase
            StandardStreams.say(
                source.node.map { "the log of \($0) ends with \(end)" } ?? "the archive ends with \(end)")
        }
        StandardStreams.say(
            newest.node.map { "the new cluster begins with the data of \($0)" }
                ?? "the new cluster begins with the archive")
        for query in positions
        where !sources.contains(query) && query.cluster == newest.cluster && query.index > newest.index {
            StandardStreams.warn(
                "the query node \(query.node ?? "") has \(query.index - newest.index) later entries, which are not used"
            )
        }
        return newest
    }

    /// Nil, after a warning, if a storage node's data cannot be read. That may be the newest, so it throws if nobody
    /// is to be asked.
    private func position(of machine: Machine, in session: Session) throws -> RestoreSource? {
        let cluster = machine.cluster ?? ""
        if let answer = (try? session.found.status?.member(machine.name))?.answer, answer.isSound,
            let replica = answer.replica
        {
            return RestoreSource(
                node: machine.name, cluster: cluster, term: replica.lastTerm, index: replica.lastIndex,
                time: replica.logTime)
        }
        guard !machine.node.isQuery else { return nil }
        let program = try session.connections.run(on: [machine]) { Bundle(["position"], for: $0.name) }[0]
        if let report = program.document, let index = report["lastIndex"]?.int,
            let time = TimestampText.parse(report["lastTime"]?.string ?? "")
        {
            return RestoreSource(node: machine.name, cluster: cluster, index: index, time: time)
        }
        guard confirmation == nil || force else {
            throw CommandError(
                8005, "the data of \(machine.name) cannot be read", details: program.lastErrors,
                remedy: "correct this, or go on with --force")
        }
        StandardStreams.warn("the data of \(machine.name) cannot be read")
        for line in program.lastErrors.suffix(3) { StandardStreams.tell("  \(line)") }
        return nil
    }
}

extension Program {
    /// The answer of a command with `-o json`. A login script may have written lines before it.
    var document: Document? {
        try? JSONReader.document(Array(output.utf8.drop { $0 != UInt8(ascii: "{") }), file: "")
    }
}
