import AdminWire
import Console
import Localization
import Records

/// A cluster that may have lost erasures and revocations, and so shows no record.
extension ClusterStatus {
    /// What an administrator does about it, unless a recovery can repeat what was lost.
    package static let openingAdvice: Message =
        "repeat the lost erasures and revocations, then run kho cluster open --accept-loss"

    /// As the member has it that has applied most; nil if the cluster is open.
    package var closed: ClosedStatus? {
        nodes.compactMap(\.replica).max { $0.appliedIndex < $1.appliedIndex }?.closed
    }

    /// Whether a node has found that the machines were put back to snapshots, and that loss is not accepted.
    package var hasLostHistory: Bool {
        closed?.isRewound == true || nodes.contains { $0.replica?.archive?.hasLostHistory == true }
    }

    /// Nil if the cluster is open.
    var closing: Check? {
        closed.map { closed in
            let findings = [closed.headline.description] + closed.reasons + ["see kho cluster open"]
            return Check(name: "closed", holds: false, finding: findings.joined(separator: "; "))
        }
    }
}

extension ClosedStatus {
    /// Says since when.
    package var headline: Message { "the cluster is closed since \(TimestampText.write(since))" }

    /// For a command that would leave the cluster closed.
    package var error: CommandError {
        let recovery: Message = "if an archive has what was lost, kho restore or kho node recover repeats it"
        return .checkFailed(
            headline, details: reasons.map(Message.relayed) + [recovery], remedy: ClusterStatus.openingAdvice)
    }
}
