import ArgumentParser
import Authority
import Console
import Core
import Standalone

extension CertCommand {
    /// `kho cert client`
    struct Client: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Issue the certificate of a client: NAME.crt, NAME.key.")

        enum Role: String, CaseIterable, ExpressibleByArgument { case consumer, administrator, gateway }

        @Option(help: "Role: a system of an agency, an administrator, or LGSP.")
        var role: Role
        @Option(help: ArgumentHelp("Agency code.", valueName: "code"))
        var agency: String
        @Option(help: ArgumentHelp("Code of the system within the agency.", valueName: "code"))
        var system: String
        @Option(help: ArgumentHelp("File name without extension (default: AGENCY-SYSTEM).", valueName: "name"))
        var name: String?
        @Option(help: ArgumentHelp("Also save a context with this name for the certificate.", valueName: "name"))
        var saveContext: String?
        @OptionGroup var issue: IssueOptions
        @Option(
            help: ArgumentHelp(
                "Directory of the certificates (default: certificates, or else that of the current kho start).",
                valueName: "directory"), completion: .directory)
        var dir: String?

        func run() throws {
            let folder: CertificateFolder = dir.map { CertificateFolder($0) } ?? Self.usualFolder
            let lock = folder.lock()
            defer { lock?.release() }
            let authority = try folder.authority(), file: String = name ?? "\(agency)-\(system)"
            let subject = try CertificateName.checked(
                cluster: authority.cluster, role: role.rawValue, agency: agency, system: system)
            // Before the certificate, which a repeated command would not overwrite.
            let context: ContextFile.Context? = try saveContext.map { try planned($0, for: file, in: folder) }
            try CertCommand.issue(subject, hosts: [], as: file, issue, in: folder, authority)
            if let context { try save(context) }
        }

        private static var settings: Settings? { try? Settings.current(Reach(), contextName: nil) }

        private static var usualFolder: CertificateFolder {
            let usual: CertificateFolder = .init(CertificateFolder.usualPath)
            guard FileAccess.isMissing(usual.certificate("ca")), FileAccess.isMissing(usual.key("ca")) else {
                return usual
            }
            return settings.flatMap(StartFolder.current)?.certificates ?? usual
        }

        /// The context to save. Throws if its name is invalid or in use.
        private func planned(_ name: String, for file: String, in folder: CertificateFolder) throws(CommandError)
            -> ContextFile.Context
        {
            try ContextCommand.check(name: name)
            guard try ContextCommand.load()[name] == nil || issue.force else {
                throw .usage("context \(name) already exists", remedy: "another name, or --force to replace it")
            }
            let authority: String = Paths.absolute(folder.certificate("ca"))
            var reach: Reach = try Self.addresses(trusting: authority)
            if role != .administrator { reach.adminEndpoints = nil }
            reach.certificate = Paths.absolute(folder.certificate(file))
            reach.key = Paths.absolute(folder.key(file))
            reach.ca = authority
            return ContextFile.Context(name: name, reach: reach)
        }

        /// The addresses of the current context if it names this authority's file, or else of its `kho start`.
        private static func addresses(trusting authority: String) throws(CommandError) -> Reach {
            guard let settings, let own = settings.ca,
                SymbolicLinks.resolved(own.value) == SymbolicLinks.resolved(authority)
            else { return try StartFolder.holding(authority)?.addresses() ?? Reach() }
            return Reach(
                endpoints: settings.endpoints?.value.map(\.description),
                adminEndpoints: settings.adminEndpoints?.value.map(\.description))
        }

        private func save(_ context: ContextFile.Context) throws(CommandError) {
            var isNew = true
            let file = try ContextFile.update(Settings.requiredContextFile()) { file throws(CommandError) in
                isNew = file[context.name] == nil
                file.contexts.removeAll { $0.name == context.name }
                file.contexts.append(context)
                if file.current == nil { file.current = context.name }
            }
            StandardStreams.tell("context \(context.name) \(words: isNew ? "added" : "changed") in \(file.path)")
            guard context.reach.endpoints == nil, context.reach.adminEndpoints == nil else { return }
            let option: String = role == .administrator ? "--admin-endpoints HOST:7402" : "--endpoints HOST:7400"
            let command: String = "kho context add \(context.name) \(option)"
            StandardStreams.warn("the context has no addresses yet; add them with \(command)")
        }
    }
}
