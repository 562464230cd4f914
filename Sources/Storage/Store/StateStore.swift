import Catalogue
import Core
import Cryptography
import Glibc
import LMDB
import Synchronization

/// The replicated state machine of one node: entries of the log in, records out.
///
/// `stage`, `commit`, `apply` and `install` are called by one thread, `checkpoint` by one at a time; reading is for any thread.
package final class StateStore: Sendable {
    package struct Options: Sendable {
        /// Bytes that the data file can grow to.
        package var mapBytes: Int
        /// Read transactions at a time.
        package var readers: Int
        /// The newest level that is applied: an older one where a test wants a node of an older release.
        package var knownLevel: Level
        /// Whether Kho reads LMDB's pages itself: to look keys up together, and to check the pages of a scan.
        package var readsPages: Bool
        /// Bytes that each start and checkpoint allocate after the data file's end, for the time when the disk is full.
        package var headroomBytes: Int = 0
        /// Address space beyond `mapBytes`, which data does not count on. It takes the pages that one large transaction
        /// copies in a full state, and values that find no contiguous free pages.
        private var overflowBytes: Int = 0

        package init(mapBytes: Int = 64 << 30, readers: Int = 512, knownLevel: Level = .newest, readsPages: Bool = true) {
            self.readsPages = readsPages
            self.mapBytes = mapBytes
            self.readers = readers
            self.knownLevel = knownLevel
        }

        /// The same with the overflow that a node has: as much as the map, and at most 16 GiB.
        package var withOverflow: Options {
            var options: Options = self
            options.overflowBytes = min(mapBytes, 16 << 30)
            return options
        }

        var environment: Environment.Options { Environment.Options(mapBytes: mapBytes + overflowBytes, databases: 8, readers: readers, readsPages: readsPages) }
    }

    package let directory: String
    package let cluster: ClusterID
    let options: Options
    let files: DurableFiles
    /// Holds the directory for as long as the store lives.
    private let lock: FileLock
    /// What is open. A snapshot's installation replaces it; who still reads the one before keeps that open.
    private let current: Mutex<Open>
    private let written = Atomic(0)
    let images = OpenImages()
    let succession: Succession
    let rewrittenFile: RewrittenFile
    private let counted = Mutex<Counted?>(nil)
    private let digested = Mutex<[StatisticsAtIndex]>([])
    /// How far the state had come that the summary on the disk speaks of; 0 if none was written by this process.
    private let summarised = Mutex(LogIndex(0))

    struct Open: Sendable {
        var generation: Generation
        var readers: ReaderPool
        var writer: StateWriter
        var state: AppliedState
        var level: Level
    }

    /// Opens the directory, or makes it. The state is exactly that of the last checkpoint: what was applied since is in the log
    /// and is applied again.
    ///
    /// - Parameters:
    ///   - disk: another one than the system's in tests; LMDB's file is a real one always.
    ///   - canBeRebuilt: asked with the membership of the last checkpoint (empty if none was applied) if the state is damaged so that it cannot be opened. If
    ///     others can send theirs, an empty state takes its place: it shows how far the old one had come, has `damage`, and must serve nobody until a
    ///     snapshot is installed. What is left of the old one stays until then. Otherwise the damage is thrown, and the next start finds the same.
    package init(
        directory: String, cluster: ClusterID, options: Options = Options(), disk: any Disk = SystemDisk.shared,
        canBeRebuilt: (Membership) -> Bool = { _ in false }
    ) throws(StoreError) {
        self.directory = directory
        self.cluster = cluster
        self.options = options
        files = DurableFiles(disk)
        try files.makeFolder(directory)
        // Whoever made the folder, its name may sit only in the page cache.
        try files.syncFolder(directory + "/..")
        let path = directory + "/lock"
        do throws(FileLock.Failure) { lock = try FileLock(path) } catch {
            switch error {
            case .taken: throw .locked(path: directory)
            case let .system(operation, code): throw .file(operation: operation, path: path, errno: code)
            }
        }
        let opened: Open
        do throws(StoreError) {
            opened = try Self.open(
                try Self.generation(in: directory, cluster: cluster, options: options.environment, files: files, knownLevel: options.knownLevel),
                knownLevel: options.knownLevel)
        } catch {
            guard error.isDamage, let summary = Self.summary(in: directory, cluster, files), canBeRebuilt(summary.membership) else { throw error }
            opened = try Self.open(
                try Self.stand(inFor: summary, because: error, in: directory, options: options.environment, files: files), knownLevel: options.knownLevel)
        }
        current = Mutex(opened)
        succession = Succession(in: directory, files)
        rewrittenFile = RewrittenFile(in: directory, files)
        opened.generation.keepHeadroom(options.headroomBytes)
        // What looking through it has found is damage like any other: where there is nobody to send another state, the rest goes on being served.
        if let found = opened.generation.look?.found, canBeRebuilt(try withReadView { view throws(StoreError) in try view.membership() }) {
            try opened.generation.markDamaged(found)
        }
        // A stop between an installation's switch and its summary: whoever opens the log now may cut it through this state.
        if opened.generation.damage == nil, opened.state.position.index > LogIndex(0), Self.summary(in: directory, cluster, files)?.applied != opened.state.position {
            let membership = try withReadView { view throws(StoreError) in try view.membership() }
            try saveIfPossible(StateSummary(cluster: cluster, state: opened.state, membership: membership))
        }
    }

    // MARK: Writing

    /// How far the log has been applied, as readers see it.
    package var applied: AppliedState { current.withLock { $0.state } }

    /// What entries make here, as readers see it.
    package var level: Level { current.withLock { $0.level } }

    /// What survives any stop.
    package var checkpointed: LogPosition { succession.durable(inForce: open.generation).checkpointed }

    /// Bytes of the data file in use.
    package var usedBytes: Int { (try? current.withLock { $0.generation }.environment.usedBytes()) ?? 0 }

    /// Bytes by which the data file can still grow: those that its map and its disk have left. 0 if that cannot be known.
    package var room: Int { max(0, min(options.environment.mapBytes - usedBytes, freeDiskBytes)) }

    /// Free bytes of the state's disk; 0 if that cannot be known.
    package var freeDiskBytes: Int { (try? files.disk.openFolder(directory).freeBytes()) ?? 0 }

    /// How full the map is (`Fullness`). `roomy` if it cannot be known. Asked for each batch: as long as the file has not come near the map's end it costs a lock
    /// and a look at a page; after that the pages that can be used again count too. (The disk's own room is the log's to watch, which lies beside the state.)
    package var fullness: Fullness {
        let reserve = Fullness.reserve(ofMap: options.mapBytes)
        guard options.mapBytes - usedBytes < reserve else { return .roomy }
        guard let free = reusableBytes else { return .roomy }
        return Fullness(left: options.mapBytes - usedBytes + free, reserve: reserve)
    }

    /// Bytes of the map that hold something: without pages that were let go.
    package var filledBytes: Int { max(0, usedBytes - (reusableBytes ?? 0)) }

    /// Bytes of pages that can be used again, nearly; nil if that cannot be known. Counted anew after each sixteenth of the reserve that was written, after each checkpoint, and when
    /// a snapshot that is older than the checkpoint has been let go.
    private var reusableBytes: Int? {
        let (written, generation) = (writtenBytes, current.withLock { $0.generation })
        let pinned = generation.pinnedTransaction
        if let known = counted.withLock({ $0 }), known.pinned == pinned, written - known.written < Fullness.reserve(ofMap: options.mapBytes) / 16,
            known.oldest >= pinned || known.oldest == Self.oldestSnapshot(generation)
        {
            return known.free
        }
        let oldest = Self.oldestSnapshot(generation)
        guard let free = freeBytes(before: oldest) else { return nil }
        counted.withLock { $0 = Counted(pinned: pinned, oldest: oldest, written: written, free: free) }
        return free
    }

    /// Bytes of pages that were free when they were counted last: those let go before the oldest snapshot, which is the checkpoint's, or an image that is being sent or backed up.
    private struct Counted {
        let pinned: UInt64
        let oldest: UInt64
        let written: Int
        let free: Int
    }

    static func oldestSnapshot(_ generation: Generation) -> UInt64 {
        (try? generation.environment.oldestReader()) ?? generation.pinnedTransaction
    }

    /// Bytes of pages that can be used again as long as nothing before this transaction is looked at.
    func freeBytes(before transaction: UInt64) -> Int? {
        try? withReader { open, reader throws(StoreError) in
            let pages = try lmdbBorrowing(reader.transaction) { reading throws(LMDBError) in try reading.freePages(before: transaction) }
            return pages * open.generation.environment.pageBytes
        }
    }

    /// Applies entries that follow the last one. An outcome for each; nil where there is none. Nobody sees what they change before `commit`, and after an error nothing that was
    /// applied since the last one is left. By the apply thread only, and so is `commit`.
    package func stage(_ entries: [LogEntry]) throws(StoreError) -> [CommandOutcome?] {
        guard !entries.isEmpty else { return [] }
        let writer = current.withLock { $0.writer }
        do throws(StoreError) { return try writer.apply(entries) } catch { throw named(error) }
    }

    /// Entries of indexes that what is staged has written or removed. Each may change a page, as an operation does, and
    /// `Command.operations` knows only those of steps. By the apply thread only.
    package var stagedIndexEntries: Int { current.withLock { $0.writer }.stagedIndexEntries }

    /// Shows readers what was staged, all at once.
    package func commit() throws(StoreError) {
        let open = current.withLock { $0 }
        do throws(StoreError) {
            let before = (try? open.generation.environment.usedBytes()) ?? 0
            guard let commit = try open.writer.commit() else { return }
            count(by: commit.transaction, since: before, open)
            if commit.indexSteps > 0 { images.note(steps: commit.indexSteps, grownBytes: usedBytes - before) }
            current.withLock { ($0.state, $0.level) = (commit.state, commit.level) }
        } catch { throw named(error) }
    }

    /// Applies entries that follow the last one, in one transaction, for all to see. An outcome for each; nil where there is none.
    package func apply(_ entries: [LogEntry]) throws(StoreError) -> [CommandOutcome?] {
        let outcomes = try stage(entries)
        try commit()
        return outcomes
    }

    private func named(_ error: StoreError) -> StoreError { open.generation.named(error) }

    /// Bytes of pages that applying has written since the store was opened, nearly: of each transaction as many as it replaced, or by which the file grew, whichever are more. However
    /// small an entry is, it costs whole pages, and until the next checkpoint none of them is used again.
    package var writtenBytes: Int { written.load(ordering: .relaxed) }

    private func count(by transaction: UInt64, since usedBytes: Int, _ open: Open) {
        // A figure that cannot be had delays a checkpoint, and that is all.
        guard let reader = try? open.readers.take() else { return }
        defer { open.readers.give(reader) }
        let environment = open.generation.environment
        let replaced = (try? reader.transaction.pagesReplaced(by: transaction)) ?? 0
        let used = (try? environment.usedBytes()) ?? usedBytes
        written.add(max(used - usedBytes, replaced * environment.pageBytes), ordering: .relaxed)
    }

    /// Makes what is applied survive any stop. Blocks for the disk; applying goes on meanwhile. The log must be durable through
    /// what is applied, and may be cut through there when this returns. Gives way to whoever else syncs on the disk, for some seconds at most, as long as
    /// nobody waits for it: its `haste` is asked for again and again.
    @discardableResult
    package func checkpoint(haste: () -> Haste = { .some }) throws(StoreError) -> LogPosition {
        let summary: StateSummary
        let generation: Generation = open.generation
        do throws(StoreError) { summary = try generation.checkpoint(haste: haste) } catch { throw named(error) }
        try succession.completeSwitch(to: generation)
        try save(summary)
        open.generation.keepHeadroom(options.headroomBytes)
        return summary.applied
    }

    /// Before the log is cut on its account: it must be known what the log follows. Never back, for the log may have been cut since.
    private func save(_ summary: StateSummary) throws(StoreError) {
        try summarised.withLock { index throws(StoreError) in
            guard summary.applied.index >= index else { return }
            try files.exchange(directory, StateSummary.name, with: summary.encoded)
            index = summary.applied.index
        }
    }

    /// For a state that is in force already. On a full disk the next checkpoint writes its summary.
    private func saveIfPossible(_ summary: StateSummary) throws(StoreError) {
        do throws(StoreError) { try save(summary) } catch { if error.shortage == nil { throw error } }
    }

    /// Why the state must not be used any more; nil if nothing is known against it. Survives any stop; a snapshot's installation ends it.
    package var damage: String? { current.withLock { $0.generation }.damage }

    /// The first damage that `withReadView` has thrown for this state, whatever its caller did about it.
    package var damageMetByReaders: String? { open.generation.damageMetByReaders.withLock { $0 } }

    /// What was found when the state was looked through at its opening; nil if there was no reason to.
    package var look: Look? { current.withLock { $0.generation }.look }

    /// Notes durably that the state must not be used any more, until a snapshot takes its place. By the apply thread only. Blocks for the disk.
    package func markDamaged(_ what: String) throws(StoreError) { try succession.markDamaged(what, open.generation) }

    // MARK: Reading

    /// Snapshots that are looked at now: pages that they show cannot be used again.
    package var openReadViews: Int { current.withLock { $0.readers.open } }

    /// What is in force now.
    var open: Open { current.withLock { $0 } }

    /// A digest of the state, the same on every replica at the same index: of how far the log is applied, the membership, each dataset's figures and the catalogue, all as
    /// they are stored, and of how many sessions and answers there are. Of the records it takes the figures' word. Reads as much as the catalogue is large.
    package func digest() throws(StoreError) -> Digest {
        try withReader { open, reader throws(StoreError) in try digest(open, reader) }
    }

    /// The rows of the catalogue, by which the time for a digest grows: about 2 µs each.
    package func catalogueRows() throws(StoreError) -> Int {
        try withReader { open, reader throws(StoreError) in
            do throws(LMDBError) {
                return try reader.transaction.count(open.generation.databases.catalogue.unchecked)
            } catch { throw .environment(error) }
        }
    }

    /// Takes a snapshot now, and returns the work of `digest` on it. The caller runs that exactly once, on any thread.
    package func pinDigest() throws(StoreError) -> @Sendable () -> Result<Digest, StoreError> {
        let open = open
        let reader = try open.readers.take()
        return { [self] in
            defer { withExtendedLifetime(open.generation) { open.readers.give(reader) } }
            return Result { () throws(StoreError) in try digest(open, reader) }
        }
    }

    private func digest(_ open: Open, _ reader: Reader) throws(StoreError) -> Digest {
        let digest = try StateDigestion.digest(reader.transaction, open.generation.databases)
        let index = try AppliedState.read(reader.transaction, open.generation.databases).position.index
        let figures = try DatasetStatistics.readAll(reader.transaction, open.generation.databases).map { (dataset: $0, figures: $1) }
        digested.withLock { marks in
            guard self.open.generation === open.generation else { return }
            marks.removeAll { $0.index >= index }
            marks.append(StatisticsAtIndex(index: index, stateDigest: digest.description, figures: figures))
            if marks.count > Self.marksMax { marks.removeFirst() }
        }
        return digest
    }

    /// The datasets' figures at the indexes at which digests were taken last, ascending: the same indexes on every replica, whatever each has applied by now. Of this state only:
    /// none after another took its place, or after a start.
    package var figuresAtMarks: [StatisticsAtIndex] { digested.withLock { $0 } }
    /// How many of them are kept.
    private static let marksMax = 4

    /// Calls with a snapshot of what is applied. Keep it short: LMDB cannot use pages again that an older snapshot shows.
    package func withReadView<T>(_ body: (borrowing ReadView) throws(StoreError) -> T) throws(StoreError) -> T {
        try withReader { open, reader throws(StoreError) in
            let (databases, writer) = (open.generation.databases, open.writer)
            let state = try AppliedState.read(reader.transaction, databases)
            let catalogue = try writer.published.catalogue(at: state.policyIndex, reader, databases)
            return try body(
                ReadView(reader: reader, databases: databases, state: state, kept: catalogue, months: writer.months))
        }
    }

    func withReader<T>(_ body: (Open, Reader) throws(StoreError) -> T) throws(StoreError) -> T {
        let open = open
        let reader = try open.readers.take()
        defer { withExtendedLifetime(open.generation) { open.readers.give(reader) } }
        do throws(StoreError) { return try body(open, reader) } catch {
            if error.isDamage { open.generation.damageMetByReaders.withLock { $0 = $0 ?? "\(error)" } }
            throw error
        }
    }

    // MARK: Snapshots

    /// A consistent image of what is applied now, to be streamed to another node.
    package func exportSnapshot() throws(StoreError) -> SnapshotSource {
        let source = try SnapshotSource(current.withLock { $0.generation }, cluster: cluster, of: self)
        images.add(source, writtenBytes: writtenBytes)
        return source
    }

    /// Whether this is an image of the state in force, and not of one that a snapshot's took the place of.
    func isInForce(_ source: SnapshotSource) -> Bool { !succession.isReplacedBySnapshot(source.generation) }

    /// Begins to receive a snapshot into a new generation. Nothing changes before `install`.
    package func beginInstall(_ header: SnapshotHeader) throws(StoreError) -> SnapshotSink {
        guard header.cluster == cluster else { throw .badSnapshot("it is of cluster \(header.cluster)") }
        guard header.level <= options.knownLevel else { throw .laterLevel(header.level) }
        let number = succession.numberForSnapshot(inForce: open.generation.number)
        return try SnapshotSink(
            header, generation: try Generation.make(number, in: directory, cluster: cluster, options: options.environment, files: files))
    }

    /// Replaces the state by a snapshot received whole. By the apply thread only. A stop at any step leaves the old state or
    /// the new one.
    package func install(_ sink: SnapshotSink) throws(StoreError) {
        let generation = try sink.finish()
        invariant(generation.number >= open.generation.number, "a snapshot from before a rewrite is installed")
        let opened = try Self.open(generation, knownLevel: options.knownLevel)
        try files.replace(directory, "current", with: Array("\(generation.number)\n".utf8))
        succession.noteInstalled(generation)
        let old = current.withLock { exchange(&$0, with: opened).generation }
        digested.withLock { $0 = [] }
        try saveIfPossible(StateSummary(sink.header))
        withExtendedLifetime(old) { Self.removeGenerations(of: directory, files) { $0 < generation.number } }
    }

    // MARK: Rewrites

    /// Nothing that was deleted or replaced before this time is in the node's state or log; nil if none is known.
    package var rewritten: LogTime? { rewrittenFile.time }

    /// Puts an equal state in force, without a call on the disk. By the apply thread only, with nothing staged.
    func switchTo(_ copy: Open) throws(StoreError) {
        try succession.beginSwitch(from: open.generation)
        _ = current.withLock { exchange(&$0, with: copy) }
        counted.withLock { $0 = nil }
    }
}
