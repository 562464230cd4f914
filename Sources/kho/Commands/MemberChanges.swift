import ArgumentParser
import Console
import KhoClient
import Messages

extension MemberCommand {
    /// `kho member promote`
    struct Promote: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Give a storage node a vote.",
            discussion: """
                The node must be a member (kho member add) and have caught up with the log; if it has not, try again later. Keep the number of voters odd: 4 voters \
                tolerate no more failures than 3.
                """)
        @Argument(help: "Member name.")
        var name: String
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            output.print(try await MemberChange.carryOut(.memberPromote, MemberRequest(name: name), of: name, cluster))
        }
    }

    /// `kho member remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove a member from the cluster.",
            discussion: """
                A leader hands over leadership first. To return, the node must start with an empty data directory and be added again. Without --yes, the command \
                only shows what it would do.
                """)
        @Argument(help: "Member name.")
        var name: String
        @Flag(help: "Skip the confirmation.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            guard yes else {
                throw try await MemberChange.unconfirmed("\(name) would be removed from", "kho member remove \(name) --yes", cluster) { look throws(CommandError) in
                    let member = try look.member(name)
                    guard !member.isVoter || look.voters.count > 1 else { throw .usage("\(name) is the only voter") }
                    if let warning = look.warning(ofRemoving: member) { StandardStreams.warn(warning) }
                }
            }
            if let look = try? await ClusterLook.take(try cluster.administration()), let member = try? look.member(name),
                let warning = look.warning(ofRemoving: member)
            {
                StandardStreams.warn(warning)
            }
            output.print(try await MemberChange.carryOut(.memberRemove, MemberRequest(name: name), of: name, cluster))
        }
    }

    /// `kho member replace`
    struct Replace: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Replace a voter by another storage node.",
            discussion: """
                For a storage node that has lost its disk: add the new node (kho member add), wait until it has caught up, then replace the old one. The old node \
                leaves and the new one gets its vote in one change. Without --yes, the command only shows what it would do.
                """)
        @Argument(help: "Voter to remove.")
        var name: String
        @Option(help: ArgumentHelp("Member that gets its vote.", valueName: "name"))
        var by: String
        @Flag(help: "Skip the confirmation.")
        var yes = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            guard yes else {
                throw try await MemberChange.unconfirmed("\(name) would be replaced by \(by) in", "kho member replace \(name) --by \(by) --yes", cluster) { look throws(CommandError) in
                    let (old, new) = (try look.member(name), try look.member(by))
                    guard old.isVoter else { throw .usage("\(name) is not a voter", remedy: "kho member remove \(name)") }
                    guard !new.isVoter else { throw .usage("\(by) is already a voter", remedy: "kho member list") }
                    guard !new.servesClients else { throw .usage("\(by) is a query node; only storage nodes vote", remedy: "kho member list") }
                }
            }
            output.print(try await MemberChange.carryOut(.memberReplace, ReplaceMemberRequest(name: name, by: by), of: name, cluster))
        }
    }

    /// `kho member transfer-leader`
    struct TransferLeader: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "transfer-leader", abstract: "Transfer leadership to another voter.",
            discussion: "Writes pause for some milliseconds; none is lost.")
        @Argument(help: "Voter that is to lead (default: the most suitable one).")
        var name: String?
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            if let name, let look = try? await ClusterLook.take(try cluster.administration()),
                look.nodes.contains(where: { $0.name.utf8.elementsEqual(name.utf8) && $0.replica?.isDraining == true })
            {
                throw CommandError.usage("\(name) is draining, and would hand leadership back at once", remedy: "kho node resume \(name)")
            }
            let reply = try await cluster.administration().reply(.memberTransfer, TransferRequest(name: name), target: name.map(Message.verbatim))
            output.print(Report(schema: "kho.member.transfer/1", body: reply.document))
        }
    }
}

/// What the changes of members have in common.
enum MemberChange {
    /// Has the leader carry the change out; the members after it.
    static func carryOut<Request>(_ call: AdminCall<Request, MembersAnswer>, _ request: Request, of member: String, _ cluster: ClusterOptions) async throws -> Report {
        let answer = try await cluster.administration().call(call, request, target: .verbatim(member), atLeast: .seconds(15))
        return MemberCommand.List.report(answer.members)
    }

    /// The error of a change that was not confirmed, with how the cluster is; or why there can be no such change, by `check`.
    static func unconfirmed(
        _ what: Message, _ command: Message, _ cluster: ClusterOptions, check: (ClusterLook) throws(CommandError) -> Void
    ) async throws -> CommandError {
        let look = try await ClusterLook.take(try cluster.administration())
        try check(look)
        return .usage("\(what) a cluster of \(Message.relayed(ClusterLook.counted(look.voters.count, "voter"))); \(Message.relayed(look.answering))", remedy: command)
    }
}
