import Console
import Core
import Localization
import Records
import Replay

extension GateAccount {
    /// Describes each gap with its period, and names the option for one that may be a trial's.
    package var gapLines: [Message] {
        var lines: [Message] = []
        let trials =
            histories.filter { $0.branch?.isConcurrent == true || $0.branch?.isStranger == true }.map(\.cluster.id)
            + gaps.map(\.cluster).filter { id in id != source.cluster && !self.lines.contains { $0.id == id } }
        let hints = trials.map { Message("if the other cluster was a trial: --ignore-erasures-of \($0.description)") }
        for line in gaps.flatMap(\.lines) + (gaps.isEmpty ? [] : hints) where !lines.contains(line) {
            lines.append(line)
        }
        return lines
    }

    /// Refuses the gaps, or with `--force` warns of them.
    ///
    /// - Parameter more: further findings that count as gaps.
    package func passGaps(_ message: Message, and more: [Message] = [], force: Bool) throws(CommandError) {
        let lines = more + gapLines
        guard !lines.isEmpty else { return }
        guard force else {
            let isInStore = gaps.contains {
                if case .lost(.noted(_, let end)) = $0.history { end.place == .store } else { false }
            }
            let remedy = ArchiveFault.remedy(
                for: gaps.flatMap(\.faults),
                otherwise: isInStore
                    ? "--archive with a mount of the off-site store, or --force"
                    : "another copy of the archive, or --force")
            throw .checkFailed(message, details: lines, remedy: remedy)
        }
        StandardStreams.warn(message)
        for line in lines { StandardStreams.tell("  \(line)") }
    }

    /// Names each other history of the data's own cluster.
    package func warnOfOtherHistories() {
        let own = histories.filter { $0.cluster.id == source.cluster }
        for history in own.filter({ $0.branch == nil }).dropLast() + own.filter({ $0.branch != nil }) {
            guard history.branch?.isPlaced != false else {
                StandardStreams.warn(
                    """
                    the cluster was put back, and nothing shows which entries through \(history.cluster.end.phrase) \
                    this data has, so all their erasures and withdrawals of rights are repeated
                    """)
                continue
            }
            StandardStreams.warn(
                """
                the cluster was put back, and has another history that ends with \(history.cluster.end.phrase): its \
                erasures and withdrawals of rights are repeated, and its other writes are not
                """)
        }
        guard let stoppedArchiver else { return }
        StandardStreams.warn(
            """
            \(stoppedArchiver) has archived no writes since the cluster was put back: if it was put back a second \
            time, repeat the erasures and revocations that were made in between
            """)
    }
}

extension Branch {
    /// The two ways past the changes of a cluster whose kinship is unknown.
    package static func adviceOnStranger(_ id: ClusterID) -> Message {
        "--force if it has replaced this cluster; --ignore-erasures-of \(id.description) if it is older, or a trial"
    }
}

extension Gap {
    /// What is missing, when it was written, and the damaged files.
    var lines: [Message] {
        let first = Moment.index(indexes.lowerBound).phrase
        let last = Moment.index(indexes.upperBound).phrase
        let id = cluster.description
        switch history {
        case .lost(let fork):
            return [
                "cluster \(id) has two histories, and only one of them is in reach", HistoryFork.finding, fork.evidence,
            ] + period
        case .preceding:
            return ["cluster \(id) was put back, and nothing shows that it has all entries through \(last)"] + period
        case .replay(_, let hasBackup):
            let advice: [Message] =
                hasBackup ? [] : ["it has no backup: start its node with its data again, and take one"]
            return ["cluster \(id) has changes of rights that cannot be replayed"] + period + advice
        case .files, .absent, .noted:
            let missing: Message =
                indexes.lowerBound > LogIndex(0)
                ? "cluster \(id) has no piece from \(first) to \(last)"
                : "cluster \(id) has no piece from its beginning to \(last)"
            return [missing] + period + faults.map(\.sentence)
        }
    }

    private var period: [Message] {
        switch (after.map { TimestampText.write($0.milliseconds) }, until.map { TimestampText.write($0.milliseconds) })
        {
        case (let after?, let until?): ["those entries were written from \(after) to \(until)"]
        case (let after?, nil): ["those entries were written after \(after)"]
        case (nil, let until?): ["those entries were written before \(until)"]
        case (nil, nil): []
        }
    }
}

extension NotedEnd {
    /// For one that the archive lacks.
    package var line: Message { "\(path) is missing, which ends/ names as a node's last piece" }
}
