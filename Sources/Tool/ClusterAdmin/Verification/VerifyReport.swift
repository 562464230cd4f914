import Console
import KhoClient

/// What `kho cluster verify` found: the comparison of the nodes with each other, and of each with its own stored bytes.
package struct VerifyReport: Sendable {
    var comparison: DigestComparison
    /// nil if it was not asked for.
    package var rescans: RescanRound?

    /// The report on a finished comparison.
    package init(comparison: DigestComparison, rescans: RescanRound? = nil) {
        self.comparison = comparison
        self.rescans = rescans
    }

    /// The answer of the command.
    package var report: Report {
        let index = comparison.commonIndex
        let nodes = comparison.nodes
        let datasets = comparison.rows.map { row -> Document in
            guard let rescans else { return row.document }
            return .object((row.document.members ?? []) + [.init("content", row.usual.flatMap(rescans.content).document)])
        }
        var body: [Document.Member] = [
            .init("index", index.map { .int($0) } ?? .null), .init("mark", .bool(comparison.isMark)), .init("nodes", .array(nodes.map { .string($0) })), .init("datasets", .array(datasets)),
        ]
        if let rescans { body.append(.init("rescans", .array(rescans.rows))) }
        var heading = index.map { "\(ClusterStatus.counted(nodes.count, "node")) compared at log index \(HumanText.grouped($0))" + (comparison.isMark ? ", an earlier index, because writes never paused" : "") }
        if let rescans, let line = heading {
            let sound = nodes.count - rescans.unsound.count
            heading = line + "; stored records undamaged on \(sound == nodes.count ? "all" : "\(sound)") of them"
        }
        return Report(
            schema: "kho.cluster.verify/1", body: .object(body), rows: "datasets",
            columns: [
                .init("DATASET", "dataset"), .init("RECORDS", "records", .count), .init("DIGEST", "digest"), .init("EQUAL", "equal"),
                .init("DIFFERS ON", "different"),
            ] + (rescans == nil ? [] : [Table.Column("CONTENT", "content")]),
            heading: heading, emphasis: { member, value in member == "equal" ? value == .bool(true) ? .good : .bad : nil })
    }

    /// What is wrong, a line each; empty if nothing is.
    package var findings: [String] {
        let different = comparison.rows.filter { !$0.isEqual }.map { row in
            "\(row.code)  differs on \(row.different.joined(separator: ", "))"
        }
        return different + (rescans?.unsound ?? []).flatMap { node, damage in damage.map { "\(node)  \($0)" } }
    }

    /// What is to be done about it: a node whose stored records are damaged rebuilds itself; one that only differs has to be told.
    package var remedy: String {
        let different = comparison.rows.flatMap(\.different)
        guard let node = different.first, different.allSatisfy({ $0 == node }) else { return "kho cluster status" }
        return "kho node rebuild \(node) --yes"
    }

    /// In one sentence.
    package var verdict: String {
        let count = comparison.rows.filter { !$0.isEqual }.count
        var parts: [String] = []
        if count > 0 { parts.append("\(ClusterStatus.counted(count, "dataset")) \(count == 1 ? "differs" : "differ") between nodes") }
        let damaged = (rescans?.unsound ?? []).map(\.node)
        if !damaged.isEmpty { parts.append("the stored records of \(damaged.joined(separator: ", ")) are damaged") }
        return parts.joined(separator: "; ")
    }
}
