import AdminWire
import ArgumentParser
import ClusterAdmin
import Console
import Core
import KhoClient
import Localization
import Records
import Reports

/// `kho audit`
struct AuditCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "audit", abstract: "List the administrative acts of all nodes, oldest first.",
        discussion: """
            Reads each member's audit file, and the rotated files beside it. Works without a quorum. If a member does \
            not answer, the acts of the others are listed and the exit status is 69. It is 2 if acts may be missing.

            A time is a day (2026-12-01) or a moment ('2026-12-01 08:30') in Vietnam, or an age (12h, 7d).
            """)
    @Option(help: ArgumentHelp("List only acts from this time on.", valueName: "time"))
    var since: String?
    @Option(help: ArgumentHelp("List only acts up to this time. A day is included.", valueName: "time"))
    var until: String?
    @Option(help: ArgumentHelp("List only the acts of this administrator or steward.", valueName: "agency/system"))
    var by: String?
    @Flag(help: "Also list requests that a node could not serve at that moment, as when it was not the leader.")
    var all = false
    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var output: OutputOptions

    func run() async throws {
        let request = AuditRequest(
            since: try TimeOption.moment(since, of: "--since", isEnd: false),
            until: try TimeOption.moment(until, of: "--until", isEnd: true))
        if let start = request.since, let end = request.until, end <= start {
            throw CommandError.usage("--until is before --since")
        }
        if let start = request.since { TimeOption.tell("--since", isReadAs: TimeOption.phrase(start)) }
        if let end = request.until { TimeOption.tell("--until", isReadAs: TimeOption.phrase(end - 1)) }
        if let by, by.utf8.split(separator: UInt8(ascii: "/")).count != 2 {
            throw CommandError.usage("--by must be AGENCY/SYSTEM, not \"\(by)\"", remedy: "kho principal list")
        }
        let administration = try cluster.administration()
        let trail = try await AuditTrail.take(administration, request) { [all, by] act in
            (all || !act.wasPassedOn) && by.map { act.actor.utf8.elementsEqual($0.utf8) } != false
        }
        let isRead = output.output == .table && Terminal.current().outputIsTerminal
        let all = trail.acts
        var shown = trail
        if output.output == .table {
            for part in shown.parts.indices { shown.parts[part].acts = AuditAct.shortened(trail.parts[part].acts) }
        }
        if let by, all.isEmpty {
            await UnknownCodes.warn(of: [("principal", by)]) { try await administration.list($0) }
        }
        output.print(isRead ? shown.narrowReport : shown.report)
        if output.output == .table, all.contains(where: \.isLarge) {
            StandardStreams.note("large changes are shortened; -o json has the terms of every object")
        }
        for part in trail.parts where part.hasDoubtfulTimes {
            StandardStreams.note(
                "the clock of \(part.node) was far from the log time at some acts: see logTime in -o json")
        }
        let silent: [Message] = trail.parts.filter { $0.failure != nil }.map { .verbatim($0.node) }
        guard silent.isEmpty else {
            throw CommandError.unreachable(
                "the list lacks the acts of these nodes", details: silent,
                remedy: "repeat the command when they answer, or read audit.jsonl in their data directories")
        }
    }
}

extension AuditAct {
    /// The caller, as `agency/system`.
    var actor: String { String(Substring(principal.utf8.drop { $0 != UInt8(ascii: "/") }.dropFirst())) }

    /// Whether the node could not serve the request, so that `kho` asked again or elsewhere.
    var wasPassedOn: Bool {
        [ErrorCode.unavailable, .goingAway, .shuttingDown, .throttled].contains { outcome == "KHO-\($0.rawValue)" }
    }

    /// Whether it has changed more objects than a table should list.
    var isLarge: Bool { terms?.count ?? 0 > Self.changesMax && changes != nil }

    private static let changesMax: Int = 10

    /// The acts, each large one with a few of its differences and without its terms, which fill further lines of the file.
    static func shortened(_ acts: [AuditAct]) -> [AuditAct] {
        var shown: [AuditAct] = []
        var large: Set<String> = []
        for var act in acts {
            let entry = "\(act.node) \(act.clusterID ?? "") \(act.index ?? 0) \(act.remote) \(act.target)"
            if act.changes == nil, act.terms != nil, large.contains(entry) { continue }
            if act.isLarge, var changes = act.changes {
                large.insert(entry)
                // The file has the first hundred, and then `and 20 more`.
                let unlisted = changes.last.flatMap { $0.hasPrefix("and ") ? Int($0.split(separator: " ")[1]) : nil }
                if unlisted != nil { changes.removeLast() }
                let more = max(0, changes.count - changesMax) + (unlisted ?? 0)
                act.changes = changes.prefix(changesMax) + (more > 0 ? ["and \(more) more"] : [])
                act.terms = nil
            }
            shown.append(act)
        }
        return shown
    }

    /// The command that calls the method, without `kho`; the method's name if there is none.
    var command: String {
        switch AdminMethod(rawValue: method) {
        case .clusterForm, .clusterGenesis: "init"
        case .disclosureRecord: "disclosure record-loss"
        case .clusterRescan: "cluster verify"
        case .memberAdd: verb == "rights-reviewed" ? "member add --rights-reviewed" : "member add"
        case .memberTransfer: "member transfer-leader"
        case .nodeFence: "cluster \(verb ?? "fence")"
        case .nodeDrain: "node \(verb ?? "drain")"
        case .catalogueApply, .catalogueChange: verb ?? "apply"
        case .nodeBackupPiece: "node backup (sent)"
        case .nodeBackupEnd: "node backup (\(verb ?? "ended"))"
        case nil: StewardMethod(rawValue: method) == nil ? method : method.replacing(".", with: " ")
        default: method.replacing(".", with: " ")
        }
    }
}

extension AuditTrail {
    /// For a terminal: targets and changes are below their acts.
    var narrowReport: Report {
        var narrow = report
        narrow.omittedInText = ["target", "summary"]
        narrow.details = AuditWording.details
        return narrow
    }

    /// The answer of `kho audit`.
    var report: Report {
        let rows = acts.map { act -> Document in
            var changes = (act.changes ?? []) + (act.level.map { ["level \($0)"] } ?? [])
            if let count = act.count { changes.append("repetitions: \(count)") }
            changes += AuditWording.terms(of: act.document)
            let shown: [Document.Member] = [
                .init("by", .string(act.actor)),
                .init("command", .string(act.command + (act.isDryRun ? " --dry-run" : ""))),
                .init("summary", .string(changes.joined(separator: "; "))),
            ]
            return .object((act.document.members ?? []) + shown)
        }
        let found = parts.flatMap { part in (part.gaps + [part.failure].compactMap(\.self)).map { (part.node, $0) } }
        let gaps: [Document] = found.map { ["node": .string($0), "reason": .string($1)] }
        return Report(
            schema: "kho.audit/1", body: ["acts": .array(rows), "gaps": .array(gaps)],
            rows: "acts",
            columns: [
                .init("TIME", "time", .time), .init("NODE", "node"), .init("BY", "by"),
                .init("COMMAND", "command", shown: AuditWording.stepOfBackup),
                .mixed("TARGET", "target", translated: AuditWording.target),
                .init("OUTCOME", "outcome", shown: { $0["outcome"] == "done" ? "done" : nil }), .init("INDEX", "index"),
                .mixed("CHANGES", "summary", translated: AuditWording.changes),
            ], completeness: Completeness(found.map { "acts of \($0) may be missing: \(Message.relayed($1))" }))
    }
}
