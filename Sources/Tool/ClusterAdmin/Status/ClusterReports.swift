import AdminWire
import Console
import KhoClient
import Reports

extension ClusterStatus {
    /// `kho cluster status`.
    var statusReport: Report { statusReport(since: nil) }

    /// - Parameter before: the status of the same cluster some seconds ago, for what nodes do in a second.
    package func statusReport(since before: ClusterStatus?) -> Report {
        let rows = nodes.map { row($0, since: before) }
        let queries = nodes.count { !$0.isVoter && $0.servesClients }
        let learners = nodes.count - voters.count - queries
        let tolerated = max(0, workingVoters - majority)
        let document: Document = [
            "cluster": .string(clusterName), "clusterID": .string(clusterID), "voters": .int(Int64(voters.count)),
            "queryNodes": .int(Int64(queries)), "learners": .int(Int64(learners)), "failuresTolerated": .int(Int64(tolerated)), "quorum": .bool(quorum.holds),
            "leader": (leader ?? silentLeader).map { .string($0.name) } ?? .null, "readMode": readMode.map { .string($0) } ?? .null,
            "level": .int(level), "nodes": .array(rows), "otherClusters": sightings.document(without: clusterID),
        ]
        let newest = newestLog.map { "; \($0.name) has the newest log" } ?? ""
        let tolerance =
            hungQuorum.map { "NO QUORUM: \($0)" }
            ?? (commits ? "tolerates \(Self.counted(tolerated, "failure"))" : hasQuorum ? "NO LEADER: \(answering)" : "NO QUORUM: \(answering)\(newest)")
        let objection = sightings.objection.map { ([$0.message] + $0.details).map { "\n\($0)" }.joined() } ?? ""
        let refused = nodes.compactMap { node in levelFinding(of: node).map { "\n\(node.name) is refused (\($0))" } }.joined()
        let full = lowOnSpace.isEmpty ? "" : "  LOW SPACE: \(lowOnSpace.joined(separator: ", "))"
        let size = ([Self.counted(voters.count, "voter")] + (learners > 0 ? [Self.counted(learners, "learner")] : []) + [Self.counted(queries, "query node")])
            .joined(separator: ", ")
        return Report(
            schema: "kho.cluster.status/1", body: document, rows: "nodes",
            columns: [
                .memberNumber, .init("NAME", "name"), .init("ADDRESS", "address"), .init("ROLE", "role", .words), .init("STATE", "state", .words),
                .init("VERSION", "version"), .init("TERM", "term", .count), .init("LAST", "lastIndex", .count),
                .init("APPLIED", "appliedIndex", .count), .init("LAG", "lag", .count), .init("SYNC p99", "syncMilliseconds99", .milliseconds),
                .init("DATA", "dataBytes", .bytes),
            ] + loadColumns(isWatched: before != nil) + [.init("ALARMS", "alarmText", .words)],
            heading: "Cluster \(clusterName)  \(clusterID.prefix(4))…  \(size)  \(tolerance)\(full)  \(levelText)" + objection + refused,
            emphasis: Self.emphasis)
    }

    /// How a cell of a node's row stands out.
    static let emphasis: @Sendable (_ member: String, _ value: Document) -> Emphasis? = { member, value in
        switch (member, value.string) {
        case ("state", "healthy"?): .good
        case ("state", "lagging"?), ("state", "no leader"?), ("state", "draining"?): .warning
        case ("state", _): .bad
        case ("alarmText", .some): .warning
        case ("usedPercent", _) where (value.int ?? 0) >= fullPercent: .warning
        default: nil
        }
    }

    private func row(_ node: Node, since before: ClusterStatus?) -> Document {
        var members: [Document.Member] = [
            .init("node", .string("n\(node.member.node)")), .init("name", .string(node.name)),
            .init("address", .string(node.member.peer)), .init("admin", .string(node.member.admin)),
            .init("client", .string(node.member.client)), .init("role", .string(role(of: node))),
            .init("state", .string(state(of: node))),
        ]
        let alarms = alarmNames(of: node)
        guard let answer = node.answer else {
            let trouble = node.trouble ?? ""
            members += [
                .init("trouble", .string(trouble)), .init("alarms", .array(alarms.map { .string($0) })),
                .init("alarmText", .string((alarms + [trouble]).joined(separator: ", "))),
            ]
            return .object(members)
        }
        let replica = answer.replica
        func figure(_ value: (NodeStatus.Replica) -> some AdminValue) -> Document { replica.map(value).document }
        members += [
            .init("version", .string(answer.identity.version)), .init("term", figure(\.term)), .init("lastIndex", figure(\.lastIndex)),
            .init("appliedIndex", figure(\.appliedIndex)), .init("readLease", figure(\.hasReadLease)),
        ]
        let bytes = replica.map { $0.dataBytes + $0.logBytes } ?? 0
        members += [
            .init("knownLevel", .int(answer.identity.knownLevel)),
            .init("lag", node.name == leader?.name ? .null : .int(lag(of: node))),
            .init("syncMilliseconds99", replica?.syncMicroseconds99.map { .double(Double($0) / 1_000) } ?? .null),
            .init("dataBytes", .int(bytes)), .init("alarms", alarms.document),
            .init("alarmText", alarms.isEmpty ? .null : .string(alarms.joined(separator: ", "))),
        ]
        return .object(members + load(of: node, since: before))
    }

    private func role(of node: Node) -> String { node.name == (leader ?? silentLeader)?.name ? "leader" : node.isVoter ? "voter" : node.servesClients ? "query" : "learner" }

    func state(of node: Node) -> String {
        guard let answer = node.answer else { return "unreachable" }
        if answer.replica?.fences?.fencedBy.isEmpty == false { return "fenced" }
        if answer.alarms.contains("DAMAGED") { return "damaged" }
        if isRefusedAsCopy(node) { return "refused" }
        if !answer.knowsLeader { return "no leader" }
        if answer.replica?.slowness != nil { return "slow" }
        if isDeaf(node) { return "deaf" }
        if lag(of: node) > Self.lagEntries || isStale(node) { return "lagging" }
        return answer.replica?.isDraining == true ? "draining" : "healthy"
    }

    /// Whether it has not answered the leader for 10 s, whatever it says of itself.
    private func isDeaf(_ node: Node) -> Bool { follower(node)?.isDeaf == true }

    /// The leader raises `DEAF` for others, so it is shown as theirs.
    func alarmNames(of node: Node) -> [String] {
        (node.answer?.alarms ?? []).filter { $0 != "DEAF" } + (isDeaf(node) ? ["DEAF"] : [])
    }

    /// A number with its noun, such as `3 voters`.
    package static func counted(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }

    // MARK: Health

    /// A question whose answer is yes in a healthy cluster.
    package struct Check: Equatable, Sendable {
        /// The check's name in the table.
        package var name: String
        /// Whether the check has passed.
        package var holds: Bool
        /// It holds, and will not for long unless somebody does something.
        package var warns = false
        /// What was found.
        package var finding: String

        /// Whether the check makes the cluster unhealthy. With `isStrict` a warning does too.
        package func fails(isStrict: Bool) -> Bool { !holds || (isStrict && warns) }
    }

    /// The checks of `kho cluster health`.
    package var checks: [Check] {
        let lagging = nodes.filter { $0.answer != nil && lag(of: $0) > Self.lagEntries }
            .map { "\($0.name) by \(HumanText.grouped(lag(of: $0)))" }
            + nodes.filter(isStale).map { "\($0.name) by \(($0.replica?.stalenessMilliseconds ?? 0) / 1_000) s" }
        let alarms = nodes.flatMap { node in
            // These have lines of their own, and the first is a warning for weeks.
            alarmNames(of: node).filter { $0 != "CERTIFICATE" && $0 != "CLOSED" }.map { "\(node.name) \($0)" + detail(of: $0, node) }
        }
        let versions = Set(nodes.compactMap { $0.identity?.version }).sorted()
        return [
            leading,
            quorum,
            membership,
            Check(
                name: "lag", holds: lagging.isEmpty,
                finding: lagging.isEmpty
                    ? "nobody is more than \(HumanText.grouped(Self.lagEntries)) entries behind" : "behind: " + lagging.joined(separator: ", ")),
            Check(name: "alarms", holds: alarms.isEmpty, finding: alarms.isEmpty ? "none" : alarms.joined(separator: ", ")),
            Check(name: "versions", holds: versions.count <= 1, finding: versions.joined(separator: ", ")),
            keys,
            certificates(),
            space,
            upgrade,
            clients,
            maintenance,
            backup,
            oneCluster,
            encryption,
        ] + [closing, archive, standby, clocks, disclosures, indexes, erasure, memory, catalogue, fence, names, files, volumes].compactMap(\.self)
    }

    private func detail(of alarm: String, _ node: Node) -> String {
        switch alarm {
        case "DAMAGED" where nodes.count == 1 && node.replica != nil, "DAMAGED" where isEveryStateDamaged:
            " (no other node can rebuild it: kho node restore)"
        case "DISPUTED": " (its state differs from a voter's: kho cluster verify)"
        case "ARCHIVE": node.replica?.archive?.trouble.map { " (\($0))" } ?? ""
        case "IMPAIRED",
            "SLOW_DISK" where node.answer?.alarms.contains("IMPAIRED") == false:
            node.replica?.slowness.map { " (\($0))" } ?? ""
        case "TOKENS": Self.refused(node)
        case "OUT_OF_SPACE": node.replica?.spaceShortage.map { " (\($0))" } ?? ""
        case "DEAF" where node.answer != nil && !isRefusedAsCopy(node) && node.replica?.spaceShortage == nil && node.replica?.slowness == nil:
            levelFinding(of: node).map { " (\($0))" } ?? " (answers here, but not the leader: is \(node.member.peer) open?)"
        default: ""
        }
    }

    /// Whose tokens are refused with an alarm, and by which rule.
    private static func refused(_ node: Node) -> String {
        let rows = (node.replica?.refusedTokens ?? []).filter(\.isAlarm)
        return " (" + rows.map { "issuer \($0.issuer ?? "?"), rule \($0.rule)" }.joined(separator: "; ") + ")"
    }

    /// Keys that check tokens: their issuers need others in time.
    private var keys: Check {
        let ending = (newestReplica?.endingKeys ?? []).map { key in
            key.days < 0 ? "all of issuer \(key.issuer) have expired" : "one of issuer \(key.issuer) expires in \(Self.counted(Int(key.days), "day"))"
        }
        guard !ending.isEmpty else { return Check(name: "keys", holds: true, finding: "no issuer's key expires within 30 days") }
        return Check(
            name: "keys", holds: true, warns: true, finding: ending.joined(separator: ", ") + ": register the next one beside it (kho issuer apply)")
    }

    /// `kho cluster health`, with a row for each of these checks.
    package func healthReport(of checks: [Check], isStrict: Bool = false) -> Report {
        let isHealthy = !checks.contains { $0.fails(isStrict: isStrict) }
        return Report(
            schema: "kho.cluster.health/1",
            body: [
                "cluster": .string(clusterName), "healthy": .bool(isHealthy),
                "checks": .array(checks.map { ["check": .string($0.name), "ok": .bool($0.holds), "warning": .bool($0.warns), "finding": .string($0.finding)] }),
            ],
            rows: "checks",
            columns: [.init("CHECK", "check", .words), .init("OK", "ok", shown: { $0["warning"] == true ? "warn" : nil }), .init("FINDING", "finding", .words)],
            completeness: Completeness(nodes.filter { $0.answer == nil }.map { "\($0.name) does not answer" }),
            emphasis: { member, value in member == "ok" && value == false ? .bad : nil })
    }
}

extension Table.Column {
    /// A member's number. Files have it as `n4`, which people would take for the name of another node.
    package static var memberNumber: Table.Column {
        Table.Column("NODE", "node", shown: { $0["node"]?.string.map { "#" + $0.dropFirst() } })
    }
}
