import AdminWire
import Authority
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import NodeFiles

/// One `kho start`, from the start of its processes to their end. Owned by the command's task.
final class StartRun {
    /// A wait that is longer is explained.
    private static let silenceMax = Duration.seconds(2)
    /// After this `--background` returns although the cluster is not ready; sooner if other nodes must be started.
    private static let patience = Duration.seconds(60), patienceForOthers = Duration.seconds(10)

    private let layout: StartLayout
    private let cluster: StartedCluster
    private let supervisor: Supervisor
    private let stage: StartFolder.Stage
    private let isBackground: Bool
    private let listensAll: Bool
    private let lock: StartLock
    private var keeper: ArchiveKeeper?
    private var isDetached = false
    /// When the certificates were last checked, in milliseconds since 1970.
    private var checkedAt: Int64 = WallClock.now()
    /// When the last pause ended, likewise.
    private var wokeAt: Int64 = WallClock.now()
    private var folder: StartFolder { layout.folder }
    /// What every process gets.
    private var options: [String] { listensAll ? ["--listen-all"] : [] }

    init(_ layout: StartLayout, stage: StartFolder.Stage, lock: StartLock, isBackground: Bool, listensAll: Bool) {
        self.listensAll = listensAll
        (self.layout, self.stage, self.isBackground, self.lock) = (layout, stage, isBackground, lock)
        cluster = StartedCluster(layout)
        supervisor = Supervisor(layout.folder, lock: lock)
    }

    /// Returns after a requested stop. No process runs afterwards.
    func run(with trial: StewardTrial?) async throws {
        defer {
            lock.announceStop()
            keeper?.stop()
            supervisor.stop()
        }
        do {
            let clusterID = try await start()
            CopyCheck(layout).settle()
            let links: [Message] = try await start(trial)
            try await announce(clusterID, links: links)
            let isLate = try await tellOfLogTime()
            try detach(.success)
            if isLate { try await awaitLogTime() }
            while true {
                try await pause(.seconds(1))
                try await tendArchive()
            }
        } catch StopRequests.received {
            // That is how it is meant to end.
        }
    }

    /// Starts the processes and waits until they serve. Returns the cluster's id.
    private func start() async throws -> String {
        let cluster = cluster, web = layout.web, isFormed = stage != .cluster
        try supervisor.start("khod", as: "n1", ["--standalone"] + options + (isFormed ? ["--existing"] : []))
        try supervisor.start("khod", as: "q1", ["--standalone"] + options)
        var nodes = try await until { try await cluster.identify() }
        if !isFormed {
            try await supervisor.watching { [nodes] in try await cluster.form(nodes.storage, nodes.query) }
            try folder.record(.formed)
            nodes = try await until { try await cluster.identify() }
        }
        guard let clusterID = nodes.storage.place?.clusterID else { throw layout.lostData }
        if let other = nodes.query.place?.clusterID, other != clusterID { throw formerCluster(other) }
        var index = try await until { try await cluster.leadership() }.lastIndex
        if nodes.query.place == nil {
            let review = RightsReview(directory: layout.storage.data)
            // The review needs a cluster that takes revocations.
            if review.isDue { try await upgradeIfUnserved(backsUp: false) }
            try await until { [nodes] in try StartedCluster.expectDone(review, toAdd: nodes.query) }
            try await supervisor.watching { [nodes] in try await cluster.add(nodes.query) }
            index = try await until { try await cluster.leadership() }.commitIndex
        }
        if try await upgradeIfUnserved(backsUp: true) {
            index = try await until { try await cluster.leadership() }.commitIndex
        }
        try supervisor.start("kho-http", as: "http", options)
        keeper = ArchiveKeeper(layout, clusterID: clusterID, lock: lock)
        if keeper?.hasBackup == false { try await tendArchive() }
        try await until { [index] in
            try await cluster.expectServing(from: index)
            guard web.suffix(1).allSatisfy(Ports.isOpen) else {
                throw StartedCluster.Wait(reason: "kho-http does not answer")
            }
        }
        // Commands find a node by the membership, which follows a changed port within some seconds.
        let end = ContinuousClock.now + .seconds(10)
        while ContinuousClock.now < end, try await supervisor.watching({ await cluster.hasMovedNode() }) {
            try await supervisor.pause(.milliseconds(50))
        }
        // A cluster's first backup precedes its first write. A large one has taken its snapshot long before the end.
        while ContinuousClock.now < end, keeper?.isBusy == true { try await supervisor.pause(.milliseconds(3)) }
        if keeper != nil { try await checkArchive() }
        return clusterID
    }

    /// Returns whether the level was raised.
    @discardableResult
    private func upgradeIfUnserved(backsUp: Bool) async throws -> Bool {
        guard try await !until({ [cluster] in try await cluster.isServed() }) else { return false }
        let upgrade = FolderUpgrade(layout: layout, supervisor: supervisor, lock: lock)
        try await upgrade.run(backsUp: backsUp, without: try await cluster.silentOthers())
        return true
    }

    /// Starts the pages for stewards, if they are wanted. Returns the lines with their links.
    private func start(_ trial: StewardTrial?) async throws -> [Message] {
        guard let trial else { return [] }
        let refusal = try await supervisor.watching { [cluster] in try await trial.refusal(cluster.storage) }
        if let refusal {
            // The command of a container stays as it is, while its volume gets the user's data.
            guard listensAll else { throw refusal }
            StandardStreams.warn("the pages for stewards do not run: \(refusal.message)")
            return []
        }
        let links: [Message] = try await supervisor.watching { [cluster] in try await trial.prepare(cluster.storage) }
        try supervisor.start("kho-http", as: StewardTrial.name, options)
        try await until {
            guard trial.addresses.allSatisfy(Ports.isOpen) else {
                throw StartedCluster.Wait(reason: "kho-http does not answer")
            }
        }
        return links
    }

    /// Waits briefly until the node has seen its backup, so that health does not warn. Tells of an archive's trouble.
    private func checkArchive() async throws {
        let end: ContinuousClock.Instant = .now + .milliseconds(1_500)
        let expectsBackup: Bool = keeper?.hasBackup == true && layout.storage.archive?.hasOutbox == false
        while let status = try await supervisor.watching({ [cluster] in await cluster.archive() }) {
            if let trouble = status.trouble { return StandardStreams.warn(.relayed(trouble)) }
            guard expectsBackup, status.secondsWithoutBackup != nil, .now < end else { return }
            try await supervisor.pause(.milliseconds(20))
        }
    }

    private func tendArchive() async throws {
        try await keeper?.tend { try await supervisor.watching { [cluster] in await cluster.stateBytes() } }
    }

    /// Repeats a probe until it throws no `Wait`, and says why if that takes long.
    private func until<Value: Sendable>(_ probe: @escaping @Sendable () async throws -> Value) async throws -> Value {
        let began = ContinuousClock.now
        var said: [Message] = []
        while true {
            do { return try await supervisor.watching(probe) } catch let wait as StartedCluster.Wait {
                let time = began.duration(to: .now), isLong = time > Self.silenceMax
                if isLong, !said.contains(wait.reason) {
                    StandardStreams.note("not ready yet: \(wait.reason)")
                    if said.isEmpty, let fullDisk = supervisor.fullDisk { StandardStreams.warn(fullDisk) }
                    if said.isEmpty { MemoryLimits.inForce.forEach(StandardStreams.warn) }
                    said.append(wait.reason)
                }
                if isBackground, !isDetached {
                    if Background.isCallerGone { throw StopRequests.received }
                    if time > (wait.needsOthers ? Self.patienceForOthers : Self.patience) { try giveUp(wait) }
                }
                try await pause(.milliseconds(isLong ? 300 : 10))
            }
        }
    }

    /// Waits. Renews the certificates each day, and when the clock has jumped; the processes reload them.
    private func pause(_ time: Duration) async throws {
        try await supervisor.pause(time)
        let now: Int64 = WallClock.now(), hasJumped: Bool = abs(now - wokeAt) > 60_000
        wokeAt = now
        guard hasJumped || now < checkedAt || now > checkedAt + StartCertificates.dayMilliseconds else { return }
        checkedAt = now
        do throws(CommandError) { try StartCertificates(folder.certificates).renew() } catch {
            StandardStreams.warn("certificates that expire soon were not renewed: \(error.headline)")
        }
    }

    /// The nodes keep running, since the others may need their votes.
    private func giveUp(_ wait: StartedCluster.Wait) throws(CommandError) {
        let error = CommandError(
            ErrorCode.unavailable.rawValue, "not ready yet: \(wait.reason)",
            details: ["the nodes keep running, and \(folder.file("start.log")) says when they are ready"],
            remedy: "remove the cause, or \(folder.command("stop"))")
        StandardStreams.writeError(asItIs: error.text(in: .current) + "\n")
        try detach(.unreachable)
    }

    private func detach(_ status: ExitStatus) throws(CommandError) {
        guard isBackground, !isDetached else { return }
        try Background.detach(status, log: folder.newLog("start"))
        isDetached = true
    }

    /// The error for a query node that is left from before a restore. The directory may hold newer records than the
    /// backup, so it is the user's to move.
    private func formerCluster(_ id: String) -> CommandError {
        CommandError(
            ErrorCode.refused.rawValue, "\(layout.query.name) already belongs to cluster \(id)",
            remedy: CertificateFolder.moveAside(layout.query.data))
    }

    // MARK: What it says

    /// Saves the contexts, and says that the repository is ready.
    private func announce(_ clusterID: String, links: [Message]) async throws {
        let example: ExampleSharing.State = try await supervisor.watching { [layout, cluster] in
            (try? await ExampleSharing(layout: layout).state(cluster.storage)) ?? .absent
        }
        let contexts = try StartContexts(saving: layout, clusterID: clusterID, hasReader: example != .absent)
        let kho = Message("\(shell: InstalledPrograms.command)"), name = ExampleWorkbook.code
        let (list, schema) = (folder.file(ExampleWorkbook.fileName), folder.file(name + ".yaml"))
        var commands: [Message] = ["\(kho) status\(contexts.adminOption)"]
        var notes: [Message] = links
        if links.isEmpty, example == .intact, let reader = contexts.reader {
            commands = ExampleSharing.steps(contexts, reader: reader).map { "\(kho) \($0)" }
            let (dataset, file): (String, String) = (ExampleSharing.dataset, folder.file(ExampleSharing.fileName))
            notes = ["To add your own dataset, or to remove the examples \(dataset) and \(reader), read \(file)"]
        } else if links.isEmpty, FileAccess.exists(list) {
            commands += [
                "\(kho) dataset infer \(shell: list) > \(shell: schema)",
                "\(kho) apply -f \(shell: schema)\(contexts.adminOption)",
                "\(kho) import \(name) -f \(shell: list)\(contexts.ownerOption)",
                "\(kho) scan \(name)\(contexts.ownerOption)",
            ]
        }
        if let closed = try await supervisor.watching({ [cluster] in await cluster.closed() }) {
            StandardStreams.warn(closed.headline)
            commands = ["\(kho) cluster open\(contexts.adminOption)"]
        }
        let stop = Message.verbatim(Message("\(kho) stop \(shell: folder.path)").description)
        var lines: [Message] = [
            "Kho is ready. Its data is in \(folder.path)", "Pages of open data: \(layout.url)",
            "Address for clients: \(layout.client?.description ?? "")",
        ]
        lines.append(isBackground ? "Next commands:" : "Next commands, in another terminal:")
        lines += (contexts.preparations + commands).map { Message.verbatim("  \($0)") }
        lines += notes
        lines.append(isBackground ? "To stop it: \(stop)" : "To stop it, press Ctrl-C.")
        // In one write: after `| head -1` a second one would end this process, and the nodes with it.
        StandardStreams.write(lines.map { HumanText.escaped(Localization.current.text($0)) + "\n" }.joined())
        guard stage != .done else { return }
        StandardStreams.note("if this disk is lost, so is the data: keep backups on another one (kho node backup)")
        try folder.record(.done)
    }

    /// Whether the log's time has to catch up after a standstill that was too long for one jump.
    private func tellOfLogTime() async throws -> Bool {
        let (step, pause) = (Limits.logTimeStepMilliseconds, Limits.logTimeIdleMilliseconds)
        guard let lag = try await lag() else { return false }
        if lag < -60_000 {
            let span = HumanText.duration(seconds: Int(-lag / 1_000))
            StandardStreams.warn(
                "the log's time is \(span) ahead and terms begin and end early: kho node recover --help")
        }
        guard lag > step else { return false }
        let behind = HumanText.duration(seconds: Int(lag / 1_000))
        let needed = HumanText.duration(seconds: Int(lag / (step - pause) * pause / 1_000))
        StandardStreams.warn("the log's time is \(behind) behind the clock, and needs about \(needed) to catch up")
        StandardStreams.warn(
            "until then, writes get earlier times, and agreements that began meanwhile are not in force")
        return true
    }

    private func awaitLogTime() async throws {
        while try await lag() ?? .max > 2 * Limits.logTimeIdleMilliseconds {
            try await pause(.milliseconds(Limits.logTimeIdleMilliseconds))
            try await tendArchive()
        }
        StandardStreams.note("the log's time has caught up")
    }

    private func lag() async throws -> Int64? {
        try await supervisor.watching { [cluster] in await cluster.lagMilliseconds() }
    }
}
