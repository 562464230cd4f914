import Core

extension Level {
    /// Whether query nodes reserve shares of daily limits, by `Command.shares`.
    package var sharesLimits: Bool { self >= .eight }
}

/// How the daily limit of one account is divided among the disclosure logs, and so among the query nodes. A pure value.
///
/// A node shows no more records than its share. A share grows only into what the others leave of the limit, and shrinks
/// only by a claim of its own node. So the nodes together stay within the limit, whichever claims are lost or late.
package struct DayShares: Equatable, Sendable {
    /// What one log has of the limit. Both numbers count from the beginning of the day.
    package struct Share: Equatable, Sendable {
        package let log: UInt64
        /// The process that has made the last claim, and that claim's entry.
        package var life: UInt64 = 0, version: LogIndex = LogIndex(0)
        /// The log has charged at least `used` records, and may charge `size`.
        package var used: UInt64 = 0, size: UInt64 = 0
        /// The entry at which another node has asked for the unused part.
        package var recalledAt: LogIndex?
    }

    /// The agreement's `recordsADay`; nil if it has none, or is gone.
    package var limit: UInt64?
    package internal(set) var shares: [Share] = []

    /// Begins a day on which nobody has a share.
    package init(limit: UInt64?) { self.limit = limit }

    /// A log's share, which is empty before its first claim.
    package internal(set) subscript(log: UInt64) -> Share {
        get { shares.first { $0.log == log } ?? Share(log: log) }
        set { shares = shares.filter { $0.log != log } + [newValue] }
    }

    /// What the shares of the other logs leave of the limit.
    package func free(for logs: [UInt64]) -> UInt64 { left(for: logs) { $0.size } }

    /// What is left once the other logs have given back all that they may not have used.
    ///
    /// - Parameter overdue: a share that was recalled up to this entry belongs to a node that is down, and is kept.
    package func attainable(for logs: [UInt64], overdue: LogIndex) -> UInt64 {
        left(for: logs) { $0.recalledAt.map { $0 <= overdue } == true ? $0.size : $0.used }
    }

    /// The other logs that may have unused records, and have not been asked for them.
    package func recallable(by log: UInt64) -> [UInt64] {
        shares.filter { $0.log != log && $0.size > $0.used && $0.recalledAt == nil }.map(\.log)
    }

    private func left(for logs: [UInt64], less taken: (Share) -> UInt64) -> UInt64 {
        shares.reduce(limit ?? 0) { logs.contains($1.log) ? $0 : $0 - min($0, taken($1)) }
    }

    /// Counts what a log's marks have charged, also while there was no limit or no share.
    package mutating func note(marked records: UInt64, of log: UInt64) {
        self[log].used = max(self[log].used, records)
        self[log].size = max(self[log].size, records)
    }

    /// Takes a claim, unless the share has changed since the claim was made. So a late or repeated one does nothing.
    package mutating func take(_ claim: ShareClaims.Claim, of log: UInt64, life: UInt64, at index: LogIndex) {
        let old: Share = self[log]
        guard claim.version == old.version else { return }
        // Under a lowered limit `free` may be less than the node goes on using while its claim is in flight.
        let size: UInt64 = max(claim.used, min(claim.wanted, max(old.size, free(for: [log]))))
        self[log] = Share(log: log, life: life, version: index, used: claim.used, size: size)
        if claim.recalls { for other in recallable(by: log) { self[other].recalledAt = index } }
    }
}
