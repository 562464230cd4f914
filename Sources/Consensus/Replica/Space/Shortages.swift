import Core
import Store

/// Which lanes of a replica wait for space, and why.
struct Shortages: Equatable, Sendable {
    /// The log cannot be written. The node takes no part in consensus, as if it were down.
    var log: SpaceShortage?
    /// Entries cannot be applied. The node votes and acknowledges, and passes no barrier that needs them.
    var state: SpaceShortage?
    var checkpoint: SpaceShortage?
    var snapshot: SpaceShortage?

    /// Whether the state falls behind, so that the node could not tell the outcome of a command.
    var isStalled: Bool { log != nil || state != nil }

    /// The one to report.
    var gravest: SpaceShortage? { log ?? state ?? snapshot ?? checkpoint }

    /// Whether a leader refuses a forwarded command. While its log has space, it still takes what cannot wait.
    func refuses(_ need: @autoclosure () -> Command.Need) -> Bool { log != nil || (state != nil && need() == .patient) }
}

extension Limits {
    /// The pause before a lane repeats a write for which neither the disk nor the reserve had space.
    static let spaceRetryMilliseconds: UInt64 = 500
}
