import Console
import Core

/// Whether the nodes agree on the time. A query node dates its disclosure log and its daily limits by its own clock.
extension ClusterStatus {
    /// Seconds from the other clocks at which one is a warning: well above the time between the nodes' answers.
    private static let clockWarningSeconds: UInt64 = 60
    /// Seconds from the other clocks at which the check fails, as for the alarm `CLOCK`.
    private static let clockFaultSeconds: UInt64 = 600

    /// The check of the clocks; nil while the clocks agree.
    var clocks: Check? {
        let told = nodes.compactMap { node in node.identity?.time.map { (name: node.name, seconds: $0 / 1_000) } }
        // This machine's clock decides between two halves.
        let all = (told.map(\.seconds) + (told.count % 2 == 0 ? [WallClock.now() / 1_000] : [])).sorted()
        let far = told.map { (name: $0.name, ahead: $0.seconds - all[all.count / 2]) }
            .filter { $0.ahead.magnitude >= Self.clockWarningSeconds }
        guard !far.isEmpty else { return nil }
        let findings = far.map { name, ahead in
            let span = HumanText.duration(seconds: Int(ahead.magnitude))
            return ahead > 0
                ? "the clock of \(name) is \(span) ahead: correct it and restart khod"
                : "the clock of \(name) is \(span) behind: correct it and restart khod"
        }
        let holds = far.allSatisfy { $0.ahead.magnitude < Self.clockFaultSeconds }
        return Check(name: "clocks", holds: holds, warns: holds, finding: findings.joined(separator: "; "))
    }
}
