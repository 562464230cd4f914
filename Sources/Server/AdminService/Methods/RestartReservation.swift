import AdminWire
import Core
import Synchronization

/// Who is about to restart this node. It keeps two commands from stopping two voters at the same time.
///
/// A command reserves its voter, then polls all the others, then orders the restart. Of two commands, the one that
/// reserves later sees the other's voter reserved, down or restarted, whatever the number of voters. A reservation
/// expires, so that a command that dies blocks nobody; the order is refused then, because its poll is out of date.
final class RestartReservation: Sendable {
    /// Milliseconds that a reservation holds: several times what a poll of the cluster takes at most.
    static let milliseconds: UInt64 = 15_000

    private enum State {
        case free
        case reserved(Int64, until: MonotonicTime)
        /// An order holds until the process ends, however long that takes.
        case ordered

        func at(_ now: MonotonicTime) -> State {
            if case .reserved(_, let until) = self, until <= now { .free } else { self }
        }
    }

    private let state = Mutex(State.free)

    /// Whether a restart is reserved or ordered.
    func isHeld(at now: MonotonicTime) -> Bool {
        if case .free = state.withLock({ $0.at(now) }) { false } else { true }
    }

    /// Records a reservation or an order. A request without a reservation is never refused.
    func admit(_ request: RestartRequest, at now: MonotonicTime) throws(AdminService.Failure) {
        let refusal: String? = state.withLock { state in
            switch (state.at(now), request.reservation) {
            case (_, nil): break
            case (.reserved(let holder, _), let number?) where holder == number: break
            case (.free, let number?):
                guard request.isDryRun else { return "the reservation of its restart has expired" }
                state = .reserved(number, until: now.adding(milliseconds: Self.milliseconds))
            default: return "another command is about to restart it"
            }
            if !request.isDryRun { state = .ordered }
            return nil
        }
        if let refusal { throw AdminService.Failure(.refused, path: RestartRequest.reservationPath, refusal) }
    }
}
