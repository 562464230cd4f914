import Catalogue
import Core
import Cryptography

/// Finds the principal of a signed token, as of a catalogue and a time. Owned by one event loop; keeps what it has
/// checked, so that a token that is sent again costs no signature. A false one is not kept, and costs at most the
/// signatures of `Limits.keysPerGateway` keys.
package struct TokenVerifier {
    private var cache: TokenCache
    private var keys = IssuerKeys()
    private let hash = SHA256()
    /// The policy index of the catalogue that was seen last.
    private var policyIndex: LogIndex?
    private var issuers: ObjectTable<Issuer> = ObjectTable()
    /// Counts the changes of any issuer: what a token's claims were judged by.
    private var issuersVersion: UInt64 = 0

    /// - Parameter entriesMax: tokens that are kept, of some 300 bytes each, their own not included.
    package init(entriesMax: Int) { cache = TokenCache(entriesMax: entriesMax) }

    /// Tokens that are kept now.
    package var count: Int { cache.count }
    /// Signatures that were checked, good and bad: what tokens have cost.
    package var signatures: Int { keys.signatures }

    /// - Parameters:
    ///   - token: header, claims and signature, as the gateway sent them.
    ///   - gateway: the principal of the connection's certificate.
    ///   - milliseconds: since 1970: the later of the node's clock and the log's time, so that a clock that was set
    ///     back revives no expired token.
    ///   - grace: milliseconds for which the token counts beyond its `exp`, but never beyond its key. The caller
    ///     bounds it.
    package mutating func verify(
        _ token: [UInt8], from gateway: PrincipalID, in catalogue: Catalogue, at milliseconds: Int64, grace: Int64 = 0
    ) -> Result<VerifiedToken, TokenRefusal> {
        guard token.count <= Limits.bindTokenBytes else { return .failure(TokenRefusal(issuer: nil, rule: .form)) }
        follow(catalogue)
        hash.update(token)
        let key = TokenCache.Key(gateway: gateway, token: hash.finish(), grace: grace)
        if let known = known(key, in: catalogue, at: milliseconds) { return .success(known) }
        let result = judge(token, gateway, catalogue, milliseconds, grace)
        if case let .success(token) = result {
            cache[key] = TokenCache.Entry(
                token: token, policyIndex: catalogue.policyIndex, issuersVersion: issuersVersion)
        }
        return result
    }

    /// Says why a token was refused, for the request log. No text of the token is in the cause.
    ///
    /// - Returns: also the principal that it names, active or not, if a key of the issuer has signed it.
    package mutating func diagnose(
        _ refusal: TokenRefusal, of token: [UInt8], in catalogue: Catalogue, at milliseconds: Int64, grace: Int64 = 0
    ) -> (cause: String, principal: PrincipalID?) {
        guard refusal.rule != .form, let parts = try? SignedToken(token) else { return ("the token is malformed", nil) }
        guard refusal.rule != .issuer, let issuer = refusal.issuer.flatMap(catalogue.issuer) else {
            return ("no active issuer takes the token from this gateway", nil)
        }
        guard refusal.rule != .signature,
            keys.signer(
                of: parts.signature, digest: parts.digest(of: token, by: hash), issuer: issuer, at: milliseconds) != nil
        else { return ("no valid key of the issuer has signed the token", nil) }
        let claims = issuer.claims(of: parts)
        let named =
            switch issuer.consumer {
            case .claim(let name): claims.text(name).flatMap { catalogue.principal(issuer: issuer.id, identity: $0) }
            case .principal(let id): catalogue.principal(id)
            }
        let cause: String
        switch (refusal.rule, issuer.end(of: claims, at: milliseconds, grace: grace)) {
        case (.time, .failure(.ended)): cause = "the token has expired"
        case (.time, .failure(.noEnd)), (.time, .failure(.tooLong)):
            cause = "the token lasts longer than its issuer allows"
        case (.time, _): cause = "the token is not valid yet"
        case (.require, _):
            let unmet = issuer.unmet(by: claims).first?.claim
            cause = unmet.map { "the token lacks the required value of \($0)" } ?? "the token is of a sandbox key"
        default: cause = named?.active == false ? "the token's consumer is deactivated" : "the token names no consumer"
        }
        return (cause, named?.id)
    }

    /// Forgets keys and claims where issuers are others than before.
    private mutating func follow(_ catalogue: Catalogue) {
        guard catalogue.policyIndex != policyIndex else { return }
        policyIndex = catalogue.policyIndex
        guard catalogue.issuers != issuers else { return }
        issuers = catalogue.issuers
        issuersVersion += 1
        keys.forget()
    }

    /// What was found for the same bytes before, if it still holds. What does not is judged from the beginning, for the
    /// rule that refuses it.
    private mutating func known(_ key: TokenCache.Key, in catalogue: Catalogue, at milliseconds: Int64)
        -> VerifiedToken?
    {
        guard var entry = cache[key] else { return nil }
        if milliseconds < entry.token.endsAt, entry.issuersVersion == issuersVersion {
            if entry.policyIndex == catalogue.policyIndex { return entry.token }
            if let principal = catalogue.principal(of: entry.token.bearer, at: LogTime(milliseconds: milliseconds)) {
                entry.token.principal = principal.id
                entry.policyIndex = catalogue.policyIndex
                cache[key] = entry
                return entry.token
            }
        }
        cache[key] = nil
        return nil
    }

    private mutating func judge(
        _ token: [UInt8], _ gateway: PrincipalID, _ catalogue: Catalogue, _ milliseconds: Int64, _ grace: Int64
    ) -> Result<VerifiedToken, TokenRefusal> {
        let parts: SignedToken
        do throws(SignedToken.Fault) { parts = try SignedToken(token) } catch {
            return .failure(TokenRefusal(issuer: nil, rule: .form))
        }
        // Several issuers may have one `iss`. If the token is of none of them, the one that it fits best says why.
        var refusal = TokenRefusal(issuer: nil, rule: .issuer)
        var digest: Digest?
        for issuer in issuers where parts.claims.equals("iss", issuer.issuer) {
            do throws(TokenRefusal) {
                return .success(try judge(parts, token, &digest, issuer, gateway, catalogue, milliseconds, grace))
            } catch  where refusal.issuer == nil || error.rule.rawValue > refusal.rule.rawValue {
                refusal = error
            } catch {}
        }
        return .failure(refusal)
    }

    /// Rules 2 to 6 for one issuer that has the token's `iss`. `digest`: of what is signed, once an issuer had to know
    /// it.
    private mutating func judge(
        _ parts: SignedToken, _ token: [UInt8], _ digest: inout Digest?, _ issuer: Issuer, _ gateway: PrincipalID,
        _ catalogue: Catalogue, _ milliseconds: Int64, _ grace: Int64
    ) throws(TokenRefusal) -> VerifiedToken {
        func refused(_ rule: TokenRule) -> TokenRefusal { TokenRefusal(issuer: issuer.id, rule: rule) }
        let claims = issuer.claims(of: parts)
        guard issuer.fault(ofGateway: gateway, in: catalogue) == nil else { throw refused(.issuer) }
        guard case let .success(end) = issuer.end(of: claims, at: milliseconds, grace: grace) else {
            throw refused(.time)
        }
        guard issuer.unmet(by: claims).isEmpty, issuer.refusedSandbox(claims) == nil else {
            throw refused(.require)
        }
        let signed = digest ?? parts.digest(of: token, by: hash)
        digest = signed
        guard let key = keys.signer(of: parts.signature, digest: signed, issuer: issuer, at: milliseconds) else {
            throw refused(.signature)
        }
        guard let identity = issuer.identity(in: claims, catalogue) else { throw refused(.consumer) }
        let bearer = Bearer(gateway: gateway, issuer: issuer.id, key: key.fingerprint, identity: identity)
        guard let principal = catalogue.principal(of: bearer, at: LogTime(milliseconds: milliseconds)) else {
            throw refused(.consumer)
        }
        return VerifiedToken(
            principal: principal.id, bearer: bearer, endsAt: min(end, key.until.milliseconds),
            endUser: issuer.said(issuer.endUserClaim, claims),
            purpose: issuer.said(issuer.purposeClaim, claims), caseNumber: issuer.said(issuer.caseClaim, claims))
    }
}
