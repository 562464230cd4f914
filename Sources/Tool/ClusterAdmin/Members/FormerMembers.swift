import AdminClient
import AdminWire
import Console
import Core
import KhoClient
import Localization
import NodeFiles

/// What is left of a cluster, as its members say before a node begins a new one with its data.
package struct FormerMembers {
    /// What is at a member's administration address.
    enum Finding: Equatable, Sendable {
        case answered(NodePosition)
        /// A node with a certificate of this cluster that does not say more.
        case running
        /// A server that does not accept this node's certificate, or the reverse, as when one has expired.
        case untrusted(String)
        case silent(String)
    }

    struct Member {
        var member: Membership.Member
        var finding: Finding

        var name: String { member.name }
        var position: NodePosition? { if case .answered(let position) = finding { position } else { nil } }
        /// Whether a node runs there and does not say in which cluster.
        var isUnknown: Bool { if case .untrusted = finding { true } else { finding == .running } }
        /// Whether a node runs there that has data, or may have.
        var runs: Bool { isUnknown || position?.clusterID != nil }
    }

    let cluster: FormerCluster
    let members: [Member]

    /// Asks all members at a time, with the certificate of the node that is to begin the new cluster.
    package static func ask(
        _ cluster: FormerCluster, as configuration: NodeConfiguration, timeout: TimeSpan
    ) async -> FormerMembers {
        EventLoops.use(1)
        let (tls, limit) = (KhoTLS(ownOf: configuration), timeout.duration)
        var members = cluster.membership.members.map { Member(member: $0, finding: .silent("no answer")) }
        await withTaskGroup(of: (Int, Finding).self) { group in
            for (index, member) in cluster.membership.members.enumerated() {
                group.addTask { (index, await ask(member.adminAddress, tls, within: limit)) }
            }
            for await (index, finding) in group { members[index].finding = finding }
        }
        return FormerMembers(cluster: cluster, members: members)
    }

    private static func ask(_ address: String, _ tls: KhoTLS, within limit: Duration) async -> Finding {
        let settings = KhoSettings(
            deadline: limit, connectTimeout: limit, program: "kho", programVersion: Version.current)
        let end = ContinuousClock.now + limit
        var isConnected = false
        do throws(KhoError) {
            let client = try AdminClient(endpoints: [address], tls: tls, settings: settings)
            defer { client.close() }
            _ = try await client.node()
            isConnected = true
            let rest = max(end - ContinuousClock.now, .milliseconds(1))
            return .answered(try await client.call(.nodePosition, NoBody(), deadline: rest))
        } catch {
            switch error {
            case .node: return .running
            case _ where isConnected: return .running
            case .unreachable(let reasons):
                let reason = reasons.first?.replacing(address + ": ", with: "") ?? ""
                return ErrorCause.Handshake(reason: reason) != nil ? .untrusted(reason) : .silent(reason)
            case .timedOut: return .silent("no answer")
            default: return .silent(CommandError(error).headline.description)
            }
        }
    }

    // MARK: What follows from it

    /// The members that run in the former cluster, or may.
    private var remaining: [Member] {
        members.filter { $0.isUnknown || $0.position?.clusterID == cluster.id.description }
    }

    private static func names(_ members: [Member]) -> String { members.map(\.name).joined(separator: ", ") }

    /// A line for each member.
    package var lines: [Message] {
        members.map { "\($0.name)  \($0.member.adminAddress)  \(state(of: $0))" }
    }

    private func state(of member: Member) -> Message {
        switch member.finding {
        case .silent(let reason), .untrusted(let reason): return .relayed(reason)
        case .running: return "runs, but does not say how far its log goes"
        case .answered(let position):
            guard let id = position.clusterID else { return "runs with an empty data directory" }
            guard id == cluster.id.description else { return "it belongs to cluster \(id)" }
            return "runs; its log ends at index \(HumanText.grouped(position.lastIndex)) of term \(position.lastTerm)"
        }
    }

    private func refusal(_ message: Message, remedy: Message) -> CommandError {
        CommandError(
            ErrorCode.refused.rawValue, message, details: lines + ["--force begins a new cluster regardless"],
            remedy: remedy)
    }

    /// The refusal of a second new cluster of the same name, or of one beside a cluster that works.
    private func rival(of node: String) -> CommandError? {
        let other = members.first { $0.position?.clusterID.map { $0 != cluster.id.description } == true }
        if let other {
            return refusal(
                "\(other.name) has begun or joined a new cluster already",
                remedy: "start \(node) with an empty data directory, then kho member add")
        }
        guard remaining.contains(where: { $0.position?.hasLeader == true }) else { return nil }
        return refusal(
            "cluster \(cluster.name) still has a leader, so a new one would split it",
            remedy: "kho cluster status; start khod here, or replace this node with kho member add")
    }

    /// Why this node, which is stopped, must not be recovered; nil if nothing speaks against it.
    package func obstacle(toRecovering node: String) -> CommandError? {
        if let rival = rival(of: node) { return rival }
        let others = remaining.filter { !$0.name.utf8.elementsEqual(node.utf8) }
        let membership = cluster.membership
        let voters = others.filter { membership.isVoter($0.member.id) }
        let own = membership.members.filter { $0.name.utf8.elementsEqual(node.utf8) }
        let present = voters.map(\.member.id) + own.map(\.id)
        func hasMajority(_ all: [NodeID]) -> Bool { all.isEmpty || all.count(where: present.contains) > all.count / 2 }
        if !voters.isEmpty, hasMajority(membership.voters), hasMajority(membership.outgoingVoters) {
            return refusal(
                "a majority of the voters is left, so the cluster needs no recovery",
                remedy: "start khod here, then kho cluster status")
        }
        var newest = (term: Int64(cluster.last.term.rawValue), index: Int64(cluster.last.index.rawValue))
        var better: String?
        for other in others {
            guard let position = other.position, !position.isDamaged, (position.lastTerm, position.lastIndex) > newest
            else { continue }
            (newest, better) = ((position.lastTerm, position.lastIndex), other.name)
        }
        return better.map {
            refusal(
                "\($0) has a newer log than \(node), whose recovery could lose acknowledged writes",
                remedy: "stop khod on \($0), and run kho node recover there")
        }
    }

    /// Whether this node's log has every committed entry. Each majority then includes it, or a voter that answers and
    /// has no newer log.
    package func proveLog(of node: String) -> Bool {
        let own = (Int64(cluster.last.term.rawValue), Int64(cluster.last.index.rawValue))
        let witnesses = members.filter { member in
            if member.name.utf8.elementsEqual(node.utf8) { return true }
            guard let position = member.position, position.clusterID == cluster.id.description else { return false }
            return !position.isDamaged && (position.lastTerm, position.lastIndex) <= own
        }.map(\.member.id)
        let voters = cluster.membership.voters
        return voters.count { !witnesses.contains($0) } <= voters.count / 2
    }

    /// Why a backup must not be restored to this node; nil if nothing speaks against it. Only a node that takes the
    /// name or the address of a member which is gone would be mistaken for a part of what still runs. Any other is a
    /// trial.
    package func obstacle(toRestoring node: String, at address: String) -> CommandError? {
        let replaces = members.contains {
            !$0.runs && ($0.name.utf8.elementsEqual(node.utf8) || $0.member.adminAddress == address)
        }
        guard replaces else { return nil }
        if let rival = rival(of: node) { return rival }
        guard !remaining.isEmpty else { return nil }
        return refusal(
            "the old cluster still runs on \(Self.names(remaining)), with data that may be newer than the backup",
            remedy: "kho node recover there if the majority is lost; to go back to the backup, stop khod there")
    }

    /// The warning about the members that run, if the command goes on.
    package var warning: Message? {
        let running = members.filter(\.runs)
        guard !running.isEmpty else { return nil }
        return "khod still runs on \(Self.names(running)): stop it there before this node starts, except in a trial"
    }
}

extension KhoTLS {
    /// A node's own certificate. Whoever answers is known by its certificate's cluster, whatever host that names.
    package init(ownOf configuration: NodeConfiguration) {
        let files = configuration.tls
        self.init(certificate: files.certificate, key: files.key, authority: files.ca, verifiesHost: false)
    }
}
