import ClusterAdmin
import Console
import Core
import Localization
import Recovery
import Replay
import Store

/// The `RestoreGate` with its refusals and warnings. `kho node restore` and `recover` both end here.
struct NewClusterGate {
    private let archives: ReachedArchives
    private let gate: RestoreGate
    private let force: Bool

    private static var gapMessage: Message {
        "the archive has a gap after this moment, which may hide erasures and revoked rights"
    }

    /// Reads what follows the source.
    ///
    /// - Parameter scratch: nil only if nothing does.
    init(_ archives: ReachedArchives, in scratch: ArchiveScratch?, force: Bool) throws(CommandError) {
        let source = archives.source
        if !source.isArchive, let fork = archives.own?.fork {
            // The remedy for a lost history is a recovery.
            for line in [HistoryFork.finding, fork.evidence] { StandardStreams.warn(line) }
        }
        if let own = archives.own, own.end.index > source.last.index {
            StandardStreams.note("reading the end of the archive first, for later changes of rights")
        }
        self.gate = try replaying(option: source.isArchive ? "--at" : nil) { () throws(ReplayError) in
            try RestoreGate(
                after: source.entry, among: scratch == nil ? [] : archives.clusters, in: scratch?.path ?? "")
        }
        self.archives = archives
        self.force = force
        for next in gate.continuations where next.branch?.kinship != .probablyEarlier { Self.warn(of: next) }
    }

    private static func warn(of next: RestoreGate.Continuation) {
        guard let history = next.history else { return }
        ArchiveFault.warn(of: history.faults.filter { !next.cluster.faults.contains($0) })
        switch history.obstacle {
        case .damaged, nil: break
        case let error?: StandardStreams.warn(CommandError(error).message)
        }
        if history.end.index < next.cluster.end.index {
            StandardStreams.warn("changes of rights are known only up to \(history.end.phrase)")
        }
    }

    /// False if the source can be taken as it is, without a copy.
    var changesState: Bool { gate.changesState || archives.hasReplacedEntries }

    /// The members of the source's cluster at the archive's end; nil if the source is that end.
    var laterMembership: Membership? {
        gate.continuations.first { $0.cluster.id == archives.source.cluster }?.history?.membership
    }

    /// How far the new cluster has taken each relative into account.
    var seen: [Descent.Relative] { archives.ends.compactMap(gate.limited) }

    // MARK: Gaps

    /// `--force` passes both the old members' answers and the gaps, so a refusal for the former names both.
    func namingGaps(_ refusal: CommandError) -> CommandError {
        var whole = refusal
        let lines = gaps
        if !lines.isEmpty { whole.details += [Self.gapMessage] + lines }
        return whole
    }

    /// Refuses gaps after the source, or with `--force` warns of them.
    func passGaps() throws(CommandError) {
        try FoundMoment.pass(gaps, Self.gapMessage, faults: gate.erasures.gaps.flatMap(\.faults), force: force)
    }

    /// Describes what is missing or damaged after the source. Between backups without an archive nothing is missing.
    private var gaps: [Message] {
        let source = archives.source
        let earlier = gate.continuations.compactMap(\.branch)
            .filter { $0.isBygone || !$0.isSuccessor && $0.cluster.pieces.isEmpty }.map(\.cluster.id)
        let archived = archives.clusters.filter { source.isArchive || !$0.pieces.isEmpty }.map(\.id)
            .filter { !earlier.contains($0) }
        var lines: [Message] = archives.missingEnds.map(\.line)
        // Another folder can supply the rights of a cut end, but whoever restores the end wants its writes too.
        if case .archive(let moment) = source.kind, moment.index == moment.cluster.end.index {
            for line in moment.missingEndLines where !lines.contains(line) { lines.append(line) }
        }
        if source.isArchive, let fork = archives.own?.fork { lines += [HistoryFork.finding, fork.evidence] }
        for next in gate.continuations where archived.contains(next.cluster.id) {
            let cluster = next.cluster
            if cluster.id != source.cluster {
                if let fork = cluster.fork { lines += [HistoryFork.finding, fork.evidence] }
            } else if !cluster.periods.isEmpty {
                for gap in cluster.gaps where gap.start.index >= source.last.index {
                    lines += ["the gap follows \(gap.start.phrase)", "the gap ends with \(gap.end.phrase)"]
                }
            }
            if next.hidesChanges {
                lines.append("cluster \(cluster.id.description) has changes of rights that cannot be replayed")
                if cluster.backups.isEmpty {
                    lines.append("it has no backup: start its node with its data again, and take one")
                }
            }
        }
        lines += gate.erasures.gaps.filter { archived.contains($0.cluster) }.flatMap(\.lines)
        for next in gate.continuations where archived.contains(next.cluster.id) {
            guard case .damaged(let fault, _) = next.history?.obstacle, !lines.contains(fault.sentence) else {
                continue
            }
            lines.append(fault.sentence)
        }
        for next in gate.continuations where !lines.isEmpty && next.branch?.isConcurrent == true {
            lines.append("if the other cluster was a trial: --ignore-erasures-of \(next.cluster.id.description)")
        }
        return lines
    }

    // MARK: Passing

    /// Repeats the later erasures and narrowings in a copy of the source. What a possible trial has done needs
    /// `--force`.
    ///
    /// - Parameter data: the new node's data directory.
    func pass(_ state: ScratchState, for data: String) throws(CommandError) -> GateOutcome {
        let own = archives.source.cluster
        let passage = try replaying { () throws(ReplayError) in try gate.pass(state) }
        let erased = try gate.erasures.admit(passage.removals, in: own, force: force)
        let repeated = RepeatedChanges(from: passage.before, to: passage.after, in: data)
        for next in gate.continuations where next.cluster.id != own && passage.narrowedBy.contains(next.cluster.id) {
            let id = next.cluster.id.description
            guard force || next.branch?.isConcurrent != true else {
                throw .checkFailed(
                    "another cluster of this name with fewer rights began while this one ran, so it may be a trial",
                    details: [next.cluster.line],
                    remedy: "--ignore-erasures-of \(id) to keep the rights, or --force to narrow them")
            }
            StandardStreams.warn(
                "the other cluster \(id) has narrowed the rights; if it was a trial, repeat with --ignore-erasures-of")
            if next.isPresumed {
                StandardStreams.warn(
                    "the archive does not show where \(id) parted, so more may be narrowed than it has withdrawn since")
            }
        }
        var outcome = GateOutcome(erased: erased, repeated: repeated)
        for next in gate.continuations where next.branch?.kinship != .probablyEarlier {
            guard let history = next.history else { continue }
            let time = history.end.time
            let later = LaterChanges(from: next.base ?? passage.before, to: history.catalogue, at: time)
            var lacking = LaterChanges(from: passage.after, to: history.catalogue, at: time)
            lacking.keep(objectsOf: later)
            outcome.later += later.lines
            outcome.lacking.append(lacking)
        }
        gate.erasures.tell(erased: erased, at: passage.before.level)
        return outcome
    }
}

extension ArchiveScratch {
    /// Runs the writing of the data directory, which a signal must not cut short. Without a scratch folder no signal is
    /// caught.
    static func finishing<T: Sendable>(
        in scratch: ArchiveScratch?, _ body: () throws(CommandError) -> T
    ) throws(CommandError) -> T {
        guard let scratch else { return try body() }
        return try scratch.delayingSignals(done: "interrupted after the work was done", body)
    }
}
