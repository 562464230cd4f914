import AdminWire
import ArgumentParser
import ClusterAdmin
import Configuration
import Console
import Core
import KhoClient

/// `kho member`
struct MemberCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "member", abstract: "Manage the members of the cluster.", subcommands: [Add.self, Promote.self, Remove.self, Replace.self, TransferLeader.self, List.self])

    /// `kho member add`
    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Add a node as a member without a vote.",
            discussion: """
                khod must run on the node, with an empty data directory. A query node then serves clients; kho member promote or kho member replace gives a storage \
                node a vote.

                Repeating the command changes nothing. It also re-adds a member without a vote that has lost its data directory.

                The first query node of a restored or recovered cluster fences the old cluster, whose nodes then stop serving. \
                A trial beside an old cluster that still runs fences nothing. If no member has an old address, the command asks first.
                """)
        @Option(help: ArgumentHelp("Administration address of the node, HOST[:7402].", valueName: "host"))
        var learner: String
        @Flag(help: "This cluster is a trial: do not fence the old cluster, even if that is down.")
        var trial: Bool = false
        @Flag(help: "Confirm that you have reviewed the rights of a cluster that was restored below level 8.")
        var rightsReviewed: Bool = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            guard let endpoint = Endpoint(learner, defaultPort: Reach.adminPort) else {
                throw CommandError.usage("--learner must be host:port, not \"\(learner)\"")
            }
            let administration = try cluster.administration()
            let formation = Formation(administration)
            let node = try await formation.identify(endpoint)
            let (number, isVoter) = try await formation.add(learner: node, areRightsReviewed: rightsReviewed)
            if !trial { await Fencing(administration).fencePredecessors(afterAdding: node) }
            await formation.waitUntilServing([node])
            output.print(Report(
                schema: "kho.member.add/1",
                body: [
                    "name": .string(node.name), "node": .string(output.output == .table ? "#\(number)" : "n\(number)"),
                    "role": .string(isVoter ? "voter" : node.role == "query" ? "query" : "learner"), "peer": .string(node.peer), "admin": .string(node.admin),
                    "client": .string(node.client),
                ], words: ["role"]))
        }
    }

    /// `kho member list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List the members of the cluster.", discussion: "Works without a quorum.", aliases: ["ls"])
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let administration = try cluster.administration()
            let members = try await administration.call(.memberList)
            if let status = try? await administration.call(.nodeStatus), status.replica?.leader == 0 {
                StandardStreams.doubt("\(status.identity.name) knows no leader, so its list may be old; kho cluster status asks all members")
            }
            output.print(Self.report(members))
        }

        static func report(_ members: [ClusterMember]) -> Report {
            Report(
                schema: "kho.member.list/1",
                body: [
                    "members": .array(members.map { member in
                        [
                            "node": .string("n\(member.node)"), "name": .string(member.name),
                            "role": member.isVoter ? "voter" : member.servesClients ? "query" : "learner", "peer": .string(member.peer),
                            "admin": .string(member.admin), "client": member.servesClients ? .string(member.client) : .null,
                            "incarnation": .string(member.incarnation),
                        ]
                    }),
                ],
                rows: "members",
                columns: [
                    .memberNumber, .init("NAME", "name"), .init("ROLE", "role", .words), .init("PEER ADDRESS", "peer"), .init("ADMIN ADDRESS", "admin"),
                    .init("CLIENT ADDRESS", "client"), .init("INCARNATION", "incarnation"),
                ])
        }
    }
}
