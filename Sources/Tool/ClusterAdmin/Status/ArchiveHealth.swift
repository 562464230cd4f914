import AdminWire
import Console
import NodeFiles

/// The row `archive` of `kho cluster health`. One storage node that archives well is enough, since all have the same
/// log. Each query node has lines of its own, and each drill checks its own node's transport.
struct ArchiveHealth {
    /// A member that answers.
    struct Member {
        var name: String
        var servesClients: Bool
        /// Nil if it does not archive.
        var archive: ArchiveStatus?

        /// A member that does not archive passes.
        var verdict: ArchiveVerdict { ArchiveVerdict(archive ?? ArchiveStatus(), isQueryNode: servesClients) }
    }

    private struct Finding {
        var text: String
        var fails: Bool = false
    }

    let members: [Member]
    /// The command that shows the logs of `kho start` or of containers, which have no services to name.
    var logs: String? = ServiceAdvice.current.logs?.description
    /// The command that repeats the drill of `kho start`, whose logs lack a drill that was run by hand.
    var drill: String? = ServiceAdvice.current.drill

    private var storage: [Member] { members.filter { !$0.servesClients && $0.archive != nil } }
    private var best: Member? { storage.min { rank($0) < rank($1) } }

    /// Nil if no member archives.
    var check: ClusterStatus.Check? {
        guard members.contains(where: { $0.archive != nil }) else { return nil }
        var findings: [Finding] = best.map(self.findings) ?? [Finding(text: "no storage node that answers archives")]
        findings += members.filter(\.servesClients).flatMap(self.findings) + storage.flatMap(drillFindings)
        findings += storage.compactMap(overdueFinding)
        let holds: Bool = !findings.contains(where: \.fails)
        let texts: [String] = findings.isEmpty ? best.map(summary) ?? [] : findings.map(\.text)
        return ClusterStatus.Check(
            name: "archive", holds: holds, warns: holds && !findings.isEmpty, finding: texts.joined(separator: "; "))
    }

    /// The part of the row that concerns the records, with its worst finding alone. Nil if no storage node archives.
    var restoration: ClusterStatus.Check? {
        guard let best else { return nil }
        let all: [Finding] = findings(of: best) + storage.compactMap(drillFinding)
        guard let worst = all.first(where: \.fails) ?? all.first else {
            return ClusterStatus.Check(name: "archive", holds: true, finding: lastDrill)
        }
        return ClusterStatus.Check(name: "archive", holds: !worst.fails, warns: !worst.fails, finding: worst.text)
    }

    /// The findings that concern disclosure logs and erasures.
    var accountability: [String] {
        guard members.contains(where: { $0.archive != nil }) else { return [] }
        var all: [Finding] = members.filter(\.servesClients).flatMap(self.findings)
        all += storage.flatMap(missedLogs)
        all += storage.compactMap(overdueFinding)
        return all.map(\.text)
    }

    /// Whether a storage node has stored pieces, and a backup from which they can be replayed.
    var hasBackup: Bool { storage.contains { $0.archive?.storedIndex != nil && $0.verdict.backup == .passes } }

    /// Whether no archive of the log would outlive its node's disk.
    var isOnDataDisks: Bool { storage.allSatisfy { $0.archive?.isOnDataDisk != false } }

    private func rank(_ member: Member) -> (Int, Int, Int64) {
        let all: [Finding] = findings(of: member)
        return (all.count(where: \.fails), all.count, member.archive?.lagSeconds ?? 0)
    }

    private func findings(of member: Member) -> [Finding] {
        let name: String = member.name
        guard let archive = member.archive else {
            return [Finding(text: "\(name) does not archive its disclosure log: add [archive] to its configuration")]
        }
        let verdict: ArchiveVerdict = member.verdict
        var findings: [Finding] = []
        if verdict.folder != .passes {
            let text =
                member.archive?.hasLostHistory == true
                ? "\(name) has found a lost history: see its alarm ARCHIVE"
                : "\(name) cannot archive: see its alarm ARCHIVE"
            findings.append(Finding(text: text, fails: true))
        }
        if verdict.lag != .passes {
            let command: String = logs ?? "journalctl -u kho-archive"
            let text: String = "the archive of \(name) lags by \(Self.age(archive.lagSeconds)): \(command)"
            findings.append(Finding(text: text, fails: verdict.lag == .fails))
        }
        if let seconds = archive.secondsWithoutBackup {
            let command: String = logs ?? "systemctl start kho-backup"
            let text: String = "\(name) has had no stored backup for \(Self.age(seconds)): \(command)"
            findings.append(Finding(text: text, fails: verdict.backup == .fails))
        }
        if let seconds = archive.backupAgeSeconds, verdict.backupAge != .passes {
            let command: String = logs ?? "systemctl start kho-backup"
            let text: String = "\(name) stored its last backup \(Self.age(seconds)) ago: \(command)"
            findings.append(Finding(text: text, fails: verdict.backupAge == .fails))
        }
        return findings
    }

    private func overdueFinding(of member: Member) -> Finding? {
        guard let path = member.archive?.overdue else { return nil }
        let name: String = member.name
        return Finding(text: "\(name) keeps \(path) beyond the term of erasures: back up and delete expired backups")
    }

    private func drillFindings(of member: Member) -> [Finding] {
        drillFinding(of: member).map { [$0] } ?? missedLogs(of: member)
    }

    private func drillFinding(of member: Member) -> Finding? {
        let name: String = member.name
        if let seconds = member.archive?.drillFailedSeconds {
            let command: String = drill ?? logs ?? "journalctl -u kho-drill"
            return Finding(text: "the drill of \(name) failed \(Self.age(seconds)) ago: \(command)", fails: true)
        }
        guard member.verdict.drill != .passes else { return nil }
        let age: String = Self.age(member.verdict.secondsWithoutDrill)
        let command: String = logs ?? "systemctl start kho-drill"
        return Finding(text: "no drill of \(name) has passed for \(age): \(command)")
    }

    /// The query nodes whose transport discards the files, or sends them elsewhere.
    private func missedLogs(of member: Member) -> [Finding] {
        let name: String = member.name
        let seconds: Int64 = member.verdict.secondsWithoutDrill
        return members.filter { $0.archive?.archivingSeconds ?? 0 > seconds }.map(\.name)
            .filter { member.archive?.drillMissed?.contains($0) == true }
            .map { Finding(text: "the drill of \(name) found no disclosure log of \($0): check its archive.env") }
    }

    private func summary(_ best: Member) -> [String] {
        ["\(best.name) lags by \(Self.age(best.archive?.lagSeconds ?? 0))", lastDrill]
    }

    private var lastDrill: String {
        let seconds: Int64? = members.compactMap(\.archive?.drillAgeSeconds).min()
        return seconds.map { "the last drill passed \(Self.age($0)) ago" } ?? "no drill yet"
    }

    private static func age(_ seconds: Int64) -> String { HumanText.duration(seconds: Int(seconds)) }
}

extension ClusterStatus {
    /// Nil without an archive.
    var archive: Check? { archiveHealth.check }

    var archiveHealth: ArchiveHealth {
        let answering: [Node] = nodes.filter { $0.replica != nil }
        return ArchiveHealth(
            members: answering.map {
                .init(name: $0.name, servesClients: $0.servesClients, archive: $0.replica?.archive)
            })
    }
}
