import Catalogue
import Core
import Store
import Tokens
import Wire

/// BIND: a handle for the certificate's principal, for nobody in particular, or for the system that a signed token names.
extension Answering {
    /// How long a handle with a grace lasts at most. The gateway then binds again, so a grace of hours does not occupy
    /// a handle for hours.
    static let graceHandleMilliseconds: Int64 = 300_000

    func bind(_ message: Bind, _ view: borrowing ReadView) {
        guard let name = connection.certificate else { return refuseUnauthenticated() }
        guard !connection.isRevoked(in: view.catalogue) else {
            worker.audit(connection.refusal(of: party))
            return connection.fail(stream, connection.revocation)
        }
        // Without a quorum, so that open datasets can be read: the older state says who it is, if it is known how old that is.
        guard basis != .older(since: nil) else { return unavailable() }
        guard let principal = named(name, view) else { return basis.isNewest ? refuseUnauthenticated() : unavailable() }
        guard message.token.isEmpty else { return present(message, by: principal, view) }
        let isKnown = connection.hasHandle(for: principal.id)
        guard let handle = connection.giveHandle(to: principal.id) else { return fail(.throttled) }
        if basis.isNewest {
            connection.unconfirmed.remove(principal.id)
        } else if !isKnown {
            connection.unconfirmed.insert(principal.id)
        }
        connection.reply(Bound(handle: handle, principal: "\(name.role)/\(name.agency)/\(name.system)"), on: stream)
    }

    private func unavailable() { connection.fail(stream, WireError(.unavailable, retryAfterMilliseconds: 200)) }

    /// The active principal that the certificate names.
    func named(_ name: CertificateName, _ view: borrowing ReadView) -> Principal? {
        guard let role = Role(rawValue: name.role), name.cluster.utf8.elementsEqual(settings.clusterName.utf8) else {
            return nil
        }
        return view.catalogue.principal(role: role, agency: name.agency, system: name.system)
    }

    // MARK: Others than the certificate's principal

    /// - Parameter holder: the certificate's principal.
    private func present(_ message: Bind, by holder: Principal, _ view: borrowing ReadView) {
        let token = message.token
        let isAnonymous = token.elementsEqual(Bind.anonymous.utf8)
        let grace = isAnonymous ? 0 : Int64(min(message.graceMilliseconds, Bind.graceMillisecondsMax))
        let key = worker.key(of: token, grace: grace)
        if let known = connection.presented?.handle(of: key) {
            switch connection.party(of: known.number, view) {
            case let .party(party): return bound(known.number, party.name, endsAt: known.endsAt)
            // It has ended, or its issuer has changed. The token gets another one, if it is still good.
            case .unknown: connection.dropHandle(of: key)
            case .refused: break
            }
        }
        // Whoever has a certificate sees at least as much as nobody in particular.
        if isAnonymous {
            return give(.anonymous(by: holder.id), as: .anonymous, Bind.anonymous, key, endsAt: .max, view)
        }
        let catalogue = view.catalogue
        guard catalogue.level.knowsIssuers else { return fail(.unsupported) }
        let now = worker.milliseconds(view.state.time)
        switch worker.tokens.verify(token, from: holder.id, in: catalogue, at: now, grace: grace) {
        case let .success(token):
            guard let who = catalogue.principal(token.principal) else { return refuseUnauthenticated() }
            let name = "\(who.role.rawValue)/\(catalogue.path(of: who.id))"
            let endsAt = grace == 0 ? token.endsAt : min(token.endsAt, now + Self.graceHandleMilliseconds)
            give(.token(token.bearer), as: who.id, name, key, saying: token.context, endsAt: endsAt, view)
        case let .failure(refusal):
            // An older state may not know the issuer yet, or its new key.
            guard basis.isNewest else { return unavailable() }
            let issuer = refusal.issuer.flatMap { catalogue.issuer($0)?.code }
            worker.audit(
                .refusedToken(
                    gateway: connection.principalText, issuer: issuer, rule: refusal.rule.rawValue,
                    remote: connection.remote))
            fail(.unauthenticated)
        }
    }

    private func give(
        _ ground: PresentedHandles.Ground, as principal: PrincipalID, _ name: String, _ key: PresentedHandles.TokenKey,
        saying context: RequestContext = RequestContext(), endsAt: Int64, _ view: borrowing ReadView
    ) {
        let presented = connection.presented ?? PresentedHandles()
        connection.presented = presented
        connection.dropEndedHandles(now: worker.milliseconds(view.state.time))
        guard connection.takePlaceOfHandle() else { return fail(.throttled) }
        var issuer: UInt64 = 0
        if case let .token(bearer) = ground { issuer = view.catalogue.version(of: bearer.issuer) }
        let handle = presented.give(
            ground, as: principal, name: name, token: key, context: context, endsAt: endsAt,
            policyIndex: view.state.policyIndex, issuer: issuer)
        guard let handle else {
            worker.occupancy.handlesEnded(1)
            return fail(.throttled)
        }
        bound(handle, name, endsAt: endsAt)
    }

    private func bound(_ handle: UInt32, _ name: String, endsAt: Int64) {
        connection.reply(Bound(handle: handle, principal: name, endsAt: endsAt == .max ? nil : endsAt), on: stream)
    }
}

extension VerifiedToken {
    fileprivate var context: RequestContext {
        RequestContext(purpose: purpose ?? "", caseNumber: caseNumber ?? "", endUser: endUser ?? "")
    }
}

extension LoopWorker {
    /// By what tokens end, milliseconds since 1970: this node's clock, or the log's time if that is later. A clock
    /// that was set back lets nobody in again.
    func milliseconds(_ time: LogTime) -> Int64 { max(settings.wallClock(), time.milliseconds) }

    /// What a token is known by once it was taken. Each grace has a handle of its own.
    func key(of token: [UInt8], grace: Int64) -> PresentedHandles.TokenKey {
        // First and of a fixed length, so that no token can spell another's grace.
        tokenHash.update(withUnsafeBytes(of: grace) { [UInt8]($0) })
        tokenHash.update(token)
        return PresentedHandles.TokenKey(tokenHash.finish())
    }
}
