import Core
import Reads
import Store
import Wire

/// Who asks on this connection: the principal of its certificate by the handles from 1 on, and whoever was presented by those behind them.
extension ClientConnection {
    /// Who asks by this handle; nil if the connection cannot have it.
    func caller(_ handle: UInt32) -> Caller? {
        if state.knows(handle: handle) { return Caller(principals[Int(handle) - 1]) }
        let isPresented =
            presented != nil && handle > UInt32(Limits.handlesPerConnection) && handle < Limits.handleNumbers
        return isPresented ? Caller(handle: handle) : nil
    }

    /// Handles at a time.
    var handlesMax: Int {
        certificate?.role.utf8.elementsEqual("gateway".utf8) == true
            ? Limits.handlesPerGateway : Limits.handlesPerConnection
    }

    func hasHandle(for principal: PrincipalID) -> Bool { principals.contains(principal) }

    /// A handle for the certificate's principal on this connection, the one it has already if it has; nil if the connection has all that
    /// it may.
    func giveHandle(to principal: PrincipalID) -> UInt32? {
        if let place = principals.firstIndex(of: principal) { return UInt32(place + 1) }
        guard let handle = state.giveHandle() else { return nil }
        principals.append(principal)
        return handle
    }

    /// Whether there may be one more handle for what was presented, here and at the node; then it is counted.
    func takePlaceOfHandle() -> Bool {
        let count = (presented?.count ?? 0) + principals.count
        guard count < handlesMax else { return false }
        return worker.occupancy.takeHandle(most: worker.settings.handlesByTokenMax)
    }

    /// Whom a presented handle stands for in this snapshot.
    func party(of handle: UInt32, _ view: borrowing ReadView) -> PresentedHandles.Answer {
        guard let presented else { return .unknown }
        return presented.party(
            handle, policyIndex: view.state.policyIndex, now: worker.milliseconds(view.state.time),
            time: view.state.time,
            in: view.catalogue)
    }

    /// Gives back the place of the token's handle, which nobody can use any longer.
    func dropHandle(of token: PresentedHandles.TokenKey) {
        if presented?.drop(token) == true { worker.occupancy.handlesEnded(1) }
    }

    func dropEndedHandles(now: Int64) {
        if let gone = presented?.dropEnded(now: now), gone > 0 { worker.occupancy.handlesEnded(gone) }
    }

    /// What an auditor hears of a request that was refused for want of a right. What a token says of the request stands;
    /// the request adds what it leaves out.
    ///
    /// - Parameters:
    ///   - handle: by which the party asks.
    ///   - stream: the request's, which is not answered yet.
    func denial(
        of party: PresentedHandles.Party?, by handle: UInt32, on stream: UInt32, _ operation: String,
        _ dataset: DatasetID
    ) -> QueryEvent {
        let said = party == nil ? nil : presented?.context(of: handle)
        return .denied(
            principal: party?.name ?? principalText, gateway: party == nil ? nil : principalText, operation: operation,
            dataset: dataset,
            context: (said ?? RequestContext()).completed(by: requestContexts[stream] ?? RequestContext()),
            remote: remote)
    }

    /// What an auditor hears of a caller that is none, or no longer.
    func refusal(of party: PresentedHandles.Party?) -> QueryEvent {
        .unauthenticated(certificate: certificate?.description ?? "?", principal: party?.name, remote: remote)
    }
}
