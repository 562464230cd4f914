import Console
import KhoClient

/// Whether the nodes can write their disclosure logs.
extension ClusterStatus {
    /// Marks come every ten minutes.
    static let unmarkedSecondsMax: Int64 = 3_600

    private var unwritableLogs: [String] {
        nodes.compactMap { node in
            node.replica?.disclosures.trouble.map { "\(node.name) cannot write its disclosure log (\($0))" }
        }
    }

    /// The check of the logs; nil if no node with a state answers.
    var disclosures: Check? {
        let logs = nodes.compactMap { node in node.replica.map { (name: node.name, status: $0.disclosures) } }
        guard !logs.isEmpty else { return nil }
        var (faults, warnings) = (unwritableLogs, [String]())
        for (name, log) in logs {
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
        let (holds, findings) = (faults.isEmpty, faults + warnings)
        return Check(
            name: "disclosures", holds: holds, warns: holds && !findings.isEmpty,
            finding: findings.isEmpty ? "every node that answers can write its log" : findings.joined(separator: "; "))
    }
}
