import Core

/// Where a leader has put a command in its log, or why it has not.
typealias Placement = Result<LogPosition, ProposalRefusal>

/// Receives the results of commands that were proposed together, in their order.
package typealias ProposalCompletion = @Sendable ([ProposalResult]) -> Void

extension [Placement] {
    /// The last position in the log; nil if all were refused.
    var lastIndex: LogIndex? { lazy.compactMap { try? $0.get().index }.max() }

    /// Whether the log has reached these commands, and a later leader's entry is applied. They all have one term, and
    /// terms never fall along the log, so those after `applied` never take effect.
    func isCut(by applied: LogPosition) -> Bool {
        guard let first = lazy.compactMap({ try? $0.get() }).first else { return false }
        return first.index <= applied.index && first.term < applied.term
    }

    /// The refusals, and for each command in the log what is known of its position.
    func results(_ known: (LogPosition) -> ProposalResult = { _ in .unknown }) -> [ProposalResult] {
        map { placement in
            switch placement {
            case .success(let position): known(position)
            case .failure(let refusal): .refused(refusal)
            }
        }
    }
}
