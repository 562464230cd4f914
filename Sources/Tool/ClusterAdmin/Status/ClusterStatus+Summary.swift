import AdminWire
import Console
import Core
import KhoClient
import Localization
import Records

/// What `kho cluster health` shows on a terminal: three answers, then the checks that need attention.
extension ClusterStatus {
    /// The answer to one question. It follows from the checks, and does not change the exit status.
    struct Summary: Equatable, Sendable {
        enum Verdict: String, Sendable {
            case yes, warn, unclear
            case no = "NO"

            var emphasis: Emphasis {
                switch self {
                case .yes: .good
                case .warn, .unclear: .warning
                case .no: .bad
                }
            }
        }

        let verdict: Verdict
        /// Findings in English.
        let reasons: [String]

        init(_ verdict: Verdict, _ reasons: [String]) {
            self.verdict = verdict
            self.reasons = reasons
        }
    }

    /// Whether clients are answered.
    var serving: Summary {
        if let failed = [quorum, oneCluster, upgrade].first(where: { !$0.holds }) {
            return Summary(.no, [failed.finding])
        }
        if let closed { return Summary(.no, [closed.headline.description]) }
        guard clients.holds, !clients.warns else { return Summary(.no, [clients.finding]) }
        guard space.holds else { return Summary(.warn, [space.finding]) }
        let queries = nodes.filter(canServe)
        // Such a node refuses all reads of personal data.
        if let log = disclosures, !log.holds, queries.contains(where: { $0.replica?.disclosures.trouble != nil }) {
            return Summary(.warn, [log.finding])
        }
        let spares = min(workingVoters - majority, queries.count - 1)
        let tolerated = Self.counted(max(0, spares), "failure")
        return Summary(.yes, [clients.finding, "tolerates \(tolerated)"])
    }

    /// Whether the records would come back if all nodes were lost.
    var restorable: Summary { unlessSilent(restorableAsTold) }

    /// Whether reads of personal data and administrators' actions are recorded, and deleted records go.
    var accountable: Summary { unlessSilent(accountableAsTold) }

    /// A silent node may be the one that would say no.
    private func unlessSilent(_ told: Summary) -> Summary {
        guard told.verdict != .no, let silent = nodes.first(where: { $0.replica == nil }) else { return told }
        return Summary(.unclear, ["\(silent.name) does not answer"])
    }

    private var restorableAsTold: Summary {
        let archived = archiveHealth.restoration
        if let archived, !archived.holds { return Summary(.no, [archived.finding]) }
        guard newestBackup != nil || archiveHealth.hasBackup else {
            return Summary(.no, ["no node that answers knows of a backup"])
        }
        var reasons = Array(backupKeyWarnings.prefix(1))
        if let newest = newestBackup {
            reasons.append("the newest backup is \(HumanText.duration(seconds: Int(newest.age))) old")
        }
        reasons.append(archived?.finding ?? "no node that answers archives later writes")
        let isLocal = archiveHealth.isOnDataDisks
        if isLocal { reasons.insert("no copy on another disk is known", at: 0) }
        return Summary(backup.warns || archived?.warns != false || isLocal ? .warn : .yes, reasons)
    }

    private var accountableAsTold: Summary {
        if let log = disclosures, !log.holds { return Summary(.no, [log.finding]) }
        if let node = nodes.first(where: { $0.answer?.alarms.contains("AUDIT") == true }) {
            return Summary(.no, ["\(node.name) has the alarm AUDIT: its audit file may lack actions"])
        }
        let rows: [Check] = [disclosures, erasure].compactMap(\.self)
        if let warning = rows.first(where: \.warns)?.finding ?? archiveHealth.accountability.first {
            return Summary(.warn, [warning])
        }
        var reasons = ["reads of personal data are logged"]
        if let day = erasureHealth.lastDay {
            reasons.append("erased records stay on the nodes until \(day.text)")
            if nodes.contains(where: { $0.replica?.rewrite.storesChanges == true }) {
                reasons.append("stored changes keep their keys longer")
            }
        }
        return Summary(.yes, reasons)
    }

    /// The three answers and the table of these checks. Unless `showsAll` is set, those that pass are only counted.
    package func healthText(
        of checks: [Check], showsAll: Bool, on terminal: Terminal, in localization: Localization = .current
    ) -> String {
        let shown = checks.filter { showsAll || $0.fails(isStrict: true) }
        var parts = [summaryText(colours: terminal.coloursOutput, localization)]
        if !shown.isEmpty { parts.append(healthReport(of: shown).rendered(.table, on: terminal, in: localization)) }
        if shown.count < checks.count {
            let folded: Message = "checks that pass: \(checks.count - shown.count) (--all shows them)"
            parts.append(localization.text(folded) + "\n")
        }
        return parts.joined(separator: "\n")
    }

    /// The three answers. Their reasons are cut to fit this many columns.
    func summaryText(colours: Bool, _ localization: Localization, width: Int = .max) -> String {
        let questions = ["Serving?", "Restorable?", "Accountable?"]
        let verdicts = [serving, restorable, accountable].map(\.verdict.rawValue)
        let room = [questions, verdicts].reduce(width) {
            $0 - 2 - ($1.map { HumanText.width(localization.word($0)) }.max() ?? 0)
        }
        func row(_ question: String, _ summary: Summary) -> Document {
            var reasons = summary.reasons.map { localization.word($0) }.joined(separator: "; ")
            if HumanText.width(reasons) > room { reasons = reasons.prefix(max(0, room - 1)) + "…" }
            let verdict = summary.verdict.rawValue
            return ["question": .string(question), "verdict": .string(verdict), "why": .string(reasons)]
        }
        let columns: [Table.Column] = [.init("", "question", .words), .init("", "verdict", .words), .named("", "why")]
        var table = Table(
            columns: columns,
            rows: zip(questions, [serving, restorable, accountable]).map(row),
            emphasis: { member, value in
                member == "verdict" ? Summary.Verdict(rawValue: value.string ?? "")?.emphasis : nil
            })
        table.localization = localization
        // Given widths, a page has no header.
        var widths: [Int]? = [0, 0, 0]
        return table.page(&widths, colours: colours)
    }
}
