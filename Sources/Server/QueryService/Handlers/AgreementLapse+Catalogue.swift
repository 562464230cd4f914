import Catalogue
import Core
import Wire

extension AgreementLapse {
    /// The state of the newest agreement that was once approved, for a principal without any right to the dataset.
    ///
    /// Nil if it has none whose term has begun: a draft or a refused proposal must not tell that the dataset exists.
    /// Costs one pass over the agreements, and reads no record.
    init?(of principal: PrincipalID, in dataset: DatasetID, _ catalogue: Catalogue, at time: LogTime) {
        // An agreement with an agency gives its gateways and administrators nothing.
        guard let principal = catalogue.principal(principal), principal.role == .consumer else { return nil }
        let newest = catalogue.agreements(of: principal, about: dataset).last { agreement in
            agreement.wasApproved && (agreement.from ?? time) <= time
        }
        switch newest?.state {
        // Its end is not compared with `time`, since the clocks end a term too while the log's time lags.
        case .approved?: self = .expired
        case .suspended?: self = .suspended
        case .revoked?: self = .revoked
        case .ended?: self = .ended
        case .proposed?, nil: return nil
        }
    }
}
