import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Localization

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
            let administration = try cluster.administration()
            let status = try await administration.status { status throws(Obstacle) in try status.checkPromotion(of: name) }
            if let warning = status.warning(ofPromoting: try status.member(name)) { StandardStreams.warn(warning) }
            output.print(try await MemberChange.carryOut(.memberPromote, MemberRequest(name: name), of: name, administration))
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
            let administration = try cluster.administration()
            let status = try await administration.status(isConfirmed: yes) { status throws(Obstacle) in
                try status.checkRemoval(of: name)
                guard let context = administration.watch?.memory?.context else { return }
                try status.checkContext(context, administration.endpoints, without: name)
            }
            if let warning = status.warning(ofRemoving: try status.member(name)) { StandardStreams.warn(warning) }
            guard yes else { throw MemberChange.unconfirmed("\(name) would be removed from", "kho member remove \(name) --yes", status) }
            let report = try await MemberChange.takeOut(name, .memberRemove, status, administration) {
                MemberRequest(name: name, isMarked: $0)
            }
            output.print(report)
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
            let administration = try cluster.administration()
            let status = try await administration.status(isConfirmed: yes) { status throws(Obstacle) in
                try status.checkReplacement(of: name, by: by)
                guard let context = administration.watch?.memory?.context else { return }
                try status.checkContext(context, administration.endpoints, without: name, successor: by)
            }
            guard yes else {
                throw MemberChange.unconfirmed("\(name) would be replaced by \(by) in", "kho member replace \(name) --by \(by) --yes", status)
            }
            let request = ReplaceMemberRequest(name: name, by: by)
            output.print(try await MemberChange.takeOut(name, .memberReplace, status, administration) { _ in request })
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
            let administration = try cluster.administration()
            _ = try await administration.status { status throws(Obstacle) in try status.checkTransfer(to: name) }
            let reply = try await administration.reply(.memberTransfer, TransferRequest(name: name), target: name.map(Message.verbatim))
            output.print(Report(schema: "kho.member.transfer/1", body: reply.document))
        }
    }
}

/// What the changes of members have in common.
enum MemberChange {
    /// Has the leader carry the change out; the members after it.
    static func carryOut<Request>(
        _ call: AdminCall<Request, MembersAnswer>, _ request: Request, of member: String, _ administration: Administration
    ) async throws(CommandError) -> Report {
        do throws(CommandError) {
            let answer = try await administration.call(call, request, target: .verbatim(member), atLeast: Administration.memberPatience)
            return MemberCommand.List.report(answer.members)
        } catch {
            var failure = error
            if failure.number == ErrorCode.outcomeUnknown.rawValue { failure.remedy = "kho member list shows whether it took effect; repeat the command if not" }
            throw failure
        }
    }

    /// Carries out a change by which a member leaves. A leader hands over first, since an act is only in the audit
    /// file of the node that answers it.
    static func takeOut<Request>(
        _ member: String, _ call: AdminCall<Request, MembersAnswer>, _ status: ClusterStatus,
        _ administration: Administration, request: (_ isMarked: Bool) -> Request
    ) async throws(CommandError) -> Report {
        // Only a member can give the cluster its marks.
        let node = try status.member(member)
        let answer = await ClusterLogs.mark(node, administration, within: administration.surveyLimit)
        let lacksMarks = !answer.isMarked && node.servesClients
        if status.canHandOver(member) {
            // If this fails, the leader can still take itself out.
            _ = try? await administration.call(.memberTransfer, TransferRequest(name: nil))
            // Finds the new leader, which the settings need not name.
            _ = try await ClusterStatus.take(administration)
        }
        let report = try await carryOut(call, request(!lacksMarks), of: member, administration)
        StandardStreams.note("keep the audit files of \(member): kho audit no longer lists the acts that it answered")
        StandardStreams.note(
            "keep the disclosure folder of \(member) too: only kho disclosure search --files can still read it")
        StandardStreams.note(
            "no later erasure reaches the data directory of \(member): delete it once you have copied those files")
        if lacksMarks {
            StandardStreams.warn("the newest reads of \(member) may have no mark, and kho disclosure report then lacks them")
            StandardStreams.note("to have them counted, start a new node with the disclosure folder of \(member)")
        }
        return report
    }

    /// The error of a change that was not confirmed, with how the cluster is.
    static func unconfirmed(_ what: Message, _ command: Message, _ status: ClusterStatus) -> CommandError {
        .usage("\(what) a cluster of \(Message.relayed(ClusterStatus.counted(status.voters.count, "voter"))); \(Message.relayed(status.answering))", remedy: command)
    }
}
