import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient

/// `kho node`
struct NodeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "node", abstract: "Manage one node.",
        subcommands: [
            New.self, MemberCommand.List.self, Status.self, Drain.self, Resume.self, Rebuild.self, Rewrite.self, Backup.self, Verify.self, Extract.self, Restore.self, Recover.self, BackupKeyCommand.self,
            SetAside.self, ContainerCommand.self,
        ])

    /// `kho node status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Show the state of a node. Works without a quorum.")
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let status = try await cluster.access.administration(of: node).reply(.nodeStatus, NoBody(), target: .verbatim(node))
            output.print(Report(schema: "kho.node.status/1", body: status.document, words: ["role", "raftRole", "damage"]))
        }
    }

    /// `kho node drain`
    struct Drain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Prepare a node for maintenance.",
            discussion: """
                The node hands leadership over and does not lead again while another voter can. A query node sends its \
                clients to the others; if no other answers, it keeps them. This lasts until kho node resume or the \
                node's next start.
                """)
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws { output.print(try await NodeDraining.change(node, isOn: true, cluster.access)) }
    }

    /// `kho node resume`
    struct Resume: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "End the maintenance of a drained node.")
        @Argument(help: "Member name, or administration address HOST:7402.")
        var node: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws { output.print(try await NodeDraining.change(node, isOn: false, cluster.access)) }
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
            let administration = try await cluster.access.administration(of: node)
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
                    if let shortage = status.replica?.spaceShortage { StandardStreams.warn(.relayed(shortage)) }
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
                guard let clusterStatus = try? await ClusterStatus.take(try cluster.administration()) else { return }
                guard [nil, clusterStatus.clusterID].contains(status.identity.place?.clusterID) else { return }
                if let refusal = clusterStatus.refusal(ofDirectoryOf: try clusterStatus.member(name)) { throw refusal }
                return
            }
            let clusterStatus = try await cluster.access.status(at: target)
            try clusterStatus.checkOneCluster()
            try clusterStatus.checkRebuild(of: name)
        }
    }
}
