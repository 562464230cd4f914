import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import KhoClient
import Localization
import Standalone

/// `kho apply`
struct ApplyCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply", abstract: "Create or update catalogue objects from files.",
        discussion: """
            Each object names its kind: agency, principal, issuer, dataset or agreement. All objects take effect \
            together, or none does; more than 1,000 objects or 1 MiB are applied in several steps. Objects and \
            settings that the files omit keep their values. A file can be applied again. kho diff previews the \
            changes.

            A change that loses values, ends a unique index, or gives more than an agreement says needs consent. \
            A terminal shows the plan and asks; without one, nothing is applied unless --yes is given.
            """)
    @OptionGroup var apply: ApplyOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws { try await apply.run(only: nil, cluster, output) }
}

/// Files of catalogue objects.
struct ObjectFileOptions: ParsableArguments {
    @Option(
        name: [.customShort("f"), .customLong("file")], parsing: .upToNextOption,
        help: ArgumentHelp("YAML or JSON files, - for standard input.", valueName: "file"), completion: .file())
    var file: [String]

    /// What the files say, in an order in which it can be applied.
    func changes(only kind: ObjectKind? = nil) throws(CommandError) -> [ObjectChange] {
        var objects: [WrittenObject] = []
        for file in file { objects += try ObjectFile.read(file) }
        if let kind { try Self.check(objects, are: kind) }
        let changes = [ObjectChange](objects)
        try changes.expectEachOnce()
        return changes
    }

    /// The same for this cluster.
    func changes(only kind: ObjectKind? = nil, for cluster: ClusterOptions) async throws(CommandError) -> [ObjectChange] {
        var changes = try self.changes(only: kind)
        if changes.mayMoveIdentitiesApart, let principals = try? await cluster.administration().list(ListRequest(kind: "principal")) {
            changes.joinMovingIdentities(among: principals)
        }
        try? await changes.dropWithdrawn(heldBy: cluster.administration())
        return changes
    }

    private static func check(_ objects: [WrittenObject], are kind: ObjectKind) throws(CommandError) {
        for object in objects where object.kind != kind {
            throw .badData(
                "\(object.place): \(Message("expected kind \(kind.name), found \(object.kind.name)"))", remedy: "kho apply -f \(object.file), which takes objects of every kind")
        }
    }
}

/// Files of objects, and what to do with them.
struct ApplyOptions: ParsableArguments {
    @OptionGroup var files: ObjectFileOptions
    @Flag(help: "Show what would change, as kho diff does; apply nothing.")
    var dryRun = false
    @Flag(help: "Skip the confirmation.")
    var yes = false

    func run(only kind: ObjectKind?, _ cluster: ClusterOptions, _ output: OutputOptions) async throws {
        var changes = try await files.changes(only: kind, for: cluster)
        for warning in changes.exportWarnings { StandardStreams.warn(warning) }
        guard !dryRun else { return try await preview(changes, cluster, output) }
        let administration = try cluster.administration()
        let run = ChangeRun(administration)
        var plan: ChangeOutcome?
        if yes {
            for position in changes.indices { changes[position].isForced = true }
        } else {
            if files.file.contains("-") { Confirmation.listenToTerminal() }
            plan = try await run.agreedPlan(of: changes)
        }
        let outcome = await run.apply(changes, as: plan)
        if outcome.failure == nil || outcome.changed > 0 { output.print(outcome) }
        outcome.tellBuilds()
        if let failure = outcome.failure { throw failure }
        await ExampleSharing.warnOfAgreement(keptBy: changes, administration)
    }

    /// Is refused where applying would be. Only the files' syntax is checked where no cluster is configured, as in the
    /// checks of a repository.
    private func preview(_ changes: [ObjectChange], _ cluster: ClusterOptions, _ output: OutputOptions) async throws {
        let settings = try cluster.settings()
        let administration: Administration
        let outcome: ChangeOutcome
        do throws(CommandError) {
            administration = try cluster.administration()
            outcome = try await ChangeRun(administration).preview(changes)
        } catch {
            guard settings.adminEndpoints == nil && settings.endpoints == nil else { throw error }
            StandardStreams.doubt("only the syntax of the files was checked: \(error.headline)")
            return output.print(Self.unapplied(changes))
        }
        output.print(outcome, isDryRun: true)
        outcome.tellRisks()
        await ExampleSharing.warnOfAgreement(keptBy: changes, administration)
    }

    private static func unapplied(_ changes: [ObjectChange]) -> Report {
        CatalogueReports.applied(changes.map { change in
            [
                "kind": .string(change.kind.name), "code": change.document["code"] ?? .null, "effect": "not applied", "index": .null,
                "place": change.place.map { .string($0) } ?? .null,
            ]
        })
    }
}
