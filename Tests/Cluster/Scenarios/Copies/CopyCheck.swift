/// Replays each consumer's answers, and compares its copy with the history of writes and rights and with real scans.
package struct CopyCheck {
    /// The violations, at most one for each consumer: its later ones would follow from the first.
    package private(set) var violations: [String] = []
    /// Whole copies that were compared with the history, and those of them that were compared with a SCAN too.
    package private(set) var wholes = 0, scans = 0
    private let notes: CopyNotes
    /// Each record after each write of it, in the log's order; nil if it was deleted.
    private var versions: [String: [(index: UInt64, values: CopyNotes.Values?)]] = [:]

    package init(_ notes: CopyNotes) {
        self.notes = notes
        for (index, writes) in notes.writes.sorted(by: { $0.key < $1.key }) {
            for write in writes {
                let old = write.kind == .update ? versions[write.key]?.last?.values ?? [:] : [:]
                let new = write.kind == .delete ? nil : old.merging(write.values) { $1 }
                versions[write.key, default: []].append((index, new))
            }
        }
        for consumer in notes.consumers { replay(consumer) }
    }

    private mutating func replay(_ consumer: CopyNotes.Consumer) {
        var copy = CopyNotes.Copy()
        var last: CopyNotes.Answer?
        for answer in consumer.answers {
            if answer.begins { copy = [:] }
            for row in answer.rows { copy[row.key] = row.values }
            let objection =
                objection(toPositionOf: answer, after: last, consumer) ?? objection(toRowsOf: answer, consumer)
                ?? objection(to: copy, after: answer, consumer)
            if let objection { return violations.append("\(consumer.name) at index \(answer.index): \(objection)") }
            if answer.isWhole { wholes += 1 }
            if answer.hasScan { scans += 1 }
            last = answer
        }
    }

    /// Every change of rights in a run concerns the partner, and none the owner.
    private func objection(
        toPositionOf answer: CopyNotes.Answer, after last: CopyNotes.Answer?, _ consumer: CopyNotes.Consumer
    ) -> String? {
        guard notes.rights.last(where: { $0.index <= answer.index })?.index == answer.policyIndex else {
            return "the answer is under the rights of index \(answer.policyIndex), which were not in force"
        }
        let isBroken = last.map { !consumer.isOwner && $0.policyIndex != answer.policyIndex } ?? true
        guard answer.begins != isBroken else { return nil }
        return isBroken ? "its position outlives a change of its rights" : "its copy begins anew without a reason"
    }

    /// A row tells only what a scan could have shown since the consumer has had its right.
    private func objection(toRowsOf answer: CopyNotes.Answer, _ consumer: CopyNotes.Consumer) -> String? {
        let since = consumer.isOwner ? 0 : answer.policyIndex
        let right = notes.right(at: answer.index)
        for row in answer.rows {
            let all = (versions[row.key] ?? []).prefix { $0.index <= answer.index }
            let current = all[(all.lastIndex { $0.index <= since } ?? 0)...]
            let isKnown = current.reversed().contains { version in
                shown(row.key, version.values, to: consumer, right).map { $0 == row.values ?? $0 } ?? false
            }
            if !isKnown { return "it is told \(row.key) with \(Self.text(row.values)), which it could not have seen" }
        }
        return nil
    }

    private func objection(
        to copy: CopyNotes.Copy, after answer: CopyNotes.Answer, _ consumer: CopyNotes.Consumer
    ) -> String? {
        guard answer.isWhole else { return nil }
        if let found = Self.difference("its copy", copy, "the history", expected(consumer, at: answer.index)) {
            return found
        }
        guard let scan = answer.scan else { return nil }
        if answer.hasScan { return Self.difference("its copy", copy, "a scan", scan.records) }
        let expected = expected(consumer, at: scan.index)
        return Self.difference("a scan at \(scan.index)", scan.records, "the history", expected)
    }

    private func expected(_ consumer: CopyNotes.Consumer, at index: UInt64) -> CopyNotes.Copy {
        let right = notes.right(at: index)
        return versions.reduce(into: [:]) { copy, record in
            copy[record.key] = shown(record.key, record.value.last { $0.index <= index }?.values, to: consumer, right)
        }
    }

    private func shown(
        _ key: String, _ values: CopyNotes.Values?, to consumer: CopyNotes.Consumer, _ right: CopyRight?
    ) -> CopyNotes.Values? {
        guard let values, key.hasPrefix(consumer.prefix) else { return nil }
        return consumer.isOwner ? values : right?.shown(of: values)
    }

    private static func difference(
        _ name: String, _ one: CopyNotes.Copy, _ otherName: String, _ other: CopyNotes.Copy
    ) -> String? {
        Set(one.keys).union(other.keys).filter { one[$0] != other[$0] }.min().map {
            "\(name) has \($0) with \(text(one[$0])), \(otherName) with \(text(other[$0]))"
        }
    }

    private static func text(_ values: CopyNotes.Values?) -> String {
        values.map { $0.map { "\($0.key) \($0.value)" }.sorted().joined(separator: ", ") } ?? "no record"
    }
}
