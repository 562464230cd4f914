import Core
import Raft
import Store
import Synchronization
import Threads

/// The apply lane: the state's one writer. Applies committed entries when somebody waits for what becomes of one, and shows readers what they changed when somebody waits to see it; both at
/// the latest when there are many, or after a while. The more it takes together, the less it costs.
final class ApplyLane: LaneWork {
    typealias Item = ApplyItem

    /// Nanoseconds between two looks at the deadlines of those who wait.
    private static let expiryNanoseconds: UInt64 = 500_000_000

    /// So long after somebody wanted to see what is committed readers are shown the next entries at once.
    private static let interestNanoseconds: UInt64 = 20_000_000

    /// Operations of entries that are applied at once, though nobody waits for them: enough for pages and sessions that several of them change, and so few that others hardly wait for a
    /// processor meanwhile and the entries are still in its caches (Sources/Consensus/Replica/README.md).
    private static let portionOperations = 512

    /// Bytes of entries from which a transaction counts as an import's.
    private static let importBytes: Int = 1 << 20

    private let lane: Lane<Item>
    let context: ReplicaContext
    private let checkpoints: CheckpointLane
    var machine: any StateMachine { context.machine }
    var options: ReplicaOptions { context.options }
    private var host: ReplicaHost { context.host }
    private let index: Atomic<UInt64>
    private let waiters: LaneOwned<ApplyWaiters>
    private let waiting = Atomic(0)
    let isDamaged: LaneOwned<Bool>
    private let unseen: LaneOwned<Unseen>
    private let backlog = LaneOwned(ApplyBacklog())
    private var isStalled: Bool { backlog.value.retryAt != nil }
    private let space: LaneOwned<SpaceKeeper>
    private let indexes: LaneOwned<IndexWorker>
    private let imports = LaneOwned(ImportMemory())
    /// The thread that takes a long digest, and the index that it is of; that is nil once the state has been replaced.
    let digesting: LaneOwned<(thread: NamedThread, index: LogIndex?)?> = LaneOwned(nil)
    /// When somebody wanted to see what is committed last, in nanoseconds.
    private let lookedFor = Atomic<UInt64>(0)

    init(_ context: ReplicaContext, checkpoints: CheckpointLane) {
        self.context = context
        self.checkpoints = checkpoints
        let machine = context.machine
        lane = Lane(.apply, host: context.host)
        waiters = LaneOwned(Self.waiters(context.options))
        isDamaged = LaneOwned(machine.damage != nil)
        unseen = LaneOwned(Unseen(after: machine.applied))
        space = LaneOwned(SpaceKeeper(context, checkpoints: checkpoints))
        indexes = LaneOwned(IndexWorker(context, checkpoints: checkpoints))
        index = Atomic(machine.applied.position.index.rawValue)
    }

    /// The last index that readers see, for any thread: what a snapshot taken after this call contains at the least.
    var appliedIndex: LogIndex { LogIndex(index.load(ordering: .acquiring)) }

    /// How many wait for an entry or an index, as of the last batch; for any thread.
    var waitingCount: Int { waiting.load(ordering: .relaxed) }

    /// Whether writing that can wait should, since it would make the state's file grow; for any thread.
    var wouldGrowFile: Bool { checkpoints.isBehind || machine.isHeldByReader }

    /// Whether the file grows by each page that is written, until the checkpoint in progress ends; for any thread.
    var isCheckpointBehind: Bool { checkpoints.isBehind && context.shortages.checkpoint == nil }

    /// Measures the state's space for the loop, once readers see this index.
    func measureSpace(at index: LogIndex) {
        post(.whenApplied(index) { [context] isApplied in if isApplied { SpaceKeeper.measure(context) } })
    }

    /// Somebody waits to see all that is committed now, whether it is applied already or not. From any thread.
    func noteInterest() { lookedFor.store(host.now().nanoseconds, ordering: .relaxed) }

    /// Takes the state out of service, from any thread. False, and nothing changes, if no other replica can rebuild it.
    @discardableResult
    func reportDamage(_ what: String) -> Bool {
        guard context.standing.hasOthers else { return false }
        if context.standing.note(newDamage: what) { post(.damaged(what)) }
        return true
    }

    func start() { lane.start(self) }

    func post(_ item: Item) {
        if !lane.post(item) { item.refuse(context) }
    }

    /// Applies what was posted, for all to see, and ends; whoever still waits hears that the outcome is unknown.
    func stop() { lane.stop() }

    // MARK: The work

    func begin() -> LanePause {
        if !options.isWaitedFor { host.standBack() }
        space.value.measureIfDue()
        return pause
    }

    func take(_ items: [Item]) -> LanePause {
        context.applySteps.add(1, ordering: .relaxed)
        defer { context.applySteps.add(1, ordering: .relaxed) }
        imports.value.endIfOver(host)
        do throws(StoreError) { try carryOut(items) } catch {
            end()
            context.fail(.store(error))
            return .ended
        }
        space.value.measureIfDue()
        waiters.value.expire(host.now())
        waiting.store(waiters.value.count, ordering: .relaxed)
        return pause
    }

    func end() {
        do throws(StoreError) { try commit() } catch { if error.shortage == nil { context.fail(.store(error)) } }
        waiters.value.giveUp()
        digesting.value.take()?.thread.join()
    }

    func forget() { waiters.value = Self.waiters(options) }

    /// They remember the outcomes of two transactions at the least: who waits may ask while the one with its entry is under way.
    private static func waiters(_ options: ReplicaOptions) -> ApplyWaiters { ApplyWaiters(remembered: max(8_192, 2 * options.applyEntriesMax)) }

    private var pause: LanePause {
        let expiry = MonotonicTime(nanoseconds: host.now().nanoseconds + Self.expiryNanoseconds)
        return .until(min(indexWorkDue ?? expiry, unseen.value.isEmpty ? backlog.value.retryAt ?? expiry : min(expiry, deadline)))
    }

    private var indexWorkDue: MonotonicTime? { isDamaged.value || isStalled ? nil : indexes.value.due }

    /// When the open transaction ends. Each entry of an index copies a page of its own, unless many share one.
    private var deadline: MonotonicTime {
        let gathers = unseen.value.indexEntries >= Self.portionOperations && due > host.now()
        return gathers ? context.bulk.postpone(unseen.value.due) : unseen.value.due
    }

    private func carryOut(_ batch: [Item]) throws(StoreError) {
        for (place, item) in batch.enumerated() {
            do throws(StoreError) {
                // In the order of their coming: who waits for an entry asked before it was committed.
                switch item {
                case .expect where isDamaged.value, .whenApplied where isDamaged.value: item.refuse(context)
                case .expect where isStalled: item.refuse(context)
                case let .whenApplied(index, _) where isStalled && index > appliedIndex: item.refuse(context)
                case let .apply(entries):
                    imports.value.note(entries, host)
                    if !isDamaged.value { backlog.value.append(entries) }
                    try writing { () throws(StoreError) in try hold(entries) }
                case let .expect(placements, deadline, completion): waiters.value.expect(placements, deadline, completion)
                case let .whenApplied(index, completion): waiters.value.when(index, completion)
                case let .install(snapshot):
                    try writing(commit)
                    context.report(.snapshotInstalled(try install(snapshot)))
                case let .damaged(what):
                    try writing(commit)
                    try takeOutOfService(what)
                case let .digested(index, result):
                    guard digesting.value.take()?.index == index, !isDamaged.value else { break }
                    try writing(commit)
                    try judging { () throws(StoreError) in try tell(result, at: index) }
                case let .switchTo(copy):
                    try writing(commit)
                    if isDamaged.value || isStalled { item.refuse(context) } else { copy.carryOut(context, checkpoints) }
                    space.value = SpaceKeeper(context, checkpoints: checkpoints)
                }
            } catch {
                for rest in batch[place...] { rest.refuse(context) }
                throw error
            }
        }
        // Who is answered at once does not wait for those who are not.
        waiters.value.passed(appliedIndex)
        if waiters.value.expectIndexes || host.now() >= deadline { try writing(commit) } else if waiters.value.expectOutcomes { try writing(apply) }
        if let retryAt = backlog.value.retryAt, host.now() >= retryAt { try catchUp() }
        waiters.value.passed(appliedIndex)
        guard let due = indexWorkDue, host.now() >= due else { return }
        try writing(commit)
        if indexWorkDue != nil { try writing { () throws(StoreError) in try judging { () throws(StoreError) in try indexes.value.work() } } }
    }

    /// Writes to the state, unless it waits for space. A lack of space is no error.
    private func writing(_ body: () throws(StoreError) -> Void) throws(StoreError) {
        guard !isStalled else { return }
        do throws(StoreError) { try body() } catch {
            guard error.shortage != nil else { throw error }
            try catchUp()
        }
    }

    /// Writes what a lack of space has left undone, or stalls. Transactions begin with one entry and double, so a
    /// failed attempt costs little, and a checkpoint can free the pages of those that fitted.
    private func catchUp() throws(StoreError) {
        do throws(StoreError) {
            var count: Int = 1
            while case let entries = backlog.value.first(count), !entries.isEmpty {
                try drawing(on: options.reserve) { () throws(StoreError) in
                    try hold(entries)
                    try commit()
                }
                backlog.value.remove(through: appliedIndex)
                count *= 2
            }
            if let what = backlog.value.damage {
                try drawing(on: options.reserve) { () throws(StoreError) in try machine.markDamaged(what) }
                context.report(.damaged(what))
            }
            clearBacklog()
        } catch {
            guard let shortage = error.shortage else { throw error }
            backlog.value.retryAt = context.nextSpaceRetry
            context.note(shortage, of: \.state)
            waiters.value.giveUp()
            checkpoints.request()
        }
    }

    private func clearBacklog() {
        backlog.value = ApplyBacklog()
        context.note(nil, of: \.state)
    }

    /// What one transaction takes. Fewer operations where the state's map is nearly full: each changes a page or more, and the map's reserve must hold them all.
    private var bounds: TransactionLoad {
        TransactionLoad(
            entries: options.applyEntriesMax, bytes: options.applyBytesMax,
            operations: machine.fullness == .roomy ? options.applyOperationsMax : max(1, options.applyOperationsMax / 8))
    }

    /// When readers are to see an entry that comes now, at the latest. At once where somebody looks again and again, who would wait for the work otherwise; and where the state's map is
    /// nearly full, since who proposes judges that by what readers see.
    private var due: MonotonicTime {
        let now = host.now()
        let isLookedFor = now.nanoseconds(since: MonotonicTime(nanoseconds: lookedFor.load(ordering: .relaxed))) < Self.interestNanoseconds
        return isLookedFor || machine.fullness != .roomy ? now : now.adding(milliseconds: options.commitPauseMilliseconds)
    }

    private func hold(_ entries: [LogEntry]) throws(StoreError) {
        guard !isDamaged.value else { return }
        // What a snapshot has brought already.
        let rest = entries.drop { $0.index <= appliedIndex }
        let newest = rest.last.map { mark($0.time) } ?? 0
        let newestOfTime = rest.last { $0.kind == .time }?.index
        let (due, bounds) = (due, bounds)
        for entry in rest {
            invariant(entry.index == unseen.value.last.next, "entry \(entry.index) is to be applied after \(unseen.value.last)")
            // A time that stands still passes no mark. Then the leader's entries of the time are the marks.
            let standsStill = entry.index == newestOfTime && entry.time == unseen.value.time
                && takesDigests
            if standsStill || mark(entry.time) != mark(unseen.value.time), !isPast(entry, newest) {
                try commit()
                guard try judging({ () throws(StoreError) in try digest() }) != nil else { return }
            }
            var load = unseen.value.load.adding(entry)
            if !load.fits(bounds) {
                try commit()
                load = TransactionLoad().adding(entry)
            }
            if !isDamaged.value, !space.value.fits(entry, isFirst: unseen.value.isEmpty) {
                try commit()
                if !isDamaged.value { try judging { () throws(StoreError) in try space.value.makeRoom(for: entry) } }
                load = TransactionLoad().adding(entry)
            }
            guard !isDamaged.value else { return }
            unseen.value.due = unseen.value.isEmpty ? due : min(unseen.value.due, due)
            // A leader proposes the steps of a load only when it sees the commit.
            if entry.committedLoad != nil { unseen.value.due = host.now() }
            unseen.value.unappliedOperations += load.operations - unseen.value.load.operations
            unseen.value.load = load
            unseen.value.unapplied.append(entry)
            (unseen.value.last, unseen.value.time) = (entry.index, entry.time)
            if unseen.value.unappliedOperations >= Self.portionOperations {
                try apply()
                guard !isDamaged.value else { return }
            }
        }
        if unseen.value.load.fills(bounds) { try commit() }
    }

    /// Applies what is not yet, and tells who waits for one of the entries.
    private func apply() throws(StoreError) {
        let applied = try stage()
        // Who is told of a change of rights finds it in force.
        if applied.outcomes.contains(where: { if case .catalogueChanged = $0 { true } else { false } }) { try show() }
        tell(applied)
    }

    /// Shows readers all that came, and then tells who waits for one of the entries: who reads next finds it, and needs no barrier for it.
    private func commit() throws(StoreError) {
        let applied = try stage()
        try show()
        tell(applied)
    }

    private typealias Applied = (entries: [LogEntry], outcomes: [CommandOutcome?])

    private func stage() throws(StoreError) -> Applied {
        context.applySteps.add(2, ordering: .relaxed)
        var entries: [LogEntry] = []
        swap(&entries, &unseen.value.unapplied)
        unseen.value.unappliedOperations = 0
        guard !entries.isEmpty, let outcomes = try judging({ () throws(StoreError) in try machine.stage(entries) }) else { return ([], []) }
        let indexEntries = machine.stagedIndexEntries
        unseen.value.load.operations += indexEntries - unseen.value.indexEntries
        unseen.value.indexEntries = indexEntries
        return (entries, outcomes)
    }

    private func tell(_ applied: Applied) {
        guard !isDamaged.value else { return }
        for (entry, outcome) in zip(applied.entries, applied.outcomes) { waiters.value.applied(entry, outcome) }
    }

    private func show() throws(StoreError) {
        guard !unseen.value.isEmpty else { return }
        let (last, bytes, written) = (unseen.value.last, unseen.value.load.bytes, machine.writtenBytes)
        guard try judging({ () throws(StoreError) in try machine.commit() }) != nil else { return }
        unseen.value = Unseen(after: last, unseen.value.time)
        index.store(last.rawValue, ordering: .releasing)
        backlog.value.remove(through: last)
        checkpoints.applied(bytes: max(bytes, machine.writtenBytes - written))
        space.value.measureIfDue()
        waiters.value.passed(last)
        context.report(.applied(last))
        // A storage node's transactions of an import are so large that a few of them would double the file.
        if !options.isWaitedFor, bytes >= Self.importBytes, machine.writtenBytes - written >= options.checkpointBytes {
            checkpoints.waitForCurrent()
        }
    }

    /// What the state says; nil if it has turned out to be damaged, and others can send theirs. After an error it has nothing left that readers do not see.
    private func judging<T>(_ body: () throws(StoreError) -> T) throws(StoreError) -> T? {
        do throws(StoreError) { return try body() } catch {
            unseen.value = Unseen(after: machine.applied)
            guard error.isDamage, context.standing.hasOthers else { throw error }
            try takeOutOfService("\(error)")
            return nil
        }
    }

    /// Nobody hears from this state any more. Who waits hears that at once, and goes elsewhere.
    private func takeOutOfService(_ what: String) throws(StoreError) {
        guard !isDamaged.value else { return }
        isDamaged.value = true
        context.standing.damage = what
        waiters.value.giveUp()
        backlog.value = ApplyBacklog()
        backlog.value.damage = what
        try catchUp()
    }

    /// What the state shows now; nil if it is newer than the snapshot already.
    private func install(_ snapshot: any IncomingSnapshot) throws(StoreError) -> InstalledSnapshot? {
        let header = snapshot.header
        // A damaged state may be replaced by one that shows as much, never by an older one: who has passed a barrier would read the past.
        guard header.applied.index > appliedIndex || isDamaged.value && header.applied.index == appliedIndex else { return nil }
        do throws(StoreError) {
            try checkpoints.whileNoneIsTaken { () throws(StoreError) in try drawing(on: options.reserve, snapshot.install) }
        } catch {
            guard error.shortage != nil else { throw error }
            return nil
        }
        digesting.value?.index = nil
        clearBacklog()
        isDamaged.value = machine.damage != nil
        unseen.value = Unseen(after: machine.applied)
        index.store(header.applied.index.rawValue, ordering: .releasing)
        waiters.value.skipped(to: header.applied.index)
        waiters.value.passed(header.applied.index)
        return InstalledSnapshot(
            position: header.applied, time: header.time, membership: header.membership, membershipIndex: header.membershipIndex)
    }
}
