import AdminWire
import Console
import Core
import KhoClient
import Localization

/// Whether the indexes do what their definitions promise.
extension ClusterStatus {
    /// Nil if no dataset has an index.
    var indexes: Check? {
        guard let status = newestReplica?.indexes, status.total > 0 else { return nil }
        let faults = lackingIndexes.map { "the release of \($0.name) knows no indexes" }
        let warnings = status.troubled.flatMap(\.findings)
        let well = status.building == 0 ? "all are built" : "\(status.building) of \(status.total) being built"
        return Check(
            name: "indexes", holds: faults.isEmpty, warns: faults.isEmpty && !warnings.isEmpty,
            finding: (faults + warnings).isEmpty ? well : (faults + warnings).joined(separator: "; "))
    }

    private var lackingIndexes: [Node] { nodes.filter { $0.replica != nil && $0.replica?.indexes == nil } }

    /// Throws if a member that answers knows the level of changes and indexes, but not them: the first builds of release 0.4.0.
    /// It would refuse the change that the others make.
    func checkIndexesAreKnown() throws(CommandError) {
        guard Level(rawValue: UInt16(clamping: level)).knowsIndexes, !lackingIndexes.isEmpty else { return }
        let names = lackingIndexes.map(\.name).joined(separator: ", ")
        throw .checkFailed(
            "not every member knows changes, indexes and the action probe", details: ["nothing was applied"],
            remedy: "install the new release on \(names), then systemctl restart khod there")
    }
}

extension IndexStatistics {
    /// What somebody should correct, each with its way on.
    var findings: [String] {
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

extension ObjectChange {
    /// Whether it has a word that a node without indexes would refuse.
    var needsIndexes: Bool {
        document["indexes"] != nil || document["changes"] != nil
            || document["actions"]?.array?.contains("probe") == true
    }
}

extension ChangeOutcome {
    /// Says how to watch the build of the indexes that existing datasets have got.
    func tellBuilds() {
        let updated = objects.map(\.result).filter { $0.kind == "dataset" && $0.effect == "updated" }
        for dataset in updated
        where lines.contains(where: { $0.objectName == dataset.objectName && $0.change.hasPrefix("+ index ") }) {
            StandardStreams.note(
                "new indexes are built in the background; kho index list \(dataset.code) shows how far")
        }
    }
}
