import Catalogue
import Core
import Store

/// Collects the catalogues that a branch has had since it parted. It replays only as far as the last change, one state at a time.
struct BranchReplay {
    let branch: Branch
    /// Among them its ancestors are sought.
    let clusters: [ArchivedCluster]
    let scratch: String

    /// Nil if the catalogue with which the branch began cannot be found.
    func history(endingWith last: LaterHistory) throws(ReplayError) -> CatalogueHistory? {
        let cluster = branch.cluster
        let start = branch.start ?? cluster.firstArchived
        let isFromFounding = branch.start == nil || start == cluster.beginning
        if !isFromFounding, last.catalogue.policyIndex <= start { return CatalogueHistory(last.catalogue) }
        var history = try base(at: start).map(CatalogueHistory.init)
        let entries = cluster.catalogueEntries(after: start)
        // Otherwise the first catalogue that a replay reaches will do, if no change precedes that.
        var lacksBase = history == nil && cluster.firstArchived > start

        // Between two versions that are known, one change hides nothing.
        var changes = 0
        func add(_ catalogue: Catalogue) {
            if history == nil, changes > 0 { lacksBase = true }
            if history == nil { history = CatalogueHistory(catalogue) }
            history?.append(catalogue, skipsVersions: changes > 1)
            changes = 0
        }
        var replay: ArchiveReplay?
        // A replay from this backup has met a fault, which lies before every later entry too.
        var failedStart: LogIndex?
        for index in entries where index <= last.end.index {
            defer { changes += 1 }
            let start = cluster.backups.last { $0.point.index < index }?.point.index ?? LogIndex(0)
            guard start != failedStart else { continue }
            if let before = try Self.catalogue(at: index.previous, of: cluster, by: &replay, in: scratch) {
                add(before)
            } else {
                failedStart = start
            }
        }
        add(last.catalogue)
        if lacksBase { return nil }
        replay = nil
        if let (id, index) = branch.parting, last.catalogue.policyIndex > start {
            history?.common = try catalogue(at: index, of: id)
        }
        return history
    }

    /// The catalogue at the branch's start, or else the nearest before it.
    private func base(at start: LogIndex) throws(ReplayError) -> Catalogue? {
        let cluster = branch.cluster
        let places =
            (start == cluster.beginning ? [] : [(cluster.id, start)])
            + (cluster.descent?.ancestors.map { ($0.cluster, $0.inherited) } ?? [])
        for (id, index) in places { if let found = try catalogue(at: index, of: id) { return found } }
        return nil
    }

    private func catalogue(at index: LogIndex, of id: ClusterID) throws(ReplayError) -> Catalogue? {
        guard let cluster = ([branch.cluster] + clusters.reversed()).first(where: { $0.id == id }) else { return nil }
        var replay: ArchiveReplay?
        return try Self.catalogue(at: index, of: cluster, by: &replay, in: scratch)
    }

    /// Advances the replay, or begins another. Nil if a gap or a fault is in the way.
    private static func catalogue(
        at index: LogIndex, of cluster: ArchivedCluster, by replay: inout ArchiveReplay?, in scratch: String
    ) throws(ReplayError) -> Catalogue? {
        for _ in 0..<(replay == nil ? 1 : 2) {
            let found = try ReplayError.unlessFaulty { () throws(ReplayError) -> Catalogue? in
                if replay == nil { replay = try ArchiveReplay(cluster, toward: index, in: scratch) }
                try replay?.advance(through: index)
                return try replay?.state.catalogue()
            }
            if let found { return found }
            replay = nil
        }
        return nil
    }
}

extension ArchivedCluster {
    /// Calls once with each entry that asks for a change of the catalogue or of the level. Every node's piece counts,
    /// since they may disagree.
    func forEachCatalogueEntry(after start: LogIndex, _ body: (LogEntry) -> Void) {
        var found: Set<LogIndex> = []
        for piece in pieces where piece.last > start {
            for entry in (try? read(piece))?.entries ?? [] where entry.index > start && entry.kind == .command {
                // So may a command that this release cannot read.
                let kind = Command.kind(of: entry.payload)
                guard kind == .level || kind?.effect ?? .rights == .rights else { continue }
                if found.insert(entry.index).inserted { body(entry) }
            }
        }
    }

    /// The entries that ask for a change of the catalogue, ascending.
    func catalogueEntries(after start: LogIndex) -> [LogIndex] {
        var found: [LogIndex] = []
        forEachCatalogueEntry(after: start) { if Command.kind(of: $0.payload) != .level { found.append($0.index) } }
        return found.sorted()
    }
}
