import ArgumentParser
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
        // `--key` is the record's here, so the certificate's key has another flag than elsewhere.
        @Option(help: ArgumentHelp("Nodes' administration addresses, HOST[:7402], comma-separated.", valueName: "hosts"))
        var adminEndpoints: String?
        @Option(help: ArgumentHelp("Client certificate (PEM).", valueName: "file"), completion: .file())
        var cert: String?
        @Option(help: ArgumentHelp("Private key of the certificate (PEM).", valueName: "file"), completion: .file())
        var certKey: String?
        @Option(help: ArgumentHelp("Certificate of the cluster's authority (PEM).", valueName: "file"), completion: .file())
        var ca: String?
        @Option(help: ArgumentHelp("Time limit, such as 500ms, 10s or 2m.", valueName: "time"))
        var timeout = TimeSpan(milliseconds: 10_000)
        @OptionGroup var context: ContextOptions
        @OptionGroup var output: OutputOptions

        func run() async throws {
            let reach = Reach(adminEndpoints: ReachOptions.split(adminEndpoints), certificate: cert, key: certKey, ca: ca)
            let access = ClusterAccess(reach: reach, contextName: context.context, timeout: timeout)
            var members: [Document.Member] = [.init("as", .string(principal)), .init("dataset", .string(dataset))]
            if let key { members.append(.init("key", .string(key))) }
            if let action { members.append(.init("action", .string(action.rawValue))) }
            let answer: Document
            do throws(CommandError) {
                answer = try await access.administration().call("access.explain", .object(members))
            } catch {
                var error = error
                if error.number == ErrorCode.notFound.rawValue { error.remedy = error.message.description.hasPrefix("dataset") ? "kho dataset list" : "kho principal list" }
                throw error
            }
            // A node of release 0.1.0 answers as if no action had been named.
            guard answer["action"]?.string == action?.rawValue else {
                throw CommandError(
                    ErrorCode.unsupported.rawValue, "the node that answered is too old to explain one action",
                    remedy: "kho cluster status for the nodes' versions, or the command without --action", status: .failure)
            }
            ObjectWarnings.tell(answer)
            output.print(Self.report(answer, principal: principal, key: key))
        }

        static func report(_ answer: Document, principal: String, key: String?) -> Report {
            var heading = "\(principal) in \(answer["dataset"]?.string ?? ""): \(rights(answer))"
            if let key { heading += "; record \(key) is \(answer["record"]?.string ?? "unknown")" }
            for agreement in answer["notInForce"]?.array ?? [] { heading += "\n  \(agreement.string ?? "")" }
            return Report(
                schema: "kho.access.explain/1",
                body: .object([.init("principal", .string(principal)), .init("key", key.map { .string($0) } ?? .null)] + (answer.members ?? [])), rows: "fields",
                columns: [.init("FIELD", "field"), .init("SENSITIVITY", "sensitivity"), .init("ACCESS", "access", .words), .init("REASON", "because", .words)],
                heading: heading,
                emphasis: { member, value in
                    guard member == "access" else { return nil }
                    return value == "visible" || value == "allowed" ? .good : value == "unknown" || value == "denied" ? .dim : .warning
                })
        }

        private static func rights(_ answer: Document) -> String {
            guard let action = answer["action"]?.string else {
                let actions = (answer["actions"]?.array ?? []).compactMap(\.string)
                return actions.isEmpty ? "no rights" : actions.joined(separator: ", ")
            }
            guard answer["fields"]?.array?.contains(where: { $0["access"] != "denied" }) == true else { return "no right to \(action)" }
            return answer["wholeRecords"] == false ? "\(action), but only to update fields of records" : action
        }

        /// The actions that agreements name.
        enum Action: String, ExpressibleByArgument, CaseIterable { case get, scan, count, watch, export, write }
    }
}
