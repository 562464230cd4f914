import AdminClient
import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import KhoClient

/// `kho access`
struct AccessCommand: ParsableCommand {
    static let configuration = CommandConfiguration(commandName: "access", abstract: "Explain access rights.", subcommands: [Explain.self])

    /// `kho access explain`
    struct Explain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show which fields of a dataset a principal can see, and why.",
            discussion: """
                ACCESS is visible, withheld (the value is visible in other records, not in this one) or unknown (the principal is answered as if the \
                dataset had no such field). With --action it is allowed, allowed in some records, or denied. No value is printed.
                """)
        @Option(name: .customLong("as"), help: ArgumentHelp("Principal.", valueName: "AGENCY/SYSTEM"))
        var principal: String
        @Option(help: ArgumentHelp("Dataset code.", valueName: "code"))
        var dataset: String
        @Option(help: ArgumentHelp("Record key; without it, the rights to the whole dataset.", valueName: "key"))
        var key: String?
        @Option(help: "Explain the right to one action instead of what is visible.")
        var action: Action?
        @Option(help: ArgumentHelp("Nodes' administration addresses, HOST[:7402], comma-separated.", valueName: "hosts"))
        var adminEndpoints: String?
        @OptionGroup var identity: CertificateOptions
        @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
        var timeout = TimeSpan(milliseconds: 10_000)
        @OptionGroup var context: ContextOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let reach = Reach(
                adminEndpoints: ReachOptions.split(adminEndpoints), certificate: identity.cert, key: identity.certKey,
                ca: identity.ca)
            let access = ClusterAccess(reach: reach, contextName: context.context, timeout: timeout)
            let request = ExplainRequest(principal: principal, dataset: dataset, key: key, action: action?.deciding.rawValue)
            let reply = try await access.administration().reply(.accessExplain, request) { refusal in
                guard refusal.code == .notFound else { return nil }
                var error = CommandError(refusal)
                error.remedy = refusal.path == "dataset" ? "kho dataset list" : "kho principal list"
                return error
            }
            for warning in reply.answer.warnings { StandardStreams.warn(.relayed(warning)) }
            if action == .export { StandardStreams.note("the action export allows nothing; kho export needs scan, which is explained here") }
            output.print(Self.report(reply, principal: principal, key: key, action: action))
        }

        static func report(_ reply: AdminClient.Reply<AccessExplanation>, principal: String, key: String?, action: Action? = nil) -> Report {
            let answer = reply.answer
            let members = (reply.document.members ?? []).map { member -> Document.Member in
                member.name == "action" && action == .export ? .init("action", "export") : member
            }
            var heading = "\(principal) in \(answer.dataset): \(rights(answer))"
            if let key { heading += "; record \(key) is \(answer.record ?? "unknown")" }
            for agreement in answer.notInForce { heading += "\n  \(agreement)" }
            return Report(
                schema: "kho.access.explain/1",
                body: .object([.init("principal", .string(principal)), .init("key", key.map { .string($0) } ?? .null)] + members), rows: "fields",
                columns: [.init("FIELD", "field"), .init("SENSITIVITY", "sensitivity"), .init("ACCESS", "access", .words), .init("REASON", "because", .words)],
                heading: heading,
                emphasis: { member, value in
                    guard member == "access" else { return nil }
                    return value == "visible" || value == "allowed" ? .good : value == "unknown" || value == "denied" ? .dim : .warning
                })
        }

        private static func rights(_ answer: AccessExplanation) -> String {
            let actions = answer.actions.filter { $0 != Action.export.rawValue }
            guard let action = answer.action else { return actions.isEmpty ? "no rights" : actions.joined(separator: ", ") }
            guard answer.fields.contains(where: { $0.access != "denied" }) else { return "no right to \(action)" }
            guard answer.allowsWholeRecords == false else { return action }
            return actions.contains("add") ? "\(action), but only to add records and update their fields" : "\(action), but only to update fields of records"
        }

        /// The actions that agreements name.
        enum Action: String, ExpressibleByArgument, CaseIterable {
            case get, scan, count, watch, export, write, add, probe, match

            /// What the help offers. `export` is still accepted.
            static let allCases: [Action] = [.get, .scan, .count, .watch, .write, .add, .probe, .match]

            /// The action that the nodes check: `kho export` scans.
            var deciding: Action { self == .export ? .scan : self }
        }
    }
}
