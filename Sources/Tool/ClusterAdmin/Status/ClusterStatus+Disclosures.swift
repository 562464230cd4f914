import Console
import Core
import KhoClient
import Localization

/// Whether the nodes can write their disclosure logs.
extension ClusterStatus {
    /// Marks come every ten minutes.
    static let unmarkedSecondsMax: Int64 = 3_600

    /// Whether a cluster of this level keeps a disclosure log.
    package static func logsDisclosures(at level: Int64) -> Bool {
        Level(rawValue: UInt16(clamping: level)).logsDisclosures
    }

    private var unwritableLogs: [String] {
        nodes.compactMap { node in
            node.replica?.disclosures?.trouble.map { "\(node.name) cannot write its disclosure log (\($0))" }
        }
    }

    /// The check of the logs; nil if no node says anything about its log. Before the log begins, what would stop it is
    /// a warning.
    var disclosures: Check? {
        let logs = nodes.compactMap { node in node.replica?.disclosures.map { (name: node.name, status: $0) } }
        guard !logs.isEmpty else { return nil }
        let hasBegun = Self.logsDisclosures(at: level)
        var (faults, warnings) = (unwritableLogs, [String]())
        for (name, log) in logs where hasBegun {
            if let count = log.missingFiles, let first = log.firstMissingFile {
                let path: String = log.folder + "/" + first
                faults.append("\(name) lacks files of its log (\(count), the first is \(path))")
                faults.append("mount the disk or put the files back there: kho archive logs ARCHIVE --put-back CONFIG")
            } else if log.wasBroken {
                faults.append("\(name) has found files of its log changed: kho disclosure verify")
            }
            if let all = log.diskBytes, let free = log.diskFreeBytes, all > 0 {
                let percent = Int(Double(all - free) / Double(all) * 100)
                if percent >= Self.fullPercent { warnings.append("\(name) has filled \(percent) % of the log's disk") }
            }
            if let seconds = log.unmarkedSeconds, seconds >= Self.unmarkedSecondsMax {
                warnings.append("lines of \(name) have had no mark for \(HumanText.duration(seconds: Int(seconds)))")
            }
        }
        if !hasBegun, faults.isEmpty {
            warnings.append("reads of personal data are not logged: the log begins with kho cluster upgrade")
        }
        let (holds, findings) = (faults.isEmpty || !hasBegun, faults + warnings)
        return Check(
            name: "disclosures", holds: holds, warns: holds && !findings.isEmpty,
            finding: findings.isEmpty ? "every node that answers can write its log" : findings.joined(separator: "; "))
    }

    /// Whether the log begins with this level. Throws if it does and a node could not write it, since that node would
    /// refuse all reads of personal data.
    package func beginsDisclosures(at next: Int64) throws(CommandError) -> Bool {
        guard !Self.logsDisclosures(at: level), Self.logsDisclosures(at: next) else { return false }
        guard unwritableLogs.isEmpty else {
            throw .checkFailed(
                "level \(next) begins the disclosure log, which not every node can write",
                details: unwritableLogs.map(Message.relayed),
                remedy: "correct this on these nodes, then repeat the command")
        }
        return true
    }
}
