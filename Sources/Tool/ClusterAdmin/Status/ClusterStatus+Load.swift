import AdminWire
import Console
import KhoClient

/// How full nodes are, and how much they do.
extension ClusterStatus {
    /// The percentage of its state's limit, or of its disk, from which a node counts as nearly full.
    static let fullPercent = 80

    /// How full the state and the disk of a node are, from 0 to 1; nil if that is not known.
    private func shares(of node: Node) -> (state: Double?, disk: Double?) {
        guard let space = node.replica?.space else { return (nil, nil) }
        func share(_ used: Int64?, of all: Int64?) -> Double? {
            guard let used, let all, all > 0 else { return nil }
            return Double(used) / Double(all)
        }
        let used = space.diskBytes.flatMap { all in space.diskFreeBytes.map { all - $0 } }
        return (share(space.stateBytes, of: space.stateLimitBytes), share(used, of: space.diskBytes))
    }

    /// The names of the members for whose sake writes are refused.
    package var lowOnSpace: [String] { nodes.filter { $0.answer?.alarms.contains("LOW_SPACE") == true }.map(\.name) }

    /// A warning long before writes are refused, and a failure while they are.
    var space: Check {
        let findings = nodes.flatMap { node -> [String] in
            let (state, disk) = shares(of: node)
            let (ofMap, ofDisk) = (Int((state ?? 0) * 100), Int((disk ?? 0) * 100))
            // A small map refuses writes below that percentage.
            let isMapFull = ofMap >= (lowOnSpace.contains(node.name) ? Self.fullPercent / 2 : Self.fullPercent)
            return (isMapFull ? [Self.filling(of: node, percent: ofMap)] : [])
                + (ofDisk >= Self.fullPercent ? ["\(node.name) has filled \(ofDisk) % of its disk"] : [])
        }
        let refusals: [String] = lowOnSpace.map { name in
            name == leader?.name
                ? "writes are refused: the leader \(name) is low on space (kho help KHO-5006)"
                : "writes are refused: \(name) is low on space (kho help KHO-5006)"
        }
        guard refusals.isEmpty else {
            return Check(name: "space", holds: false, finding: (refusals + findings).joined(separator: "; "))
        }
        return Check(
            name: "space", holds: true, warns: !findings.isEmpty,
            finding: findings.isEmpty
                ? "no state and no disk is \(Self.fullPercent) % full" : findings.joined(separator: ", "))
    }

    /// Says how full a node's map is. Stored changes, indexes or loads are named if they take a quarter of the state.
    private static func filling(of node: Node, percent: Int) -> String {
        let space = node.replica?.space ?? NodeStatus.Space()
        let (changes, indexes, loads) = (space.changeBytes ?? 0, space.indexBytes ?? 0, space.loadBytes ?? 0)
        guard max(changes, indexes, loads) > space.stateBytes / 4, space.stateLimitBytes > 0 else {
            return "\(node.name) has filled \(percent) % of [storage] map_size"
        }
        let part = max(changes, indexes, loads) * 100 / space.stateLimitBytes
        guard loads <= max(changes, indexes) else {
            return
                "\(node.name) has filled \(percent) % of [storage] map_size, \(part) % with unfinished imports: "
                + "repeat them after a minute, or their rows stay for an hour"
        }
        guard changes >= indexes else {
            return "\(node.name) has filled \(percent) % of [storage] map_size, \(part) % with indexes"
        }
        return "\(node.name) has filled \(percent) % of [storage] map_size, \(part) % with stored changes: "
            + "set changes: false, and if that frees too little, run kho node rewrite --all"
    }

    // MARK: In the table of nodes

    /// - Parameter isWatched: whether there is an earlier status, from which rates follow.
    func loadColumns(isWatched: Bool) -> [Table.Column] {
        let perSecond: [Table.Column] = [
            .init("READS/S", "readsPerSecond", .count), .init("WRITES/S", "writesPerSecond", .count),
        ]
        let full = Table.Column("FULL", "usedPercent", alignment: .right) { row in
            row["usedPercent"]?.int.map { "\($0) %" }
        }
        return ([full] + (isWatched ? perSecond : [])).map { column in
            var column = column
            column.isLastInFiles = true
            return column
        }
    }

    /// The row's members for those columns.
    func load(of node: Node, since before: ClusterStatus?) -> [Document.Member] {
        let (state, disk) = shares(of: node)
        let used = [state, disk].compactMap(\.self).max()
        var members: [Document.Member] = [
            .init("usedPercent", used.map { .int(Int64($0 * 100)) } ?? .null)
        ]
        guard let before else { return members }
        members.append(.init("readsPerSecond", rate(of: \.reads, node, since: before).document))
        members.append(.init("writesPerSecond", rate(of: \.writes, node, since: before).document))
        return members
    }

    /// Requests that the node answers in a second; nil if it does not count them, or has begun anew.
    func rate(of count: (NodeStatus.Requests) -> Int64, _ node: Node, since before: ClusterStatus) -> Int64? {
        let seconds = Double(taken.nanoseconds(since: before.taken)) / 1e9
        guard seconds > 0, let now = node.replica?.requests,
            let old = before.nodes.first(where: { $0.member.node == node.member.node }),
            old.identity?.starts == node.identity?.starts, let then = old.replica?.requests
        else { return nil }
        return Int64((Double(count(now) - count(then)) / seconds).rounded())
    }
}
