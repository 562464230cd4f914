import AdminWire
import Console
import Core
import KhoClient
import Localization

/// Whether the indexes do what their definitions promise.
extension ClusterStatus {
    /// The check of the indexes; nil if no dataset has an index.
    var indexes: Check? {
        guard let status = newestReplica?.indexes, status.total > 0 else { return nil }
        let warnings = status.troubled.flatMap(\.findings)
        let well = status.building == 0 ? "all are built" : "\(status.building) of \(status.total) being built"
        return Check(
            name: "indexes", holds: true, warns: !warnings.isEmpty,
            finding: warnings.isEmpty ? well : warnings.joined(separator: "; "))
    }
}

extension IndexStatistics {
    /// What somebody should correct, each with its remedy.
    package var findings: [String] {
        var found: [String] = []
        if duplicates > 0 {
            let columns = unique.joined(separator: ",")
            let word = columns.contains("(") ? "'\(columns)'" : columns
            found.append("\(dataset) has duplicates: its owner runs kho index duplicates \(dataset) \(word)")
        }
        if longKeys > 0 {
            found.append("an index of \(dataset) is not used until its keys of over 160 bytes are deleted")
        }
        return found
    }
}
