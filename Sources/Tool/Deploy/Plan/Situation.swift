import Core

/// What the file wants, and what the machines and the cluster report. It is all that a `Plan` knows.
struct Situation: Equatable {
    /// What the file makes of a machine.
    enum Part: Equatable { case voter, standby, query }

    /// A data directory. A member is known by its name together with the directory's incarnation.
    struct Directory: Equatable {
        var incarnation: String
        /// The id of its cluster; nil before it has joined one.
        var cluster: String?
    }

    /// How a machine's configuration files compare with those that the file makes.
    enum Configuration: Equatable {
        case current
        /// `khod.toml` is current, and another file is not.
        case differs
        case differsForNode
    }

    /// A machine of the file that answers.
    struct Machine: Equatable {
        var name: String
        var part: Part
        var directory: Directory?
        /// Whether `khod` runs.
        var runs: Bool = false
        /// Whether that process is older than its configuration, or than the packages that it has or is to get.
        var isStale: Bool = false
        /// Whether that process is of a release before the last one. Nobody talks to it.
        var isOutdated: Bool = false
        var hasPackages: Bool = false
        var hasCertificates: Bool = false
        var configuration: Configuration = .differsForNode
        /// Whether its other units are as they should be.
        var hasServices: Bool = false
        /// Whether it is one of the storage nodes that archive the log, and can use the store.
        var archives: Bool = false
        /// Whether the store has a backup from which its pieces can be replayed.
        var hasBackup: Bool = false
        var hasDrill: Bool = false
    }

    struct Member: Equatable {
        var name: String
        var incarnation: String
        var isVoter: Bool
        /// Whether it has a sound state, and follows a leader.
        var works: Bool
    }

    struct Cluster: Equatable {
        var id: String
        /// Empty if no member answers.
        var members: [Member] = []
        var hasLeader: Bool = false
        /// Nil if no member tells it.
        var level: Level?
        /// Whether it has just been restored, so that its source is its backup.
        var isJustRestored: Bool = false
        /// False if `kho init` has left something undone that only a leader can tell.
        var isFormed: Bool = true
        /// The ids of its predecessors that it has not fenced.
        var unfenced: [String] = []
    }

    var machines: [Machine]
    /// The nodes of the file that do not answer, and are left as they are.
    var absent: [String] = []
    /// Those of them that are to take a member's place. No member that may be needed leaves before them.
    var awaited: [String] = []
    /// Nil if no machine has data. Data of any other cluster is of one that this one has replaced.
    var cluster: Cluster?
    var hasSecrets: Bool = true
    /// Whether the catalogue has the principals of all `kho-http`, and the stewards' issuer.
    var hasGateways: Bool = true
    /// Whether the store has the archive of a cluster.
    var hasArchive: Bool = false

    /// The storage nodes that archive: those that do already, one in each site, and two in all. The choice does not
    /// follow the active site, since nothing expires in the folder of a node that has stopped archiving.
    static func archivers(among nodes: [ClusterFile.Node], already: [String]) -> [String] {
        let storage = nodes.filter { !$0.isQuery }
        var chosen = storage.filter { already.contains($0.name) }
        for node in storage where !chosen.contains(where: { $0.site == node.site }) { chosen.append(node) }
        for node in storage where chosen.count < 2 && !chosen.contains(node) { chosen.append(node) }
        return chosen.map(\.name)
    }
}
