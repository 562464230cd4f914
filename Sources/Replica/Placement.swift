import Core

/// Where a leader has put a command in its log, or why it has not.
typealias Placement = Result<LogPosition, ProposalRefusal>

/// Told what became of commands that were proposed together, in their order.
package typealias ProposalCompletion = @Sendable ([ProposalResult]) -> Void

extension [Placement] {
    /// The last position in the log; nil if all were refused.
    var lastIndex: LogIndex? { lazy.compactMap { try? $0.get().index }.max() }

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
