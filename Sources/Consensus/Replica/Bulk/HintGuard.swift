import Core
import Store

/// Keeps an erased key from coming back into the log in an `IndexHint`, where it would outlast the promised day.
///
/// The builder proposes a hint without keys, passes a read barrier, and then sees every erasure before that hint. Its
/// further hints are admitted until the leader takes the next erasure.
struct HintGuard {
    /// A hint that has waited longer, as for a backup, may name records that were deleted long ago.
    private static let ageMillisecondsMax: Double = 10_000

    /// The term of the last hint without keys; nil if an erasure or another kind of step has come since.
    private var cleanTerm: Term?

    /// Notes a command on its way into the leader's log. It is read only during a build.
    mutating func note(_ payload: [UInt8]) {
        if cleanTerm != nil, Command.erases(payload) { cleanTerm = nil }
    }

    mutating func admits(_ step: Command, ageMilliseconds: Double, in term: Term) -> Bool {
        guard case let .indexHint(hint) = step else {
            cleanTerm = nil
            return true
        }
        guard hint == IndexHint(index: hint.index) else {
            return cleanTerm == term && ageMilliseconds < Self.ageMillisecondsMax
        }
        cleanTerm = term
        return true
    }
}
