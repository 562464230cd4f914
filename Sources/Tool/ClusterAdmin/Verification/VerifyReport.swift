import Console
import KhoClient
import Localization
import Reports

/// What `kho cluster verify` found: the comparison of the nodes with each other, and of each with its own stored bytes.
package struct VerifyReport: Sendable {
    package var comparison: DigestComparison
    /// The nodes that raise the alarm `DISPUTED`.
    private let disputed: [String]
    /// nil if it was not asked for.
    package var rescans: RescanRound?

    /// The report on a finished comparison.
    package init(comparison: DigestComparison, rescans: RescanRound? = nil, disputed: [String] = []) {
        self.disputed = disputed
        self.comparison = comparison
        self.rescans = rescans
    }

    /// The answer of the command.
    package var report: Report {
        let index = comparison.commonIndex
        let nodes = comparison.nodes
        let contents = rescans?.contents()
        let datasets = comparison.rows.map { row -> Document in
            guard let contents else { return row.document }
            return .object((row.document.members ?? []) + [.init("content", row.usual.flatMap(contents).document)])
        }
        var body: [Document.Member] = [
            .init("index", index.map { .int($0) } ?? .null), .init("mark", .bool(comparison.isMark)), .init("nodes", .array(nodes.map { .string($0) })), .init("datasets", .array(datasets)),
        ]
        if !otherStates.isEmpty { body.append(.init("stateDiffers", .array(otherStates.map { .string($0) }))) }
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
            heading: heading,
            completeness: Completeness((rescans?.silent ?? []).map { "\($0) has not finished its rescan" }),
            emphasis: { member, value in member == "equal" ? value == .bool(true) ? .good : .bad : nil })
    }

    /// The nodes whose states differ in something other than the records. Alarms last until the nodes' next comparison,
    /// so they count only where digests are missing.
    private var otherStates: [String] {
        let groups = comparison.groups, explained = comparison.rows.flatMap(\.different)
        let isKnown = groups.count > 1 || groups.first?.count == comparison.nodes.count
        return (isKnown ? Array(groups.dropFirst().joined()) : disputed).filter { !explained.contains($0) }
    }

    /// Throws a failed check if anything is wrong.
    package func check() throws(CommandError) {
        guard !findings.isEmpty else { return }
        throw .checkFailed(.relayed(verdict), details: findings.map(Message.relayed), remedy: .relayed(remedy))
    }

    /// What is wrong, a line each; empty if nothing is.
    package var findings: [String] {
        let different = comparison.rows.filter { !$0.isEqual }.map { row in
            "\(row.code)  differs on \(row.different.joined(separator: ", "))"
        }
        let states = otherStates.map { "\($0)  differs in the catalogue, or in other data beside the records" }
        return different + states + (rescans?.unsound ?? []).flatMap { node, damage in damage.map { "\(node)  \($0)" } }
    }

    /// What is to be done about it: a node whose stored records are damaged rebuilds itself; one that only differs has to be told.
    package var remedy: String {
        let sizes = comparison.groups.map(\.count)
        if !otherStates.isEmpty, sizes.count < 2 || sizes[0] == sizes[1] {
            return "compare what kho catalogue export writes with each node as --admin-endpoints, then kho node rebuild for the wrong one"
        }
        let different = comparison.rows.flatMap(\.different) + otherStates
        guard let node = different.first, different.allSatisfy({ $0 == node }) else { return "kho cluster status" }
        return "kho node rebuild \(node) --yes"
    }

    /// In one sentence.
    package var verdict: String {
        let count = comparison.rows.filter { !$0.isEqual }.count
        var parts: [String] = []
        if count > 0 { parts.append("\(ClusterStatus.counted(count, "dataset")) \(count == 1 ? "differs" : "differ") between nodes") }
        if count == 0, !otherStates.isEmpty { parts.append("the state differs between nodes") }
        let silent = rescans?.silent ?? []
        if !silent.isEmpty { parts.append("not every node answers with a finished rescan") }
        let damaged = (rescans?.unsound ?? []).map(\.node).filter { !silent.contains($0) }
        if !damaged.isEmpty { parts.append("the stored records of \(damaged.joined(separator: ", ")) are damaged") }
        return parts.joined(separator: "; ")
    }
}
