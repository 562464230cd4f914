import Core

extension Catalogue {
    /// The issuer as it accepts no token that the later one of its code refuses.
    func narrowed(_ old: Issuer, to later: Catalogue) -> Issuer {
        var new = old
        new.active = false
        guard let end = later.issuer(code: old.code) else { return new }
        let paths = end.gateways.map { later.path(of: $0) }
        let gateways = old.gateways.filter { paths.contains(path(of: $0)) }
        guard !gateways.isEmpty else { return new }
        switch end.consumer {
        case .claim: new.consumer = end.consumer
        case .principal(let id):
            guard let system = principal(path: later.path(of: id)), system.role == .consumer else { return new }
            new.consumer = .principal(system.id)
        }
        new.active = old.active && end.active
        new.gateways = gateways
        new.issuer = end.issuer
        if !old.requiresAll(of: end) { new.require = end.require }
        new.maxLifetimeSeconds = min(old.maxLifetimeSeconds, end.maxLifetimeSeconds)
        new.keys = old.keysWithin(end)
        new.endUserClaim = end.endUserClaim ?? old.endUserClaim
        new.purposeClaim = end.purposeClaim ?? old.purposeClaim
        new.caseClaim = end.caseClaim ?? old.caseClaim
        return new
    }
}

extension Issuer {
    /// Whether each token that meets these requirements meets the other's.
    func requiresAll(of other: Issuer) -> Bool {
        guard other.acceptsSandbox || !acceptsSandbox else { return false }
        return other.requiredClaims.allSatisfy { required in
            let values = require.filter { $0.claim == required.claim }.map(\.value)
            return !values.isEmpty && values.allSatisfy { required.values.contains($0) }
        }
    }

    /// The keys that both have; the later ones if all were replaced.
    fileprivate func keysWithin(_ end: Issuer) -> [Key] {
        let common = keys.compactMap { own -> Key? in
            guard let later = end.keys.first(where: { $0.publicKey == own.publicKey }) else { return nil }
            return later.until < own.until ? later : own
        }
        return common.isEmpty ? end.keys : common
    }
}
