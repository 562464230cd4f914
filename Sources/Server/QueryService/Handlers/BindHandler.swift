import Catalogue
import Core
import Cryptography
import Gate
import Store
import Tokens
import Wire

/// Answers BIND with a handle for the certificate's principal, for an anonymous caller, or for the system that a signed
/// token names. Owned by one event loop.
final class BindHandler {
    /// How long a handle with a grace lasts at most. The gateway then binds again, so a grace of hours does not occupy
    /// a handle for hours.
    static let graceHandleMilliseconds: Int64 = 300_000

    private var tokens: TokenVerifier = TokenVerifier(entriesMax: Limits.checkedTokens)
    private let tokenHash: SHA256 = SHA256()

    func bind(_ message: Bind, _ exchange: Exchange, _ view: borrowing ReadView) {
        let (identity, basis) = (exchange.identity, exchange.basis)
        guard identity.certificate != nil else { return exchange.refuseUnauthenticated() }
        guard !identity.isRevoked(in: view.catalogue) else {
            exchange.loop.audit(identity.refusal(of: nil))
            return exchange.fail(with: identity.revocation)
        }
        // Without a quorum an older state of known age names the principal, so that open datasets can be read.
        guard basis != .older(since: nil) else { return exchange.fail(with: .tryAnotherNode) }
        guard let principal = identity.certificatePrincipal(view) else {
            return basis.isNewest ? exchange.refuseUnauthenticated() : exchange.fail(with: .tryAnotherNode)
        }
        guard message.token.isEmpty else { return present(message, by: principal, exchange, view) }
        guard let handle = exchange.connection.bind(principal.id, isConfirmed: basis.isNewest) else {
            return exchange.fail(.throttled)
        }
        bound(handle, identity.principalText, endsAt: .max, exchange)
    }

    /// Binds a token or `anonymous`.
    ///
    /// - Parameter holder: the certificate's principal.
    private func present(_ message: Bind, by holder: Principal, _ exchange: Exchange, _ view: borrowing ReadView) {
        let token = message.token
        let isAnonymous = token.elementsEqual(Bind.anonymous.utf8)
        let grace = isAnonymous ? 0 : Int64(min(message.graceMilliseconds, Bind.graceMillisecondsMax))
        let key = key(of: token, grace: grace)
        if let known = exchange.identity.handle(of: key) {
            switch exchange.identity.party(of: known.number, view) {
            case let .party(party): return bound(known.number, party.name, endsAt: known.endsAt, exchange)
            // It has ended, or its issuer has changed. The token gets another one, if it is still good.
            case .unknown: exchange.identity.dropHandle(of: key)
            case .refused: break
            }
        }
        // Every holder of a certificate sees at least as much as an anonymous caller.
        if isAnonymous {
            return give(.anonymous(by: holder.id), as: .anonymous, Bind.anonymous, key, endsAt: .max, exchange, view)
        }
        let catalogue = view.catalogue
        let now = exchange.loop.tokenTime(view.state.time)
        switch tokens.verify(token, from: holder.id, in: catalogue, at: now, grace: grace) {
        case let .success(token):
            guard let who = catalogue.principal(token.principal) else { return exchange.refuseUnauthenticated() }
            let name = "\(who.role.rawValue)/\(catalogue.path(of: who.id))"
            let endsAt = grace == 0 ? token.endsAt : min(token.endsAt, now + Self.graceHandleMilliseconds)
            give(.token(token.bearer), as: who.id, name, key, saying: token.context, endsAt: endsAt, exchange, view)
        case let .failure(refusal):
            // An older state may not know the issuer yet, or its new key.
            guard exchange.basis.isNewest else { return exchange.fail(with: .tryAnotherNode) }
            let issuer = refusal.issuer.flatMap { catalogue.issuer($0)?.code }
            exchange.loop.audit(
                .refusedToken(
                    gateway: exchange.identity.principalText, issuer: issuer, rule: refusal.rule.rawValue,
                    remote: exchange.identity.remote))
            let (cause, named) = tokens.diagnose(refusal, of: token, in: catalogue, at: now, grace: grace)
            exchange.connection.tracer.update(exchange.stream) { $0.signedPrincipal = named }
            exchange.connection.fail(exchange.stream, WireError(.unauthenticated), because: cause)
        }
    }

    private func give(
        _ ground: PresentedHandles.Ground, as principal: PrincipalID, _ name: String, _ key: PresentedHandles.TokenKey,
        saying context: RequestContext = RequestContext(), endsAt: Int64, _ exchange: Exchange,
        _ view: borrowing ReadView
    ) {
        let handle: UInt32? = exchange.identity.present(
            ground, as: principal, name: name, token: key, context: context, endsAt: endsAt, view)
        guard let handle else { return exchange.fail(.throttled) }
        bound(handle, name, endsAt: endsAt, exchange)
    }

    private func bound(_ handle: UInt32, _ name: String, endsAt: Int64, _ exchange: Exchange) {
        exchange.reply(.bound(Bound(handle: handle, principal: name, endsAt: endsAt == .max ? nil : endsAt)))
    }

    /// Returns the key under which an accepted token is found again. Each grace has a handle of its own.
    private func key(of token: [UInt8], grace: Int64) -> PresentedHandles.TokenKey {
        // The grace comes first and has a fixed length, so that no token can spell another's grace.
        tokenHash.update(withUnsafeBytes(of: grace) { [UInt8]($0) })
        tokenHash.update(token)
        return PresentedHandles.TokenKey(tokenHash.finish())
    }
}

extension VerifiedToken {
    fileprivate var context: RequestContext {
        RequestContext(purpose: purpose ?? "", caseNumber: caseNumber ?? "", endUser: endUser ?? "")
    }
}
