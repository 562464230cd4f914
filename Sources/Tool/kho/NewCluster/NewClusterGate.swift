import Catalogue
import ClusterAdmin
import Console
import Core
import Localization
import NodeFiles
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

    /// Replays what follows the source.
    ///
    /// - Parameter scratch: nil only if nothing does.
    init(_ archives: ReachedArchives, in scratch: ArchiveScratch?, force: Bool) throws(CommandError) {
        self.gate = try replaying(option: archives.source.isArchive ? "--at" : nil) { () throws(ReplayError) in
            try RestoreGate(archives.account, in: scratch?.path ?? "")
        }
        self.archives = archives
        self.force = force
        gate.account.warnOfOtherHistories()
        for next in gate.continuations { Self.warn(of: next) }
    }

    private static func warn(of next: RestoreGate.Continuation) {
        guard let history = next.history else { return }
        ArchiveFault.warn(of: history.faults.filter { !next.cluster.faults.contains($0) })
        switch history.obstacle {
        case nil: break
        case let error?: StandardStreams.warn(CommandError(error).message)
        }
    }

    // MARK: Closing

    /// Closes the new cluster if its data may lack more than an archive's last seconds, and says so.
    ///
    /// - Parameter hasAllWrites: the source is known to have every committed entry.
    func verdict(hasAllWrites: Bool = false) -> Founding.Verdict {
        let (account, last) = (gate.account, archives.source.last)
        var cause: Closing.Cause?
        if archives.hasUnreadFolder || archives.isArchived && !(account.gaps.isEmpty && missingEnds.isEmpty) {
            cause = .gap
        } else if !archives.reachesSource, !hasAllWrites {
            cause = .noArchive
        }
        let closing = cause.map { Closing($0, of: archives.source.cluster, end: last.index, at: last.time) }
        if let closing {
            StandardStreams.note("the new cluster will show no record at first: \(Message.relayed(closing.sentence))")
        } else if !hasAllWrites {
            StandardStreams.warn("repeat any erasure or revocation that followed \(account.end.phrase)")
        }
        return Founding.Verdict(closing: closing) { account.repairs($0) }
    }

    /// Says how the new cluster comes to serve. Returns whether it is closed, or waits for a review in place of that.
    static func tell(closedBy closings: [Closing], in data: String) -> Bool {
        let isReviewDue = RightsReview(directory: data).isDue
        guard isReviewDue || !closings.isEmpty else { return false }
        for closing in closings { StandardStreams.note("the cluster is closed: \(Message.relayed(closing.sentence))") }
        StandardStreams.note(
            isReviewDue
                ? "repeat the lost revocations, then add the first member with --rights-reviewed"
                : ClusterStatus.openingAdvice)
        return true
    }

    // MARK: The source

    /// False if the source can be taken as it is, without a copy.
    var changesState: Bool { gate.changesState || archives.hasReplacedEntries }

    /// The members of the source's cluster at the archive's end; nil if the source is that end.
    var laterMembership: Membership? {
        gate.continuations.first { $0.branch == nil }?.history?.membership
    }

    /// How far the new cluster has taken each relative into account.
    var seen: [Descent.Relative] { gate.account.seen }

    // MARK: Gaps

    /// `--force` passes both the old members' answers and the gaps, so a refusal for the former names both.
    func namingGaps(_ refusal: CommandError) -> CommandError {
        var whole = refusal
        let lines = archives.isArchived ? missingEnds + gate.account.gapLines : []
        if !lines.isEmpty { whole.details += [Self.gapMessage] + lines }
        return whole
    }

    /// Refuses gaps after the source, or with `--force` warns of them.
    func passGaps() throws(CommandError) {
        if archives.isArchived { try gate.account.passGaps(Self.gapMessage, and: missingEnds, force: force) }
    }

    /// Another folder can supply the rights of a cut end, but whoever restores the end wants its writes too.
    private var missingEnds: [Message] {
        guard case .archive(let moment) = archives.source.kind, moment.index == moment.cluster.end.index else {
            return []
        }
        return moment.missingEndLines
    }

    // MARK: Passing

    /// Repeats the later erasures and narrowings in a copy of the source. What a possible trial or a stranger has
    /// done needs `--force`.
    ///
    /// - Parameter data: the new node's data directory.
    func pass(_ state: ScratchState, for data: String) throws(CommandError) -> GateOutcome {
        let own = archives.source.cluster
        let passage = try replaying { () throws(ReplayError) in try gate.pass(state) }
        let erased = try gate.erasures.admit(passage.removals, in: own, force: force)
        let repeated = RepeatedChanges(from: passage.before, to: passage.after, in: data)
        var named: Set<ClusterID> = [own]
        for next in gate.continuations
        where passage.narrowedBy.contains(next.cluster.id) && named.insert(next.cluster.id).inserted {
            let id = next.cluster.id.description
            guard force || next.branch?.isStranger != true else {
                throw .checkFailed(
                    "another cluster of this name has fewer rights, and the archive does not show how it is related",
                    details: [next.cluster.line], remedy: Branch.adviceOnStranger(next.cluster.id))
            }
            guard force || next.branch?.isConcurrent != true else {
                throw .checkFailed(
                    "another cluster of this name with fewer rights began while this one ran, so it may be a trial",
                    details: [next.cluster.line],
                    remedy: "--force to narrow the rights, or --ignore-erasures-of \(id) to keep them")
            }
            StandardStreams.warn(
                "the other cluster \(id) has narrowed the rights; if it was a trial, repeat with --ignore-erasures-of")
            if next.isPresumed {
                StandardStreams.warn(
                    "the archive does not show where \(id) parted, so more may be narrowed than it has withdrawn since")
            }
        }
        var outcome = GateOutcome(erased: erased, repeated: repeated)
        for next in gate.continuations {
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
    ///
    /// - Parameter isFinal: false if the directory has yet to be put in place.
    static func finishing<T: Sendable>(
        in scratch: ArchiveScratch?, isFinal: Bool = true, _ body: () throws(CommandError) -> T
    ) throws(CommandError) -> T {
        guard let scratch else { return try body() }
        return try scratch.delayingSignals(
            done: isFinal ? "interrupted after the work was done" : "interrupted; repeat the command", body)
    }
}
