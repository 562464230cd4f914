import Core

/// Which voters' wall clocks a majority confirms, and which it contradicts. A clock that is unknown, or only a little
/// off, is in neither list. The verdict decides hand-overs, and never a vote.
package struct ClockVerdict: Equatable, Sendable {
    package var confirmed: [NodeID]
    /// Empty unless some clock is confirmed.
    package var contradicted: [NodeID]

    package init(confirmed: [NodeID] = [], contradicted: [NodeID] = []) {
        (self.confirmed, self.contradicted) = (confirmed, contradicted)
    }
}
