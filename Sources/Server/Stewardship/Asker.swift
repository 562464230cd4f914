import Catalogue
import Core

/// The sender of a request, as its port has authenticated it. What that principal may do is judged in the snapshot that
/// answers.
package struct StewardCaller: Sendable {
    /// The principal; `PrincipalID.anonymous` for nobody in particular.
    package let principal: PrincipalID
    /// The token by which the principal asks, if it does so behind a gateway.
    package let bearer: Bearer?
    /// The person who acts; empty if the request names none.
    package let endUser: String
    /// Whether the token names `endUser`, so that its issuer vouches for the name.
    package var isEndUserSigned: Bool = false
    let isOnAdministrationPort: Bool

    /// A caller on the client port.
    package init(client principal: PrincipalID, bearer: Bearer? = nil, endUser: String = "") {
        (self.principal, self.bearer, self.endUser, isOnAdministrationPort) = (principal, bearer, endUser, false)
    }

    /// A caller on the administration port.
    package init(administrator principal: PrincipalID) {
        (self.principal, bearer, endUser, isOnAdministrationPort) = (principal, nil, "", true)
    }
}

/// What a caller is in one snapshot.
package enum Asker: Equatable, Sendable {
    case administrator
    case steward(of: AgencyID)
    /// Any other active principal.
    case system
    case anonymous

    /// Whether the asker decides on the dataset. Administrators see what owners see.
    func acts(forOwnerOf dataset: Dataset) -> Bool { self == .administrator || self == .steward(of: dataset.owner) }

    /// The stamp as the asker sees it: an agency sees the names of its own staff alone.
    func shown(_ stamp: Stamp, in catalogue: Catalogue) -> Stamp {
        guard case .steward(let agency) = self else { return stamp }
        var stamp: Stamp = stamp
        let own: String = (catalogue.agency(agency)?.code ?? "") + "/"
        if !stamp.principal.utf8.starts(with: own.utf8) { stamp.endUser = nil }
        return stamp
    }

    /// Throws `UNAUTHENTICATED` if the principal is not active, or its token stands for it no longer.
    init(_ caller: StewardCaller, in catalogue: Catalogue, at time: LogTime) throws(StewardError) {
        guard caller.principal != .anonymous else {
            self = .anonymous
            return
        }
        guard let principal = catalogue.principal(caller.principal), principal.active,
            caller.bearer.map({ catalogue.principal(of: $0, at: time)?.id == principal.id }) != false
        else { throw .unauthenticated }
        switch principal.role {
        // The client port is reached from more networks, so an administrator's certificate has no power there.
        case .administrator: self = caller.isOnAdministrationPort ? .administrator : .system
        case .consumer: self = principal.actsAsSteward ? .steward(of: principal.agency) : .system
        case .gateway: self = .system
        }
    }
}
