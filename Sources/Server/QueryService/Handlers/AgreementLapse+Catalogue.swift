import Catalogue
import Core
import Wire

extension AgreementLapse {
    /// For the request log.
    var reason: String {
        switch self {
        case .expired: "the agreement has expired"
        case .suspended: "the agreement is suspended"
        case .revoked: "the agreement is revoked"
        case .ended: "the agreement has ended"
        }
    }

    /// What a principal without any right to the dataset is told: a suspension, which can be lifted, or else the state
    /// of its newest agreement. Nil if it never had a right. Costs one pass over the agreements, and reads no record.
    init?(of principal: PrincipalID, in dataset: DatasetID, _ catalogue: Catalogue, at time: LogTime) {
        // An agreement with an agency gives its gateways and administrators nothing.
        guard let principal = catalogue.principal(principal), principal.role == .consumer else { return nil }
        let lapsed = catalogue.agreements(of: principal, about: dataset).filter {
            AgreementLapse(of: $0, at: time) != nil
        }
        // A copy is kept or emptied by this answer, so the agreements that have given one come first.
        let copying = lapsed.filter { $0.actions.contains(.scan) }
        let all = (copying.isEmpty ? lapsed : copying).compactMap { AgreementLapse(of: $0, at: time) }
        guard let newest = all.last else { return nil }
        self = all.contains(.suspended) ? .suspended : newest
    }

    /// The state of an agreement that grants nothing now. Nil if it never did: a draft, a refused proposal or a term
    /// that was never reached must not tell that the dataset exists.
    private init?(of agreement: Agreement, at time: LogTime) {
        let stoppedAt: LogTime?
        switch agreement.state {
        case .proposed: return nil
        case .approved:
            // Its end is not compared with `time`, since the clocks end a term too while the log's time lags.
            self = .expired
            stoppedAt = nil
        case .suspended:
            self = agreement.until.map { $0 <= time } == true ? .expired : .suspended
            stoppedAt = agreement.suspended?.time
        case .revoked:
            self = .revoked
            stoppedAt = agreement.decided?.time
        case .ended:
            self = .ended
            stoppedAt = nil
        }
        guard agreement.wasApproved, (agreement.from ?? .zero) <= (stoppedAt ?? time) else { return nil }
    }
}
