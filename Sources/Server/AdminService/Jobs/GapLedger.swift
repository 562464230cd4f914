import Core
import NodeFiles
import Replica
import Store
import Synchronization
import Threads

/// The gaps that a node knows of: those of the state, and those that it has noted itself.
///
/// A gap is first noted in the data directory, which needs neither a quorum nor a level. At a level that is served it
/// then moves into the state, where it outlives the node.
package final class GapLedger: Sendable {
    /// Where the disclosure log ends; nil on a storage node, which shows no records.
    package let end: DisclosureEnd?
    /// Whether this is the first start from a copy of the data directory.
    package let isOfCopy: Bool
    private let store: StateStore
    private let replica: Replica
    private let file: GapFile
    private let node: String
    private let keepDays: Int
    /// The log's time with which this process has begun, until a lost history is noted.
    private let startTime: Mutex<Int64?>
    private let clock: @Sendable () -> Int64
    private let pending: Mutex<[KnownGap]>
    /// What the file holds. Locked while it is written.
    private let saved: Mutex<[KnownGap]>
    private let task = Mutex<Task<Void, Never>?>(nil)

    /// Notes what the disclosure log has lost since the last process. Blocks, and must run before the log is opened.
    ///
    /// - Parameter clock: the clock that dates the lines of the disclosure log.
    package init(
        _ configuration: NodeConfiguration, identity: NodeIdentity, store: StateStore, replica: Replica,
        clock: @escaping @Sendable () -> Int64
    ) {
        self.clock = clock
        (self.store, self.replica, node) = (store, replica, identity.name)
        keepDays = configuration.disclosures.keepDays
        startTime = Mutex(store.applied.time.milliseconds)
        file = GapFile(directory: configuration.data, node: node)
        end = configuration.role == .query ? DisclosureEnd(directory: configuration.data) : nil
        let (kept, now): ([KnownGap], Int64) = (file.read(), clock())
        let losses: [KnownGap]? = end?.losses(in: configuration.disclosures.folder, of: identity, now: now) { log in
            // Without a mark the files are checked all the same.
            guard store.damage == nil else { return nil }
            return try? store.withReadView { view throws(StoreError) in try view.lastMark(ofLog: log) }
        }
        var found: [KnownGap] = losses ?? []
        let stamp = DirectoryStamp(directory: configuration.data), copyID: UInt64? = stamp.copyID
        if let copyID {
            let cause: KnownGap.Cause = configuration.role == .query ? .queryNodeCopied : .storageNodeCopied
            let from: Int64 = store.applied.time.milliseconds
            let id: UInt64 = copyID ^ identity.incarnation.rawValue
            found.append(KnownGap(id: id, cause, node: identity.name, from: from, until: now))
        }
        isOfCopy = copyID != nil
        pending = Mutex(found.reduce(kept) { $0.adding($1) })
        saved = Mutex(kept)
        // On a full disk the next start finds the same again.
        guard save() else { return }
        end?.start(at: now)
        stamp.renew()
    }

    /// Notes that the machines were put back to snapshots, once for the cluster. So searches say that reads are
    /// missing, and the recovery of any member knows that there is a history to read. Blocks.
    package func noteLostHistory() {
        guard let from = startTime.withLock({ $0.take() }) else { return }
        let id = KnownGap.idOfLostHistory(of: store.cluster)
        guard (try? all())?.contains(where: { $0.id == id }) != true else { return }
        pending.withLock { $0 = $0.adding(KnownGap(id: id, .queryNodeCopied, node: node, from: from, until: now)) }
    }

    /// Starts moving noted gaps into the state.
    package func start() {
        let started = Task {
            var isSaved = false
            repeat {
                if let counter = end?.file, counter.needsSync { await Blocking.run { counter.sync() } }
                if !isSaved || !noted().isEmpty { isSaved = await publish() }
            } while (try? await Task.sleep(for: .seconds(1))) != nil
        }
        task.withLock { $0 = started }
    }

    /// Stops that, and does not wait: a replica that stops answers no proposal.
    package func stop() { task.withLock { $0.take() }?.cancel() }

    /// Notes that the last counts are written, unless an earlier loss would be forgotten by that. Blocks.
    package func noteProperStop() { if save() { end?.stop() } }

    /// Returns all gaps, oldest first. One that lasts ends now.
    package func all() throws(StoreError) -> [KnownGap] {
        // Before the snapshot is taken, so that a gap which moves meanwhile is in one of them.
        let own: [KnownGap] = noted().map(ended)
        return try store.withReadView { view throws(StoreError) in try view.gaps(with: own) }
    }

    /// Whether this node has found a loss that is neither recorded nor older than `keep_days`.
    package var isAlarm: Bool {
        let keptFrom: Int64 = clock() - Int64(keepDays) * 86_400_000
        let gaps: [KnownGap] = (store.damage == nil ? try? all() : nil) ?? noted()
        return gaps.contains { $0.needsRecord && !$0.isDeparture && $0.node == node && $0.until >= keptFrom }
    }

    /// Notes that a member is about to leave with its data directory. It counts only once the member is gone.
    ///
    /// - Parameter isMarked: the member has just marked all its lines.
    func noteDeparture(of member: Membership.Member, isMarked: Bool) async throws(StoreError) {
        let marks: [StoredMark] = try store.withReadView { view throws(StoreError) in try view.lastMarks() }
        let from: Int64 = marks.filter { $0.mark.node == member.name }.map(\.nextLineTimeMin).max() ?? 0
        let ofQueryNode: KnownGap.Cause = isMarked ? .queryNodeLeft : .queryNodeLost
        let gap = KnownGap(
            id: member.incarnation.rawValue, member.clientAddress.isEmpty ? .storageNodeLeft : ofQueryNode,
            node: member.name, from: from, until: now)
        pending.withLock { $0 = $0.adding(gap) }
        await publish()
    }

    /// The log time lags after an outage, and a clock may be behind.
    private var now: Int64 { max(clock(), store.applied.time.milliseconds) }

    private func ended(_ gap: KnownGap) -> KnownGap {
        var gap: KnownGap = gap
        if gap.until == .max { gap.until = now }
        return gap
    }

    /// The gaps that the state may lack. The time without a disclosure log ends when this node sees the upgrade.
    private func noted() -> [KnownGap] {
        pending.withLock { gaps in
            if store.level.isServed { gaps = gaps.map(ended) }
            return gaps
        }
    }

    /// Proposes the noted gaps, and saves the rest. False if the file could not be written. A member can leave at any
    /// level, and its gap then waits for the upgrade.
    @discardableResult
    private func publish() async -> Bool {
        if store.level.isServed, case let gaps = noted(), !gaps.isEmpty {
            let result: ProposalResult = await withCheckedContinuation { continuation in
                replica.propose(Command.gaps(gaps).encoded()) { continuation.resume(returning: $0) }
            }
            if case .applied = result { pending.withLock { $0.removeAll(where: gaps.contains) } }
        }
        return await Blocking.run { self.save() }
    }

    private func save() -> Bool {
        saved.withLock { saved in
            let gaps: [KnownGap] = noted()
            if gaps != saved, (try? file.write(gaps)) != nil { saved = gaps }
            return gaps == saved
        }
    }
}
