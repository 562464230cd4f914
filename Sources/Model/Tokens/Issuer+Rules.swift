import Catalogue
import Core

/// The rules 2, 3, 4 and 6 for one issuer, each by itself: checking a token asks them in their order, and `TokenCheck`
/// asks all.
extension Issuer {
    /// Rule 2, after the token's `iss` is known to be this issuer's.
    enum GatewayFault { case issuerInactive, gatewayUnknown, gatewayInactive, gatewayNotListed }

    func fault(ofGateway id: PrincipalID, in catalogue: Catalogue) -> GatewayFault? {
        guard active else { return .issuerInactive }
        guard let gateway = catalogue.principal(id), gateway.role == .gateway else { return .gatewayUnknown }
        guard gateway.active else { return .gatewayInactive }
        return gateways.contains(id) ? nil : .gatewayNotListed
    }

    /// Rule 3.
    enum TimeFault { case noEnd, ended, tooLong, notYet, noBeginning }

    /// When tokens with these claims expire, in milliseconds since 1970, or what is wrong with their times.
    ///
    /// - Parameter grace: milliseconds by which they end later.
    func end(of claims: ClaimSet, at milliseconds: Int64, grace: Int64 = 0) -> Result<Int64, TimeFault> {
        let leeway = Limits.tokenLeewaySeconds * 1_000
        guard let expiry = claims.seconds("exp") else { return .failure(.noEnd) }
        let end = expiry * 1_000 + leeway + grace
        guard milliseconds < end else { return .failure(.ended) }
        guard expiry * 1_000 <= milliseconds + Int64(maxLifetimeSeconds) * 1_000 + leeway else {
            return .failure(.tooLong)
        }
        if claims.has("nbf") {
            guard let beginning = claims.seconds("nbf") else { return .failure(.noBeginning) }
            guard beginning * 1_000 <= milliseconds + leeway else { return .failure(.notYet) }
        }
        return .success(end)
    }

    /// A token's claims, with the nested ones that this issuer names.
    func claims(of token: SignedToken) -> ClaimSet {
        var claims = token.claims
        var names = requiredClaims.map(\.claim) + [endUserClaim, purposeClaim, caseClaim].compactMap { $0 }
        if case let .claim(name) = consumer { names.append(name) }
        for name in names { claims.lift(name) }
        return claims
    }

    /// Rule 4: the claims that have none of their required values.
    func unmet(by claims: ClaimSet) -> [(claim: String, values: [String])] {
        requiredClaims.filter { claim, values in !values.contains { claims.meets(claim, $0) } }
    }

    /// Rule 4: the claim that marks a sandbox key's token, unless this issuer accepts those.
    func refusedSandbox(_ claims: ClaimSet) -> String? { acceptsSandbox ? nil : claims.sandboxClaim }

    /// Rule 6: the bearer's number for the named identity; nil if no principal has exactly this identity. The number
    /// alone would not do: a text with the same one is easily made.
    func identity(in claims: ClaimSet, _ catalogue: Catalogue) -> UInt64? {
        guard case let .claim(name) = consumer else { return 0 }
        guard let text = claims.text(name), catalogue.principal(issuer: id, identity: text) != nil else { return nil }
        return Bearer.number(of: text)
    }

    /// What the token says of the request, in a claim that the issuer may name; nil: it says nothing, and the request
    /// may.
    func said(_ claim: String?, _ claims: ClaimSet) -> String? {
        guard let claim, let text = claims.text(claim), !text.isEmpty else { return nil }
        return text.shortened(toBytes: Limits.disclosureTextBytes)
    }
}

extension ClaimSet {
    /// Whether a claim has a value that `require` lists for it.
    func meets(_ claim: String, _ value: String) -> Bool {
        holds(claim, value) || claim == "scope" && has(claim, word: value)
    }
}

extension Issuer.TimeFault: Error {}
