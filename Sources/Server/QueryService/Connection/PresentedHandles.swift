import Catalogue
import Core
import Cryptography
import Wire

/// The handles of one connection for what was presented with BIND: signed tokens, and `anonymous`. Whom each stands for
/// is found anew for every policy index, so that what was withdrawn ends with the first snapshot that has it. Owned by
/// the connection's event loop.
///
/// A handle takes some 80 bytes, and more if its token says for whom and why it asks. What tokens of one system have in
/// common is there once.
final class PresentedHandles {
    /// What a handle rests on.
    enum Ground: Hashable {
        case token(Bearer)
        /// An active principal asks for nobody.
        case anonymous(by: PrincipalID)
    }

    /// The caller that all handles of one ground stand for.
    final class Party {
        let ground: Ground
        let principal: PrincipalID
        /// `role/agency/system`.
        let name: String
        /// The policy by which the party was last checked, and whether the ground held.
        fileprivate var policyIndex: LogIndex
        fileprivate var holds = true
        /// The issuer is as it was when the tokens were judged.
        fileprivate var isCurrent = true
        fileprivate let issuer: UInt64
        fileprivate var handles = 0

        fileprivate init(_ key: PartyKey, name: String, policyIndex: LogIndex) {
            (ground, principal, self.name, self.policyIndex) = (key.ground, key.principal, name, policyIndex)
            issuer = key.issuer
        }
    }

    /// A token's system may become another one, and no handle changes its principal.
    fileprivate struct PartyKey: Hashable {
        let ground: Ground
        let principal: PrincipalID
        /// `Catalogue.version(of:)`.
        let issuer: UInt64
    }

    /// Half of a token's SHA-256: a second token with the same key takes 2^128 tries.
    struct TokenKey: Hashable {
        private let high: UInt64
        private let low: UInt64

        init(_ digest: Digest) { (high, low, _, _) = digest.words }
    }

    private struct Handle {
        let party: Party
        /// Milliseconds since 1970.
        let endsAt: Int64
    }

    // Nothing calls back while these two change, so exclusivity is not checked for each request.
    @exclusivity(unchecked) private var handles: [NumberKey: Handle] = [:]
    /// The contexts of the tokens that have one, by handle.
    @exclusivity(unchecked) private var contexts: [NumberKey: RequestContext] = [:]
    private var tokens: [TokenKey: UInt32] = [:]
    private var parties: [PartyKey: Party] = [:]
    /// The next handle, after those of certificates. No number is given twice.
    private var next = UInt32(Limits.handlesPerConnection) + 1
    /// When the first handle expires, or earlier.
    private var firstEnd = Int64.max

    var count: Int { handles.count }

    // MARK: Giving

    /// The handle that the same token has had before. It may have ended.
    func handle(of token: TokenKey) -> (number: UInt32, endsAt: Int64)? {
        guard let number = tokens[token], let handle = handles[NumberKey(number)] else { return nil }
        return (number, handle.endsAt)
    }

    /// - Parameters:
    ///   - name: the principal's `role/agency/system`.
    ///   - context: what the token says of every request.
    ///   - policyIndex: by which the ground was found to hold.
    ///   - issuer: `Catalogue.version(of:)`; 0 without a token.
    /// - Returns: nil if the connection has had all the numbers that there are.
    func give(
        _ ground: Ground, as principal: PrincipalID, name: String, token: TokenKey,
        context: RequestContext = RequestContext(), endsAt: Int64, policyIndex: LogIndex, issuer: UInt64 = 0
    ) -> UInt32? {
        guard next < Limits.handleNumbers else { return nil }
        let key = PartyKey(ground: ground, principal: principal, issuer: issuer)
        // An issuer that was changed back does not bring back the handles from before.
        let known = parties[key].flatMap { $0.isCurrent ? $0 : nil }
        let party = known ?? Party(key, name: name, policyIndex: policyIndex)
        parties[key] = party
        party.handles += 1
        defer { next += 1 }
        handles[NumberKey(next)] = Handle(party: party, endsAt: endsAt)
        if !context.isEmpty { contexts[NumberKey(next)] = context }
        tokens[token] = next
        firstEnd = min(firstEnd, endsAt)
        return next
    }

    // MARK: Asking

    /// What the handle's token says of every request.
    func context(of number: UInt32) -> RequestContext { contexts[NumberKey(number)] ?? RequestContext() }

    enum Answer {
        case party(Party)
        /// There is no such handle, or no longer.
        case unknown
        /// Something that it rests on was withdrawn.
        case refused(Party)

        var principal: PrincipalID? { if case let .party(party) = self { party.principal } else { nil } }
    }

    /// Whom the handle was given for. It may have ended.
    func principal(of number: UInt32) -> PrincipalID? { handles[NumberKey(number)]?.party.principal }

    /// Whom the handle stands for.
    ///
    /// - Parameters:
    ///   - now: milliseconds since 1970, the log's time if that is later.
    ///   - catalogue: of this policy index; made only if it is another than before.
    func party(
        _ number: UInt32, policyIndex: LogIndex, now: Int64, time: LogTime, in catalogue: @autoclosure () -> Catalogue
    ) -> Answer {
        guard let handle = handles[NumberKey(number)], now < handle.endsAt else { return .unknown }
        let party = handle.party
        if party.policyIndex != policyIndex {
            let catalogue = catalogue()
            let principal = Self.principal(party.ground, in: catalogue, at: time)
            if case let .token(bearer) = party.ground, catalogue.version(of: bearer.issuer) != party.issuer {
                party.isCurrent = false
            }
            // The token may stand for another system by now: a new BIND gets that one.
            (party.policyIndex, party.holds) = (policyIndex, principal == party.principal)
        }
        guard party.holds else { return .refused(party) }
        // Its other rules may refuse the token now, or name another system: a new BIND finds out.
        return party.isCurrent ? .party(party) : .unknown
    }

    private static func principal(_ ground: Ground, in catalogue: Catalogue, at time: LogTime) -> PrincipalID? {
        switch ground {
        case let .token(bearer): catalogue.principal(of: bearer, at: time)?.id
        case let .anonymous(by): catalogue.principal(by)?.active == true ? .anonymous : nil
        }
    }

    /// Forgets the token's handle, which `party` does not know any longer. Returns whether there was one.
    func drop(_ token: TokenKey) -> Bool {
        guard let number = tokens.removeValue(forKey: token),
            let handle = handles.removeValue(forKey: NumberKey(number))
        else { return false }
        contexts[NumberKey(number)] = nil
        let party = handle.party
        party.handles -= 1
        let key = PartyKey(ground: party.ground, principal: party.principal, issuer: party.issuer)
        if party.handles == 0, parties[key] === party { parties[key] = nil }
        return true
    }

    /// Forgets the handles that have expired. Returns their number.
    func dropEnded(now: Int64) -> Int {
        guard firstEnd <= now else { return 0 }
        let before = handles.count
        firstEnd = .max
        handles = handles.filter { _, handle in
            guard handle.endsAt <= now else {
                firstEnd = min(firstEnd, handle.endsAt)
                return true
            }
            handle.party.handles -= 1
            return false
        }
        tokens = tokens.filter { handles[NumberKey($0.value)] != nil }
        contexts = contexts.filter { handles[$0.key] != nil }
        parties = parties.filter { $0.value.handles > 0 }
        return before - handles.count
    }
}
