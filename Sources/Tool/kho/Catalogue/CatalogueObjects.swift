import AdminWire
import ArgumentParser
import Catalogue
import ClusterAdmin
import Console
import Core
import KhoClient

/// A kind of catalogue object as a noun of the command line.
protocol CatalogueNoun {
    static var kind: ObjectKind { get }
    /// What stands in a table of them: title and member.
    static var columns: [Table.Column] { get }
}

extension CatalogueNoun {
    static var plural: String { kind.plural }
}

enum AgencyNoun: CatalogueNoun {
    static let kind = ObjectKind.agency
    static let columns: [Table.Column] = [.init("CODE", "code"), .init("NAME", "name")]
}

enum PrincipalNoun: CatalogueNoun {
    static let kind = ObjectKind.principal
    static let columns: [Table.Column] = [
        .init("AGENCY", "agency"), .init("CODE", "code"), .init("ROLE", "role"), .init("NAME", "name"), .init("ACTIVE", "active"),
        .init("CERTIFICATE ENDS", "certificateEnd"),
    ]
}

enum DatasetNoun: CatalogueNoun {
    static let kind = ObjectKind.dataset
    static let columns: [Table.Column] = [
        .init("CODE", "code"), .init("OWNER", "owner"), .init("CLASS", "class"), .init("KIND", "kind"), .init("FIELDS", "fieldCount"), .init("NAME", "name"),
    ]
}

enum AgreementNoun: CatalogueNoun {
    static let kind = ObjectKind.agreement
    static let columns = AgreementRows.columns
}

enum IssuerNoun: CatalogueNoun {
    static let kind = ObjectKind.issuer
    static let columns: [Table.Column] = [
        .init("CODE", "code"), .init("ISSUER", "issuer"), .init("GATEWAYS", "gateways"), .init("KEYS", "keyCount"), .init("KEYS UNTIL", "keysUntil"),
        .init("ACTIVE", "active"),
    ]
}

/// `kho NOUN list`
struct ListObjects<Noun: CatalogueNoun>: AsyncParsableCommand {
    static var configuration: CommandConfiguration { CommandConfiguration(commandName: "list", abstract: "List all \(Noun.plural).", aliases: ["ls"]) }
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        if Noun.kind == .dataset, try cluster.access.isConsumer() {
            return output.print(try await VisibleDatasets.report(cluster.access))
        }
        let administration = try cluster.administration()
        var objects = try await administration.list(ListRequest(kind: Noun.kind.name, meta: true))
        if Noun.kind == .principal { objects = try await ClientCertificates.ends(administration).added(to: objects) }
        output.print(CatalogueReports.list(objects, kind: Noun.kind, columns: Noun.columns))
        StewardReports.pauses(among: objects, of: Noun.kind, now: WallClock.now()).forEach(StandardStreams.note)
    }
}

/// `kho NOUN show CODE`
struct ShowObject<Noun: CatalogueNoun>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "show", abstract: Noun.kind == .rules ? "Show the rules." : "Show one \(Noun.kind.name).",
            discussion: "-o yaml prints it in the form that kho apply reads.")
    }
    @Argument(help: ArgumentHelp(Noun.kind == .principal ? "Principal, as AGENCY/SYSTEM." : "Code of the \(Noun.kind.name)."))
    var code: String
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        if Noun.kind == .dataset, try cluster.access.isConsumer() {
            return output.print(try await VisibleDatasets.report(code: code, cluster.access))
        }
        let administration = try cluster.administration()
        var document: Document
        do throws(CommandError) {
            document = try await administration.call(.catalogueShow, ShowRequest(kind: Noun.kind.name, code: code, meta: output.output != .yaml))
        } catch {
            var error = error
            if error.number == ErrorCode.notFound.rawValue { error.remedy = "kho \(Noun.kind.name) list" }
            throw error
        }
        // Without the schema's name, so that what is printed can be edited and applied.
        guard output.output != .yaml else { return StandardStreams.write(YAMLWriter.text(ObjectFile.written(document, kind: Noun.kind))) }
        if Noun.kind == .agreement { document = try await AgreementRows.withTerms([document], administration)[0] }
        output.print(CatalogueReports.show(document, kind: Noun.kind))
    }
}

/// `kho NOUN apply -f FILE`
struct ApplyObjects<Noun: CatalogueNoun>: AsyncParsableCommand {
    static var configuration: CommandConfiguration {
        CommandConfiguration(
            commandName: "apply", abstract: "Create or update \(Noun.plural) from files.",
            discussion: "Takes files as kho apply does, with \(Noun.plural) alone.", shouldDisplay: false)
    }
    @OptionGroup var apply: ApplyOptions
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws { try await apply.run(only: Noun.kind, cluster, output) }
}

struct AgencyCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "agency", abstract: "Manage agencies, the owners of datasets and principals.",
        subcommands: [ListObjects<AgencyNoun>.self, ShowObject<AgencyNoun>.self, ApplyObjects<AgencyNoun>.self, DeleteObject<AgencyNoun>.self])
}

struct PrincipalCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "principal", abstract: "Manage principals, the systems that connect with a certificate.",
        subcommands: [
            ListObjects<PrincipalNoun>.self, ShowObject<PrincipalNoun>.self, ApplyObjects<PrincipalNoun>.self, Activate.self, Deactivate.self,
            DeleteObject<PrincipalNoun>.self,
        ])
}

struct DatasetCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "dataset", abstract: "Manage datasets: owner, class and schema.",
        subcommands: [
            ListObjects<DatasetNoun>.self, ShowObject<DatasetNoun>.self, ApplyObjects<DatasetNoun>.self, DeleteObject<DatasetNoun>.self, DatasetOpenAPI.self,
            DatasetInfer.self, DatasetCheck.self, Review.self, Confirm.self, Pause.self, DatasetOutcome.self,
            DatasetUndo.self,
        ])
}

struct IssuerCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "issuer", abstract: "Manage issuers, who sign tokens that name a system behind a gateway.",
        subcommands: [
            ListObjects<IssuerNoun>.self, ShowObject<IssuerNoun>.self, ApplyObjects<IssuerNoun>.self, Activate.self, Deactivate.self,
            DeleteObject<IssuerNoun>.self,
        ])
}
