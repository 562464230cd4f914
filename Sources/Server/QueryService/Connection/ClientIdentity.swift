import Catalogue
import Core
import Gate
import Reads
import Store
import Transport
import Wire

/// Who asks on one connection, and why: its certificate, its handles, and the contexts of its requests. The handles
/// from 1 on stand for the certificate's principal, and those after `Limits.handlesPerConnection` for presented
/// parties.
final class ClientIdentity {
    /// The client's address and port.
    let remote: String
    /// The certificate's name as auditors read it.
    private(set) var principalText: String = "?"
    private let loop: LoopContext
    private var peer: TLSPeer?
    private var trust: PeerTrust

    // Nothing calls back while these change, so exclusivity is not checked for each request.
    /// The principals that the handles 1, 2, … stand for.
    @exclusivity(unchecked) private var principals: [PrincipalID] = []
    /// Those of them that only an older state has named.
    @exclusivity(unchecked) private var unconfirmed: Set<PrincipalID> = []
    /// The handles of tokens and of `anonymous`; nil before the first.
    @exclusivity(unchecked) private var presented: PresentedHandles?
    /// The same after the connection's end. They still name the callers of its last requests.
    private var formerHandles: PresentedHandles?
    /// The contexts of the requests in flight that have one, by stream.
    @exclusivity(unchecked) private var contexts: StreamTable<RequestContext> = StreamTable()

    init(remote: String, trust: PeerTrust, loop: LoopContext) {
        (self.remote, self.trust, self.loop) = (remote, trust, loop)
    }

    // MARK: The certificate

    /// The certificate's name; nil before the handshake.
    var certificate: CertificateName? { peer?.name }

    /// Its holder, as `agency/system`.
    var holder: String { certificate.map { "\($0.agency)/\($0.system)" } ?? "?" }

    /// Notes the peer of the handshake. Returns whether it is a client of this cluster.
    func accept(_ peer: TLSPeer) -> Bool {
        self.peer = peer
        principalText = "\(peer.name.role)/\(peer.name.agency)/\(peer.name.system)"
        return isOfThisCluster(peer.name) && peer.name.role != "node"
    }

    private func isOfThisCluster(_ name: CertificateName) -> Bool {
        name.cluster.utf8.elementsEqual(loop.settings.clusterName.utf8)
    }

    /// Returns the active principal that the certificate names.
    func certificatePrincipal(_ view: borrowing ReadView) -> Principal? {
        guard let name = certificate, let role = Role(rawValue: name.role), isOfThisCluster(name) else { return nil }
        return view.catalogue.principal(role: role, agency: name.agency, system: name.system)
    }

    func isRevoked(in catalogue: Catalogue) -> Bool {
        peer.map { catalogue.isRevoked($0.name, issuedAt: $0.notBefore) } ?? false
    }

    /// What a revoked certificate is told, in the words of the administration port.
    var revocation: WireError {
        WireError(
            .unauthenticated, detail: "this certificate of \(holder) was revoked; use the one that was issued later")
    }

    /// Returns an error if the certificate has expired, or its authority is no longer trusted.
    func expiry(of der: @autoclosure () -> [UInt8]?, at wallMilliseconds: Int64) -> WireError? {
        guard let peer else { return nil }
        if peer.notAfter <= wallMilliseconds / 1_000 {
            return WireError(.unauthenticated, detail: "the certificate has expired")
        }
        if trust.holds(certificate: der(), now: wallMilliseconds) { return nil }
        return WireError(.unauthenticated, detail: PeerTrust.endedText)
    }

    // MARK: Handles

    /// Returns who asks by this handle; nil if the connection cannot have it.
    func caller(_ handle: UInt32) -> Caller? {
        if handle >= 1, Int(handle) <= principals.count { return Caller(principals[Int(handle) - 1]) }
        let isPresented =
            presented != nil && handle > UInt32(Limits.handlesPerConnection) && handle < Limits.handleNumbers
        return isPresented ? Caller(handle: handle) : nil
    }

    /// Returns whom the caller's handle was given for. Only a snapshot tells whether that still holds.
    func boundPrincipal(of caller: Caller) -> PrincipalID? {
        caller.principal ?? (presented ?? formerHandles)?.principal(of: caller.handle)
    }

    /// The most handles at a time.
    var handlesMax: Int {
        certificate?.role.utf8.elementsEqual("gateway".utf8) == true
            ? Limits.handlesPerGateway : Limits.handlesPerConnection
    }

    /// Returns the handle of the certificate's principal, from `newHandle` if it has none yet.
    func bind(_ principal: PrincipalID, isConfirmed: Bool, newHandle: () -> UInt32?) -> UInt32? {
        if isConfirmed { unconfirmed.remove(principal) }
        if let index = principals.firstIndex(of: principal) { return UInt32(index + 1) }
        guard let handle = newHandle() else { return nil }
        principals.append(principal)
        if !isConfirmed { unconfirmed.insert(principal) }
        return handle
    }

    /// Whether no binding rests on an older state alone.
    var isConfirmed: Bool { unconfirmed.isEmpty }

    func isConfirmed(_ principal: PrincipalID) -> Bool { !unconfirmed.contains(principal) }

    /// Checks a binding from an older state once more, in a snapshot after a barrier. Returns whether it holds.
    func confirm(_ principal: PrincipalID, _ view: borrowing ReadView) -> Bool {
        guard unconfirmed.contains(principal) else { return true }
        guard certificatePrincipal(view)?.id == principal else { return false }
        unconfirmed.remove(principal)
        return true
    }

    /// Returns a new handle for a presented party; nil if the connection or the node has all that it may.
    func present(
        _ ground: PresentedHandles.Ground, as principal: PrincipalID, name: String, token: PresentedHandles.TokenKey,
        context: RequestContext, endsAt: Int64, _ view: borrowing ReadView
    ) -> UInt32? {
        let presented: PresentedHandles = presented ?? PresentedHandles()
        self.presented = presented
        dropEndedHandles(now: loop.tokenTime(view.state.time))
        guard presented.count + principals.count < handlesMax,
            loop.occupancy.takeHandle(most: loop.settings.handlesByTokenMax)
        else { return nil }
        var issuer: UInt64 = 0
        if case let .token(bearer) = ground { issuer = view.catalogue.version(of: bearer.issuer) }
        let handle = presented.give(
            ground, as: principal, name: name, token: token, context: context, endsAt: endsAt,
            policyIndex: view.state.policyIndex, issuer: issuer)
        if handle == nil { loop.occupancy.handlesEnded(1) }
        return handle
    }

    /// Returns the handle that the token has had before. It may have expired.
    func handle(of token: PresentedHandles.TokenKey) -> (number: UInt32, endsAt: Int64)? {
        presented?.handle(of: token)
    }

    /// Returns whom a presented handle stands for in this snapshot.
    func party(of handle: UInt32, _ view: borrowing ReadView) -> PresentedHandles.Answer {
        guard let presented else { return .unknown }
        return presented.party(
            handle, policyIndex: view.state.policyIndex, now: loop.tokenTime(view.state.time),
            time: view.state.time,
            in: view.catalogue)
    }

    /// Frees the token's handle, which nobody can use any longer.
    func dropHandle(of token: PresentedHandles.TokenKey) {
        if presented?.drop(token) == true { loop.occupancy.handlesEnded(1) }
    }

    func dropEndedHandles(now: Int64) {
        if let gone = presented?.dropEnded(now: now), gone > 0 { loop.occupancy.handlesEnded(gone) }
    }

    /// Frees all presented handles, when the connection has ended.
    func close() {
        formerHandles = presented.take()
        loop.occupancy.handlesEnded(formerHandles?.count ?? 0)
    }

    // MARK: Contexts

    func setContext(_ context: RequestContext, on stream: UInt32) { contexts[stream] = context }
    func hasContext(on stream: UInt32) -> Bool { !contexts.isEmpty && contexts[stream] != nil }
    @inline(__always) @discardableResult
    func removeContext(on stream: UInt32) -> RequestContext? {
        contexts.isEmpty ? nil : contexts.remove(stream)
    }

    func shrink() { if contexts.isEmpty { contexts = StreamTable() } }

    /// Returns what the token of a presented handle says of every request.
    func signedContext(of handle: UInt32?) -> RequestContext {
        handle.flatMap { (presented ?? formerHandles)?.context(of: $0) } ?? RequestContext()
    }

    /// Returns what the disclosure log records about the origin of a request in flight.
    func attribution(of stream: UInt32, handle: UInt32?) -> Attribution {
        Attribution(
            gateway: handle == nil ? "" : principalText, signed: signedContext(of: handle),
            said: contexts[stream] ?? RequestContext())
    }

    /// Returns the audit event for a request in flight that lacks a right. The token's context overrides the request's.
    func denial(
        of party: PresentedHandles.Party?, by handle: UInt32, on stream: UInt32, _ operation: String,
        _ dataset: DatasetID
    ) -> QueryEvent {
        let signed: RequestContext = signedContext(of: party == nil ? nil : handle)
        return .denied(
            principal: party?.name ?? principalText, gateway: party == nil ? nil : principalText, operation: operation,
            dataset: dataset,
            context: signed.completed(by: contexts[stream] ?? RequestContext()),
            remote: remote)
    }

    /// Returns the audit event for a caller that is no active principal.
    func refusal(of party: PresentedHandles.Party?) -> QueryEvent {
        .unauthenticated(certificate: certificate?.description ?? "?", principal: party?.name, remote: remote)
    }
}
