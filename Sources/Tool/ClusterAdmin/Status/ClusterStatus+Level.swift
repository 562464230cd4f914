import Console
import Core
import KhoClient
import Localization

/// The cluster's level: what entries of its log make, and so which releases can run its nodes.
extension ClusterStatus {
    /// The highest level that a member names, since no level falls.
    package var level: Int64 { nodes.compactMap { $0.identity?.level }.max() ?? 0 }

    /// The newest level that any answering member knows.
    var newestLevel: Int64 { nodes.compactMap { $0.identity?.knownLevel }.max() ?? 0 }

    /// Whether the level is one at which this release serves clients.
    private var isServed: Bool { Level(rawValue: UInt16(clamping: level)).isServed }

    /// Whether members serve no client until `kho cluster upgrade`. Those of the last release serve at any level.
    var awaitsUpgrade: Bool { !isServed && newestLevel > Level.oldestServed.rawValue }

    /// Throws if the members serve clients now, and would not once they have restarted with this release.
    func checkLevelStaysServed() throws(CommandError) {
        guard !isServed, !awaitsUpgrade else { return }
        throw .checkFailed(
            "the cluster has level \(level), at which the new release serves no client",
            remedy: "kho cluster upgrade, then repeat the command")
    }

    /// Members that answer and do not know the newest level.
    var behindNewestLevel: [Node] { nodes.filter { $0.identity.map { $0.knownLevel < newestLevel } == true } }

    /// Whether the node answers with a release that does not know the cluster's level, so that the leader refuses it.
    func lacksLevel(_ node: Node) -> Bool { node.identity.map { $0.knownLevel < level } == true }

    /// What is wrong with such a node and the remedy; nil for any other node.
    func levelFinding(of node: Node) -> Message? {
        guard lacksLevel(node) else { return nil }
        return
            "its release does not know level \(level): install the new release on \(node.name), then systemctl restart khod there"
    }

    /// Throws if one of these members does not know the cluster's level: waiting for it is of no use.
    package func checkLevelIsKnown(by members: [Node]) throws(CommandError) {
        let old = members.filter(lacksLevel), names = old.map(\.name).joined(separator: ", ")
        guard !old.isEmpty else { return }
        throw .checkFailed(
            "not every member knows level \(level)",
            details: old.map { "\($0.name) runs khod \($0.identity?.version ?? "?")" },
            remedy: "install the new release on \(names), then systemctl restart khod there")
    }

    /// The level for the heading of `kho cluster status`.
    var levelText: String {
        if awaitsUpgrade { return "level \(level) of \(newestLevel): no client is served until kho cluster upgrade" }
        let names = behindNewestLevel.map(\.name)
        guard names.isEmpty else {
            let verb = names.count == 1 ? "does" : "do"
            return "level \(level) of \(newestLevel), which \(names.joined(separator: ", ")) \(verb) not know"
        }
        return newestLevel > level ? "level \(level) of \(newestLevel): kho cluster upgrade" : "level \(level)"
    }

    /// Whether the cluster could have a later level. Until somebody raises it the way back is open, so it is a
    /// failure only if clients wait for it.
    var upgrade: Check {
        let isPossible = newestLevel > level && behindNewestLevel.isEmpty && nodes.allSatisfy { $0.answer != nil }
        return Check(name: "upgrade", holds: !awaitsUpgrade, warns: isPossible && !awaitsUpgrade, finding: levelText)
    }

    /// The level to which `kho cluster upgrade` raises the cluster; nil if it has it already. Throws if a member is
    /// known not to take part: what others have heard of those that do not answer, the leader knows.
    package func nextLevel(without: [String]) throws(CommandError) -> Int64? {
        for name in without { _ = try member(name) }
        guard newestLevel > level else { return nil }
        // Only a member that is down can be left out: one that runs would drop out of the cluster.
        let behind = behindNewestLevel
        guard behind.isEmpty else {
            throw .checkFailed(
                "not every member knows level \(newestLevel)",
                details: behind.map { "\($0.name) runs khod \($0.identity?.version ?? "?")" },
                remedy: "upgrade khod on these nodes and restart them, then repeat the command")
        }
        let left = voters.count { voter in !without.contains { $0.utf8.elementsEqual(voter.name.utf8) } }
        guard left >= majority else {
            throw .checkFailed(
                "--without leaves \(left) of \(voters.count) voters, which is no majority",
                remedy: "start these voters with the new khod, then repeat the command without their names")
        }
        return newestLevel
    }
}
