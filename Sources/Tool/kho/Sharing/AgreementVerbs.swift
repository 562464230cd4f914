import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import KhoClient
import Localization

// What is done with agreements, by a steward or an administrator.
extension AgreementCommand {
    /// `kho agreement withdraw`
    struct Withdraw: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Take back a proposal that has no answer yet.")
        @OptionGroup var why: ReasonOption
        @OptionGroup var agreement: Subject

        func run() async throws { try await agreement.use(VerbRequest(.withdraw).with(.reason, text: why.reason)) }
    }

    /// `kho agreement approve`
    struct Approve: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Put an agreement into force.",
            discussion: """
                The options can only narrow the agreement, and no command widens it again: try them with --dry-run \
                first. What the agreement then grants is printed. Every reading action also gives the records' keys. \
                A suspended agreement is narrowed only with --lift.
                """)
        @Option(help: ArgumentHelp("Grant only these of its fields, comma-separated.", valueName: "fields"))
        var fields: String?
        @Option(help: ArgumentHelp("Grant only these of its actions, comma-separated.", valueName: "actions"))
        var actions: String?
        @Option(
            name: .customLong("where"),
            help: ArgumentHelp("Grant only the records that also meet this condition.", valueName: "condition"))
        var condition: String?
        @Option(help: ArgumentHelp("An earlier last day in Vietnam, such as 2027-12-31.", valueName: "day"))
        var until: String?
        @Option(
            name: .customLong("records-a-day"),
            help: ArgumentHelp("A lower daily limit of records with personal data.", valueName: "number"))
        var recordsADay: Int64?
        @Flag(help: "Require a case number for personal data and for match.")
        var caseRequired: Bool = false
        @Option(
            help: ArgumentHelp("Digest from --dry-run; refuse if the agreement has changed.", valueName: "digest"))
        var seen: String?
        @Flag(help: "Lift a suspension, although other options narrow the agreement.")
        var lift: Bool = false
        @OptionGroup var letter: ReferenceOption
        @OptionGroup var agreement: Subject
        @OptionGroup var state: State

        func request() throws(CommandError) -> VerbRequest {
            let list = Document.list(commaSeparated:)
            return try VerbRequest(.approve).with(.fields, fields.map(list)).with(.condition, text: condition)
                .with(.until, moment: until).with(.recordsADay, recordsADay.map { .int($0) })
                .with(.reference, text: letter.reference).with(.actions, actions.map(list)).with(.seen, text: seen)
                .with(.lift, lift ? .bool(true) : nil).with(.caseRequired, caseRequired ? .bool(true) : nil)
        }

        func run() async throws {
            // The parser would keep the last one, and so grant more than was meant.
            for option in ["--fields", "--actions", "--where", "--until", "--records-a-day"]
            where Kho.words.count(where: { $0.hasPrefix(option) }) > 1 {
                throw CommandError.usage(
                    "\(option) is given more than once",
                    remedy: "give each option once; join fields with commas, and conditions with AND")
            }
            let notes = ApprovalNotes(of: agreement.code, agreement.cluster.access)
            let request = try request()
            let narrows = StewardCommand(verb: .approve, document: .object(request.members)).narrows
            let before = narrows ? await notes.agreement() : nil
            if before?.state == .suspended, !lift, state.chosen == nil {
                let refusal = WireError(.refused, path: "lift", detail: CatalogueError.liftsSuspension.message)
                throw CommandError(refusal: refusal, of: "agreement \(agreement.code)") ?? CommandError(refusal)
            }
            let asked = actions == nil ? [] : before?.actions ?? []
            await notes.tell(try await state.set(.approve, request, of: agreement), asked: asked, members: state.chosen)
        }
    }

    /// `kho agreement refuse`
    struct Refuse: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Refuse a proposal. Its state is then revoked.")
        @Option(help: ArgumentHelp("Reason, shown to the agency that asked.", valueName: "text"))
        var reason: String
        @OptionGroup var agreement: Subject

        func run() async throws { try await agreement.use(VerbRequest(.refuse).with(.reason, text: reason)) }
    }

    /// `kho agreement suspend`
    struct Suspend: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Suspend an agreement until it is approved again.")
        @OptionGroup var agreement: Subject
        @OptionGroup var state: State

        func run() async throws { try await state.set(.suspend, VerbRequest(.suspend), of: agreement) }
    }

    /// `kho agreement extend`
    struct Extend: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            abstract: "Move the last day of agreements. Their other terms stay.",
            discussion: """
                Extends all of the agreements or none, up to 90 days after their last day. Suspensions and pauses \
                stay. An administrator needs the owner's letter.
                """)
        @Argument(help: "Agreement codes.") var codes: [String]
        @Option(help: ArgumentHelp("The new last day in Vietnam, such as 2028-12-31.", valueName: "day"))
        var until: String
        @OptionGroup var why: ReasonOption
        @OptionGroup var letter: ReferenceOption
        @OptionGroup var preview: PreviewOption
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let request = try VerbRequest(.extend).with(.until, moment: until).with(.reason, text: why.reason)
                .with(.reference, text: letter.reference).with(.also, .array(codes.dropFirst().map { .string($0) }))
            let port = try cluster.stewardPort()
            let end = try? TimeOption.moment(until, of: "--until", isEnd: true)
            let warnings = try await ExtensionNotes.warnings(of: codes, until: end, port)
            try await request.use(on: [codes[0]], isDryRun: preview.dryRun, port, output)
            for warning in warnings { StandardStreams.warn(warning) }
        }
    }

    /// `kho agreement pause`
    struct Pause: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Announce days on which an agreement grants nothing.",
            discussion: "The pause begins and ends by itself. Another one that covers it replaces it.")
        @OptionGroup var pause: PauseOptions
        @OptionGroup var agreement: Subject

        func run() async throws {
            let answer = try await agreement.use(pause.request(.pauseAgreement))
            guard !agreement.preview.dryRun else { return }
            StewardReports.pauses(of: SeenAgreement(answer["agreement"] ?? .null)).forEach(StandardStreams.note)
        }
    }

    /// `kho agreement revoke`
    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Revoke an agreement permanently.",
            discussion: """
                Takes effect on all query nodes before the command returns: later reads show nothing that only this \
                agreement allowed.
                """)
        @OptionGroup var agreement: Subject
        @OptionGroup var state: State

        func run() async throws { try await state.set(.revoke, VerbRequest(.revoke), of: agreement) }
    }

    /// The agreement that a verb is about.
    struct Subject: ParsableArguments {
        @Argument(help: "Agreement code.") var code: String
        @OptionGroup var preview: PreviewOption
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        @discardableResult
        func use(_ verb: VerbRequest) async throws(CommandError) -> Document {
            try await verb.use(on: [code], isDryRun: preview.dryRun, try cluster.stewardPort(), output).first ?? .null
        }
    }

    /// The arguments of the verbs that change an agreement's state.
    struct State: ParsableArguments {
        @OptionGroup var why: ReasonOption

        @Option(
            help: ArgumentHelp("Only for these members of the agreement's group, comma-separated.", valueName: "codes"))
        var members: [String] = []

        var chosen: Document? { members.isEmpty ? nil : .list(commaSeparated: members.joined(separator: ",")) }

        /// - Returns: the answer to `verb`; nil if `plain` did the work, as for an administrator without options.
        @discardableResult
        func set(_ plain: ObjectChange.Verb, _ verb: VerbRequest, of agreement: Subject) async throws(CommandError)
            -> Document?
        {
            let verb = verb.with(.members, chosen)
            let isPlain = try !agreement.cluster.access.isConsumer() && verb.members.isEmpty
            if isPlain, agreement.preview.dryRun || why.reason == nil {
                try await change(plain, of: agreement)
                return nil
            }
            return try await agreement.use(verb.with(.reason, text: why.reason))
        }

        private func change(_ verb: ObjectChange.Verb, of agreement: Subject) async throws(CommandError) {
            let (code, output) = (agreement.code, agreement.output)
            let change = try ObjectChange.named(code, .agreement, verb)
            let administration = try agreement.cluster.administration()
            if agreement.preview.dryRun {
                // The refusal is to read and end as the command's own.
                let run = ChangeRun(administration) { _, error in
                    var error = error
                    error.path = "code"
                    return CommandError(refusal: error, of: "agreement \(code)")
                }
                try await run.carryOut([change], isDryRun: true, output)
                return
            }
            let reply = try await administration.reply(.catalogueApply, change.request, target: "agreement \(code)") {
                CommandError(refusal: $0, of: "agreement \(code)")
            }
            for warning in reply.answer.object.warnings ?? [] { StandardStreams.warn(.relayed(warning)) }
            output.print(CatalogueReports.applied([reply.document]))
        }
    }
}

extension Document {
    fileprivate static func list(commaSeparated text: String) -> Document {
        .array(text.split(separator: ",").map { Document.string(String($0.filter { $0 != " " })) })
    }
}
