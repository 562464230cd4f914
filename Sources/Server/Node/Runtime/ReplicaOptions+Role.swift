import Core
import Glibc
import NodeFiles
import Replica
import Store

/// What a replica of this node is made with: a storage node's may lead, a query node's never does, and clients wait for it.
extension ReplicaOptions {
    /// How far a storage node's state may be behind what is committed, as long as nobody waits for it there; and the entries and bytes that it applies in one transaction. A page that several entries of this time change is written once (Sources/Consensus/Replica/README.md). LMDB keeps a transaction's pages in memory: of so many entries with a
    /// small record each 64 MiB, if no two share a page; of imports in scattered order, which have more records to a byte, some 150 MiB.
    static let storageCommitPauseMilliseconds: UInt64 = 1_000, storageApplyEntries = 16_384, storageApplyBytes = 16 << 20

    /// The same of a query node. Clients wait there for their writes, and few for the sight of others': longer or larger transactions would hold up the writes that come while one is
    /// committed, and take more of its memory.
    static let queryCommitPauseMilliseconds: UInt64 = 100, queryApplyBytes = 4 << 20

    /// Bytes of log that a query node keeps behind its last checkpoint, at most: nobody is ever sent its log, and each byte of it is one of memory too. Four times as many are what it takes
    /// while its state is damaged and cannot be applied to.
    static let queryRetainedLogBytes = 1 << 20

    /// Whether two folders are on one file system. One that does not exist yet is taken to be.
    private static func shareDisk(_ one: String, _ other: String) -> Bool {
        var (first, second): (stat, stat) = (stat(), stat())
        return stat(one, &first) != 0 || stat(other, &second) != 0 || first.st_dev == second.st_dev
    }

    init(_ configuration: NodeConfiguration, place: NodeIdentity.Place, incarnation: Incarnation, reserve: SpaceReserve? = nil) {
        self.init(node: place.node)
        let bounds = configuration.bounds
        self.incarnation = incarnation
        self.reserve = reserve
        tickMilliseconds = configuration.tickMilliseconds
        electionTicks = configuration.electionTicks
        heartbeatTicks = configuration.heartbeatTicks
        checkpointBytes = min(bounds.checkpointBytes, Fullness.checkpointBytesMax(ofMap: bounds.mapBytes))
        checkpointMilliseconds = bounds.checkpointMilliseconds
        snapshotBytesPerSecond = bounds.snapshotBytesPerSecond
        // No checkpoint frees pages for a transaction that has begun, and what it writes must find room in the map's reserve: an operation in four pages.
        applyOperationsMax = max(1, min(applyOperationsMax, Fullness.reserve(ofMap: bounds.mapBytes) >> 14))
        // Writes stop before they take the space without which personal data is not shown.
        if configuration.role == .query, Self.shareDisk(configuration.data, configuration.disclosures.folder) {
            keptDiskBytes = configuration.disclosureFreeBytesMin
        }
        lowDiskBytes = keptDiskBytes + bounds.lowSpaceBytes
        firstMembership = place.firstMembership
        switch configuration.role {
        case .query:
            (wantsLease, isWaitedFor) = (true, true)
            (commitPauseMilliseconds, applyBytesMax) = (Self.queryCommitPauseMilliseconds, Self.queryApplyBytes)
            retainedLogBytes = min(bounds.logRetentionBytes, Self.queryRetainedLogBytes)
            configuredRetentionBytes = bounds.logRetentionBytes
        case .storage:
            retainedLogBytes = bounds.logRetentionBytes
            isArchived = configuration.archive != nil
            // Clients ask query nodes. A storage node applies for snapshots, for administrators, who are waited for, and for the day on which it leads.
            commitPauseMilliseconds = Self.storageCommitPauseMilliseconds
            (applyEntriesMax, applyBytesMax) = (Self.storageApplyEntries, Self.storageApplyBytes)
            // Nobody is told there how old the state is but administrators, and each round that finds out waits for what it found committed.
            freshnessMilliseconds = Self.storageCommitPauseMilliseconds
        }
    }
}
