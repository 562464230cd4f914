import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import KhoClient

/// `kho NOUN delete CODE`
struct DeleteObject<Noun: CatalogueNoun>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        let kind = Noun.kind.name
        return CommandConfiguration(
            commandName: "delete", abstract: Noun.kind == .rules ? "Delete the rules." : "Delete one \(kind).",
            discussion: """
                \(condition) Asks for confirmation; without a terminal, --yes is needed.
                """)
    }

    /// What must be deleted before this kind of object can be.
    private static var condition: String {
        switch Noun.kind {
        case .agency: "An agency can be deleted when it has no datasets and no principals."
        case .principal:
            """
            A principal can be deleted when none of its agreements is in force; \
            kho principal deactivate locks it out at once.
            """
        case .dataset:
            "A dataset can be deleted when it has no records (kho delete CODE --all, by its owner), when none of its agreements is in force, "
                + "and when no field takes its values from it."
        case .agreement: "An agreement can be deleted when it is revoked or its term is over."
        case .issuer:
            """
            An issuer can be deleted when no principal has an identity there; \
            kho issuer deactivate blocks its tokens at once.
            """
        case .group: "A group can be deleted when none of its agreements is in force."
        case .revocation: "A revocation cannot be deleted."
        case .rules: "Without rules there are no deadlines, and nothing is published."
        }
    }

    @Argument(
        help: ArgumentHelp(Noun.kind == .principal ? "Principal, as AGENCY/SYSTEM." : "Code of the \(Noun.kind.name)."))
    var code: String
    @Flag(help: "Skip the confirmation.")
    var yes = false
    @Flag(help: "Show what would be deleted; delete nothing.")
    var dryRun = false
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        try await ChangeRun(try cluster.administration())
            .delete(Noun.kind, [code], isConfirmed: yes, isDryRun: dryRun, output)
    }
}

extension PrincipalCommand {
    /// `kho principal activate`
    struct Activate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Let a principal connect again.",
            discussion:
                "Only this command reverses kho principal deactivate. Applying a file with active: true does not."
        )
        @OptionGroup var principal: PrincipalState
        func run() async throws {
            try await principal.set(.activate)
            await Grants(administration: try principal.cluster.administration()).tell(ofPrincipal: principal.code)
        }
    }

    /// `kho principal deactivate`
    struct Deactivate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Lock out a principal until it is activated again.",
            discussion:
                "Takes effect on all query nodes before the command returns. The last active administrator cannot be deactivated."
        )
        @OptionGroup var principal: PrincipalState
        func run() async throws { try await principal.set(.deactivate) }
    }

    struct PrincipalState: ParsableArguments {
        @Argument(help: "Principal, as AGENCY/SYSTEM.") var code: String
        @Flag(help: "Show what would change; change nothing.") var dryRun = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func set(_ verb: ObjectChange.Verb) async throws {
            let change = try ObjectChange.named(code, .principal, verb)
            try await ChangeRun(try cluster.administration()).carryOut([change], isDryRun: dryRun, output)
        }
    }
}

extension IssuerCommand {
    /// `kho issuer activate`
    struct Activate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Accept an issuer's tokens again.",
            discussion:
                "Only this command reverses kho issuer deactivate. Applying a file with active: true does not.")
        @OptionGroup var issuer: IssuerState
        func run() async throws { try await issuer.set(.activate) }
    }

    /// `kho issuer deactivate`
    struct Deactivate: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Refuse all tokens of an issuer until it is activated again.",
            discussion: "Takes effect on all query nodes before the command returns, also for tokens in use.")
        @OptionGroup var issuer: IssuerState
        func run() async throws { try await issuer.set(.deactivate) }
    }

    struct IssuerState: ParsableArguments {
        @Argument(help: "Issuer code.") var code: String
        @Flag(help: "Show what would change; change nothing.") var dryRun = false
        @OptionGroup var cluster: ClusterOptions
        @OptionGroup var output: OutputOptions

        func set(_ verb: ObjectChange.Verb) async throws {
            let change = try ObjectChange.named(code, .issuer, verb)
            try await ChangeRun(try cluster.administration()).carryOut([change], isDryRun: dryRun, output)
        }
    }
}

extension ChangeRun {
    /// Deletes the objects with these codes. Only agreements come several at a time.
    func delete(
        _ kind: ObjectKind, _ codes: [String], isConfirmed: Bool, isDryRun: Bool, _ output: OutputOptions
    ) async throws(CommandError) {
        let changes = try codes.map { code throws(CommandError) in try ObjectChange.named(code, kind, .delete) }
        if !isConfirmed, !isDryRun {
            // Refused before somebody is asked, who also sees what goes with the object.
            let outcome = try await preview(changes)
            for line in outcome.lines.map(\.detail) where !line.isEmpty { StandardStreams.warn(.relayed(line)) }
            let article = kind == .rules ? "the" : [.principal, .dataset, .group].contains(kind) ? "a" : "an"
            try Confirmation.ask(
                codes.count == 1 ? "delete \(words: kind.name) \(codes[0])" : "delete \(codes.count) agreements",
                act: "deleting \(words: article) \(words: kind.name)",
                remedy: "--yes to delete it, or --dry-run to see whether it can be deleted",
                refusal: "nothing was deleted")
        }
        try await carryOut(changes, isDryRun: isDryRun, output)
    }

    /// Carries out what was asked for on the command line, and prints what became of it.
    @discardableResult
    func carryOut(
        _ changes: [ObjectChange], isDryRun: Bool, _ output: OutputOptions
    ) async throws(CommandError) -> ChangeOutcome {
        let outcome = isDryRun ? try await preview(changes) : await apply(changes)
        if outcome.failure == nil || outcome.changed > 0 { output.print(outcome, isDryRun: isDryRun) }
        if let failure = outcome.failure { throw failure }
        return outcome
    }
}
