import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import KhoClient
import Localization

/// `kho agreement`
struct AgreementCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "agreement", abstract: "Manage agreements, which grant agencies access to datasets.",
        discussion:
            "A steward can use all of these commands but delete, for its agency and with its own certificate.",
        subcommands: [
            List.self, Show.self, ApplyObjects<AgreementNoun>.self, Propose.self, Withdraw.self, Approve.self,
            Refuse.self, Suspend.self, Extend.self, Pause.self, Revoke.self, Delete.self,
        ])

    /// `kho agreement show`
    struct Show: AsyncParsableCommand {
        static var configuration: CommandConfiguration { ShowObject<AgreementNoun>.configuration }
        @OptionGroup var one: ShowObject<AgreementNoun>

        func run() async throws {
            guard try one.cluster.access.isConsumer() else {
                try await one.run()
                // An administrator's document lacks the key.
                return await warn(of: notes.agreement())
            }
            guard let agreement = try await one.cluster.stewardPort().agreements(code: one.code).first else {
                throw CommandError(
                    ErrorCode.notFound.rawValue, "your agency has no agreement \(one.code)",
                    remedy: "kho agreement list")
            }
            one.output.print(CatalogueReports.show(agreement, kind: .agreement))
            await warn(of: SeenAgreement(agreement))
        }

        private var notes: ApprovalNotes { ApprovalNotes(of: one.code, one.cluster.access) }

        /// Warns those who decide on a proposal. Only they get `seen`.
        private func warn(of agreement: SeenAgreement?) async {
            guard let agreement, agreement.state == .proposed, agreement.seen != nil else { return }
            await notes.warn(of: ApprovalPreview(["agreement": agreement.document]))
        }
    }

    /// `kho agreement propose`
    struct Propose: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Ask the owner of a listed dataset for access.",
            discussion: """
                The file describes an agreement without code and state. Kho gives it a code. It grants nothing until \
                the owner approves it. The same file sent again makes no second proposal while the first is open or \
                in force.
                """)
        @OptionGroup var files: ObjectFileOptions
        @OptionGroup var preview: PreviewOption
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let requests = try files.file.flatMap { try ObjectFile.read($0) }
            for request in requests { try Self.check(request) }
            for warning in [ObjectChange](requests).exportWarnings { StandardStreams.warn(warning) }
            let port = try cluster.stewardPort()
            try await VerbRequest.each(of: requests, output) { request throws(CommandError) in
                do throws(CommandError) {
                    return try await port.use(.propose, request.document, isDryRun: preview.dryRun)
                } catch {
                    throw error.at(request.place)
                }
            }
        }

        static func check(_ request: WrittenObject) throws(CommandError) {
            guard request.kind == .agreement else {
                let (expected, found) = (ObjectKind.agreement.name, request.kind.name)
                throw CommandError.badData("expected kind \(expected), found \(found)").at(request.place)
            }
            guard request.document["code"] != nil || request.document["state"] != nil else { return }
            throw CommandError.badData("Kho gives a proposal its code and state; remove them from the file")
                .at(request.place)
        }
    }
}
