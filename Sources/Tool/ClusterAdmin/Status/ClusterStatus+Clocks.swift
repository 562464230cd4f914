import Console
import Core

/// Whether the nodes agree on the time, with each other and with the log.
extension ClusterStatus {
    /// Seconds from which two times differ: well above the time between the nodes' answers.
    private static let clockWarningSeconds: Int64 = 60
    /// Seconds from the other clocks at which the check fails, as for the alarm `CLOCK`.
    private static let clockFaultSeconds: Int64 = 600

    private typealias ClockFinding = (text: String, fails: Bool)

    /// The check of the clocks; nil while they agree.
    var clocks: Check? {
        let told = nodes.compactMap { node in node.identity.map { (node: node, seconds: $0.time / 1_000) } }
        guard !told.isEmpty else { return nil }
        // This machine's clock decides between two halves.
        let here: Int64 = WallClock.now() / 1_000
        let all: [Int64] = (told.map(\.seconds) + (told.count % 2 == 0 ? [here] : [])).sorted()
        let median: Int64 = all[all.count / 2]
        var findings: [ClockFinding] = told.compactMap { Self.clock(of: $0.node.name, ahead: $0.seconds - median) }
        if lackMajority(told.filter(\.node.isVoter).map(\.seconds)) {
            findings.append(("no majority of the voters agrees on the time", true))
        }
        if let finding = logTime(aheadOf: median, here: here) { findings.append(finding) }
        guard !findings.isEmpty else { return nil }
        let holds: Bool = !findings.contains { $0.fails }
        return Check(name: "clocks", holds: holds, warns: holds, finding: findings.map(\.text).joined(separator: "; "))
    }

    private static func clock(of name: String, ahead: Int64) -> ClockFinding? {
        guard abs(ahead) >= clockWarningSeconds else { return nil }
        let span: String = HumanText.duration(seconds: Int(abs(ahead)))
        let text: String =
            ahead > 0
            ? "the clock of \(name) is \(span) ahead: correct it" : "the clock of \(name) is \(span) behind: correct it"
        return (text, abs(ahead) >= clockFaultSeconds)
    }

    /// Whether these are the clocks of a majority of the voters, and no majority agrees.
    private func lackMajority(_ clocks: [Int64]) -> Bool {
        let half: Int = nodes.count(where: \.isVoter) / 2
        func agreeing(with one: Int64) -> Int { clocks.count { abs($0 - one) < Self.clockWarningSeconds } }
        return clocks.count > half && clocks.allSatisfy { agreeing(with: $0) <= half }
    }

    /// If only this machine says that the log time is ahead, that is a warning: its own clock may be the wrong one.
    private func logTime(aheadOf median: Int64, here: Int64) -> ClockFinding? {
        let time: Int64 = (nodes.compactMap { $0.replica?.logTime }.max() ?? 0) / 1_000
        if time - median >= Self.clockWarningSeconds {
            let span: String = HumanText.duration(seconds: Int(time - median))
            return ("the log's time is \(span) ahead and terms begin and end early: kho node recover --help", true)
        }
        guard time - here >= Self.clockFaultSeconds else { return nil }
        let span: String = HumanText.duration(seconds: Int(time - here))
        return ("the log's time is \(span) ahead of this machine's clock: check all clocks", false)
    }
}
