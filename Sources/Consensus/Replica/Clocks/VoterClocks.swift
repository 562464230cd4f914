import Core
import Raft

extension Limits {
    /// Two wall clocks agree if they differ by no more than this: the log time of an idle cluster is no more exact.
    package static let clockAgreementMilliseconds: Int64 = 5_000
    /// A clock contradicts another beyond this. The margin over agreement keeps leadership from going back and forth.
    static let clockContradictionMilliseconds: Int64 = 2 * clockAgreementMilliseconds
    /// The time between two questions for a voter's clock, and the longest that an answer may take.
    static let clockPollMilliseconds: Int64 = 1_000
    /// An answer counts for this long, so one or two may be lost.
    static let clockReadingMilliseconds: Int64 = 3 * clockPollMilliseconds
}

/// The voters' wall clocks as one member knows them, and the time that follows from them. A pure value.
///
/// All times are milliseconds. `now` is the member's monotonic clock. Readings are kept as offsets from it, so a jump
/// of the member's own wall clock does not move them.
struct VoterClocks {
    /// What the clocks say at one moment.
    struct Finding: Equatable {
        /// The time for the log; 0 while a new cluster waits for its voters' clocks.
        var time: Int64 = 0
        var verdict: ClockVerdict = ClockVerdict()
        /// How far the member's own clock is ahead of the time that a majority agrees on: 0 if it agrees with them, nil
        /// without such a majority.
        var ownError: Int64?
        /// The distance from the earliest to the latest clock, if a majority has answered and no majority agrees.
        var spread: Int64?

        /// Whether a majority has told its clocks, so that a minority of wrong ones cannot have moved `time` ahead.
        var isOfMajority: Bool { ownError != nil || spread != nil }
    }

    private typealias Clock = (node: NodeID, time: Int64)

    private let node: NodeID
    private var readings: [(node: NodeID, offset: Int64, heardAt: Int64)] = []
    /// The log time as an offset from `now`, by which it goes on without a majority; nil while the log has no time.
    private var logOffset: Int64?
    /// When the clocks of a new cluster first disagreed.
    private var waitingSince: Int64?

    init(of node: NodeID) { self.node = node }

    /// Takes a voter's answer, unless it is so late that it would make a right clock look slow.
    mutating func hear(_ wall: Int64, from voter: NodeID, askedAt: Int64, now: Int64) {
        guard (now - Limits.clockPollMilliseconds...now).contains(askedAt) else { return }
        readings.removeAll { $0.node == voter }
        readings.append((voter, wall - now, now))
    }

    /// Compares the clocks.
    ///
    /// - Parameters:
    ///   - wall: the member's own clock. It counts only if the member votes.
    ///   - logTime: the time of the log's last entry.
    mutating func compare(wall: Int64, now: Int64, logTime: LogTime, in membership: Membership) -> Finding {
        readings.removeAll { now - $0.heardAt > Limits.clockReadingMilliseconds }
        let all: [Clock] = readings.map { ($0.node, now + $0.offset) } + [(node, wall)]
        let clocks: [Clock] = all.filter { membership.isVoter($0.node) }.sorted { $0.time < $1.time }
        func isMajority(_ holds: (Int64) -> Bool) -> Bool {
            membership.isQuorum { voter in clocks.contains { $0.node == voter && holds($0.time) } }
        }
        func isConfirmed(_ time: Int64) -> Bool { isMajority { abs($0 - time) <= Limits.clockAgreementMilliseconds } }
        func isContradicted(_ time: Int64) -> Bool {
            isMajority { abs($0 - time) > Limits.clockContradictionMilliseconds }
        }

        if logTime != .zero { logOffset = max(logOffset ?? .min, logTime.milliseconds - now) }
        var finding = Finding(time: logOffset.map { now + $0 } ?? 0)
        let confirmed: [Clock] = clocks.filter { isConfirmed($0.time) }
        if !confirmed.isEmpty {
            finding.time = isConfirmed(wall) ? wall : confirmed[confirmed.count / 2].time
            finding.ownError = wall - finding.time
            finding.verdict = ClockVerdict(
                confirmed: confirmed.map { $0.node }.sorted(),
                contradicted: clocks.filter { isContradicted($0.time) }.map { $0.node }.sorted())
        } else if let earliest = clocks.first?.time, let latest = clocks.last?.time, isMajority({ _ in true }) {
            finding.spread = latest - earliest
            if waitsForMoreClocks(now) { return finding }
            // Any majority has a right clock unless most are wrong, so the true time is within these bounds.
            finding.time = min(max(finding.time, earliest), latest)
        }
        logOffset = logOffset.map { min($0, finding.time - now) }
        return finding
    }

    /// A new cluster has no log time to go on from, so it gives its other voters a moment to answer.
    private mutating func waitsForMoreClocks(_ now: Int64) -> Bool {
        guard logOffset == nil else { return false }
        let since: Int64 = waitingSince ?? now
        waitingSince = since
        return now - since < Limits.clockReadingMilliseconds
    }
}
