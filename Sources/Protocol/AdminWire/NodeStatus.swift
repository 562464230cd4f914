/// The answer of `node.status`. A node that belongs to no cluster sends its `identity` alone.
package struct NodeStatus: AdminObject {
    package var identity = NodeDescription()
    /// The replica's status; nil if the node belongs to no cluster, or has lost its state.
    package var replica: Replica?
    package var lostState: LostState?

    package init() {}
    package init(identity: NodeDescription, replica: Replica? = nil, lostState: LostState? = nil) {
        (self.identity, self.replica, self.lostState) = (identity, replica, lostState)
    }

    package mutating func codeMembers(_ coder: inout MemberCoder) {
        identity.codeMembers(&coder)
        coder.group(&replica, marker: "raftRole")
        if replica == nil { coder.group(&lostState, marker: "damage") }
    }

    /// What is wrong with the node's state while it is being rebuilt.
    package var damage: String? { replica?.damage ?? lostState?.damage }
    /// The names of the alarms that it raises.
    package var alarms: [String] { replica?.alarms ?? lostState?.alarms ?? [] }
    /// Whether it takes itself for the leader. One of an older term may, too.
    package var isLeader: Bool { replica?.raftRole == "leader" }
    /// Whether it follows a leader, or leads.
    package var knowsLeader: Bool { replica.map { $0.leader != 0 } == true }
    /// Whether it has a state, and knows of no damage in it.
    package var isSound: Bool { replica != nil && damage == nil }
}

extension NodeStatus {
    /// All that a node says whose state could not be opened: without a catalogue it cannot check the caller's right.
    package struct LostState: AdminObject {
        package var damage = ""
        package var alarms: [String] = []

        package init() {}
        package init(damage: String, alarms: [String]) {
            (self.damage, self.alarms) = (damage, alarms)
        }

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("damage", &damage)
            coder.required("alarms", &alarms)
        }
    }

    /// The node's part in the consensus, its log, its state and its clients.
    package struct Replica: AdminObject {
        package var raftRole = ""
        package var term: Int64 = 0
        /// The term of the last entry of its log.
        package var lastTerm: Int64 = 0
        /// The leader's number; 0 if it knows none.
        package var leader: Int64 = 0
        package var lastIndex: Int64 = 0
        package var commitIndex: Int64 = 0
        package var appliedIndex: Int64 = 0
        package var policyIndex: Int64 = 0
        package var checkpointIndex: Int64 = 0
        /// The time of the last applied entry, in milliseconds since 1970.
        package var logTime: Int64 = 0
        package var logBytes: Int64 = 0
        package var dataBytes: Int64 = 0
        package var space: Space = Space()
        package var encryption: EncryptionStatus = EncryptionStatus()
        /// Why a write waits for space, and the remedy; nil if none does.
        package var spaceShortage: String?
        /// The cause of the alarm `IMPAIRED`, or else of `SLOW_DISK`; nil if none is known.
        package var slowness: String?
        /// The age of a sync of the log that hangs; nil if none does.
        package var hungSyncMilliseconds: Int64?
        /// The counts of requests; nil for a storage node, as are `reads` and `largeWritesHeld`.
        package var requests: Requests?
        package var syncMicroseconds99: Int64?
        package var stalenessMilliseconds: Int64?
        package var isDraining = false
        /// A restart of the node is reserved or ordered.
        package var isAboutToRestart = false
        /// Whether a drained node has closed its client port: the last query node does not.
        package var sendsClientsAway = false
        /// `read-index` or `lease`.
        package var readMode = ""
        package var hasReadLease = false
        package var reads: Reads?
        package var largeWritesHeld: Int64?
        /// How long an event loop has been reading the state from the disk without a break; nil below a minute.
        package var coldMinutes: Int64?
        /// A sentence on each peer's host name whose lookup is slow or has failed; nil if there is none.
        package var lookups: [String]?
        /// Names a file of root in the data directory, with the remedy; nil if there is none.
        package var rootFiles: String?
        /// A sentence for each place that is on an overlay or in memory.
        package var offVolumes: [String]?
        /// The counts of the catalogue that are near their limits; nil if there is none.
        package var nearLimits: [CatalogueCount]?
        package var refusedTokens: [RefusedTokens] = []
        package var endingKeys: [EndingKey] = []
        package var snapshotsInstalled: Int64 = 0
        package var backups: BackupStatus = BackupStatus()
        /// Nil unless the node archives.
        package var archive: ArchiveStatus?
        package var disclosures: Disclosures = Disclosures()
        package var indexes: IndexSummary = IndexSummary()
        package var rewrite: RewriteStatus = RewriteStatus()
        package var damage: String?
        /// The number of client connections.
        package var connections: Int64 = 0
        package var peers = Peers()
        package var alarms: [String] = []
        package var members: [ClusterMember] = []
        /// The other members; empty unless this node leads.
        package var followers: [Follower] = []
        /// The numbers of the members that it refuses for good, because their data directories were copied or put back.
        /// Nil if there is none.
        package var copiedMembers: [Int64]?
        /// Nil if there is nothing to say of fences.
        package var fences: FenceStatus?
        /// Nil unless the cluster is closed.
        package var closed: ClosedStatus?

        package init() {}

        package mutating func codeMembers(_ coder: inout MemberCoder) {
            coder.required("raftRole", &raftRole)
            coder.required("term", &term)
            coder.required("lastTerm", &lastTerm)
            coder.required("leader", &leader)
            coder.required("lastIndex", &lastIndex)
            coder.required("commitIndex", &commitIndex)
            coder.required("appliedIndex", &appliedIndex)
            coder.required("policyIndex", &policyIndex)
            coder.required("checkpointIndex", &checkpointIndex)
            coder.required("logTime", &logTime)
            coder.required("logBytes", &logBytes)
            coder.required("dataBytes", &dataBytes)
            coder.required("space", &space)
            coder.optional("spaceShortage", &spaceShortage)
            coder.optional("slowness", &slowness)
            coder.optional("hungSyncMilliseconds", &hungSyncMilliseconds)
            coder.required("requests", &requests)
            coder.required("syncMicroseconds99", &syncMicroseconds99)
            coder.required("stalenessMilliseconds", &stalenessMilliseconds)
            coder.required("draining", &isDraining)
            coder.flag("aboutToRestart", &isAboutToRestart)
            coder.flag("sendsClientsAway", &sendsClientsAway)
            coder.required("readMode", &readMode)
            coder.required("readLease", &hasReadLease)
            coder.required("reads", &reads)
            coder.required("largeWritesHeld", &largeWritesHeld)
            coder.optional("coldMinutes", &coldMinutes)
            coder.optional("lookups", &lookups)
            coder.optional("rootFiles", &rootFiles)
            coder.optional("offVolumes", &offVolumes)
            coder.optional("nearLimits", &nearLimits)
            coder.required("refusedTokens", &refusedTokens)
            coder.required("endingKeys", &endingKeys)
            coder.required("snapshotsInstalled", &snapshotsInstalled)
            coder.required("damage", &damage)
            coder.required("connections", &connections)
            coder.required("peers", &peers)
            coder.required("alarms", &alarms)
            coder.required("members", &members)
            coder.required("followers", &followers)
            coder.required("backups", &backups)
            coder.optional("copiedMembers", &copiedMembers)
            coder.required("disclosures", &disclosures)
            coder.required("indexes", &indexes)
            coder.required("encryption", &encryption)
            coder.optional("archive", &archive)
            coder.required("rewrite", &rewrite)
            coder.optional("fences", &fences)
            coder.optional("closed", &closed)
        }
    }
}
