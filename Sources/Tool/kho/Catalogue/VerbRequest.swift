import ArgumentParser
import ClusterAdmin
import Console
import KhoClient
import Localization
import Records

/// A verb of a steward or an administrator, with the members that its options give.
struct VerbRequest {
    let verb: StewardVerb
    private(set) var members: [Document.Member] = []

    init(_ verb: StewardVerb) { self.verb = verb }

    /// The request with this member, if it has a value.
    func with(_ member: StewardVerb.Member, _ value: Document?) -> VerbRequest {
        invariant(member == .reference || verb.members.contains(member), "\(verb) has no member \(member)")
        var request = self
        if let value { request.members.append(.init(member.rawValue, value)) }
        return request
    }

    /// The request with this text in normalisation form C: some keyboards write accents apart from their letters.
    func with(_ member: StewardVerb.Member, text: String?) -> VerbRequest {
        with(member, text.map { .string(TextRules.isNFC($0) ? $0 : TextRules.normalised($0)) })
    }

    /// The request with the day or moment of the option that has the member's name. Says how it was read.
    func with(_ member: StewardVerb.Member, moment text: String?) throws(CommandError) -> VerbRequest {
        let option = "--" + member.rawValue
        if let text { TimeOption(text).tell(as: option, isEnd: member == .until) }
        return with(member, text: try TimeOption.catalogueText(text, of: option))
    }

    /// Uses the verb on each object in turn, and prints what became of those before the first failure.
    ///
    /// - Returns: the nodes' answers.
    @discardableResult
    func use(on codes: [String], isDryRun: Bool, _ port: StewardPort, _ output: OutputOptions)
        async throws(CommandError) -> [Document]
    {
        if port.isConsumer, members.contains(where: { $0.name == "reference" }) {
            throw .usage(
                "--reference is for administrators; a steward's decision needs no letter",
                remedy: "the same command without --reference")
        }
        return try await Self.each(of: codes, output) { code throws(CommandError) in
            let body: Document = .object([.init("code", .string(code))] + members)
            let named = ([code] + (body["also"]?.array ?? []).compactMap(\.string)).joined(separator: " ")
            let target: Message = "\(words: verb.subject.rawValue) \(named)"
            return try await port.use(verb, body, isDryRun: isDryRun, target: target) {
                CommandError(refusal: $0, of: target)
            }
        }
    }

    /// Makes one change for each subject, and prints the answers as `kho apply` does.
    @discardableResult
    static func each<Subject>(
        of subjects: [Subject], _ output: OutputOptions, _ change: (Subject) async throws(CommandError) -> Document
    ) async throws(CommandError) -> [Document] {
        var answers: [Document] = []
        var isDryRun: Bool { answers.first?["dryRun"] == true }
        defer {
            if !answers.isEmpty {
                output.print(CatalogueReports.applied(answers.flatMap { [$0] + ($0["also"]?.array ?? []) }))
            }
            if isDryRun { StandardStreams.note("nothing was changed") }
        }
        for subject in subjects {
            do throws(CommandError) { answers.append(try await change(subject)) } catch {
                throw isDryRun ? error : error.after(answers.count, of: subjects.count)
            }
            for warning in answers.last?["warnings"]?.array ?? [] {
                StandardStreams.warn(.relayed(warning.string ?? ""))
            }
        }
        return answers
    }
}

extension CommandError {
    /// A node's refusal of a verb, whose members were typed as its argument and its options. Nil for any other error.
    init?(refusal error: WireError, of target: Message) {
        guard error.code == .refused, !error.path.isEmpty else { return nil }
        self.init(error, target: target)
        let (member, detail) = (error.path.prefix { $0 != "[" }, Message.relayed(error.detail))
        let option = "--" + (["recordsADay": "records-a-day", "caseRequired": "case-required"][member] ?? member)
        message = ["code", "also", "lift"].contains(member) ? detail : "\(option): \(detail)"
        if member == "lift" { remedy = "the same command with --lift, if you mean to give the access back" }
        if member == "seen" { remedy = "the same command with --dry-run in place of --seen" }
        if member == "where" { remedy = "write a text in single quotes, as in \("--where \"commune = 'tan-yen'\"")" }
    }
}

/// `--reason`, where it may be left out.
struct ReasonOption: ParsableArguments {
    @Option(help: ArgumentHelp("Reason, stored with the name of the caller and the time.", valueName: "text"))
    var reason: String?
}

/// `--dry-run`
struct PreviewOption: ParsableArguments {
    @Flag(help: "Show what would change; change nothing.") var dryRun: Bool = false
}

/// `--reference`
struct ReferenceOption: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            """
            For administrators: the number of the owner's letter. A new one is needed to change a steward's decision, \
            or an approval that has narrowed the agreement.
            """,
            valueName: "number"))
    var reference: String?
}

/// What announces or cancels a pause.
struct PauseOptions: ParsableArguments {
    @Option(help: ArgumentHelp("First day of the pause in Vietnam, such as 2027-03-01, or a time.", valueName: "day"))
    var from: String?
    @Option(help: ArgumentHelp("Last day of the pause in Vietnam, or the time at which it ends.", valueName: "day"))
    var until: String?
    @OptionGroup var why: ReasonOption
    @Flag(help: "Skip the notice that the rules require. Without --from, begin at once.")
    var urgent = false
    @Flag(help: "End the pause that is announced or in force.")
    var cancel = false
    @Flag(help: "Give back the days of an earlier pause that this one does not cover.")
    var lift: Bool = false
    @OptionGroup var letter: ReferenceOption

    func validate() throws {
        if cancel {
            guard from != nil || until != nil || urgent else { return }
            throw ValidationError("--cancel takes no --from, --until or --urgent")
        }
        guard until == nil || why.reason == nil || (from == nil && !urgent) else { return }
        throw ValidationError("a pause needs --until, --reason, and --from or --urgent")
    }

    func request(_ verb: StewardVerb) throws(CommandError) -> VerbRequest {
        try VerbRequest(verb).with(.from, moment: from).with(.until, moment: until).with(.reason, text: why.reason)
            .with(.urgent, urgent ? .bool(true) : nil).with(.cancel, cancel ? .bool(true) : nil)
            .with(.reference, text: letter.reference).with(.lift, lift ? .bool(true) : nil)
    }
}
