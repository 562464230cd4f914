import AdminWire
import Console
import Core
import KhoClient
import Localization

/// Compares what nodes say of their datasets, which is comparable at equal log indexes only: answers are collected until there is an index that every
/// node has spoken of. While writes go on no two nodes may ever be seen at the same one; then it is a mark, some ten seconds old.
package struct DigestComparison: Sendable {
    /// Milliseconds after which a mark will do. That nodes agreed then says nothing of what came since.
    private static let markAfterMilliseconds: Double = 3_000

    /// The nodes' names.
    let nodes: [String]
    /// By node: what it said of what it was then, by index; and of marks before.
    private var answers: [String: [Int64: Digests]] = [:]
    private var marks: [String: [Int64: Digests]] = [:]
    /// Whether a mark will do, where the nodes were at no index at the same time.
    package var takesMarks = false

    /// Begins a comparison of these nodes.
    package init(nodes: [String]) { self.nodes = nodes }

    /// Takes a node's answer to `cluster.figures`: what it is now, and what it was at its last marks, which are the same indexes on all nodes.
    package mutating func take(_ answer: NodeDigests, from node: String) {
        for mark in answer.marks ?? [] { marks[node, default: [:]][mark.appliedIndex] = mark }
        answers[node, default: [:]][answer.now.appliedIndex] = answer.now
    }

    /// Repeats a round of answers until there is a common index or the time is over. In the last round a mark will do.
    mutating func collect(until end: MonotonicTime, round: (inout Self) async throws -> Void) async throws {
        let begin: MonotonicTime = .now()
        while true {
            try await round(&self)
            let now: MonotonicTime = .now()
            takesMarks = now >= end || now.milliseconds(since: begin) > Self.markAfterMilliseconds
            guard commonIndex == nil, now < end else { return }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// The last index of each node, which shows the one that lags.
    package var positions: [Message] {
        nodes.map { node in
            guard let index = answers[node]?.keys.max() else { return "\(node) sent no digests" }
            return "\(node) was last seen at log index \(index)"
        }
    }

    /// The newest index at which every node was seen; otherwise, if that will do, the newest mark that all have passed.
    package var commonIndex: Int64? { common(answers) ?? (takesMarks ? common(marks) : nil) }
    /// Whether that is a mark.
    var isMark: Bool { common(answers) == nil && commonIndex != nil }

    private func common(_ looks: [String: [Int64: Digests]]) -> Int64? {
        guard let first = nodes.first, var common = looks[first].map({ Set($0.keys) }) else { return nil }
        for node in nodes.dropFirst() { common.formIntersection(looks[node].map { Set($0.keys) } ?? []) }
        return common.max()
    }

    /// The nodes, grouped by the digest of their whole state at that index; the largest group first.
    var groups: [[String]] {
        guard let index = commonIndex else { return [] }
        let answers = isMark ? marks : answers
        var groups: [(state: String, nodes: [String])] = []
        for node in nodes {
            guard let state = answers[node]?[index]?.state else { continue }
            if let known = groups.firstIndex(where: { $0.state == state }) {
                groups[known].nodes.append(node)
            } else {
                groups.append((state, [node]))
            }
        }
        return groups.map(\.nodes).sorted { $0.count > $1.count }
    }

    /// One dataset on all nodes.
    package struct Row: Equatable, Sendable {
        /// The dataset's code.
        package var code: String
        /// What most nodes say; nil if most do not know the dataset.
        package var usual: Digests.Dataset?
        /// The nodes that say something else.
        var different: [String]

        /// Whether all nodes agree.
        package var isEqual: Bool { different.isEmpty }

        var document: Document {
            [
                "dataset": .string(code), "records": usual.map(\.records).document, "digest": usual.map(\.digest).document,
                "equal": .bool(isEqual), "different": different.document,
            ]
        }
    }

    /// The datasets at that index. A dataset that a node does not know counts as a difference.
    package var rows: [Row] {
        guard let index = commonIndex else { return [] }
        let answers = isMark ? marks : answers
        let lists = nodes.map { answers[$0]?[index]?.datasets ?? [] }
        let byCode = lists.map { Dictionary($0.map { ($0.code, $0) }) { first, _ in first } }
        var seen: Set<String> = []
        return lists.joined().map(\.code).filter { seen.insert($0).inserted }.map { code in
            let all: [(node: String, row: Digests.Dataset?)] = zip(nodes, byCode).map { ($0, $1[code]) }
            // What most nodes say is taken for right.
            let votes = all.map { entry in all.filter { $0.row == entry.row }.count }
            let best = votes.indices.max { (votes[$0], $1) < (votes[$1], $0) }.flatMap { all[$0].row }
            return Row(code: code, usual: best, different: all.filter { $0.row != best }.map(\.node))
        }
    }
}
