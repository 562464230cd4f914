import AdminWire
import ArgumentParser
import Console
import Core
import KhoClient

/// `kho node`
struct NodeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "node", abstract: "Manage one node.",
        subcommands: [
            New.self, MemberCommand.List.self, Status.self, Drain.self, Resume.self, Rebuild.self, Backup.self, Verify.self, Extract.self, Restore.self, Recover.self, BackupKeyCommand.self,
        ])

    /// `kho node status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Show the state of a node. Works without a quorum.")
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let status = try await NodeCommand.only(node, cluster).reply(.nodeStatus, NoBody(), target: .verbatim(node))
            output.print(Report(schema: "kho.node.status/1", body: status.document, words: ["role", "raftRole", "damage"]))
        }
    }

    /// `kho node drain`
    struct Drain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Prepare a node for maintenance.",
            discussion: """
                The node hands leadership over and does not lead again while another voter can. A query node sends its clients to the others; if no other answers, it keeps \
                them. Both until kho node resume or its next start.
                """)
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws { output.print(try await NodeDraining.change(node, isOn: true, cluster)) }
    }

    /// `kho node resume`
    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "End the maintenance of a drained node.")
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws { output.print(try await NodeDraining.change(node, isOn: false, cluster)) }
    }

    /// `kho node rebuild`
    struct Rebuild: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Replace a node's records by those of another node.",
            discussion: """
                For a node that differs from the others in kho cluster verify; a node that finds damage rebuilds itself. Meanwhile it serves no clients, but still \
                votes. Without --yes, the command only shows what it would do.
                """)
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @Flag(help: "Skip the confirmation.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try await NodeCommand.only(node, cluster)
            try await checkSource(for: administration)
            guard yes else {
                throw CommandError.usage("\(node) would serve no clients until its records are replaced by another node's", remedy: "kho node rebuild \(node) --yes")
            }
            let answer = try await administration.call(.nodeRebuild, target: .verbatim(node))
            let end = administration.end()
            while true {
                let status = try await administration.call(.nodeStatus, target: .verbatim(node))
                let isDone = status.isSound
                if isDone || ContinuousClock.now >= end {
                    let report = Report(
                        schema: "kho.node.rebuild/1",
                        body: ["name": .string(answer.name), "rebuilt": .bool(isDone), "appliedIndex": status.replica.map(\.appliedIndex).document])
                    output.print(report)
                    guard isDone else { throw CommandError.checkFailed("\(node) is not rebuilt yet; the rebuild continues", remedy: "kho node status \(node)") }
                    return
                }
                try await Task.sleep(for: .milliseconds(100))
            }
        }

        private func checkSource(for target: Administration) async throws {
            let status = try await target.call(.nodeStatus, target: .verbatim(node))
            let name = status.identity.name
            guard status.isSound else {
                // It has no state to lose, and may not know the members.
                guard let look = try? await ClusterStatus.take(try cluster.administration()) else { return }
                guard [nil, look.clusterID].contains(status.identity.place?.clusterID) else { return }
                if let refusal = look.refusal(ofDirectoryOf: try look.member(name)) { throw refusal }
                return
            }
            let look = try await NodeCommand.look(at: target, cluster)
            try look.checkOneCluster()
            try look.checkRebuild(of: name)
        }
    }

    /// Looks at one node's own cluster: with an address, that need not be the context's.
    static func look(at node: Administration, _ cluster: ClusterOptions) async throws -> ClusterStatus {
        let own = try await node.call(.nodeIdentify).place?.clusterID
        let look = try? await ClusterStatus.take(try cluster.administration())
        if let look, look.clusterID == own || look.sightings.objection != nil { return look }
        return try await ClusterStatus.take(node)
    }

    /// The administration port of one node, by its name in the cluster or by its address.
    static func only(_ node: String, _ cluster: ClusterOptions) async throws -> Administration {
        let administration = try cluster.administration()
        if node.utf8.contains(UInt8(ascii: ":")) {
            guard let endpoint = Endpoint(node, defaultPort: Reach.adminPort) else { throw CommandError.usage("\"\(node)\" is neither a member name nor HOST:PORT") }
            return administration.only(endpoint)
        }
        guard let endpoint = try await ClusterStatus.take(administration, isBrief: true).warningOfOtherClusters().member(node).endpoint else { throw CommandError.bug("\(node) has no administration address") }
        return administration.only(endpoint)
    }
}
