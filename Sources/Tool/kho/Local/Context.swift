import ArgumentParser
import Console
import Core
import Localization

/// `kho context`
struct ContextCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "context", abstract: "Manage contexts: saved addresses and certificates of clusters.",
        discussion: """
            Contexts are stored in ~/.config/kho/contexts.toml, or in the file that KHO_CONTEXT_FILE names.
            """,
        subcommands: [Add.self, Use.self, List.self, Show.self, Remove.self])

    static func load() throws(CommandError) -> ContextFile { try ContextFile.load(Settings.requiredContextFile()) }

    /// Throws unless a context can have this name.
    static func check(name: String) throws(CommandError) {
        guard ContextFile.isName(name) else { throw .usage("a context name may contain only \(words: ContextFile.nameRule)") }
    }

    static func unknown(_ name: String, in file: ContextFile) -> CommandError {
        let message: Message = "there is no context \"\(name)\""
        return .usage(message.suggesting(name, among: file.contexts.map(\.name)), remedy: "kho context list")
    }

    /// `kho context add`
    struct Add: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Add a context, or change the given settings of an existing one.", discussion: "The first context becomes the current one.")

        @Argument(help: "Context name.") var name: String
        @OptionGroup var reach: ReachOptions
        @Option(help: ArgumentHelp("The cluster that the context is to use, such as a former one.", valueName: "id"))
        var clusterID: String?

        func run() throws {
            if let clusterID, ClusterID(clusterID) == nil {
                throw CommandError.usage("--cluster-id must be 32 hexadecimal digits", remedy: "kho cluster status -o json")
            }
            try ContextCommand.check(name: name)
            var old: ContextFile.Context?
            let file = try ContextFile.update(Settings.requiredContextFile()) { file throws(CommandError) in
                old = file[name]
                let context = ContextFile.Context(name: name, reach: try changed(old?.reach ?? Reach()))
                if file.current == nil { file.current = name }
                guard context != old else { return }
                file.contexts.removeAll { $0.name == name }
                file.contexts.append(context)
            }
            if let id = clusterID.flatMap({ ClusterID($0) }), let context = file[name] {
                do throws(FileError) { try ClusterMemory(of: context, in: file).follow(id.description) } catch { throw CommandError.file(error) }
            }
            StandardStreams.tell("context \(name) \(words: old == nil ? "added" : "changed") in \(file.path)")
        }

        /// The settings with those that the options give.
        private func changed(_ old: Reach) throws(CommandError) -> Reach {
            var new = old
            new.endpoints = try addresses(reach.reach.endpoints, port: Reach.clientPort, "--endpoints") ?? new.endpoints
            new.adminEndpoints = try addresses(reach.reach.adminEndpoints, port: Reach.adminPort, "--admin-endpoints") ?? new.adminEndpoints
            new.certificate = reach.cert.map(Paths.absolute) ?? new.certificate
            new.key = reach.key.map(Paths.absolute) ?? new.key
            new.ca = reach.ca.map(Paths.absolute) ?? new.ca
            guard (new.certificate == nil) == (new.key == nil) else {
                throw CommandError.usage("--cert and --cert-key belong together: give both")
            }
            return new
        }

        private func addresses(_ texts: [String]?, port: Int, _ flag: String) throws(CommandError) -> [String]? {
            guard let texts else { return nil }
            var addresses: [String] = []
            for text in texts {
                guard let address = Endpoint(text, defaultPort: port) else { throw .usage("\(flag) must hold host:port, not \"\(text)\"") }
                addresses.append(address.description)
            }
            guard !addresses.isEmpty else { throw .usage("\(flag) is empty") }
            return addresses
        }
    }

    /// `kho context use`
    struct Use: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Make a context the current one.")
        @Argument(help: "Context name.") var name: String

        func run() throws {
            try ContextFile.update(Settings.requiredContextFile()) { file throws(CommandError) in
                guard file[name] != nil else { throw ContextCommand.unknown(name, in: file) }
                file.current = name
            }
        }
    }

    /// `kho context remove`
    struct Remove: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Remove a context. Its certificate and key files are kept.")
        @Argument(help: "Context name.") var name: String

        func run() throws {
            var memory: ClusterMemory?
            try ContextFile.update(Settings.requiredContextFile()) { file throws(CommandError) in
                guard let context = file[name] else { throw ContextCommand.unknown(name, in: file) }
                memory = ClusterMemory(of: context, in: file)
                file.contexts.removeAll { $0.name == name }
                if file.current == name { file.current = nil }
            }
            try? memory?.forget()
        }
    }

    /// `kho context list`
    struct List: ParsableCommand {
        static let configuration = CommandConfiguration(abstract: "List all contexts.", aliases: ["ls"])
        @OptionGroup var output: OutputOptions

        func run() throws {
            let file = try ContextCommand.load()
            let rows = file.contexts.map { context -> Document in
                [
                    "name": .string(context.name), "current": .bool(context.name == file.current),
                    "admin_endpoints": list(context.reach.adminEndpoints), "endpoints": list(context.reach.endpoints),
                    "certificate": context.reach.certificate.map { .string($0) } ?? .null,
                ]
            }
            output.print(Report(
                schema: "kho.context.list/1", body: ["contexts": .array(rows)], rows: "contexts",
                columns: [
                    .init("NAME", "name"), .init("CURRENT", "current"), .init("ADMIN ENDPOINTS", "admin_endpoints"), .init("ENDPOINTS", "endpoints"),
                    .init("CERTIFICATE", "certificate"),
                ]))
        }

        private func list(_ texts: [String]?) -> Document { texts.map { .array($0.map { .string($0) }) } ?? .null }
    }

    /// `kho context show`
    struct Show: ParsableCommand {
        /// Options, variables and files are called the same in each language.
        private static let source: @Sendable (Document) -> String? = { setting in
            setting["from"]?.string.flatMap { $0.hasPrefix("context ") ? $0 : nil }
        }
        static let configuration = CommandConfiguration(
            abstract: "Show the effective connection settings and where each comes from.",
            discussion: "Options come before KHO_* variables, these before the context, and the context before /etc/kho/kho.toml.")
        @OptionGroup var reach: ReachOptions
        @OptionGroup var context: ContextOptions
        @OptionGroup var output: OutputOptions

        func run() throws {
            let settings = try Settings.current(reach, context)
            let cluster = settings.memory?.known?.id
            output.print(Report(
                schema: "kho.context.show/1",
                body: [
                    "context": settings.context.map { .string($0) } ?? .null, "settings": settings.document,
                    "clusterID": cluster.map { .string($0) } ?? .null,
                ], rows: "settings",
                columns: [.init("SETTING", "setting"), .init("VALUE", "value"), .init("FROM", "from", shown: Self.source)],
                heading: cluster.map { "Cluster \($0)" }))
        }
    }
}
